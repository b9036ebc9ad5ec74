/** The messages between the load generator and its threads. Timestamps come from `monotonicMs()`. */

import type { Payload } from '../../common/workload/payload.ts';
import type { Budget } from '../../common/write-limit/budget.ts';
import type { PeerTopic } from '../peers/peer.ts';
import type { Keys } from './partition-chooser.ts';
import type { Workload } from './workload.ts';

export interface ProducerTask {
  readonly bootstrap: string;
  readonly commandConfig?: string | undefined;
  readonly topic: string;
  readonly workload: Workload;
  readonly payload: Payload;
  /** The index of this producer, from 0. */
  readonly index: number;
  /** The key of each record holds its due time. */
  readonly carriesTime: boolean;
  /** Set on a cluster that mqlab did not start. */
  readonly budget?: Budget | undefined;
}

export interface ConsumerTask {
  readonly bootstrap: string;
  readonly commandConfig?: string | undefined;
  readonly topic: string;
  readonly partitions: readonly number[];
  /** `follow` reads new records. `drain` reads from the beginning to the current end. */
  readonly mode: 'follow' | 'drain';
}

/** The size of the due time at the start of a value: a big-endian double. */
export const DUE_TIME_BYTES = 8;

/** The task of a producer thread for any peer. */
export interface PeerProducerTask {
  /** URL of the driver module. */
  readonly driver: string;
  readonly address: string;
  readonly topics: readonly PeerTopic[];
  readonly acks: '0' | '1' | 'all';
  readonly batchBytes: number;
  readonly lingerMs: number;
  readonly keys: Keys;
  /** The rate of this producer. */
  readonly recordsPerSecond: number | 'max';
  /** The limit over all producers. */
  readonly outstandingBytesMax: number;
  readonly warmupMs: number;
  readonly measureMs: number;
  readonly drainMsMax: number;
  readonly payload: Payload;
  readonly producers: number;
  /** The index of this producer, from 0. */
  readonly index: number;
  /** Values begin with their due time. */
  readonly carriesTime: boolean;
}

export interface PeerConsumerTask {
  readonly driver: string;
  readonly address: string;
  readonly assignment: readonly { readonly topic: string; readonly partition: number }[];
  readonly mode: 'follow' | 'drain';
  readonly carriesTime: boolean;
}

export interface Start {
  readonly kind: 'start';
  readonly startMs: number;
  readonly measureFromMs: number;
  readonly measureUntilMs: number;
}

/** Each task follows the sequence task, ready, start, report. */
export type ToWorker<Task> = { readonly kind: 'task'; readonly task: Task } | Start | { readonly kind: 'stop' };

export interface ProducerReport {
  readonly kind: 'produced';
  /** Records due during the measurement in an open loop, or acknowledged during it in a closed loop. */
  readonly due: number;
  readonly acknowledged: number;
  readonly failed: number;
  readonly unfinished: number;
  readonly acknowledgedInWindow: number;
  readonly bytesInWindow: number;
  /** Includes the warm-up. */
  readonly recordsSent: number;
  readonly requestsSent: number;
  readonly batchesSent: number;
  readonly bytesSent: number;
  readonly batchesRetried: number;
  /** The first failure's message. */
  readonly failure: string | null;
  /** A serialized histogram. Null in a closed loop. */
  readonly latencies: string | null;
  readonly lateness: string | null;
}

export interface ConsumerReport {
  readonly kind: 'consumed';
  readonly records: number;
  readonly bytes: number;
  /** The time until the last record. It counts from the first record, or from the start for a peer's consumer. */
  readonly elapsedMs: number;
  readonly latencies: string;
}

/** A periodic report from a peer's consumer. */
interface Progress {
  readonly kind: 'progress';
  readonly records: number;
}

export type FromWorker = { readonly kind: 'ready' } | Progress | ProducerReport | ConsumerReport;
