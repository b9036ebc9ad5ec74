/**
 * Every temporary directory of mqlab. One is deleted when its process exits, or after SIGKILL by the next process that
 * creates one.
 *
 *     TMPDIR/mqlab-NAME-XXXXXX/owner-SCOPE-INODE    locked for as long as the owner lives
 *                             /files/               what the caller gets
 *
 * Invariant: another process deletes a directory only if it belongs to the same user, its owner file names its inode,
 * and the lock is free. The kernel releases the lock, so pids, pid namespaces and clocks do not matter. A symbolic link,
 * a copy or a directory with a similar name has no such file.
 */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import type { FileLock } from '../files.ts';
import { lockFile } from './file-lock.ts';
import { platformHas } from './platform.ts';
import { posix } from './posix.ts';

/** A directory with this name lists leftovers on a server. It stays until `removeScratch`, or until it expires. */
export const JOURNAL = 'journal';
const JOURNAL_MS_MAX = 30 * 24 * 3_600_000;
const FILES = 'files';
const ATTEMPTS_MAX = 3;
/** A server that was just killed may still create a file. */
const RECURSIVE = { recursive: true, force: true, maxRetries: 3 } as const;

/** By the path that the caller has. The lock is null on a file system without locks. */
const owned = new Map<string, FileLock | null>();
let sweeping: Promise<void> | undefined;

/** Creates an empty directory that only this user can enter. */
export function scratchDirectory(name: string): string {
  void removeAbandoned();
  for (let attempt = 1; ; attempt++) {
    const root = fs.mkdtempSync(join(tmpdir(), `mqlab-${name}-`));
    const owner = ownerFile(root);
    // Another process can find the file in the instant before it is locked.
    const lock = attempt < ATTEMPTS_MAX ? lockOwner(owner) : null;
    if (attempt === ATTEMPTS_MAX || (lock !== null && fs.existsSync(owner))) {
      const directory = join(root, FILES);
      fs.mkdirSync(directory, 0o700);
      owned.set(directory, lock);
      return directory;
    }
    lock?.release();
    fs.rmSync(root, RECURSIVE);
  }
}

/** A child process may also call it, for the directory that its parent gave it. */
export function removeScratch(directory: string): void {
  // The owner file goes last, so that a later process finishes an interrupted deletion.
  fs.rmSync(directory, RECURSIVE);
  const root = dirname(directory);
  if (releaseScratch(directory) || (basename(directory) === FILES && fs.existsSync(ownerFile(root))))
    fs.rmSync(root, RECURSIVE);
}

/** Leaves the directory to a later run. Returns false unless this process owned it. */
export function releaseScratch(directory: string): boolean {
  owned.get(directory)?.release();
  return owned.delete(directory);
}

/** Takes over the journals of dead processes, one at a time. Remove or release each. */
export function abandonedJournals(): Iterable<string> {
  return adopt(namesInTmpdir().filter(isJournal), () => true);
}

/** Deletes the directories of dead processes in the background, so that a broker's start does not wait for it. */
export function removeAbandoned(): Promise<void> {
  // Not at load time, because labs also import this module in the browser.
  if (sweeping === undefined) process.on('exit', removeAtExit);
  sweeping ??= (async () => {
    const names = await new Promise<string[]>((resolve) => fs.readdir(tmpdir(), (_, all) => resolve(all ?? [])));
    for (const directory of adopt(names, isDisposable)) {
      await new Promise((resolve) => fs.rm(directory, RECURSIVE, resolve));
      removeIfPossible(directory);
    }
  })();
  return sweeping;
}

function removeAtExit(): void {
  for (const directory of owned.keys()) if (!isJournal(basename(dirname(directory)))) removeIfPossible(directory);
  for (const directory of adopt(namesInTmpdir(), isDisposable)) removeIfPossible(directory);
}

function removeIfPossible(directory: string): void {
  try {
    removeScratch(directory);
  } catch {
    releaseScratch(directory);
  }
}

function isJournal(name: string): boolean {
  return name.startsWith(`mqlab-${JOURNAL}-`);
}

function isDisposable(name: string, { mtimeMs }: fs.Stats): boolean {
  return !isJournal(name) || Date.now() - mtimeMs > JOURNAL_MS_MAX;
}

function namesInTmpdir(): string[] {
  try {
    return fs.readdirSync(tmpdir());
  } catch {
    return [];
  }
}

function* adopt(names: readonly string[], isWanted: (name: string, stats: fs.Stats) => boolean): Generator<string> {
  for (const name of names) {
    if (!name.startsWith('mqlab-')) continue;
    const root = join(tmpdir(), name);
    try {
      const stats = fs.lstatSync(root);
      if (!stats.isDirectory() || stats.uid !== (process.getuid?.() ?? stats.uid) || !isWanted(name, stats)) continue;
      const owner = ownerFile(root);
      const lock = fs.lstatSync(owner, { throwIfNoEntry: false })?.isFile() ? lockOwner(owner) : null;
      if (lock === null) continue;
      owned.set(join(root, FILES), lock);
    } catch {
      // It was deleted meanwhile, or cannot be read.
      continue;
    }
    yield join(root, FILES);
  }
}

/** Without the addon, the lock on Linux is a pid file, which means nothing in another pid namespace. */
function ownerFile(root: string): string {
  const namespace = platformHas('proc') ? fs.statSync('/proc/self/ns/pid', { throwIfNoEntry: false }) : undefined;
  const scope = posix()?.flock ? 'flock' : (namespace?.ino ?? 0);
  return join(root, `owner-${scope}-${fs.lstatSync(root, { bigint: true, throwIfNoEntry: false })?.ino}`);
}

/** A record lock would not exclude another thread, or another copy of this module. */
function lockOwner(path: string): FileLock | null {
  return lockFile(path, posix()?.flock ?? null);
}
