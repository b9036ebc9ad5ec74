import { defaultNumber, type NumberOf } from '../config/broker-config-lookup.ts';
import type { Clock } from '../ports/clock.ts';
import type { Files } from '../ports/files.ts';
import type { Random } from '../ports/random.ts';
import type { TopicPartition } from './file-names.ts';
import type { Log } from './log.ts';
import type { CleanerSettings } from './log-cleaner.ts';
import type { LogConfig } from './log-config.ts';
import type { LogDirectory } from './log-directory.ts';
import type { LogDirs } from './log-dirs.ts';

/** The options of the log manager: ports, directories, callbacks and task intervals. */
export interface LogManagerOptions {
  readonly files: Files;
  readonly clock: Clock;
  readonly random: Random;
  /** log.dirs */
  readonly logDirs: readonly string[];
  /** metadata.log.dir; the first of log.dirs when absent. */
  readonly metadataLogDir?: string | undefined;
  readonly nodeId: number;
  readonly clusterId: string;
  /** See `LogDirsOptions`. */
  readonly isClusterIdProvisional?: boolean;
  /** The config of a topic that is found at startup. */
  readonly configOf: (topic: string) => LogConfig;
  /** Whether no other broker has a replica of a partition that is found at the start. Default: false. */
  readonly isOnlyReplica?: (partition: TopicPartition) => boolean;
  readonly onProblem: (message: string) => void;
  /**
   * Called once the directories are locked. No log is opened until it resolves, so the broker can load the metadata
   * that `configOf` needs.
   */
  readonly whenLocked?: (dirs: LogDirs) => void | Promise<void>;
  readonly intervals?: Partial<LogManagerIntervals>;
  /** Keep the files current for users who inspect them while the broker runs (`active-files.ts`). Default: false. */
  readonly isInspectable?: boolean;
  /** The most open segment files, across all logs. */
  readonly segmentHandlesMax?: number;
  /** Read whenever the cleaner looks for work. */
  readonly cleanerSettings?: () => CleanerSettings;
  /** replica.alter.log.dirs.io.max.bytes.per.second */
  readonly moveBytesPerSecondMax?: () => number;
  /**
   * If true, a disk error takes a single log directory offline as a whole, so that other brokers take over. By default
   * its logs fail individually.
   */
  readonly failsWhole?: boolean;
  /** Called after a log directory has failed and its logs are offline. */
  readonly onDirectoryFailed?: (directory: LogDirectory) => void;
  /** Called synchronously when a move completes. `log` replaces the one that `get` returned before. */
  readonly onMoved?: (log: Log) => void;
}

export interface LogManagerIntervals {
  /** log.retention.check.interval.ms */
  readonly retentionCheckMs: number;
  /** log.flush.scheduler.interval.ms */
  readonly flushSchedulerMs: number;
  /** log.flush.offset.checkpoint.interval.ms */
  readonly recoveryPointCheckpointMs: number;
  /** log.flush.start.offset.checkpoint.interval.ms */
  readonly logStartCheckpointMs: number;
  /** replica.high.watermark.checkpoint.interval.ms */
  readonly highWatermarkCheckpointMs: number;
  /** producer.id.expiration.ms. It is dynamic, so it is read at each use. */
  readonly producerIdExpirationMs: () => number;
  /** producer.id.expiration.check.interval.ms */
  readonly producerIdExpirationCheckMs: number;
  /** log.segment.delete.delay.ms, for whole partitions. */
  readonly fileDeleteDelayMs: () => number;
}

/** `current` reads the dynamic settings. */
export function intervalsOf(number: NumberOf, current: NumberOf = number): LogManagerIntervals {
  return {
    retentionCheckMs: number('log.retention.check.interval.ms'),
    flushSchedulerMs: number('log.flush.scheduler.interval.ms'),
    recoveryPointCheckpointMs: number('log.flush.offset.checkpoint.interval.ms'),
    logStartCheckpointMs: number('log.flush.start.offset.checkpoint.interval.ms'),
    highWatermarkCheckpointMs: number('replica.high.watermark.checkpoint.interval.ms'),
    producerIdExpirationMs: () => current('producer.id.expiration.ms'),
    producerIdExpirationCheckMs: number('producer.id.expiration.check.interval.ms'),
    fileDeleteDelayMs: () => current('log.segment.delete.delay.ms'),
  };
}

export const DEFAULT_INTERVALS: LogManagerIntervals = intervalsOf(defaultNumber);
