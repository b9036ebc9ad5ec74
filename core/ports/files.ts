/**
 * The file port. Data operations are synchronous on purpose. They only touch the page cache, no other writer of the
 * partition can interleave, and a frame can go straight from the receive buffer to its segment. Only `flush`, which
 * waits for the disk, is asynchronous.
 *
 * Guarantees:
 * | after                  | process crash (kill -9) | power loss                                                |
 * |------------------------|-------------------------|-----------------------------------------------------------|
 * | append, writeAt        | kept                    | any part written since the last flush may be lost         |
 * | flush resolved         | kept                    | the file's bytes and length are kept                      |
 * | create, rename, remove | kept                    | kept once `flushDirectory` of the parent has resolved     |
 *
 * Errors are `FilesError` with the OS code (`ENOENT`, `ENOSPC`, `EIO`, `EMFILE` and so on). When descriptors run out,
 * the `onShortage` listeners release some and the call is retried. A transient error has `isPassing` set, and does not
 * mean that the disk failed.
 */
export interface Files {
  /**
   * Opens a file.
   * - `read`: read-only. The file must exist.
   * - `write`: read-write. The file must exist.
   * - `create`: read-write. Creates the file if it is missing, and never truncates it.
   * - `createNew`: read-write. The file must not exist.
   */
  open(path: string, mode: OpenMode): File;
  exists(path: string): boolean;
  /** Returns the file's length in bytes, or null if it does not exist. */
  sizeOf(path: string): number | null;
  /** Lists a directory, sorted by code unit. Throws ENOENT if it does not exist. */
  list(path: string): DirectoryEntry[];
  /** Creates a directory and its parents, unless it exists. */
  makeDirectory(path: string): void;
  /** Atomic within one file system; replaces an existing file. */
  rename(from: string, to: string): void;
  /**
   * Removes a file or directory tree, if it exists. The name disappears immediately. If disk space is ample, the space
   * may be freed slightly later.
   */
  remove(path: string): void;
  /** Fsyncs a directory, so that its creations, renames and removals survive a power loss. */
  flushDirectory(path: string): Promise<void>;
  /**
   * Locks a file exclusively, creating it if needed, until `release` or process exit. Returns null if it is already
   * locked.
   */
  lock(path: string): FileLock | null;
  /** Returns the free bytes of the file system at `path`, or null if unknown. */
  freeBytes(path: string): number | null;
  /** Returns the total bytes of the file system at `path`, or null if unknown. */
  totalBytes(path: string): number | null;
  /** Resolves `path` to an absolute path. */
  absolutePath(path: string): string;
  /**
   * Returns the mtime in milliseconds since the epoch, or null if the file does not exist. `trim` does not change it.
   */
  modifiedMs?(path: string): number | null;
  /** Sets the mtime, for a file that replaces another. */
  setModifiedMs?(path: string, modifiedMs: number): void;
  /**
   * Returns the ctime of a file or directory in an unspecified unit, or null if it does not exist. It cannot be set or
   * copied, so an equal value means that nothing has changed.
   */
  changedAt?(path: string): number | null;
  /** Returns the process's limit on open files and connections, or null if unknown. */
  handlesMax?(): number | null;
  /** Registers a holder of open files that it can release on demand. Returns a function that unregisters it. */
  onShortage?(giveBack: ReleaseHandles): () => void;
  /** Whether enough descriptors remain for work that opens several files and cannot stop midway. */
  hasRoom?(): boolean;
  /** For writers that can wait: returns null if descriptors are available, or a promise that resolves when they are. */
  whenRoom?(): Promise<void> | null;
}

/**
 * Closes some files, or returns false if there are none. Unless urgent, closing is delayed so that slices being sent
 * can finish.
 */
export type ReleaseHandles = (isUrgent: boolean) => boolean;

export type OpenMode = 'read' | 'write' | 'create' | 'createNew';

export interface DirectoryEntry {
  readonly name: string;
  readonly kind: 'file' | 'directory';
}

export interface FileLock {
  release(): void;
}

/** An open file. Only the module that opened it closes it. */
export interface File {
  readonly path: string;
  /** The length in bytes as this process sees it. */
  readonly size: number;
  /**
   * Appends all parts with a vectored write, and returns the position of the first byte. On an error, the file is
   * truncated back. The parts can be reused after the call.
   */
  append(parts: readonly Uint8Array[]): number;
  /** Writes at a position, extending the file if needed. */
  writeAt(bytes: Uint8Array, position: number): void;
  /** Fills `target` from `position`; returns the bytes read, fewer only at the end of the file. */
  readInto(target: Uint8Array, position: number): number;
  /** Calls fdatasync. When it resolves, everything written before the call is on disk. */
  flush(): Promise<void>;
  /** Truncates the file, or extends it with zeros, to `size` bytes. */
  truncate(size: number): void;
  /**
   * Preallocates the first `bytes` without changing the length. It is only a hint, and does not fail if unsupported or
   * the disk is full.
   */
  reserve(bytes: number): void;
  /** Releases preallocated space beyond the length. Slices being sent are unaffected. */
  trim(): void;
  /** Idempotent. A FileSlice that is still being sent keeps the underlying descriptor open until it is done. */
  close(): void;
}

/**
 * A range of a file to send to a socket. The real network uses sendfile. The creator must not overwrite or truncate the
 * range while it may be in flight.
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

/** Transient errors: out of descriptors or memory, or an interrupted call. */
const PASSING: ReadonlySet<string> = new Set(['EMFILE', 'ENFILE', 'ENOMEM', 'EAGAIN', 'EINTR']);

/** Descriptions of common error codes. */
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

  /** Whether the error is a transient shortage, as opposed to a full or failed disk. */
  get isPassing(): boolean {
    return PASSING.has(this.code);
  }
}

export function isPassing(error: unknown): boolean {
  return error instanceof FilesError && error.isPassing;
}
