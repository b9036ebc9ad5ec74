/**
 * Wraps the real files of a test broker to simulate a power loss.
 *
 * Invariant: `powerOff` truncates each file to its length at the last fsync. Data from before this process started
 * counts as synced. File creations and renames are never lost.
 */
import type { File, Files } from '../ports/files.ts';

export class PowerLossFiles {
  readonly files: Files;
  readonly #system: Files;
  /** The synced length of each file, by path. */
  readonly #flushed = new Map<string, { bytes: number }>();

  constructor(system: Files) {
    this.#system = system;
    this.files = {
      ...system,
      open: (path, mode) => {
        const before = system.sizeOf(path) ?? 0;
        const file = system.open(path, mode);
        return mode === 'read' ? file : this.#watched(file, before);
      },
      rename: (from, to) => {
        system.rename(from, to);
        for (const [path, flushed] of [...this.#flushed]) {
          if (path !== from && !path.startsWith(`${from}/`)) continue;
          this.#flushed.delete(path);
          this.#flushed.set(to + path.slice(from.length), flushed);
        }
      },
      remove: (path) => {
        system.remove(path);
        for (const each of [...this.#flushed.keys()]) {
          if (each === path || each.startsWith(`${path}/`)) this.#flushed.delete(each);
        }
      },
    };
  }

  powerOff(): void {
    for (const [path, { bytes }] of this.#flushed) {
      const size = this.#system.sizeOf(path);
      if (size === null || size <= bytes) continue;
      const file = this.#system.open(path, 'write');
      file.truncate(bytes);
      file.close();
    }
  }

  /** Patches the file in place, because sendfile needs the real File object. */
  #watched(file: File, before: number): File {
    const flushed = this.#flushed.get(file.path) ?? { bytes: before };
    this.#flushed.set(file.path, flushed);
    const flush = file.flush.bind(file);
    const truncate = file.truncate.bind(file);
    file.flush = async () => {
      const { size } = file;
      await flush();
      flushed.bytes = size;
    };
    file.truncate = (size) => {
      truncate(size);
      flushed.bytes = Math.min(size, flushed.bytes);
    };
    return file;
  }
}
