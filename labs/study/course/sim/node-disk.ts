/** What a run needs to know about a node's simulated disk, and what a power failure does to it. */
import { createHash } from 'node:crypto';
import type { Random } from '@mqlab/core/ports/random.ts';
import type { SimDisk } from '@mqlab/core/ports/sim/disk.ts';
import type { Command, DiskCommand } from '../host/protocol.ts';
import type { Crash } from '../plans/plan.ts';
import type { FileImage } from './timeline.ts';
import { sharedPrefixBytes, tear } from './torn-write.ts';

export type Change = Exclude<DiskCommand, { type: 'read' | 'list' }>;

export class NodeDisk {
  readonly #disk: SimDisk;

  constructor(disk: SimDisk) {
    this.#disk = disk;
  }

  get unflushedFiles(): string[] {
    return this.#disk.files().flatMap(([path, inode]) => (inode.isClean ? [] : path.slice(1)));
  }

  /** Returns the command if it would change the disk. */
  changeBy(command: Command): Change | undefined {
    if (!('file' in command) || command.type === 'read') return undefined;
    const inode = this.#disk.find(command.file);
    if (inode?.kind !== 'file') return command.type === 'append' || command.type === 'truncate' ? command : undefined;
    const isRedundant =
      (command.type === 'append' && command.data === '') ||
      (command.type === 'truncate' && command.size === inode.size) ||
      (command.type === 'fsync' && inode.isClean);
    return isRedundant ? undefined : command;
  }

  /** Whether a file has this text, whatever a crash does. */
  keeps(text: string): boolean {
    return this.#disk
      .files()
      .some(
        ([, inode]) =>
          inode.data.subarray(0, inode.size).includes(text) && (inode.isClean || inode.durable().includes(text)),
      );
  }

  /** Hashes of what is durable, and of the files that have changed since. */
  digests(): { durable: string; unflushed: string } {
    const [durable, unflushed] = [createHash('sha1'), createHash('sha1')];
    for (const [path, inode] of this.#disk.files()) {
      (inode.isClean ? durable : unflushed).update(path).update(inode.data.subarray(0, inode.size));
      if (!inode.isClean) durable.update(path).update(inode.durable());
    }
    return { durable: durable.digest('base64'), unflushed: unflushed.digest('base64') };
  }

  files(): FileImage[] {
    return this.#disk.files().map(([path, inode]) => {
      const bytes = Buffer.from(inode.data.subarray(0, inode.size));
      return {
        name: path.slice(1),
        bytes,
        writtenBytes: bytes.length,
        flushedBytes: inode.isClean ? bytes.length : sharedPrefixBytes(inode.durable(), bytes),
      };
    });
  }

  /** Writes back what the crash leaves of each file, and returns that. */
  cutPower(crash: Crash, garbage: () => Random): FileImage[] {
    const disk = this.#disk;
    const before = this.files();
    let dirtyCount = 0;
    const after = disk.files().map(([, inode], at) => {
      const file = before[at]!;
      if (inode.isClean) return file;
      const isSpared = (((crash.spared ?? 0) >> dirtyCount++) & 1) === 1;
      const bytes = isSpared ? file.bytes : tear(inode.durable(), file.bytes, crash, garbage());
      inode.truncate(0);
      inode.write(bytes, 0);
      inode.flushed(inode.beginFlush());
      return { ...file, bytes };
    });
    disk.directoryFlushed(disk.beginDirectoryFlush(disk.root));
    return after;
  }
}
