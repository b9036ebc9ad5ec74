import type { FileLock, Files } from '../ports/files.ts';
import type { Random } from '../ports/random.ts';
import { parseJavaProperties } from '../support/java-properties.ts';
import {
  AtomicFile,
  CLEAN_SHUTDOWN,
  CLEANER_CHECKPOINT,
  HIGH_WATERMARK_CHECKPOINT,
  LOG_START_CHECKPOINT,
  META_PROPERTIES,
  OffsetCheckpoint,
  RECOVERY_POINT_CHECKPOINT,
  readText,
} from './checkpoint-files.ts';
import { type CleanShutdown, type ClosedLogs, readCleanShutdown, writeCleanShutdown } from './clean-shutdown-file.ts';
import { isDeletedDirName, joinPath, parentOf } from './file-names.ts';
import type { Log } from './log.ts';

/**
 * One log directory: its lock, meta.properties, clean shutdown state and checkpoints.
 *
 * Invariant: between `open` and `close`, no other process has it open and the clean shutdown file does not exist.
 */
interface MetaProperties {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly directoryId: string;
}

/** The broker cannot start on this directory. The message gives the cause and the remedy. */
export class LogDirectoryError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'LogDirectoryError';
  }
}

/** Reads meta.properties in `path`, or returns null if there is none. Throws LogDirectoryError if it is invalid. */
export function readMetaProperties(files: Files, path: string): MetaProperties | null {
  const text = readText(files, joinPath(path, META_PROPERTIES));
  if (text === null) return null;
  const properties = parseJavaProperties(text);
  const clusterId = properties.get('cluster.id');
  const nodeId = Number(properties.get('node.id') ?? properties.get('broker.id'));
  if (clusterId === undefined || !Number.isInteger(nodeId)) {
    throw new LogDirectoryError(`${joinPath(path, META_PROPERTIES)} lacks cluster.id or node.id`);
  }
  return { clusterId, nodeId, directoryId: properties.get('directory.id') ?? '' };
}

export class LogDirectory {
  readonly path: string;
  readonly wasClean: boolean;
  /** The log summaries from the last clean shutdown. The loader clears them after use. */
  closedLogs: ClosedLogs;
  /** The epoch of the broker that last shut down cleanly here, or −1. */
  readonly previousBrokerEpoch: number;
  readonly meta: MetaProperties;
  /** The absolute path, as reported to clients. */
  readonly absolutePath: string;
  /** No new partitions are placed here (cordoned.log.dirs). */
  isCordoned = false;
  private failure: string | null = null;
  private isFormatted = false;
  private readonly files: Files;
  private readonly lock: FileLock;
  private readonly recoveryPoints: OffsetCheckpoint;
  private readonly highWatermarks: OffsetCheckpoint;
  private readonly logStarts: OffsetCheckpoint;
  private readonly cleanedOffsets: OffsetCheckpoint;

  private constructor(files: Files, path: string, lock: FileLock, meta: MetaProperties) {
    this.files = files;
    this.path = path;
    this.lock = lock;
    this.meta = meta;
    this.absolutePath = files.absolutePath(path);
    this.recoveryPoints = new OffsetCheckpoint(files, path, RECOVERY_POINT_CHECKPOINT);
    this.highWatermarks = new OffsetCheckpoint(files, path, HIGH_WATERMARK_CHECKPOINT);
    this.logStarts = new OffsetCheckpoint(files, path, LOG_START_CHECKPOINT);
    this.cleanedOffsets = new OffsetCheckpoint(files, path, CLEANER_CHECKPOINT);
    const cleanEnd = readCleanShutdown(files, path);
    this.wasClean = cleanEnd !== null;
    this.closedLogs = cleanEnd?.logs ?? new Map();
    this.previousBrokerEpoch = cleanEnd?.brokerEpoch ?? -1;
  }

  /**
   * Locks the directory, checks its owner, and removes deleted partitions and the clean shutdown file. An unformatted
   * directory is formatted now, or by `confirmClusterId` if the id is provisional.
   */
  static async open(
    files: Files,
    random: Random,
    path: string,
    nodeId: number,
    clusterId: string,
    isClusterIdProvisional = false,
  ): Promise<LogDirectory> {
    files.makeDirectory(path);
    const lock = files.lock(joinPath(path, '.lock'));
    if (lock === null) {
      throw new LogDirectoryError(
        `${path} is in use by another broker, which holds its .lock file. Stop that broker, or change log.dirs.`,
      );
    }
    try {
      let meta = readMetaProperties(files, path);
      if (meta !== null) {
        checkOwner(path, 'node.id', meta.nodeId, nodeId);
        checkOwner(path, 'cluster.id', meta.clusterId, clusterId);
      }
      const isNew = meta === null || meta.directoryId === '';
      if (meta === null || isNew) meta = { clusterId, nodeId, directoryId: newDirectoryId(random) };
      const directory = new LogDirectory(files, path, lock, meta);
      directory.isFormatted = !isNew;
      if (!isClusterIdProvisional) await directory.confirmClusterId();
      for (const { name, kind } of files.list(path)) {
        if (kind === 'directory' && isDeletedDirName(name)) files.remove(joinPath(path, name));
      }
      files.remove(joinPath(path, CLEAN_SHUTDOWN));
      await files.flushDirectory(path);
      await files.flushDirectory(parentOf(path));
      return directory;
    } catch (error) {
      lock.release();
      throw error;
    }
  }

  /** Writes meta.properties unless it is already complete. */
  async confirmClusterId(): Promise<void> {
    if (this.isFormatted) return;
    const { clusterId, nodeId, directoryId } = this.meta;
    const text = `version=1\ncluster.id=${clusterId}\nnode.id=${nodeId}\ndirectory.id=${directoryId}\n`;
    await new AtomicFile(this.files, this.path, META_PROPERTIES).write(text);
    this.isFormatted = true;
  }

  get directoryId(): string {
    return this.meta.directoryId;
  }

  /** Why the directory is offline, or null while it is online. */
  get offline(): string | null {
    return this.failure;
  }

  /** Takes the directory offline after a disk error. Nothing more is written to it. */
  fail(reason: string): void {
    this.failure ??= reason;
  }

  /** The subdirectories that may be logs. */
  folders(): string[] {
    return this.files
      .list(this.path)
      .filter((entry) => entry.kind === 'directory')
      .map((entry) => entry.name);
  }

  readCheckpoints(): {
    recoveryPoints: Map<string, number>;
    highWatermarks: Map<string, number>;
    logStarts: Map<string, number>;
  } {
    return {
      recoveryPoints: this.recoveryPoints.read(),
      highWatermarks: this.highWatermarks.read(),
      logStarts: this.logStarts.read(),
    };
  }

  /** Creates the checkpoint files that are missing. Kafka has all four from the start. */
  async createCheckpoints(): Promise<void> {
    for (const checkpoint of [this.recoveryPoints, this.highWatermarks, this.logStarts, this.cleanedOffsets]) {
      if (this.failure === null) await checkpoint.create();
    }
  }

  writeRecoveryPoints(logs: readonly Log[]): Promise<void> {
    return this.recoveryPoints.write(logs.map((log) => line(log, log.recoveryPoint)));
  }

  writeHighWatermarks(logs: readonly Log[]): Promise<void> {
    return this.highWatermarks.write(logs.map((log) => line(log, log.highWatermark)));
  }

  /** Only log start offsets inside a segment need to be stored. */
  writeLogStarts(logs: readonly Log[]): Promise<void> {
    const moved = logs.filter((log) => log.logStartOffset > log.segments[0]!.baseOffset);
    return this.logStarts.write(moved.map((log) => line(log, log.logStartOffset)));
  }

  /** The cleaner checkpoint, by partition directory name. */
  readCleanedOffsets(): Map<string, number> {
    return this.cleanedOffsets.read();
  }

  writeCleanedOffsets(
    entries: readonly { readonly topic: string; readonly partition: number; readonly offset: number }[],
  ): Promise<void> {
    return this.cleanedOffsets.write(entries);
  }

  /** Call this after all of its logs are closed. `end` is only evaluated for a clean shutdown. */
  async close(isClean: boolean, end = (): CleanShutdown => ({ brokerEpoch: -1, logs: new Map() })): Promise<void> {
    try {
      if (isClean && this.failure === null) await writeCleanShutdown(this.files, this.path, end());
    } finally {
      this.lock.release();
    }
  }
}

/** Like Kafka, avoids ids that start with '-', which command lines would parse as options. */
function newDirectoryId(random: Random): string {
  for (;;) {
    const id = random.uuid().toString('base64url');
    if (!id.startsWith('-')) return id;
  }
}

function line(log: Log, offset: number): { topic: string; partition: number; offset: number } {
  return { topic: log.topic, partition: log.partition, offset };
}

function checkOwner(path: string, key: string, found: string | number, wanted: string | number): void {
  if (found === wanted) return;
  throw new LogDirectoryError(
    `${path} belongs to ${key} ${found}, but this broker has ${key} ${wanted}. Change log.dirs, or set ${key} to match the directory.`,
  );
}
