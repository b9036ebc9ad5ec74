/**
 * Rename with POSIX semantics on every system: open files stay usable, whether they are moved or replaced.
 *
 * Windows rejects a rename that replaces an open file, or that moves a directory with open files in it. So do some
 * network and container mounts. After such a rejection, the descriptors that this process holds on the affected files
 * are closed, the rename is repeated, and the files are opened again. All of this is synchronous, so the owners of the
 * files never see a closed descriptor.
 */
import fs from 'node:fs';
import { join } from 'node:path';
import { platformHas } from './platform.ts';

/** A file whose descriptor can be closed and opened again without its owner's help. */
export interface Reopenable {
  /** The result of `identityOf`. It stays the same when the file is renamed. */
  readonly identity: string;
  suspend(): void;
  resume(path: string): void;
}

/** The files of this process that have a descriptor. */
export const openFiles = new Set<Reopenable>();

const IN_USE: ReadonlySet<string> = new Set(['EPERM', 'EACCES', 'EBUSY']);
/** Virus scanners and indexers on Windows briefly open the files that a process has just written. */
const RETRY_DELAYS_MS = [5, 20, 75, 200, 700];
/** Log recovery deletes files with this suffix, in case the process is killed before it removes the link. */
const REPLACED_SUFFIX = '.replaced.deleted';

export function identityOf({ dev, ino }: fs.BigIntStats): string {
  return `${dev}:${ino}`;
}

/** Throws the system's error if the rename still fails. The files are then open at their old paths. */
export function renameOpenFiles(from: string, to: string): void {
  try {
    fs.renameSync(from, to);
  } catch (error) {
    if (!isInUse(error)) throw error;
    renameClosed(from, to);
  }
}

function renameClosed(from: string, to: string): void {
  const moved = openFilesAt(from);
  const replaced = fs.statSync(to, { throwIfNoEntry: false })?.isFile() === true ? openFilesAt(to) : [];
  // A second name keeps the contents of the replaced file for its readers.
  const link = to + REPLACED_SUFFIX;
  if (replaced.length > 0) {
    fs.rmSync(link, { force: true });
    fs.linkSync(to, link);
  }
  let root = from;
  try {
    for (const { file } of [...moved, ...replaced]) file.suspend();
    renameWithRetries(from, to);
    root = to;
  } finally {
    for (const { file, relativePath } of moved) file.resume(join(root, relativePath));
    for (const { file } of replaced) file.resume(root === to ? link : to);
    if (replaced.length > 0) fs.unlinkSync(link);
  }
}

/** The open files at or below `path`. They are matched by inode, because they may have been opened by another name. */
function openFilesAt(path: string): { readonly file: Reopenable; readonly relativePath: string }[] {
  const names = fs.statSync(path).isDirectory() ? fs.readdirSync(path, { recursive: true, encoding: 'utf8' }) : [''];
  const paths = new Map(names.map((name) => [identityOf(fs.lstatSync(join(path, name), { bigint: true })), name]));
  return [...openFiles].flatMap((file) => {
    const relativePath = paths.get(file.identity);
    return relativePath === undefined ? [] : [{ file, relativePath }];
  });
}

function renameWithRetries(from: string, to: string): void {
  for (const delayMs of platformHas('open-file-renames') ? [] : RETRY_DELAYS_MS) {
    try {
      return fs.renameSync(from, to);
    } catch (error) {
      if (!isInUse(error)) throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, delayMs);
    }
  }
  fs.renameSync(from, to);
}

function isInUse(error: unknown): boolean {
  return IN_USE.has((error as NodeJS.ErrnoException).code ?? '');
}
