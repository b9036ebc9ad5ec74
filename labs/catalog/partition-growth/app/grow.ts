/**
 * Adds partitions to a topic in use, immediately or after a drain. Producers are stopped meanwhile, as in a deployment.
 */

interface Growing {
  readonly addPartitions: () => Promise<void>;
  /** The number of unprocessed records. */
  readonly lag: () => Promise<number>;
  readonly wait: () => Promise<void>;
}

export type Grow = (growing: Growing) => Promise<void>;

// #excerpt at-once
export const growAtOnce: Grow = async ({ addPartitions }) => {
  await addPartitions();
};
// #end

// #excerpt drain-first
export const drainThenGrow: Grow = async ({ addPartitions, lag, wait }) => {
  while ((await lag()) > 0) await wait();
  await addPartitions();
};
// #end
