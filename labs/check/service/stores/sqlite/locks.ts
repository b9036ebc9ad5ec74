/**
 * Finds out whether processes hold a lock that blocks the writers of an SQLite database. It takes no lock itself.
 *
 * With a rollback journal, any lock on the database blocks a commit. In WAL mode, every connection holds read locks,
 * and only a write lock blocks. See https://www.sqlite.org/lockingv3.html and https://www.sqlite.org/walformat.html.
 */

import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { platformHas } from '@mqlab/core/ports/real/platform.ts';

/** Also returns true if the system does not show locks. Only Linux does. */
export function mayHoldSqliteLock(pids: readonly number[], database: string): boolean {
  if (!platformHas('proc') || !existsSync('/proc/locks')) return true;
  if (!existsSync(database)) return false;
  try {
    const path = realpathSync(database);
    // The VFS `unix-dotfile` and builds for WebAssembly lock with a directory.
    if (existsSync(`${path}.lock`)) return true;
    const files = [path, `${path}-shm`].flatMap((each) => identityOf(each) ?? []);
    const blocking = files.length > 1 ? /^lock:.* WRITE /m : /^lock:/m;
    return pids.some((pid) =>
      readdirSync(`/proc/${pid}/fd`)
        .filter((fd) => files.includes(identityOf(`/proc/${pid}/fd/${fd}`) ?? ''))
        .some((fd) => blocking.test(readFileSync(`/proc/${pid}/fdinfo/${fd}`, 'latin1'))),
    );
  } catch {
    return true;
  }
}

function identityOf(path: string): string | undefined {
  const file = statSync(path, { bigint: true, throwIfNoEntry: false });
  return file && `${file.dev} ${file.ino}`;
}
