import type { Clock } from '../ports/clock.ts';
import type { FileSlice, Files } from '../ports/files.ts';
import type { Random } from '../ports/random.ts';
import type { Rejected } from './append-result.ts';
import type { ClosedLog } from './closed-log.ts';
import type { LogConfig } from './log-config.ts';
import type { SealedSegment } from './segment.ts';
import type { SegmentHandles } from './segment-handles.ts';

/** The options for opening and reading a log. */
export interface LogOptions {
  readonly files: Files;
  readonly clock: Clock;
  readonly random: Random;
  /** The partition directory. It is created if missing. */
  readonly directory: string;
  readonly topic: string;
  readonly partition: number;
  readonly config: LogConfig;
  /** The log was closed cleanly and needs no recovery. */
  readonly isClean: boolean;
  /** The log's summary, if its directory is unchanged since the clean shutdown. */
  readonly closed?: ClosedLog | undefined;
  /** The segments at the last clean shutdown, if the directory has changed since. */
  readonly segmentsAtShutdown?: readonly SealedSegment[] | undefined;
  /** No other broker has this partition, so what recovery removes cannot be fetched again. Default: false. */
  readonly isOnlyReplica?: boolean;
  /** From the checkpoints; 0 when unknown. */
  readonly recoveryPoint: number;
  readonly logStartOffset: number;
  readonly highWatermark: number;
  /** Receives messages for the operator: truncations, rebuilt indexes and disk failures. */
  readonly onProblem: (message: string) => void;
  /** Called when the recovery point may have decreased. Resolves when it has been checkpointed. */
  readonly onTruncated?: () => Promise<void> | void;
  /** Shared by all logs of a broker; without it every segment keeps its file open. */
  readonly handles?: SegmentHandles;
  /** If set, the log starts out offline for this reason, and its directory is not touched. */
  readonly offlineReason?: string;
  /** Called when a disk error takes the log offline, including while it is being opened. */
  readonly onOffline?: (log: unknown, reason: string) => void;
}

export interface ReadOptions {
  readonly maxBytes: number;
  /** The exclusive upper bound: the high watermark, last stable offset or log end offset. */
  readonly maxOffset: number;
  /** Return the first batch even when it is larger than `maxBytes`. */
  readonly minOneBatch: boolean;
}

export interface LogRead {
  readonly kind: 'read';
  readonly errorCode: 0;
  /** Whole batches of one segment, or null when there is nothing to read (yet, or within `maxBytes`). */
  readonly slice: FileSlice | null;
  /** The offset after the last returned batch, or the start offset if there is none. */
  readonly endOffset: number;
}

export type ReadResult = LogRead | Rejected;
