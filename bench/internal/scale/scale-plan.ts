/** The sizes and durations of `bench scale`. Topics have eight partitions, as in the benchmark behind claim C91. */
export const PARTITIONS_PER_TOPIC = 8;

export interface ScalePlan {
  /** Partition counts in ascending order. 0 is an empty broker. */
  readonly partitions: readonly number[];
  /** Restarts per shutdown type and partition count. */
  readonly starts: number;
  /** Topic counts of the throughput runs. The first is the baseline. */
  readonly topics: readonly number[];
  /** Interleaved rounds of throughput runs. */
  readonly rounds: number;
  readonly warmupMs: number;
  readonly measureMs: number;
  /** The wait before an idle broker is measured. `idleMs` is the length of that measurement. */
  readonly settleMs: number;
  readonly idleMs: number;
  readonly connections: number;
}

export const PLANS: Readonly<Record<'quick' | 'full', ScalePlan>> = {
  quick: {
    partitions: [0, 1_000, 8_000],
    starts: 3,
    topics: [64, 1_000],
    rounds: 3,
    warmupMs: 500,
    measureMs: 1_000,
    settleMs: 1_000,
    idleMs: 2_000,
    connections: 2_000,
  },
  full: {
    partitions: [0, 512, 1_000, 2_048, 8_000, 10_000],
    starts: 5,
    topics: [64, 256, 1_000],
    rounds: 5,
    warmupMs: 1_000,
    measureMs: 3_000,
    settleMs: 3_000,
    idleMs: 5_000,
    connections: 2_000,
  },
};
