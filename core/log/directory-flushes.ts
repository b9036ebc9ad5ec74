import type { Files } from '../ports/files.ts';

/**
 * Coalesces directory fsyncs. Creating a thousand partitions at once costs two fsyncs of the log directory.
 *
 * Invariant: a caller's promise resolves with an fsync that started after its call. An fsync in progress may have
 * missed the new entry, so later callers share the next one.
 */
interface Flushing {
  readonly running: Promise<void>;
  next: Promise<void> | null;
}

export class DirectoryFlushes {
  private readonly files: Files;
  private readonly underWay = new Map<string, Flushing>();

  constructor(files: Files) {
    this.files = files;
  }

  flush(folder: string): Promise<void> {
    const known = this.underWay.get(folder);
    if (known === undefined) return this.begin(folder);
    const again = (): Promise<void> => this.begin(folder);
    known.next ??= known.running.then(again, again);
    return known.next;
  }

  private begin(folder: string): Promise<void> {
    const flushing: Flushing = { running: this.files.flushDirectory(folder), next: null };
    this.underWay.set(folder, flushing);
    const ended = (): void => {
      if (flushing.next === null) this.underWay.delete(folder);
    };
    flushing.running.then(ended, ended);
    return flushing.running;
  }
}
