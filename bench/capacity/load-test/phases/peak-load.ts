/** What the phases need of a load generator: the peak without a break, and measurements while it runs. */
import type { Latencies } from '../../../common/measure/latency.ts';

export interface Reading {
  /** Since the load began. */
  readonly seconds: number;
  /** Records since the load began. `consumed` and `lagRecords` are summed over the groups. */
  readonly acknowledged: number;
  readonly consumed: number;
  readonly lagRecords: number;
  /** The time since the oldest unacknowledged record was due. */
  readonly waitMs: number;
  /** Unacknowledged records that have already missed the latency goal. */
  readonly overdue: number;
}

export interface ThreadUsage {
  readonly role: 'producers' | 'consumers';
  readonly busyMs: number;
  readonly pauseMs: number;
}

/** What happened since the previous interval. */
export interface Interval {
  /** Of the records that completed, from the time when they were due. */
  readonly latencies: Latencies;
  readonly error: string | null;
  readonly throttleMs?: number;
  readonly threads: readonly ThreadUsage[];
  /** The CPU time of the whole generator, divided by its cores. */
  readonly cpuMs: number;
}

export interface PeakLoad {
  /** @throws Error if the write limit has stopped the load, or if the generator has failed. */
  readAfter(ms: number): Promise<Reading>;
  endInterval(): Promise<Interval>;
  pauseConsumers(isPaused: boolean): Promise<void>;
  close(): Promise<void>;
}
