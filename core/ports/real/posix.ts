/**
 * System calls that Node lacks or hides behind a stream, called through koffi: sendfile, send, TCP_CORK, fallocate,
 * sync_file_range, posix_fadvise, fcntl locks and flock.
 *
 * `posix()` or any single call is null if koffi cannot load or the platform lacks it, so every caller has a fallback.
 * koffi is loaded on first use, and failing to load it is not an error.
 */
import { constants } from 'node:os';
import { addon, LINUX_64 } from '../../addons/addons.ts';

export interface Posix {
  /** Returns the bytes sent (0 at the end of the file), or a negated errno. */
  readonly sendfile: ((socketFd: number, fileFd: number, position: number, length: number) => number) | null;
  /** Sends to a non-blocking socket. `hasMore` sets MSG_MORE. Returns the bytes accepted or a negated errno. */
  readonly send: ((socketFd: number, bytes: Uint8Array, hasMore: boolean) => number) | null;
  /** Sets TCP_CORK. A corked socket sends only full packets, and uncorking it sends the rest. */
  readonly cork: ((socketFd: number, isCorked: boolean) => void) | null;
  /** Reserves `bytes` from `position` without changing the file's length. Returns 0 or a negated errno. */
  readonly reserve: ((fd: number, position: number, bytes: number) => number) | null;
  /**
   * If the file supports it, returns a function that writes a range to disk in the thread pool and resolves to false on
   * failure.
   */
  readonly writeBackOf: ((fd: number) => ((position: number, bytes: number) => Promise<boolean>) | null) | null;
  /** Evicts the clean pages of a range from the page cache. 0 bytes means up to the end of the file. */
  readonly evict: ((fd: number, position: number, bytes: number) => void) | null;
  /** Acquires or releases an exclusive whole-file lock without waiting. Returns 0 or a negated errno. */
  readonly lock: ((fd: number, exclusive: boolean) => number) | null;
  /** The same with flock(2), whose lock belongs to the open file and not to the process. */
  readonly flock: Posix['lock'];
}

export const EAGAIN = constants.errno.EAGAIN;
export const EINTR = constants.errno.EINTR;

const FALLOC_FL_KEEP_SIZE = 1;
/** SYNC_FILE_RANGE_WAIT_BEFORE, _WRITE and _WAIT_AFTER. */
const WRITE_AND_WAIT = 7;
const POSIX_FADV_DONTNEED = 4;
const MSG_DONTWAIT = 0x40;
const MSG_NOSIGNAL = 0x4000;
const MSG_MORE = 0x8000;
const IPPROTO_TCP = 6;
const TCP_CORK = 3;
const [LOCK_EX, LOCK_NB, LOCK_UN] = [2, 4, 8];
const DARWIN = process.platform === 'darwin';

let loaded: Posix | null | undefined;

export function posix(): Posix | null {
  if (loaded === undefined) loaded = load();
  return loaded;
}

/** Returns the name of an errno, such as `EPIPE`, as in Node's errors. */
export function errnoName(errno: number): string {
  for (const [name, value] of Object.entries(constants.errno)) if (value === errno) return name;
  return `E${errno}`;
}

function load(): Posix | null {
  try {
    const koffi = loadKoffi();
    const libc = koffi.load(null);
    return {
      sendfile: LINUX_64 ? loadSendfile(koffi, libc) : null,
      send: LINUX_64 ? loadSend(koffi, libc) : null,
      cork: LINUX_64 ? loadCork(libc) : null,
      reserve: LINUX_64 ? loadReserve(koffi, libc) : null,
      writeBackOf: LINUX_64 ? loadWriteBack(libc) : null,
      evict: LINUX_64 ? loadEvict(libc) : null,
      lock: loadLock(koffi, libc),
      flock: loadFlock(koffi, libc),
    };
  } catch {
    return null;
  }
}

/** Throws if koffi does not load, or if this platform does not use it. */
export function loadKoffi(): Koffi {
  const koffi = addon('koffi');
  if (koffi === null) throw new Error('koffi is not available');
  return koffi;
}

type Koffi = typeof import('koffi');
type Library = ReturnType<Koffi['load']>;

function loadSendfile(koffi: Koffi, libc: Library): Posix['sendfile'] {
  const call = libc.func('int64_t sendfile(int out_fd, int in_fd, void *offset, size_t count)');
  const offset = new BigInt64Array(1);
  return (socketFd, fileFd, position, length) => {
    offset[0] = BigInt(position);
    const sent = Number(call(socketFd, fileFd, offset, length));
    return sent >= 0 ? sent : -koffi.errno();
  };
}

function loadSend(koffi: Koffi, libc: Library): Posix['send'] {
  const call = libc.func('int64_t send(int fd, const void *bytes, size_t length, int flags)');
  const flags = MSG_DONTWAIT | MSG_NOSIGNAL;
  return (socketFd, bytes, hasMore) => {
    const sent = Number(call(socketFd, bytes, bytes.byteLength, hasMore ? flags | MSG_MORE : flags));
    return sent >= 0 ? sent : -koffi.errno();
  };
}

function loadCork(libc: Library): Posix['cork'] {
  const call = libc.func('int setsockopt(int fd, int level, int name, const void *value, uint32_t length)');
  const value = new Int32Array(new ArrayBuffer(4));
  return (socketFd, isCorked) => {
    value[0] = isCorked ? 1 : 0;
    call(socketFd, IPPROTO_TCP, TCP_CORK, value, value.byteLength);
  };
}

function loadEvict(libc: Library): Posix['evict'] {
  const call = libc.func('int posix_fadvise(int fd, int64_t offset, int64_t len, int advice)');
  return (fd, position, bytes) => void call(fd, position, bytes, POSIX_FADV_DONTNEED);
}

function loadReserve(koffi: Koffi, libc: Library): Posix['reserve'] {
  const call = libc.func('int fallocate(int fd, int mode, int64_t offset, int64_t len)');
  return (fd, position, bytes) => (call(fd, FALLOC_FL_KEEP_SIZE, position, bytes) === 0 ? 0 : -koffi.errno());
}

function loadWriteBack(libc: Library): Posix['writeBackOf'] {
  const call = libc.func('int sync_file_range(int fd, int64_t offset, int64_t bytes, unsigned int flags)');
  return (fd) => {
    // Without flags the call does nothing, but it fails if unsupported.
    if (call(fd, 0, 0, 0) !== 0) return null;
    return (position, bytes) =>
      new Promise((resolve) => {
        try {
          call.async(fd, position, bytes, WRITE_AND_WAIT, (_error: unknown, result: number) => resolve(result === 0));
        } catch {
          resolve(true); // Too many asynchronous calls are pending. Nothing was attempted, so nothing failed.
        }
      });
  };
}

function loadFlock(koffi: Koffi, libc: Library): Posix['flock'] {
  const call = libc.func('int flock(int fd, int operation)');
  return (fd, exclusive) => (call(fd, exclusive ? LOCK_EX | LOCK_NB : LOCK_UN) === 0 ? 0 : -koffi.errno());
}

/**
 * struct flock:
 * | Linux 64 | l_type i16 @0, l_whence i16 @2, l_start i64 @8, l_len i64 @16, l_pid i32 @24 |
 * | Darwin   | l_start i64 @0, l_len i64 @8, l_pid i32 @16, l_type i16 @20, l_whence i16 @22 |
 * A start and length of 0 lock the whole file, like Java's `FileChannel.tryLock`.
 */
function loadLock(koffi: Koffi, libc: Library): Posix['lock'] {
  const call = libc.func('int fcntl(int fd, int cmd, ...)');
  const setLock = DARWIN ? 8 : 6;
  const writeLock = DARWIN ? 3 : 1;
  const unlock = 2;
  return (fd, exclusive) => {
    const flock = Buffer.alloc(32);
    flock.writeInt16LE(exclusive ? writeLock : unlock, DARWIN ? 20 : 0);
    return call(fd, setLock, 'void *', flock) === 0 ? 0 : -koffi.errno();
  };
}
