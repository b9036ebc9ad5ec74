/**
 * The real file port, based on node:fs. Data operations are synchronous, and fsync is asynchronous.
 *
 * Invariants:
 * - A descriptor stays open until its owner has closed the file and no flush or slice needs it (`retain`, `release`). A
 *   descriptor number that the OS may have reused is never accessed.
 * - Appends write at the length known here. Any bytes left by a failed append are truncated.
 * - Files get descriptors before connections do (`spare-handles.ts`).
 */
import fs from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { DirectoryEntry, File, FileLock, Files, OpenMode } from '../files.ts';
import { FilesError } from '../files.ts';
import { lockFile } from './file-lock.ts';
import { withLateClose } from './late-close.ts';
import { writeBackInPieces } from './paced-writeback.ts';
import { platformHas } from './platform.ts';
import { posix } from './posix.ts';
import { identityOf, openFiles, type Reopenable, renameOpenFiles } from './rename.ts';
import { hasRoom, refillSpares, shortage, whenRoom, withHandle } from './spare-handles.ts';

/** Stays below the OS limit of 1024 buffers per vectored write. */
const GATHER_COUNT_MAX = 512;
/** Each directory fsync holds a descriptor while it waits for a thread of Node's pool. */
const FOLDER_FLUSHES_MAX = 4;

const OPEN_FLAGS: Readonly<Record<OpenMode, number>> = {
  read: fs.constants.O_RDONLY,
  write: fs.constants.O_RDWR,
  create: fs.constants.O_RDWR | fs.constants.O_CREAT,
  createNew: fs.constants.O_RDWR | fs.constants.O_CREAT | fs.constants.O_EXCL,
};

export class RealFile implements File, Reopenable {
  readonly path: string;
  #fd: number;
  #size: number;
  /** The length when the file was opened or the last flush started. */
  #flushedSize: number;
  #holders = 1;
  #closed = false;
  readonly #isWritable: boolean;
  #identity: string | null = null;
  /** Each flush in flight, as the function that completes it. */
  readonly #flushes = new Set<(error: Error | null) => void>();

  constructor(path: string, fd: number, size: number, isWritable = true) {
    this.#isWritable = isWritable;
    openFiles.add(this);
    this.path = path;
    this.#fd = fd;
    this.#flushedSize = size;
    this.#size = size;
  }

  get size(): number {
    return this.#size;
  }

  /** The current descriptor. It can change in a rename, so do not keep it across turns of the event loop. */
  get fd(): number {
    return this.#fd;
  }

  get identity(): string {
    this.#identity ??= identityOf(fs.fstatSync(this.#fd, { bigint: true }));
    return this.#identity;
  }

  /** Closes the descriptor for a rename. Flushes in flight would lose it, so they are completed here. */
  suspend(): void {
    if (this.#flushes.size > 0) {
      let failed: Error | null = null;
      try {
        fs.fdatasyncSync(this.#fd);
      } catch (error) {
        failed = error as Error;
      }
      for (const complete of this.#flushes) complete(failed);
      this.#flushes.clear();
    }
    fs.closeSync(this.#fd);
    this.#fd = -1;
  }

  /** If the file cannot be opened again, every later operation fails with EBADF. */
  resume(path: string): void {
    if (this.#fd >= 0) return;
    try {
      this.#fd = withHandle(() => fs.openSync(path, OPEN_FLAGS[this.#isWritable ? 'write' : 'read']));
    } catch {
      openFiles.delete(this);
    }
  }

  /** Keeps the descriptor open, even after `close`, until a matching `release`. */
  retain(): number {
    if (this.#fd < 0) throw new FilesError('EBADF', this.path, 'retain');
    this.#holders += 1;
    return this.#fd;
  }

  release(): void {
    this.#holders -= 1;
    if (this.#holders > 0) return;
    const fd = this.#fd;
    this.#fd = -1;
    openFiles.delete(this);
    if (fd >= 0) fs.closeSync(fd);
    refillSpares();
  }

  append(parts: readonly Uint8Array[]): number {
    const fd = this.#open('append');
    const start = this.#size;
    try {
      const end = parts.length === 1 ? writeAll(fd, parts[0]!, start) : writeGathered(fd, parts, start);
      this.#size = end;
      return start;
    } catch (error) {
      this.#cutBack(fd, start);
      throw failure(error, this.path, 'append');
    }
  }

  writeAt(bytes: Uint8Array, position: number): void {
    const fd = this.#open('writeAt');
    try {
      this.#size = Math.max(this.#size, writeAll(fd, bytes, position));
    } catch (error) {
      this.#cutBack(fd, this.#size);
      throw failure(error, this.path, 'writeAt');
    }
  }

  readInto(target: Uint8Array, position: number): number {
    const fd = this.#open('readInto');
    try {
      return readAll(fd, target, position);
    } catch (error) {
      throw failure(error, this.path, 'readInto');
    }
  }

  flush(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#open('flush');
      const fd = this.retain();
      const complete = (error: Error | null): void => {
        if (error === null) resolve();
        else reject(failure(error, this.path, 'flush'));
      };
      this.#flushes.add(complete);
      const done = (error: Error | null): void => {
        this.release();
        if (this.#flushes.delete(complete)) complete(error);
      };
      const pieces = writeBackInPieces(fd, this.#flushedSize, this.#size);
      this.#flushedSize = this.#size;
      if (pieces === null) fs.fdatasync(fd, done);
      else
        void pieces.then((isWritten) =>
          isWritten ? fs.fdatasync(fd, done) : done(new FilesError('EIO', this.path, 'flush')),
        );
    });
  }

  truncate(size: number): void {
    const fd = this.#open('truncate');
    try {
      fs.ftruncateSync(fd, size);
      this.#size = size;
    } catch (error) {
      throw failure(error, this.path, 'truncate');
    }
  }

  reserve(bytes: number): void {
    const fd = this.#open('reserve');
    if (bytes > this.#size) posix()?.reserve?.(fd, this.#size, bytes - this.#size);
  }

  trim(): void {
    const fd = this.#open('trim');
    const { atimeMs, mtimeMs } = fs.fstatSync(fd);
    this.truncate(this.#size);
    fs.futimesSync(fd, atimeMs / 1000, mtimeMs / 1000);
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.release();
  }

  #open(operation: string): number {
    if (this.#closed || this.#fd < 0) throw new FilesError('EBADF', this.path, operation);
    return this.#fd;
  }

  /** Truncates after a failed write. If that fails too, the next append overwrites the leftover bytes. */
  #cutBack(fd: number, size: number): void {
    try {
      fs.ftruncateSync(fd, size);
    } catch {
      // The first error is the one to report.
    }
  }
}

/** Writes all bytes, retrying partial writes. Returns the position after them. */
function writeAll(fd: number, bytes: Uint8Array, position: number): number {
  let written = 0;
  while (written < bytes.byteLength) {
    const count = fs.writeSync(fd, bytes, written, bytes.byteLength - written, position + written);
    if (count === 0) throw Object.assign(new Error('nothing written'), { code: 'ENOSPC' });
    written += count;
  }
  return position + written;
}

function writeGathered(fd: number, parts: readonly Uint8Array[], position: number): number {
  let at = position;
  for (let first = 0; first < parts.length; first += GATHER_COUNT_MAX) {
    const group = parts.length <= GATHER_COUNT_MAX ? parts : parts.slice(first, first + GATHER_COUNT_MAX);
    let taken = fs.writevSync(fd, group, at);
    at += taken;
    // The write is usually complete. Any remainder is written part by part.
    for (const part of group) {
      if (taken >= part.byteLength) {
        taken -= part.byteLength;
        continue;
      }
      at = writeAll(fd, part.subarray(taken), at);
      taken = 0;
    }
  }
  return at;
}

/** Fills `target`; fewer bytes only at the end of the file. */
export function readAll(fd: number, target: Uint8Array, position: number): number {
  let read = 0;
  while (read < target.byteLength) {
    const count = fs.readSync(fd, target, read, target.byteLength - read, position + read);
    if (count === 0) break;
    read += count;
  }
  return read;
}

function failure(error: unknown, path: string, operation: string): FilesError {
  if (error instanceof FilesError) return error;
  const code = (error as NodeJS.ErrnoException).code;
  // An invalid argument is a bug in the caller, not an I/O error.
  if (code === undefined || code.startsWith('ERR_')) throw error;
  return new FilesError(code, path, operation);
}

function attempt<T>(path: string, operation: string, action: () => T): T {
  try {
    return withHandle(action);
  } catch (error) {
    throw failure(error, path, operation);
  }
}

export function realFiles(): Files {
  return {
    open,
    exists: fs.existsSync,
    sizeOf,
    list,
    makeDirectory,
    rename,
    remove,
    flushDirectory,
    lock,
    freeBytes: (path) => spaceOf(path, ({ bavail, bsize }) => bavail * bsize),
    totalBytes: (path) => spaceOf(path, ({ blocks, bsize }) => blocks * bsize),
    absolutePath: resolve,
    modifiedMs,
    setModifiedMs,
    changedAt,
    handlesMax,
    onShortage: (giveBack) => shortage.join(giveBack),
    hasRoom,
    whenRoom,
  };
}

function open(path: string, mode: OpenMode): File {
  return attempt(path, 'open', () => {
    const fd = fs.openSync(path, OPEN_FLAGS[mode], 0o644);
    const stat = fs.fstatSync(fd);
    if (stat.isDirectory()) {
      fs.closeSync(fd);
      throw new FilesError('EISDIR', path, 'open');
    }
    return new RealFile(path, fd, stat.size, mode !== 'read');
  });
}

function list(path: string): DirectoryEntry[] {
  const entries = attempt(path, 'list', () => fs.readdirSync(path, { withFileTypes: true }));
  return entries
    .map((entry) => ({ name: entry.name, kind: entry.isDirectory() ? ('directory' as const) : ('file' as const) }))
    .sort((a, b) => (a.name < b.name ? -1 : a.name > b.name ? 1 : 0));
}

function sizeOf(path: string): number | null {
  const stat = attempt(path, 'sizeOf', () => fs.statSync(path, { throwIfNoEntry: false }));
  return stat === undefined ? null : stat.size;
}

function modifiedMs(path: string): number | null {
  const stat = attempt(path, 'modifiedMs', () => fs.statSync(path, { throwIfNoEntry: false }));
  return stat === undefined ? null : Math.floor(stat.mtimeMs);
}

function changedAt(path: string): number | null {
  return attempt(path, 'changedAt', () => fs.statSync(path, { throwIfNoEntry: false }))?.ctimeMs ?? null;
}

function setModifiedMs(path: string, modifiedMs: number): void {
  attempt(path, 'setModifiedMs', () => fs.utimesSync(path, modifiedMs / 1000, modifiedMs / 1000));
}

function makeDirectory(path: string): void {
  attempt(path, 'makeDirectory', () => fs.mkdirSync(path, { recursive: true }));
}

function rename(from: string, to: string): void {
  withLateClose(to, () => attempt(from, 'rename', () => renameOpenFiles(from, to)));
}

/** The errors of unlink on a directory. */
const IS_FOLDER: ReadonlySet<string> = new Set(['EISDIR', 'EPERM']);

/** Removing a file needs no descriptor, so it works when none are left. A directory must be read first. */
function remove(path: string): void {
  withLateClose(path, () => attempt(path, 'remove', () => unlink(path)));
}

function unlink(path: string): void {
  try {
    fs.unlinkSync(path);
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') return;
    if (!IS_FOLDER.has(code)) throw error;
    fs.rmSync(path, { recursive: true, force: true });
  }
}

let folderFlushes = 0;
const waitingFolderFlushes: (() => void)[] = [];

async function flushDirectory(path: string): Promise<void> {
  // Windows cannot fsync a directory. Its file system journals directory entries.
  if (!platformHas('directory-fsync')) return;
  if (folderFlushes < FOLDER_FLUSHES_MAX) folderFlushes++;
  else await new Promise<void>((resolve) => waitingFolderFlushes.push(resolve));
  try {
    await flushOpened(path);
  } finally {
    // Pass the slot to the longest waiter, or free it.
    const next = waitingFolderFlushes.shift();
    if (next === undefined) folderFlushes--;
    else next();
  }
}

function flushOpened(path: string): Promise<void> {
  const fd = attempt(path, 'flushDirectory', () => fs.openSync(path, fs.constants.O_RDONLY));
  return new Promise((resolve, reject) => {
    fs.fsync(fd, (error) => {
      fs.closeSync(fd);
      refillSpares();
      if (error === null) resolve();
      else reject(failure(error, path, 'flushDirectory'));
    });
  });
}

function lock(path: string): FileLock | null {
  return lockFile(path);
}

function spaceOf(path: string, bytesOf: (stat: fs.StatsFs) => number): number | null {
  for (let at = path; ; at = dirname(at)) {
    try {
      return bytesOf(fs.statfsSync(at));
    } catch {
      if (at === dirname(at)) return null;
    }
  }
}

/** Returns the soft limit, which Node has already raised as far as possible. */
function handlesMax(): number | null {
  if (!platformHas('proc')) return null;
  try {
    const limit = /^Max open files\s+(\d+)/m.exec(fs.readFileSync('/proc/self/limits', 'utf8'));
    return limit === null ? null : Number(limit[1]);
  } catch {
    return null;
  }
}
