import { accessSync, constants, lstatSync, mkdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const WRITABLE_BY_OTHERS = 0o022;

/**
 * Where the code cache of a start image is kept. That is the image's own directory, so that an uninstall removes it. A
 * user who cannot write there, as after `sudo npm install --global`, gets a private directory under `temporary`.
 *
 * @returns Null if there is no such directory. V8 runs what the cache contains, so no other user may control it.
 */
export function codeDirectory(images: string, temporary = tmpdir()): string | null {
  if (succeeds(() => accessSync(images, constants.W_OK))) return images;
  const user = process.getuid?.();
  const own = join(temporary, `mqlab-compile-cache-${user ?? 'user'}`);
  if (!succeeds(() => mkdirSync(own, { recursive: true, mode: 0o700 }))) return null;
  // Windows has no user ids, and a temporary directory per user.
  if (user === undefined) return own;
  const stat = lstatSync(own);
  return stat.isDirectory() && stat.uid === user && (stat.mode & WRITABLE_BY_OTHERS) === 0 ? own : null;
}

function succeeds(action: () => unknown): boolean {
  try {
    action();
    return true;
  } catch {
    return false;
  }
}
