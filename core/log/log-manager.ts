import { FilesError } from '../ports/files.ts';
import { ACTIVE_FILES_INTERVAL_MS, ActiveFiles } from './active-files.ts';
import { DirectoryFlushes } from './directory-flushes.ts';
import { whenHandlesAvailable } from './disk-semaphore.ts';
import { deletedDirName, joinPath, partitionDirName, type TopicPartition } from './file-names.ts';
import { Log } from './log.ts';
import { LogCheckpoints } from './log-checkpoints.ts';
import { DEFAULT_CLEANER_SETTINGS, LogCleaner } from './log-cleaner.ts';
import type { LogConfig } from './log-config.ts';
import { type LogDirectory, LogDirectoryError } from './log-directory.ts';
import { type FailedLogDir, type LogDirs, openLogDirs } from './log-dirs.ts';
import { closedLogsIn, flushRepaired, type LogState, loadLogs, startupProblem } from './log-loader.ts';
import { DEFAULT_INTERVALS, type LogManagerIntervals, type LogManagerOptions } from './log-manager-options.ts';
import { LogMoves, type MoveRequest } from './log-moves.ts';
import { lostDirectory, NO_DIRECTORY, placesForNew } from './log-placement.ts';
import { type ManagedLog, ManagedLogs } from './managed-logs.ts';
import { RepeatingTimers } from './repeating-timers.ts';
import { SegmentHandles, segmentHandlesMax } from './segment-handles.ts';
import { markStray } from './stray-directories.ts';
import { TopicIds } from './topic-ids.ts';

/** The number of logs that are flushed concurrently at shutdown. */
const CLOSES_AT_ONCE_MAX = 32;

/** A log as reported by DescribeLogDirs. */
export interface DescribedLog {
  readonly topic: string;
  readonly partition: number;
  readonly bytes: number;
  /** For a future log, how far it is behind the current log. */
  readonly offsetLag: number;
  readonly isFuture: boolean;
}

/**
 * Manages all logs of a broker. It loads, creates, moves and deletes them, and schedules retention, flushes,
 * checkpoints and compaction.
 *
 * Invariant: a partition has at most one current log. The log that `get` returns is open until `delete`, `close` or the
 * end of a move.
 *
 * A failed log directory takes all of its logs offline, and only those. The exception is the only directory of a
 * standalone broker: its logs fail individually, so that the others stay available. Offline logs are not checkpointed.
 */
export class LogManager {
  /** The log directories that could be opened. Some may have gone `offline` since. */
  readonly directories: readonly LogDirectory[];
  readonly failedDirectories: readonly FailedLogDir[];
  private readonly metadataDirectory: LogDirectory;
  private readonly moves: LogMoves;
  private readonly options: LogManagerOptions;
  private readonly intervals: LogManagerIntervals;
  private readonly managed = new ManagedLogs();
  private readonly timers: RepeatingTimers;
  readonly cleaner: LogCleaner;
  readonly checkpoints: LogCheckpoints;
  private readonly topicIds: TopicIds;
  private readonly handles: SegmentHandles;
  private readonly leaveShortage: () => void;
  private isOpen = false;
  private isClosing = false;

  private constructor(options: LogManagerOptions, dirs: LogDirs) {
    this.options = options;
    this.timers = new RepeatingTimers(options.clock);
    const { files, clock, onProblem } = options;
    this.checkpoints = new LogCheckpoints({ clock, directories: dirs.directories, managed: this.managed, onProblem });
    this.topicIds = new TopicIds(files, new DirectoryFlushes(files), this.managed, onProblem);
    this.handles = new SegmentHandles(clock, options.segmentHandlesMax ?? segmentHandlesMax(files));
    this.leaveShortage = files.onShortage?.(this.handles.giveBack) ?? (() => {});
    this.moves = this.newMoves();
    this.intervals = { ...DEFAULT_INTERVALS, ...options.intervals };
    this.directories = dirs.directories;
    this.failedDirectories = dirs.failed;
    this.metadataDirectory = dirs.metadata;
    this.cleaner = new LogCleaner({
      clock: options.clock,
      directories: dirs.directories,
      logs: () => this.cleanable(),
      settings: options.cleanerSettings ?? (() => DEFAULT_CLEANER_SETTINGS),
      checkpointRecovery: () => this.checkpoints.write('recoveryPoints'),
      onProblem: options.onProblem,
    });
  }

  /**
   * Opens and recovers every log. Throws LogDirectoryError if a directory is locked or belongs to another broker, or if
   * none is usable.
   */
  static async open(options: LogManagerOptions): Promise<LogManager> {
    const dirs = await openLogDirs(options);
    try {
      await options.whenLocked?.(dirs);
    } catch (error) {
      for (const directory of new Set([...dirs.directories, dirs.metadata])) await directory.close(false);
      throw error;
    }
    const manager = new LogManager(options, dirs);
    await whenHandlesAvailable(options.files);
    await flushRepaired(dirs.directories.flatMap((directory) => manager.load(directory)));
    manager.isOpen = true;
    const broken = startupProblem(dirs, [...manager.logs()], manager.isOnlyOne && options.failsWhole === true);
    if (broken !== null) {
      await manager.close();
      throw new LogDirectoryError(broken);
    }
    manager.startTimers();
    return manager;
  }

  /** Opens the logs in one log directory. Returns those that recovery changed. */
  private load(directory: LogDirectory): Log[] {
    const repaired = loadLogs(directory, {
      options: this.options,
      managed: this.managed,
      moves: this.moves,
      topicIds: this.topicIds,
      open: (name, found, state) => this.openLog(directory, name, found, this.options.configOf(found.topic), state),
      remove: (name, duplicate) => this.removeFolder(duplicate.directory as LogDirectory, name, duplicate.log),
    });
    this.spreadFailure(directory);
    return repaired;
  }

  private openLog(
    directory: LogDirectory | FailedLogDir,
    folder: string,
    { topic, partition }: TopicPartition,
    config: LogConfig,
    state: LogState,
  ): Log {
    const { files, clock, random, onProblem } = this.options;
    const log: Log = new Log({
      files,
      clock,
      random,
      directory: joinPath(directory.path, folder),
      topic,
      partition,
      config,
      handles: this.handles,
      onProblem,
      onTruncated: () => {
        const of = this.directoryOf(topic, partition);
        if (of !== null && this.get(topic, partition) === log) this.cleaner.onTruncated(log, of);
        return this.checkpoints.recoveryPointsSoon();
      },
      onOffline: (_, reason) => {
        const of = this.directories.find((each) => each.path === directory.path);
        if (of !== undefined) this.directoryFailed(of, reason);
      },
      ...state,
    });
    return log;
  }

  private get isOnlyOne(): boolean {
    return this.directories.length + this.failedDirectories.length === 1;
  }

  private directoryFailed(directory: LogDirectory, reason: string): void {
    if (directory.offline !== null) return;
    // During startup an unreadable log fails on its own, because this broker leads nothing yet.
    if (this.isOnlyOne && !(this.options.failsWhole === true && this.isOpen)) return;
    directory.fail(reason);
    this.options.onProblem(`${directory.path}: the log directory is offline: ${reason}`);
    this.spreadFailure(directory);
    this.options.onDirectoryFailed?.(directory);
  }

  private spreadFailure(directory: LogDirectory): void {
    const reason = directory.offline;
    if (reason === null) return;
    for (const known of this.managed.values()) if (known.directory === directory) known.log.takeOffline(reason);
    this.moves.directoryFailed(directory);
  }

  get(topic: string, partition: number): Log | undefined {
    return this.managed.get(partitionDirName(topic, partition))?.log;
  }

  /** The topic id for which the partition directory was created, or null if unknown. */
  topicId(topic: string, partition: number): string | null {
    return this.managed.get(partitionDirName(topic, partition))?.topicId ?? null;
  }

  private *cleanable(): Generator<{ readonly log: Log; readonly directory: LogDirectory }> {
    for (const { log, directory } of this.managed.values()) if ('directoryId' in directory) yield { log, directory };
  }

  /** In the order in which they were opened or created. */
  *logs(): Generator<Log> {
    for (const { log } of this.managed.values()) yield log;
  }

  /** The number of open segment files, across all logs. */
  get openHandles(): number {
    return this.handles.count;
  }

  /** The log directory of the partition, or null if it has no log here or its directory could not be opened. */
  directoryOf(topic: string, partition: number): LogDirectory | null {
    const directory = this.managed.get(partitionDirName(topic, partition))?.directory;
    return directory === undefined || !('directoryId' in directory) ? null : directory;
  }

  /**
   * Returns the partition's log, creating it if necessary. An existing log with a different topic id belongs to a
   * deleted topic, and is deleted first.
   *
   * `assignedId` is the log directory that the metadata assigns. If that directory is offline, so is the partition, and
   * no replacement is created. During a file descriptor shortage this throws a transient FilesError and creates
   * nothing.
   */
  getOrCreate(topic: string, partition: number, topicId: string, config: LogConfig, assignedId = NO_DIRECTORY): Log {
    const folder = partitionDirName(topic, partition);
    const known = this.managed.get(folder);
    if (known !== undefined) {
      if (known.topicId === topicId) return known.log;
      if (known.topicId === null) {
        this.managed.set(folder, { ...known, topicId });
        if (known.log.offline === null) this.topicIds.save(known.directory.path, folder, topicId);
        return known.log;
      }
      this.delete(topic, partition);
    }
    const empty = { isClean: true, recoveryPoint: 0, highWatermark: 0, logStartOffset: 0 };
    const lost = lostDirectory(assignedId, this.directories, this.failedDirectories);
    if (lost !== null) {
      const offlineReason = `its log directory ${lost.path} is offline`;
      const log = this.openLog(lost, folder, { topic, partition }, config, { ...empty, offlineReason });
      this.managed.set(folder, { log, directory: lost, topicId });
      return log;
    }
    if (this.options.files.hasRoom?.() === false) throw new FilesError('EMFILE', folder, 'make');
    const directory = this.directoryForNew(folder, assignedId);
    const log = this.openLog(directory, folder, { topic, partition }, config, empty);
    this.managed.set(folder, { log, directory, topicId });
    if (log.offline === null) this.topicIds.save(directory.path, folder, topicId);
    return log;
  }

  /** The assigned log directory, or else the writable one with the fewest partitions. */
  private directoryForNew(folder: string, assignedId: string): LogDirectory {
    const places = placesForNew(assignedId, this.directories, (directory) => this.managed.countIn(directory));
    if (places.length === 1) return places[0]!;
    for (const directory of places) {
      try {
        this.options.files.makeDirectory(joinPath(directory.path, folder));
        return directory;
      } catch (error) {
        if (!(error instanceof FilesError)) throw error;
        this.directoryFailed(directory, error.message);
      }
    }
    return this.directories[0]!;
  }

  /**
   * Renames the directory at once, and deletes it after file.delete.delay.ms. Returns false if there is no such log.
   */
  delete(topic: string, partition: number): boolean {
    const folder = partitionDirName(topic, partition);
    const known = this.release(folder);
    if (known !== undefined && 'directoryId' in known.directory) this.removeFolder(known.directory, folder, known.log);
    return known !== undefined;
  }

  /** Stops serving a log that the metadata does not know, and keeps its files in a `-stray` directory. */
  setAside({ topic, partition }: TopicPartition): void {
    const known = this.release(partitionDirName(topic, partition));
    if (known === undefined || !('directoryId' in known.directory)) return;
    this.cleaner.forget(known.log, known.directory);
    this.options.onProblem(markStray(this.options, known.log));
  }

  private release(folder: string): ManagedLog | undefined {
    const known = this.managed.get(folder);
    if (known === undefined) return undefined;
    this.moves.cancel(folder);
    this.managed.delete(folder);
    known.log.closeFiles();
    // After a crash, its checkpointed offsets would be applied to a new topic of the same name.
    if (known.log.logEndOffset > 0) this.checkpoints.allSoon();
    return known;
  }

  private removeFolder(directory: LogDirectory, folder: string, log: Log): void {
    const { files, random, onProblem } = this.options;
    this.cleaner.forget(log, directory);
    const uid = random.uuid().toString('hex');
    const waiting = joinPath(directory.path, deletedDirName(log.topic, log.partition, uid));
    try {
      files.rename(joinPath(directory.path, folder), waiting);
    } catch (error) {
      onProblem(`failed to rename ${folder} for deletion: ${String(error)}`);
      return;
    }
    this.timers.after(this.intervals.fileDeleteDelayMs(), () => {
      try {
        files.remove(waiting);
      } catch (error) {
        onProblem(`failed to delete ${waiting}: ${String(error)}`);
      }
    });
  }

  /** The logs in a log directory, including future logs. */
  logsIn(directory: LogDirectory): DescribedLog[] {
    const found: DescribedLog[] = [];
    for (const { log, directory: of } of this.managed.values()) {
      if (of !== directory || log.offline !== null) continue;
      const offsetLag = Math.max(0, log.highWatermark - log.logEndOffset);
      found.push({ topic: log.topic, partition: log.partition, bytes: log.size, offsetLag, isFuture: false });
    }
    for (const { future, lag } of this.moves.into(directory)) {
      const { topic, partition, size } = future;
      found.push({ topic, partition, bytes: size, offsetLag: lag, isFuture: true });
    }
    return found;
  }

  /** Starts moving a partition to the log directory `path`. A move to its current directory cancels an ongoing move. */
  move(topic: string, partition: number, path: string): MoveRequest {
    const target = this.directories.find((each) => each.absolutePath === path || each.path === path);
    if (target === undefined) {
      return this.failedDirectories.some((each) => each.absolutePath === path) ? 'offline' : 'unknownDirectory';
    }
    if (target.offline !== null) return 'offline';
    const folder = partitionDirName(topic, partition);
    const known = this.managed.get(folder);
    if (known === undefined) return 'unknownPartition';
    if (known.log.offline !== null) return 'offline';
    if (target.isCordoned && known.directory !== target) return 'cordoned';
    if (this.moves.targetOf(folder) === target) return 'begun';
    this.moves.cancel(folder);
    if (known.directory === target) return 'alreadyThere';
    return this.moves.request(known, target);
  }

  /** Applies cordoned.log.dirs. No partition is created in or moved to those directories. `*` means all. */
  cordon(paths: readonly string[]): void {
    for (const each of this.directories) each.isCordoned = paths.includes('*') || paths.includes(each.path);
  }

  /** Resumes the moves that the last shutdown interrupted. Call it after the replicas are loaded. */
  resumeMoves(): void {
    this.moves.resume((folder) => this.managed.get(folder)?.directory);
  }

  private newMoves(): LogMoves {
    const { files, clock, random, onProblem, moveBytesPerSecondMax } = this.options;
    const sources = new Map<Log, LogDirectory>();
    return new LogMoves({
      files,
      clock,
      random,
      onProblem,
      bytesPerSecondMax: moveBytesPerSecondMax ?? (() => Number.POSITIVE_INFINITY),
      current: (folder) => {
        const known = this.managed.get(folder);
        return known === undefined || known.log.offline !== null ? undefined : known;
      },
      openFuture: (target, name, current) =>
        this.openLog(target, name, current, current.config, {
          isClean: false,
          recoveryPoint: 0,
          highWatermark: 0,
          logStartOffset: 0,
        }),
      checkpointAll: () => this.checkpoints.writeAll(),
      changePlaces: (folder, future, target) => {
        const known = this.managed.get(folder)!;
        sources.set(known.log, known.directory as LogDirectory);
        this.managed.set(folder, { ...known, log: future, directory: target });
        this.options.onMoved?.(future);
      },
      removeOld: (folder, old) => {
        this.removeFolder(sources.get(old)!, folder, old);
        sources.delete(old);
      },
    });
  }

  /** The total and free space of the directory's disk, or −1 if unknown. */
  spaceOf(directory: LogDirectory): { readonly totalBytes: number; readonly usableBytes: number } {
    const { files } = this.options;
    return { totalBytes: files.totalBytes(directory.path) ?? -1, usableBytes: files.freeBytes(directory.path) ?? -1 };
  }

  private startTimers(): void {
    const { intervals } = this;
    this.timers.every(intervals.retentionCheckMs, () => this.applyRetention());
    this.timers.every(intervals.flushSchedulerMs, () => this.flushDue());
    this.timers.every(intervals.recoveryPointCheckpointMs, () => this.checkpoints.write('recoveryPoints'));
    this.timers.every(intervals.logStartCheckpointMs, () => this.checkpoints.write('logStarts'));
    this.timers.every(intervals.highWatermarkCheckpointMs, () => this.checkpoints.write('highWatermarks'));
    this.timers.every(intervals.producerIdExpirationCheckMs, () => this.expireProducers());
    this.cleaner.start();
    if (this.options.isInspectable !== true) return;
    const activeFiles = new ActiveFiles();
    this.timers.after(ACTIVE_FILES_INTERVAL_MS, () => this.checkpoints.create());
    this.timers.every(ACTIVE_FILES_INTERVAL_MS, () => activeFiles.writeRound([...this.logs()]));
  }

  applyRetention(): void {
    for (const log of this.logs()) log.applyRetention();
  }

  /** Flushes the logs whose flush.ms has passed. */
  private flushDue(): void {
    const nowMs = this.options.clock.monotonic();
    for (const log of this.logs()) {
      // A failure takes the log offline and is reported there.
      if (nowMs - log.lastFlushMs >= log.config.flushMs) log.flush().catch(() => {});
    }
  }

  private expireProducers(): void {
    const nowMs = this.options.clock.now();
    for (const log of this.logs()) log.producers.removeExpired(nowMs, this.intervals.producerIdExpirationMs());
  }

  /**
   * Closes every log, and writes the checkpoints and the clean shutdown file, which lets the next startup skip
   * recovery.
   */
  async close(brokerEpoch = -1, isMetadataClean = true): Promise<void> {
    if (this.isClosing) return;
    this.isClosing = true;
    this.timers.end();
    await this.cleaner.stop();
    this.moves.close();
    const failed = new Set<unknown>(isMetadataClean ? [] : [this.metadataDirectory]);
    const waiting = this.managed.values();
    const closeNext = async (): Promise<void> => {
      // One iterator for all workers: each takes the next log.
      for (const { log, directory } of waiting) {
        if (log.offline !== null) failed.add(directory);
        await log.close().catch(() => failed.add(directory)); // Reported when the log went offline.
      }
    };
    await Promise.all(Array.from({ length: CLOSES_AT_ONCE_MAX }, closeNext));
    await this.topicIds.settled();
    await this.checkpoints.writeAll();
    for (const directory of new Set([...this.directories, this.metadataDirectory])) {
      try {
        await directory.close(!failed.has(directory), () => ({
          brokerEpoch,
          logs: closedLogsIn(this.options.files, this.managed, directory),
        }));
      } catch (error) {
        this.options.onProblem(
          `${directory.path}: failed to record a clean shutdown; its logs will be recovered on the next start: ${String(error)}`,
        );
      }
    }
    this.leaveShortage();
  }
}
