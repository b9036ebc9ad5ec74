/**
 * Exclusive file locks between processes, like Kafka's lock on a log directory's `.lock`.
 *
 * They are POSIX record locks, so this broker and a Java broker exclude each other. Such locks belong to the process. A
 * second lock by the same process would succeed, so a registry tracks them. Closing any descriptor of the file releases
 * the lock, so no other code may open a locked file.
 *
 * Without the addon for record locks, Windows and macOS open the file exclusively. Elsewhere, a `<path>.pid` file names
 * the holder. Each kind of lock respects the others.
 */
import fs from 'node:fs';
import type { FileLock } from '../files.ts';
import { FilesError } from '../files.ts';
import { posix } from './posix.ts';
import { withHandle } from './spare-handles.ts';

/** The device and inode of each file that this process has locked. */
const held = new Set<string>();

/** `O_EXLOCK` of libuv and of open(2). Node.js does not export them. */
const EXCLUSIVE_OPEN: Partial<Record<NodeJS.Platform, number>> = {
  win32: 0x1000_0000,
  darwin: 0x20 | fs.constants.O_NONBLOCK,
};

type SystemLock = (fd: number, exclusive: boolean) => number;

/** Returns null if any process, including this one, holds the lock. */
export function lockFile(path: string, system: SystemLock | null = posix()?.lock ?? null): FileLock | null {
  const existing = identify(path);
  // Check before opening, because closing a second descriptor would release this process's lock.
  if (existing !== null && held.has(existing)) return null;
  if (hasLiveHolder(`${path}.pid`)) return null;
  const release = system === null ? holdWithoutAddon(path) : holdRecordLock(path, system);
  if (release === null) return null;
  const identity = identify(path)!;
  held.add(identity);
  let open = true;
  return {
    release() {
      if (!open) return;
      open = false;
      held.delete(identity);
      release();
    },
  };
}

function identify(path: string): string | null {
  const stat = fs.statSync(path, { throwIfNoEntry: false, bigint: true });
  return stat === undefined ? null : `${stat.dev}:${stat.ino}`;
}

function openOrCreate(path: string, flags = 0): number {
  try {
    return withHandle(() => fs.openSync(path, fs.constants.O_RDWR | fs.constants.O_CREAT | flags, 0o644));
  } catch (error) {
    throw new FilesError((error as NodeJS.ErrnoException).code ?? 'EIO', path, 'lock');
  }
}

function holdRecordLock(path: string, system: SystemLock): (() => void) | null {
  const fd = openOrCreate(path);
  if (system(fd, true) < 0) {
    fs.closeSync(fd);
    return null;
  }
  return () => {
    system(fd, false);
    fs.closeSync(fd);
  };
}

function holdWithoutAddon(path: string): (() => void) | null {
  const flags = EXCLUSIVE_OPEN[process.platform];
  if (flags === undefined) {
    fs.closeSync(openOrCreate(path));
    return hasRecordLock(path) ? null : holdPidFile(`${path}.pid`);
  }
  try {
    const fd = openOrCreate(path, flags);
    return () => fs.closeSync(fd);
  } catch (error) {
    if (['EBUSY', 'EAGAIN'].includes((error as FilesError).code)) return null;
    throw error;
  }
}

/** A line of /proc/locks names its file as `MAJOR:MINOR:INODE`, with the device in hexadecimal. */
function hasRecordLock(path: string): boolean {
  const { dev, ino } = fs.statSync(path, { bigint: true });
  const [major, minor] = [(dev >> 8n) & 0xfffn, (dev & 0xffn) | ((dev >> 12n) & 0xfff00n)];
  const device = [major, minor].map((each) => each.toString(16).padStart(2, '0')).join(':');
  return textOf('/proc/locks')?.includes(` ${device}:${ino} `) === true;
}

function holdPidFile(path: string): (() => void) | null {
  for (let attempt = 0; attempt < 2; attempt += 1) {
    try {
      fs.writeFileSync(path, String(process.pid), { flag: 'wx' });
      return () => fs.rmSync(path, { force: true });
    } catch (error) {
      const code = (error as NodeJS.ErrnoException).code ?? 'EIO';
      if (code !== 'EEXIST') throw new FilesError(code, path, 'lock');
      if (hasLiveHolder(path)) return null;
      fs.rmSync(path, { force: true });
    }
  }
  return null;
}

/**
 * The pid of this process counts too, because a broker in another container may have the same one. So does a file that
 * cannot be read, such as that of another user.
 */
function hasLiveHolder(pidFile: string): boolean {
  const text = textOf(pidFile);
  if (text === null) return fs.existsSync(pidFile);
  const pid = Number(text);
  if (!Number.isInteger(pid) || pid <= 0) return false;
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

function textOf(path: string): string | null {
  try {
    return fs.readFileSync(path, 'latin1');
  } catch {
    return null;
  }
}
