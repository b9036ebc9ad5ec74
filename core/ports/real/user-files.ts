/**
 * The reader of every file that belongs to the user: whole within the limits of its kind, in chunks, or by position.
 *
 * `core/test/architecture/user-files.test.ts` lists the modules that may open a file in another way.
 */
import { closeSync, createReadStream, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { decodeText } from '../../support/text-encoding.ts';
import { checkBytes, checkValues, type FileKind } from './file-limits.ts';

export interface ReadFile {
  readonly path: string;
  readonly kind: FileKind;
  readonly text: string;
}

export interface OpenFile {
  readonly size: number;
  /** Returns fewer bytes at the end of the file. */
  read(position: number, bytes: number): Buffer;
  close(): void;
}

const CHUNK_BYTES = 64 * 1024;

/** A pipe can be read only once, so its outcome is kept. */
const pipes = new Map<string, Buffer | Error>();
const watchers = new Set<Map<string, ReadFile>>();

/**
 * Reads a file, a pipe or a device to its end.
 * @throws FileLimitError, or the error of the system.
 */
export function readUserFile(path: string | URL, kind: FileKind): Buffer {
  const stat = statSync(path, { throwIfNoEntry: false });
  return stat?.isFIFO() ? readPipe(`${path} ${stat.ino}`, path, kind) : readToEnd(path, kind);
}

export type Decode = (file: string, bytes: Buffer) => string;

/** @throws FileLimitError, EncodingError, or the error of the system. */
export function readUserText(path: string | URL, kind: FileKind, decode: Decode = decodeText): string {
  const text = decode(String(path), readUserFile(path, kind));
  checkValues(path, text, kind);
  for (const files of watchers) files.set(`${kind} ${path}`, { path: String(path), kind, text });
  return text;
}

/** The text files that a synchronous function reads. This is how their secrets reach a masker. */
export function filesReadBy(work: () => void): ReadFile[] {
  const files = new Map<string, ReadFile>();
  watchers.add(files);
  try {
    work();
  } finally {
    watchers.delete(files);
  }
  return [...files.values()];
}

/** For a file or a pipe of any size. The caller bounds what it keeps. */
export async function* chunksOfUserFile(path: string, chunkBytes = CHUNK_BYTES): AsyncGenerator<Buffer> {
  yield* createReadStream(path, { highWaterMark: chunkBytes });
}

/** For a regular file of any size. */
export function openUserFile(path: string): OpenFile {
  const fd = openSync(path, 'r');
  const { size } = fstatSync(fd);
  return {
    size,
    read(position, bytes) {
      const buffer = Buffer.allocUnsafe(Math.max(0, Math.min(bytes, size - position)));
      return buffer.subarray(0, readSync(fd, buffer, 0, buffer.length, position));
    },
    close: () => closeSync(fd),
  };
}

export function withUserFile<T>(path: string, use: (file: OpenFile) => T): T {
  const file = openUserFile(path);
  try {
    return use(file);
  } finally {
    file.close();
  }
}

/** Whether the file exists, and has exactly this text. */
export function hasText(path: string, text: string): boolean {
  const bytes = Buffer.from(text);
  const stat = statSync(path, { throwIfNoEntry: false });
  return stat?.isFile() === true && stat.size === bytes.length && readUserFile(path, 'binary').equals(bytes);
}

function readPipe(key: string, path: string | URL, kind: FileKind): Buffer {
  try {
    if (!pipes.has(key)) pipes.set(key, readToEnd(path, kind));
  } catch (error) {
    pipes.set(key, error as Error);
  }
  const outcome = pipes.get(key)!;
  if (Buffer.isBuffer(outcome)) return outcome;
  throw outcome;
}

function readToEnd(path: string | URL, kind: FileKind): Buffer {
  const fd = openSync(path, 'r');
  try {
    const { size } = fstatSync(fd);
    checkBytes(path, size, kind);
    // A pipe has no size, and a file may grow.
    let buffer = Buffer.allocUnsafe(size + CHUNK_BYTES);
    for (let bytes = 0; ;) {
      if (bytes === buffer.length) buffer = Buffer.concat([buffer], 2 * bytes);
      const count = readSync(fd, buffer, bytes, buffer.length - bytes, null);
      if (count === 0) return buffer.subarray(0, bytes);
      bytes += count;
      checkBytes(path, bytes, kind);
    }
  } finally {
    closeSync(fd);
  }
}
