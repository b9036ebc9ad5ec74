import { DELETED_SUFFIX, joinPath } from '../log/file-names.ts';
import { type File, type Files, FilesError } from '../ports/files.ts';
import type { SnapshotId } from './raft-log.ts';
import {
  PART_SUFFIX,
  readSnapshot,
  type SnapshotVisitor,
  snapshotFileName,
  snapshotIdOf,
  snapshotTimestamp,
  snapshotVoters,
  writeSnapshotPart,
} from './snapshot-file.ts';
import type { VoterSet } from './voters.ts';

/**
 * The metadata snapshots on disk, whether written locally or fetched from the leader.
 *
 * Invariants: `ids` is sorted and lists only complete, durable files. The latest snapshot is never deleted.
 */
interface Entry {
  readonly id: SnapshotId;
  readonly bytes: number;
}

interface Download {
  readonly id: SnapshotId;
  readonly path: string;
  readonly file: File;
}

export class Snapshots {
  private readonly files: Files;
  private readonly directory: string;
  private entries: Entry[] = [];
  private download: Download | null = null;

  /** Removes the remains of an interrupted write or deletion. */
  constructor(files: Files, directory: string) {
    this.files = files;
    this.directory = directory;
    files.makeDirectory(directory);
    for (const { name } of files.list(directory)) {
      if (name.endsWith(`.checkpoint${PART_SUFFIX}`) || name.endsWith(`.checkpoint${DELETED_SUFFIX}`)) {
        files.remove(joinPath(directory, name));
        continue;
      }
      const id = snapshotIdOf(name);
      // The checkpoint at offset 0 has only the initial voters (`initial-voters.ts`).
      if (id !== null && id.offset > 0) this.add(id);
    }
  }

  private add(id: SnapshotId): void {
    const file = this.files.open(this.path(id), 'read');
    const bytes = file.size;
    file.close();
    this.entries = this.entries.filter((entry) => entry.id.offset !== id.offset || entry.id.epoch !== id.epoch);
    this.entries.push({ id, bytes });
    this.entries.sort((a, b) => a.id.offset - b.id.offset || a.id.epoch - b.id.epoch);
  }

  get ids(): readonly SnapshotId[] {
    return this.entries.map(({ id }) => id);
  }

  get latest(): SnapshotId | null {
    return this.entries.at(-1)?.id ?? null;
  }

  get bytes(): number {
    return this.entries.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  path(id: SnapshotId): string {
    return joinPath(this.directory, snapshotFileName(id));
  }

  /** Writes a snapshot of the current state; the values are taken before the call returns. */
  async create(
    id: SnapshotId,
    timestamp: number,
    values: Iterable<Buffer>,
    voters: VoterSet | null = null,
  ): Promise<void> {
    await this.publish(id, await writeSnapshotPart(this.files, this.directory, id, timestamp, values, voters));
    this.add(id);
  }

  private async publish(id: SnapshotId, part: string): Promise<void> {
    this.files.rename(part, this.path(id));
    await this.files.flushDirectory(this.directory);
  }

  /** Throws when the file is damaged. */
  read(id: SnapshotId, visitor: SnapshotVisitor): void {
    readSnapshot(this.files, this.path(id), visitor);
  }

  /** A chunk for another node: null when there is no such snapshot, empty when the position is out of range. */
  piece(id: SnapshotId, position: number, maxBytes: number): { readonly size: number; readonly bytes: Buffer } | null {
    const entry = this.entries.find((each) => each.id.offset === id.offset && each.id.epoch === id.epoch);
    if (entry === undefined) return null;
    const bytes = Buffer.allocUnsafe(Math.max(0, Math.min(maxBytes, entry.bytes - position)));
    const file = this.files.open(this.path(id), 'read');
    try {
      const read = file.readInto(bytes, position);
      return { size: entry.bytes, bytes: bytes.subarray(0, read) };
    } finally {
      file.close();
    }
  }

  /** Writes the next chunk of a snapshot from the leader; the first one starts over. */
  take(id: SnapshotId, position: number, bytes: Buffer): void {
    if (position === 0) this.beginDownload(id);
    const { download } = this;
    if (download === null || download.file.size !== position) {
      throw new Error(`snapshot chunk at position ${position}, expected ${download?.file.size ?? 0}`);
    }
    download.file.append([bytes]);
  }

  private beginDownload(id: SnapshotId): void {
    this.endDownload();
    const path = joinPath(this.directory, snapshotFileName(id) + PART_SUFFIX);
    const file = this.files.open(path, 'create');
    file.truncate(0);
    this.download = { id, path, file };
  }

  private endDownload(): void {
    if (this.download === null) return;
    this.download.file.close();
    this.files.remove(this.download.path);
    this.download = null;
  }

  /**
   * Completes and flushes a fetched snapshot. Returns false if it is corrupt, or if `isWanted` is false just before it
   * is added.
   */
  async finish(isWanted: () => boolean, onProblem: (message: string) => void): Promise<boolean> {
    const { download } = this;
    if (download === null) return false;
    await download.file.flush();
    if (this.download !== download) return false;
    try {
      readSnapshot(this.files, download.path, { header: () => {}, values: () => {} });
    } catch (error) {
      if (error instanceof FilesError) throw error;
      onProblem(`discarding a fetched snapshot: ${String(error)}`);
      this.endDownload();
      return false;
    }
    if (!isWanted()) {
      this.endDownload();
      return false;
    }
    download.file.close();
    this.download = null;
    await this.publish(download.id, download.path);
    if (!isWanted()) {
      this.files.remove(this.path(download.id));
      return false;
    }
    this.add(download.id);
    return true;
  }

  /** The append time of the snapshot's last record. */
  timestampOf(id: SnapshotId): number {
    return snapshotTimestamp(this.files, this.path(id));
  }

  votersOf(id: SnapshotId): VoterSet | null {
    return snapshotVoters(this.files, this.path(id));
  }

  /** Deletes the oldest snapshot. Throws if it is the only one. */
  removeOldest(): void {
    if (this.entries.length < 2) throw new Error('the latest snapshot cannot be deleted');
    const { id } = this.entries.shift()!;
    this.files.remove(this.path(id));
  }

  close(): void {
    this.endDownload();
  }
}
