/** The consumers of a run, under the kit's supervisor. `child-consumer.ts` has the one for real targets. */
import { sleep } from '@mqlab/core/ports/clock.ts';
import { type Life, type MemberSettings, Members } from '../../kit/application/members.ts';
import type { RunContext } from '../../kit/lab.ts';
import { commitPolicy } from './app/commit-policies.ts';
import { Reader } from './app/reader.ts';
import { dispatcherOf, type Setup } from './app/setup.ts';
import type { Store } from './app/stores.ts';
import type { Worker } from './app/worker.ts';
import type { Observer } from './observer.ts';
import { type OrderingPlan, recordNumber } from './plan.ts';
import { type Progress, RecordingJournal } from './recording-journal.ts';
import { namesOf, readerSettings, SIM_PACE } from './settings.ts';

export interface OrderingRun {
  readonly plan: OrderingPlan;
  readonly setup: Setup;
  readonly context: RunContext;
  readonly observer: Observer;
  readonly progress: Progress;
}

/** Runs one incarnation of the consumer. */
export type ConsumerMain = (run: OrderingRun, life: Life, journal: RecordingJournal) => Promise<void>;

export function supervise(run: OrderingRun, main: ConsumerMain, settings: Omit<MemberSettings, 'main'>): Members {
  const { plan, context, observer, progress } = run;
  const { group } = namesOf(plan);
  return new Members(context, {
    ...settings,
    stepsOf: 'run',
    main: (life) => main(run, life, new RecordingJournal(life.name, context.recorder, observer, progress, group)),
    holds: (_, { app = 'c1' }) => observer.holds(app),
    ended: ({ name }, how) => {
      if (how === 'crashed') observer.ended(name, 'crash');
    },
  });
}

/** The real reader and dispatcher, with workers that wait in simulated time. */
export function simulatedConsumer(store: Store): ConsumerMain {
  return ({ plan, setup, context }, life, journal) => {
    const workers = Array.from(
      { length: plan.workers },
      (_, number): Worker => ({
        work: async (job) => {
          await sleep(life.app.ports.clock, plan.records[recordNumber(job.value)]!.units * SIM_PACE.unitMs);
          const result = store.apply(job);
          journal.worked(number, job, result);
          return result === 'not-owner' ? 'not-owner' : 'done';
        },
      }),
    );
    const reader = new Reader(
      { ...readerSettings(plan, SIM_PACE), fence: (partition, generation) => store.fence(partition, generation) },
      dispatcherOf(setup.dispatcher, workers, plan.queueRecordsMax),
      () => commitPolicy(setup.policy),
      journal,
    );
    life.onStop = () => reader.stop();
    if (life.isStopping) reader.stop();
    return reader.run(life.app.client(context.client));
  };
}
