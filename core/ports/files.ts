/**
 * The file port. Data operations are synchronous on purpose: they meet the page cache (microseconds), they leave no gap in
 * which another writer of the same partition could run, and a frame can go to its segment straight from the receive buffer.
 * Only `flush`, which waits for the device, is asynchronous.
 *
 * What is promised:
 * | after            | process crash (kill −9)     | power cut                                                   |
 * |------------------|-----------------------------|-------------------------------------------------------------|
 * | append, writeAt  | kept                        | any prefix or hole of what was written since the last flush |
 * | flush resolved   | kept                        | kept: bytes and length of that file                         |
 * | create, rename, remove | kept                  | kept once `flushDirectory` of the parent resolved           |
 *
 * Errors: `FilesError` with the system's code (`ENOENT`, `EEXIST`, `ENOSPC`, `EIO`, `EACCES`, `EMFILE`…). A shortage of handles is met here first: holders
 * that joined `onShortage` give some back and the call is tried again. What still fails for want of something that others give back soon `isPassing`: it says
 * nothing about the disk.
 */
export interface Files {
  /**
   * Opens a file.
   * - `read`: must exist, only for reading.
   * - `write`: must exist, reading and writing.
   * - `create`: reading and writing, made empty when absent, kept as it is when present.
   * - `createNew`: must not exist.
   */
  open(path: string, mode: OpenMode): File;
  exists(path: string): boolean;
  /** The length of a file in bytes; null when there is none. */
  sizeOf(path: string): number | null;
  /** Names in the folder, sorted by code unit. ENOENT when the folder is absent. */
  list(path: string): DirectoryEntry[];
  /** Makes the folder and its parents; no error when it exists. */
  makeDirectory(path: string): void;
  /** Atomic within one file system; replaces an existing file. */
  rename(from: string, to: string): void;
  /** Removes a file or a whole folder; no error when absent. The name is gone at once; where disk space is ample, it may be free a moment later. */
  remove(path: string): void;
  /** Makes the folder's entries (creations, renames, removals) survive a power cut. */
  flushDirectory(path: string): Promise<void>;
  /** Takes the exclusive lock of a file (made when absent), held until `release` or the process's end; null when another process holds it. */
  lock(path: string): FileLock | null;
  /** Bytes free on the device that holds `path`, or null when unknown. */
  freeBytes(path: string): number | null;
  /** The size of the device that holds `path` in bytes, or null when unknown. */
  totalBytes(path: string): number | null;
  /** `path` from the root on. */
  absolutePath(path: string): string;
  /** When a file was last written, in milliseconds since the epoch; null when there is none. `trim` is no writing. */
  modifiedMs?(path: string): number | null;
  /** Says when a file was last written: for one that takes another's place. */
  setModifiedMs?(path: string, modifiedMs: number): void;
  /**
   * When a file's bytes, length, rights or name were last changed, or a folder's entries; null when there is none. By the system's own clock, in its own unit: no copy takes it
   * along and nobody sets it, so the same number says that nothing happened since.
   */
  changedAt?(path: string): number | null;
  /** How many files and connections the process may have open together; null when unknown. */
  handlesMax?(): number | null;
  /** Joins those who keep files open that they can do without; returns how to leave. */
  onShortage?(giveBack: GiveBack): () => void;
  /** There are handles left for work that opens several and cannot stop half way. */
  hasRoom?(): boolean;
  /** For writers that can wait: null while there are handles for them, else resolves when there are again. */
  whenRoom?(): Promise<void> | null;
}

/**
 * Closes some files; false when there is none to close. What is not urgent is closed a moment later, so that slices of it on their way to a socket go on.
 */
export type GiveBack = (isUrgent: boolean) => boolean;

export type OpenMode = 'read' | 'write' | 'create' | 'createNew';

export interface DirectoryEntry {
  readonly name: string;
  readonly kind: 'file' | 'directory';
}

export interface FileLock {
  release(): void;
}

/** An open file. Its owner is the room that opened it; nobody else closes it. */
export interface File {
  readonly path: string;
  /** The length in bytes as this process sees it. */
  readonly size: number;
  /** Gathered write at the end: all parts or, on an error, none that counts (the file is cut back). Returns the position of the first byte. The parts may be reused as soon as it returns. */
  append(parts: readonly Uint8Array[]): number;
  /** Overwrites in place, may extend the file. */
  writeAt(bytes: Uint8Array, position: number): void;
  /** Fills `target` from `position`; returns the bytes read, fewer only at the end of the file. */
  readInto(target: Uint8Array, position: number): number;
  /** fdatasync: when it resolves, everything written before the call is on the device. */
  flush(): Promise<void>;
  /** Cuts (or extends with zeros) to `size` bytes. */
  truncate(size: number): void;
  /** Asks for disk space up to `bytes` from the file's start to be reserved without changing the length; a hint, no error when unsupported or when there is no room. */
  reserve(bytes: number): void;
  /** Gives back what was reserved beyond the length. Bytes are not touched, so slices in flight go on. */
  trim(): void;
  /** Idempotent. A FileSlice that is still being sent keeps the underlying descriptor open until it is done. */
  close(): void;
}

/**
 * Bytes of a file on their way to a socket: `length` bytes from `position`. The real network sends them by sendfile.
 * Who makes a slice promises that the range is neither overwritten nor truncated while it may be in flight.
 */
export class FileSlice {
  readonly file: File;
  readonly position: number;
  readonly length: number;

  constructor(file: File, position: number, length: number) {
    this.file = file;
    this.position = position;
    this.length = length;
  }
}

/** Handles, memory, an interrupted call: the next try may succeed. */
const PASSING: ReadonlySet<string> = new Set(['EMFILE', 'ENFILE', 'ENOMEM', 'EAGAIN', 'EINTR']);

/** What people should not have to look up. */
const WORDS: Readonly<Record<string, string>> = {
  ENOSPC: 'the disk is full',
  EDQUOT: 'the quota of the disk is used up',
  EIO: 'the disk failed',
  EROFS: 'the file system is read-only',
  EMFILE: 'the process has too many files open',
  ENFILE: 'the system has too many files open',
};

export class FilesError extends Error {
  readonly code: string;
  readonly path: string;

  constructor(code: string, path: string, operation: string) {
    const words = WORDS[code];
    super(`${operation} ${path}: ${code}${words === undefined ? '' : `, ${words}`}`);
    this.name = 'FilesError';
    this.code = code;
    this.path = path;
  }

  /** A shortage that passes, not a disk that is full or broken. */
  get isPassing(): boolean {
    return PASSING.has(this.code);
  }
}

export function isPassing(error: unknown): boolean {
  return error instanceof FilesError && error.isPassing;
}
