/**
 * A private copy of the committed state of a SQLite database that another process writes.
 *
 * Opening the database itself could create files next to it, recover it, or block its writer. So its files are only
 * read, and the write-ahead log or the rollback journal is applied to the copy (https://sqlite.org/fileformat2.html).
 * A read counts only if nothing that it depends on has changed meanwhile:
 * - With a log, the log's header must be the same. A checkpoint may run, because its pages are still in the log.
 * - Without one, the journal, the file's header and its modification time must be the same.
 */

import { closeSync, fstatSync, ftruncateSync, openSync, readSync, statSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';

const MAGIC = 'SQLite format 3\0';
const JOURNAL_MAGIC = Buffer.from('d9d505f920a163d7', 'hex');
const LOG_MAGIC = 0x377f0682;
const FILE_HEADER_BYTES = 100;
const LOG_HEADER_BYTES = 32;
const FRAME_HEADER_BYTES = 24;
const FILE_BYTES_MAX = 2 ** 31 - 1;
const ATTEMPTS_MAX = 200;
const RETRY_MS = 5;
/** File systems round modification times, so a recent one can hide a write. */
const SETTLED_MS = 50;

/** How far a log has been applied. */
interface LogPosition {
  readonly header: Buffer;
  offset: number;
  checksum: readonly [number, number];
}

export class SqliteCopy {
  readonly path: string;
  /** Index 0 is page 1. */
  readonly pages: Buffer[] = [];
  /** For each page, the generation in which it last changed. */
  readonly generations: number[] = [];
  generation = 0;
  readonly #source: string;
  readonly #directory = scratchDirectory('sqlite');
  readonly #file: number;
  #log: LogPosition | undefined;
  #signature = '';

  constructor(source: string) {
    this.#source = source;
    this.path = join(this.#directory, 'copy.db');
    this.#file = openSync(this.path, 'w+', 0o600);
  }

  /** Increases `generation` if anything has changed. A database that does not exist has no pages. */
  async refresh(): Promise<void> {
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      if (this.#tryRefresh()) return;
      await sleep(RETRY_MS);
    }
    throw new Error('the file changes too often to be copied');
  }

  #tryRefresh(): boolean {
    const logPath = `${this.#source}-wal`;
    const header = read(logPath, 0, LOG_HEADER_BYTES);
    const hasLog = header.length === LOG_HEADER_BYTES && (header.readUInt32BE() & ~1) === LOG_MAGIC;
    const signature = hasLog ? '' : this.#signatureNow();
    if (!hasLog && signature === this.#signature) return true;
    const continues = hasLog && this.#log?.header.equals(header);
    const journal = hasLog ? Buffer.alloc(0) : read(`${this.#source}-journal`);
    const pages = continues ? [...this.pages] : pagesOf(read(this.#source));
    const log = continues ? { ...this.#log! } : hasLog ? startOf(header) : undefined;
    if (log === undefined) rollBack(pages, journal);
    else replay(pages, log, readFrames(logPath, log));
    if (!read(logPath, 0, LOG_HEADER_BYTES).equals(header)) return false;
    if (!hasLog && !(read(`${this.#source}-journal`).equals(journal) && this.#signatureNow() === signature))
      return false;
    const isSettled = Date.now() - (statSync(this.#source, { throwIfNoEntry: false })?.mtimeMs ?? 0) > SETTLED_MS;
    this.#signature = isSettled ? signature : '';
    this.#log = log;
    this.#store(pages);
    return true;
  }

  #signatureNow(): string {
    const stats = statSync(this.#source, { bigint: true, throwIfNoEntry: false });
    const starts = [this.#source, `${this.#source}-journal`].map((path) =>
      read(path, 0, FILE_HEADER_BYTES).toString('hex'),
    );
    return `${stats?.ino} ${stats?.size} ${stats?.mtimeNs} ${starts}`;
  }

  #store(pages: readonly (Buffer | undefined)[]): void {
    const size = pages[0]?.length ?? 0;
    let hasChanged = pages.length !== this.pages.length;
    for (let index = 0; index < pages.length; index++) {
      const page = pages[index] ?? Buffer.alloc(size);
      if (page === this.pages[index] || this.pages[index]?.equals(page)) continue;
      hasChanged = true;
      this.pages[index] = Buffer.from(page);
      this.generations[index] = this.generation + 1;
      // The copy has no log, so its header must not ask for one.
      writeSync(this.#file, index === 0 ? Buffer.from(page).fill(1, 18, 20) : page, 0, size, index * size);
    }
    if (!hasChanged) return;
    this.pages.length = this.generations.length = pages.length;
    ftruncateSync(this.#file, pages.length * size);
    this.generation++;
  }

  close(): void {
    closeSync(this.#file);
    removeScratch(this.#directory);
  }
}

/** A file that does not exist is empty. */
function read(path: string, start = 0, length = Number.POSITIVE_INFINITY): Buffer {
  let file: number;
  try {
    file = openSync(path, 'r');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return Buffer.alloc(0);
    throw error;
  }
  try {
    const size = Math.max(0, Math.min(length, fstatSync(file).size - start));
    if (size > FILE_BYTES_MAX) throw new Error('the file is larger than 2 GiB');
    const bytes = Buffer.allocUnsafe(size);
    let filled = 0;
    for (let count = 1; count > 0 && filled < size; filled += count)
      count = readSync(file, bytes, filled, size - filled, start + filled);
    return bytes.subarray(0, filled);
  } finally {
    closeSync(file);
  }
}

function pagesOf(file: Buffer): Buffer[] {
  if (file.length === 0) return [];
  if (file.length < FILE_HEADER_BYTES || file.toString('latin1', 0, MAGIC.length) !== MAGIC) {
    throw new Error('the file is not a SQLite database, or it is encrypted');
  }
  const size = file.readUInt16BE(16) === 1 ? 65_536 : Math.max(512, file.readUInt16BE(16));
  return Array.from({ length: Math.floor(file.length / size) }, (_, index) =>
    file.subarray(index * size, (index + 1) * size),
  );
}

function startOf(header: Buffer): LogPosition {
  return { header, offset: LOG_HEADER_BYTES, checksum: [header.readUInt32BE(24), header.readUInt32BE(28)] };
}

/** A restarted log keeps its size, so reading stops at frames that have an earlier salt. */
function readFrames(path: string, { header, offset }: LogPosition): Buffer {
  const frameBytes = FRAME_HEADER_BYTES + header.readUInt32BE(8);
  for (let length = 16 * frameBytes; ; length *= 8) {
    const frames = read(path, offset, length);
    if (frames.length < length || frames.subarray(-frameBytes).compare(header, 16, 24, 8, 16) !== 0) return frames;
  }
}

/** Applies the frames up to the last commit whose salts and cumulative checksum are valid, and advances `log`. */
function replay(pages: Buffer[], log: LogPosition, frames: Buffer): void {
  const frameBytes = FRAME_HEADER_BYTES + log.header.readUInt32BE(8);
  const isLittleEndian = log.header.readUInt32BE() === LOG_MAGIC;
  const view = new DataView(frames.buffer, frames.byteOffset, frames.length);
  const start = log.offset;
  let [a, b] = log.checksum;
  let uncommitted: Buffer[] = [];
  for (let at = 0; at + frameBytes <= frames.length; at += frameBytes) {
    const frame = frames.subarray(at, at + frameBytes);
    if (frame.compare(log.header, 16, 24, 8, 16) !== 0) return;
    for (let word = at; word < at + frameBytes; word += word === at ? FRAME_HEADER_BYTES : 8) {
      a = (a + view.getUint32(word, isLittleEndian) + b) >>> 0;
      b = (b + view.getUint32(word + 4, isLittleEndian) + a) >>> 0;
    }
    if (a !== frame.readUInt32BE(16) || b !== frame.readUInt32BE(20)) return;
    uncommitted.push(frame);
    const pageCount = frame.readUInt32BE(4);
    if (pageCount === 0) continue;
    for (const each of uncommitted) pages[each.readUInt32BE() - 1] = each.subarray(FRAME_HEADER_BYTES);
    pages.length = pageCount;
    uncommitted = [];
    log.offset = start + at + frameBytes;
    log.checksum = [a, b];
  }
}

/** Restores the pages that an unfinished transaction has overwritten. */
function rollBack(pages: Buffer[], journal: Buffer): void {
  const HEADER_BYTES = 28;
  const hasHeader = (at: number): boolean =>
    at + HEADER_BYTES <= journal.length && journal.subarray(at, at + 8).equals(JOURNAL_MAGIC);
  if (!hasHeader(0)) return;
  const [sectorBytes, pageBytes] = [Math.max(32, journal.readUInt32BE(20)), journal.readUInt32BE(24)];
  segments: for (let at = 0; hasHeader(at); at = Math.ceil(at / sectorBytes) * sectorBytes) {
    const [count, nonce] = [journal.readUInt32BE(at + 8), journal.readUInt32BE(at + 12)];
    at += sectorBytes;
    for (let record = 0; record < count; record++, at += pageBytes + 8) {
      if (at + pageBytes + 8 > journal.length) break segments;
      const page = journal.subarray(at + 4, at + 4 + pageBytes);
      let checksum = nonce;
      for (let index = pageBytes - 200; index > 0; index -= 200) checksum += page[index]!;
      if (checksum >>> 0 !== journal.readUInt32BE(at + 4 + pageBytes)) break segments;
      pages[journal.readUInt32BE(at) - 1] = page;
    }
  }
  pages.length = journal.readUInt32BE(16);
}
