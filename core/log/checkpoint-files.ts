import type { File, Files } from '../ports/files.ts';
import { FilesError } from '../ports/files.ts';
import { diskSemaphoresOf } from './disk-semaphore.ts';
import { joinPath } from './file-names.ts';

/**
 * The checkpoint and metadata files next to the logs, in Kafka's formats. Each is replaced atomically: write a
 * temporary file, fsync it, rename it, and fsync the directory.
 *
 * | file | location | content |
 * |---|---|---|
 * | recovery-point-offset-checkpoint | log directory | the offset up to which each log is flushed |
 * | replication-offset-checkpoint | log directory | high watermarks |
 * | log-start-offset-checkpoint | log directory | log start offsets set by DeleteRecords |
 * | cleaner-offset-checkpoint | log directory | the offset up to which each log is compacted |
 * | meta.properties | log directory | cluster, node and directory ids |
 * | .kafka_cleanshutdown | log directory | the clean shutdown marker (`clean-shutdown-file.ts`) |
 * | partition.metadata | partition | the topic id |
 * | leader-epoch-checkpoint | partition | see `leader-epochs.ts` |
 */
export const RECOVERY_POINT_CHECKPOINT = 'recovery-point-offset-checkpoint';
export const HIGH_WATERMARK_CHECKPOINT = 'replication-offset-checkpoint';
export const LOG_START_CHECKPOINT = 'log-start-offset-checkpoint';
export const CLEANER_CHECKPOINT = 'cleaner-offset-checkpoint';
export const META_PROPERTIES = 'meta.properties';
export const CLEAN_SHUTDOWN = '.kafka_cleanshutdown';
export const PARTITION_METADATA = 'partition.metadata';
const TEMPORARY_SUFFIX = '.tmp';
const VERSION = 0;

/** Returns null if the file does not exist. */
export function readText(files: Files, path: string): string | null {
  // Most partitions lack one of these files, and a stat is cheaper than a thrown error.
  if (files.sizeOf(path) === null) return null;
  let file: File;
  try {
    file = files.open(path, 'read');
  } catch (error) {
    if (error instanceof FilesError && error.code === 'ENOENT') return null;
    throw error;
  }
  try {
    const buffer = Buffer.allocUnsafe(file.size);
    const read = file.readInto(buffer, 0);
    return buffer.toString('utf8', 0, read);
  } finally {
    file.close();
  }
}

/**
 * A text file that is replaced atomically. If writes arrive faster than the disk completes them, only the latest is
 * written.
 */
export class AtomicFile {
  private readonly files: Files;
  private readonly directory: string;
  readonly path: string;
  private waiting: string | null = null;
  private running: Promise<void> | null = null;

  constructor(files: Files, directory: string, name: string) {
    this.files = files;
    this.directory = directory;
    this.path = joinPath(directory, name);
  }

  read(): string | null {
    return readText(this.files, this.path);
  }

  exists(): boolean {
    return this.files.exists(this.path);
  }

  /** Resolves when this text, or a newer one, is durable. */
  write(text: string): Promise<void> {
    this.waiting = text;
    this.running ??= this.run().finally(() => {
      this.running = null;
    });
    return this.running;
  }

  get isSettled(): boolean {
    return this.running === null;
  }

  /** Resolves when no write is in progress. */
  async settled(): Promise<void> {
    await this.running;
  }

  private async run(): Promise<void> {
    while (this.waiting !== null) {
      await diskSemaphoresOf(this.files).smallFiles.run(() => this.replace());
    }
  }

  private async replace(): Promise<void> {
    const text = this.waiting!;
    const file = this.files.open(this.path + TEMPORARY_SUFFIX, 'create');
    this.waiting = null;
    try {
      if (file.size > 0) file.truncate(0);
      file.append([Buffer.from(text)]);
      await file.flush();
    } finally {
      file.close();
    }
    this.files.rename(this.path + TEMPORARY_SUFFIX, this.path);
    await this.files.flushDirectory(this.directory);
  }
}

/** A checkpoint file: a version, a count, and `<topic> <partition> <offset>` lines. */
export class OffsetCheckpoint {
  private readonly file: AtomicFile;
  /** The file's content, or null if unknown. */
  private written: string | null = null;

  constructor(files: Files, logDir: string, name: string) {
    this.file = new AtomicFile(files, logDir, name);
  }

  /** Returns offsets by `<topic>-<partition>`. Empty if the file is missing or corrupt. */
  read(): Map<string, number> {
    const offsets = new Map<string, number>();
    const text = this.file.read();
    if (text === null) return offsets;
    const lines = parseCheckpoint(text, 3);
    if (lines === null) return offsets;
    for (const [topic, partition, offset] of lines) offsets.set(`${topic}-${partition}`, Number(offset));
    return offsets;
  }

  /** Writes a checkpoint without entries, unless the file exists or is being written. */
  async create(): Promise<void> {
    if (this.file.isSettled && !this.file.exists()) await this.write([]);
  }

  /** Skips the write if the content is unchanged, so that an idle broker does no I/O. */
  async write(
    entries: readonly { readonly topic: string; readonly partition: number; readonly offset: number }[],
  ): Promise<void> {
    const text = formatCheckpoint(entries.map((entry) => `${entry.topic} ${entry.partition} ${entry.offset}`));
    if (text === this.written) return;
    this.written = null;
    await this.file.write(text);
    this.written = this.file.isSettled ? text : null;
  }
}

export function formatCheckpoint(lines: readonly string[]): string {
  return `${VERSION}\n${lines.length}\n${lines.map((line) => `${line}\n`).join('')}`;
}

/** Returns the fields of each line, or null unless the text is a checkpoint with `fieldCount` fields per line. */
export function parseCheckpoint(text: string, fieldCount: number): string[][] | null {
  const lines = text.split('\n');
  if (lines[0] !== String(VERSION)) return null;
  const count = Number(lines[1]);
  const fields = lines
    .slice(2)
    .filter((line) => line !== '')
    .map((line) => line.trim().split(/\s+/));
  if (fields.length !== count || fields.some((line) => line.length !== fieldCount)) return null;
  return fields;
}

/** Returns the 22-character topic id, or null if the directory has none. */
export function readTopicId(files: Files, directory: string): string | null {
  const text = readText(files, joinPath(directory, PARTITION_METADATA));
  const match = text === null ? null : /^topic_id: ?([\w-]{22})$/m.exec(text);
  return match === null ? null : match[1]!;
}

export function writeTopicId(files: Files, directory: string, topicId: string): Promise<void> {
  return new AtomicFile(files, directory, PARTITION_METADATA).write(`version: ${VERSION}\ntopic_id: ${topicId}\n`);
}
