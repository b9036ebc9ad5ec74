/**
 * Encrypts the cached options of a check that have secrets.
 *
 * CI jobs upload cache directories, and people attach them to bug reports. The key is therefore in the user's state
 * directory. It protects nothing from someone who can read both.
 */
import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import { existsSync, linkSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { attempt } from '@mqlab/core/support/errors.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';

const CIPHER = 'aes-256-gcm';
const KEY_FILE = 'replay.key';
const KEY_BYTES = 32;
const IV_BYTES = 12;
const TAG_BYTES = 16;

/** @param fallback The directory of the key if the state directory is read-only, as it is in some containers. */
export function seal(text: string, fallback: string): string {
  const [preferred, other] = keyPaths(fallback);
  const key = attempt(() => keyAt(preferred)) ?? keyAt(other);
  const iv = randomBytes(IV_BYTES);
  const cipher = createCipheriv(CIPHER, key, iv);
  const body = Buffer.concat([cipher.update(text), cipher.final()]);
  return Buffer.concat([iv, cipher.getAuthTag(), body]).toString('base64');
}

/** @throws UsageError if no key of this user fits. */
export function unseal(sealed: string, fallback: string): string {
  const bytes = Buffer.from(sealed, 'base64');
  const paths = keyPaths(fallback);
  for (const path of paths) {
    try {
      const decipher = createDecipheriv(CIPHER, readFileSync(path), bytes.subarray(0, IV_BYTES));
      decipher.setAuthTag(bytes.subarray(IV_BYTES, IV_BYTES + TAG_BYTES));
      return Buffer.concat([decipher.update(bytes.subarray(IV_BYTES + TAG_BYTES)), decipher.final()]).toString();
    } catch {
      // The key is missing, or it is the other one.
    }
  }
  throw new UsageError(
    `--replay: the options of this token are encrypted, and ${paths[0]} is not their key. Add the options and the command of the check.`,
  );
}

function keyPaths(fallback: string): [string, string] {
  const state = process.env.XDG_STATE_HOME || join(homedir(), '.local', 'state');
  return [join(state, 'mqlab', KEY_FILE), join(fallback, KEY_FILE)];
}

/** Of several checks that create the key at once, the first wins, and none reads a part of it. */
function keyAt(path: string): Buffer {
  if (!existsSync(path)) {
    const draft = `${path}.${process.pid}`;
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(draft, randomBytes(KEY_BYTES), { mode: 0o600 });
    try {
      linkSync(draft, path);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    } finally {
      rmSync(draft);
    }
  }
  return readFileSync(path);
}
