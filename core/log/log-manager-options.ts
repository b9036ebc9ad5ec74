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

/** What a broker's logs are opened with: its ports, log.dirs, who is told of what, and how often the timers of all logs run. */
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
  /** The settings of a topic that lies in log.dirs at the start. */
  readonly configOf: (topic: string) => LogConfig;
  /** Whether no other broker has a replica of a partition that is found at the start. Default: false. */
  readonly isOnlyReplica?: (partition: TopicPartition) => boolean;
  readonly onProblem: (message: string) => void;
  /** Called when the folders are locked; no log is opened before it resolves: here the metadata is caught up with, which `configOf` needs. */
  readonly whenLocked?: (dirs: LogDirs) => void | Promise<void>;
  readonly intervals?: Partial<LogManagerIntervals>;
  /** Of all logs together. */
  readonly segmentHandlesMax?: number;
  /** Asked whenever the cleaner looks for work. */
  readonly cleanerSettings?: () => CleanerSettings;
  /** replica.alter.log.dirs.io.max.bytes.per.second */
  readonly moveBytesPerSecondMax?: () => number;
  /** The only log dir fails as a whole, as one of several does: others of the cluster can lead what lies in it. Default: its logs fail one by one. */
  readonly failsWhole?: boolean;
  /** The log dir failed; its logs are offline now. */
  readonly onDirectoryFailed?: (directory: LogDirectory) => void;
  /** A partition was moved: `log` took the place of the one that `get` returned before, in this very call. */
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
  /** producer.id.expiration.ms; asked at each use, as it may be altered. */
  readonly producerIdExpirationMs: () => number;
  /** producer.id.expiration.check.interval.ms */
  readonly producerIdExpirationCheckMs: number;
  /** log.segment.delete.delay.ms, for whole partitions. */
  readonly fileDeleteDelayMs: () => number;
}

/** `current`: of settings that may be altered. */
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
