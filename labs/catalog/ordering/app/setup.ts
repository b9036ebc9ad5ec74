/** The application variants: dispatcher, commit policy and store. Plain data, so it can be passed to a process. */
import type { CommitPolicyName } from './commit-policies.ts';
import { KeyedQueues, ThreadPool } from './keyed-queues.ts';
import type { Dispatcher, Worker } from './worker.ts';

export type DispatcherName = 'thread-pool' | 'keyed-queues' | 'round-robin-queues';

export interface Setup {
  readonly dispatcher: DispatcherName;
  readonly policy: CommitPolicyName;
  readonly store: 'plain' | 'fenced';
}

export function dispatcherOf(name: DispatcherName, workers: readonly Worker[], queueRecordsMax: number): Dispatcher {
  switch (name) {
    case 'thread-pool':
      return new ThreadPool(workers, queueRecordsMax * workers.length);
    case 'keyed-queues':
      return new KeyedQueues(workers, queueRecordsMax);
    case 'round-robin-queues': {
      // For the lab's tests: the fix without key hashing.
      let turn = 0;
      return new RoundRobinQueues(workers, queueRecordsMax, () => turn++ % workers.length);
    }
  }
}

/** `hasRoom` and `dispatch` must pick the same queue, so the turn advances once per record. */
class RoundRobinQueues extends KeyedQueues {
  constructor(workers: readonly Worker[], queueRecordsMax: number, turn: () => number) {
    let lane = turn();
    super(workers, queueRecordsMax, () => lane);
    const dispatch = this.dispatch.bind(this);
    this.dispatch = (job) => {
      dispatch(job);
      lane = turn();
    };
  }
}
