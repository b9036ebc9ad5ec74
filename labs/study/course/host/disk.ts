/**
 * Runs a program's disk commands in one directory of a file port, which is simulated in a grade and real in `serve`.
 *
 * Invariant: a creation, rename or deletion is durable before the next command runs.
 */
import { type File, type Files, FilesError, type OpenMode } from '@mqlab/core/ports/files.ts';
import { ProgramFailure } from './failure.ts';
import type { DiskCommand } from './protocol.ts';

/** The base64 of a result must fit in a string. */
const READ_BYTES_MAX = 256 * 1024 * 1024;

export interface DiskOutcome {
  /** The line for the program. */
  readonly result?: object;
  /** Appended or read. */
  readonly bytes?: number;
  /** Set if the command created a file, or discarded data. */
  readonly change?: 'create' | 'discard';
}

export class Disk {
  readonly #files: Files;
  readonly #directory: string;

  constructor(files: Files, directory: string) {
    this.#files = files;
    this.#directory = directory;
  }

  /** @throws ProgramFailure */
  async run(command: DiskCommand): Promise<DiskOutcome> {
    try {
      return await this.#run(command);
    } catch (error) {
      throw error instanceof FilesError ? new ProgramFailure({ kind: 'disk-error', reason: error.message }) : error;
    }
  }

  async #run(command: DiskCommand): Promise<DiskOutcome> {
    const files = this.#files;
    if (command.type === 'list') {
      const sizes = files.list(this.#directory).map(({ name }) => [name, files.sizeOf(this.#pathOf(name))]);
      return { result: { files: Object.fromEntries(sizes) } };
    }
    const path = this.#pathOf(command.file);
    const size = files.sizeOf(path);
    switch (command.type) {
      case 'append': {
        const data = Buffer.from(command.data, 'base64');
        await this.#use(path, 'create', (file) => file.append([data]));
        return { bytes: data.length, ...(size === null ? await this.#changed('create') : {}) };
      }
      case 'read': {
        const bytes = Math.max(0, Math.min(command.length, (size ?? 0) - command.position));
        if (bytes > READ_BYTES_MAX) throw new FilesError('EFBIG', path, `read of more than ${READ_BYTES_MAX} bytes of`);
        const data = Buffer.alloc(bytes);
        if (bytes > 0) await this.#use(path, 'read', (file) => file.readInto(data, command.position));
        return { bytes, result: { data: data.toString('base64') } };
      }
      case 'fsync':
        if (size !== null) await this.#use(path, 'write', (file) => file.flush());
        return {};
      case 'truncate':
        await this.#use(path, 'create', (file) => file.truncate(command.size));
        if (size === null) return this.#changed('create');
        return command.size < size ? { change: 'discard' } : {};
      case 'rename':
        files.rename(path, this.#pathOf(command.to));
        return this.#changed('discard');
      case 'delete':
        if (size === null) return {};
        files.remove(path);
        return this.#changed('discard');
    }
  }

  #pathOf(name: string): string {
    return `${this.#directory}/${name}`;
  }

  async #changed(change: 'create' | 'discard'): Promise<DiskOutcome> {
    await this.#files.flushDirectory(this.#directory);
    return { change };
  }

  async #use(path: string, mode: OpenMode, action: (file: File) => unknown): Promise<void> {
    const file = this.#files.open(path, mode);
    try {
      await action(file);
    } finally {
      file.close();
    }
  }
}
