import { type Files, FilesError } from '../ports/files.ts';
import { readTopicId, writeTopicId } from './checkpoint-files.ts';
import type { DirectoryFlushes } from './directory-flushes.ts';
import { joinPath } from './file-names.ts';
import type { ManagedLogs } from './managed-logs.ts';

/**
 * Reads and writes the partition.metadata files, which record the topic id of each partition directory.
 *
 * Invariant: once `settled` resolves, every id passed to `save` is durable along with its directory entry, or its
 * failure has been reported.
 */
export class TopicIds {
  private readonly files: Files;
  private readonly folderFlushes: DirectoryFlushes;
  private readonly managed: ManagedLogs;
  private readonly onProblem: (message: string) => void;
  /** Pending writes. A clean shutdown waits for them. */
  private readonly saving = new Set<Promise<void>>();

  constructor(
    files: Files,
    folderFlushes: DirectoryFlushes,
    managed: ManagedLogs,
    onProblem: (message: string) => void,
  ) {
    this.files = files;
    this.folderFlushes = folderFlushes;
    this.managed = managed;
    this.onProblem = onProblem;
  }

  /** Returns null if the file is missing or unreadable. */
  read(path: string): string | null {
    try {
      return readTopicId(this.files, path);
    } catch (error) {
      if (!(error instanceof FilesError)) throw error;
      return null;
    }
  }

  save(logDir: string, folder: string, topicId: string): void {
    const path = joinPath(logDir, folder);
    const saving = writeTopicId(this.files, path, topicId)
      .then(() => this.folderFlushes.flush(logDir))
      .catch((error) => {
        // The directory may have been deleted in the meantime.
        if (this.managed.get(folder)?.topicId === topicId) {
          this.onProblem(`${path}: partition.metadata: ${String(error)}`);
        }
      })
      .finally(() => this.saving.delete(saving));
    this.saving.add(saving);
  }

  async settled(): Promise<void> {
    await Promise.all(this.saving);
  }
}
