/**
 * Exclusive file locks between processes, like Kafka's lock on a log directory's `.lock`.
 *
 * They are POSIX record locks, so this broker and a Java broker exclude each other. Such locks belong to the process. A
 * second lock by the same process would succeed, so a registry tracks them. Closing any descriptor of the file releases
 * the lock, so no other code may open a locked file.
 *
 * Where record locks are unavailable, a `<path>.pid` file names the holder.
 */
import fs from 'node:fs';
import type { FileLock } from '../files.ts';
import { FilesError } from '../files.ts';
import { posix } from './posix.ts';
import { withHandle } from './spare-handles.ts';

/** The device and inode of each file that this process has locked. */
const held = new Set<string>();

type SystemLock = (fd: number, exclusive: boolean) => number;

/** Returns null if any process, including this one, holds the lock. */
export function lockFile(path: string, system: SystemLock | null = posix()?.lock ?? null): FileLock | null {
  const existing = identify(path);
  // Check before opening, because closing a second descriptor would release this process's lock.
  if (existing !== null && held.has(existing)) return null;
  const release = system === null ? holdPidFile(`${path}.pid`) : holdRecordLock(path, system);
  if (release === null) return null;
  if (system === null) fs.closeSync(openOrCreate(path));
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

function openOrCreate(path: string): number {
  try {
    return withHandle(() => fs.openSync(path, fs.constants.O_RDWR | fs.constants.O_CREAT, 0o644));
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

function holdPidFile(path: string): (() => void) | null {
  for (let attempt = 0; attempt < 2; attempt += 1) {
    try {
      fs.writeFileSync(path, String(process.pid), { flag: 'wx' });
      return () => fs.rmSync(path, { force: true });
    } catch (error) {
      const code = (error as NodeJS.ErrnoException).code ?? 'EIO';
      if (code !== 'EEXIST') throw new FilesError(code, path, 'lock');
      if (isAlive(Number(fs.readFileSync(path, 'utf8')))) return null;
      fs.rmSync(path, { force: true });
    }
  }
  return null;
}

function isAlive(pid: number): boolean {
  if (!Number.isInteger(pid) || pid <= 0) return false;
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}
