/**
 * A small disk for a real node: a tmpfs if this process may mount one, otherwise a quota in the node's file port.
 *
 * `fill` leaves no free space, and `free` restores it. Existing data remains. `close` unmounts the tmpfs.
 */

import { spawnSync } from 'node:child_process';
import { closeSync, mkdirSync, openSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { Writable } from 'node:stream';
import { startWatchdog } from '@mqlab/bench/common/programs/kill-on-exit.ts';
import { platformHas } from '@mqlab/core/ports/real/platform.ts';

const BALLAST = '.ballast';
const CHUNK_BYTES = 1024 * 1024;

/** Unmounted when this process exits, or after SIGKILL by each one's watchdog. */
const mounted = new Map<string, Writable>();
process.prependOnceListener('exit', () => {
  for (const folder of mounted.keys()) unmount(folder);
});

export class LocalDisk {
  /** The node's file port reports a full disk while this file exists. Null for a tmpfs. */
  readonly fullFile: string | null;
  readonly #folder: string;
  #isFull = false;

  private constructor(folder: string, isMounted: boolean) {
    this.#folder = folder;
    this.fullFile = isMounted ? null : `${folder}.full`;
  }

  static open(folder: string, bytesMax: number): LocalDisk {
    mkdirSync(folder, { recursive: true });
    return new LocalDisk(folder, mount(folder, bytesMax));
  }

  get isFull(): boolean {
    return this.#isFull;
  }

  get kind(): 'tmpfs' | 'quota' {
    return this.fullFile === null ? 'tmpfs' : 'quota';
  }

  fill(): void {
    this.#isFull = true;
    if (this.fullFile !== null) {
      writeFileSync(this.fullFile, '');
      return;
    }
    const file = openSync(join(this.#folder, BALLAST), 'a');
    try {
      for (let bytes = CHUNK_BYTES; bytes >= 1;) {
        try {
          if (writeSync(file, Buffer.alloc(bytes)) < bytes) bytes = Math.floor(bytes / 2);
        } catch (error) {
          if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
          bytes = Math.floor(bytes / 2);
        }
      }
    } finally {
      closeSync(file);
    }
  }

  free(): void {
    this.#isFull = false;
    rmSync(this.fullFile ?? join(this.#folder, BALLAST), { force: true });
  }

  close(): void {
    this.free();
    if (this.fullFile === null) unmount(this.#folder);
  }
}

/** Returns true if a tmpfs was mounted, which requires root on Linux. */
function mount(folder: string, bytesMax: number): boolean {
  if (!platformHas('tmpfs')) return false;
  const { status } = spawnSync('mount', ['-t', 'tmpfs', '-o', `size=${bytesMax}`, 'mqlab', folder], {
    stdio: 'ignore',
  });
  if (status === 0) mounted.set(folder, startWatchdog('read -r unmounted || umount -l "$1"', folder));
  return status === 0;
}

function unmount(folder: string): void {
  mounted.get(folder)?.end('\n');
  mounted.delete(folder);
  spawnSync('umount', ['-l', folder], { stdio: 'ignore' });
}
