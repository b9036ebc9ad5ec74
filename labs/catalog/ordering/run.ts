/**
 * One run: send the records, consume them under faults, heal, drain, and read the whole log.
 *
 * Invariant: targets differ only in timing and in the kind of consumer process. All records are sent one at a time
 * before the first consumer starts, so per-key order is unambiguous.
 */

import { sleep } from '@mqlab/core/ports/clock.ts';
import { finalRead, healAll } from '../../kit/application/finish-run.ts';
import type { Members } from '../../kit/application/members.ts';
import { fillTopic } from '../../kit/application/send-flights.ts';
import type { RunContext } from '../../kit/lab.ts';
import type { Setup } from './app/setup.ts';
import { FencedStore, PlainStore } from './app/stores.ts';
import { type ConsumerMain, type OrderingRun, simulatedConsumer, supervise } from './consumers.ts';
import { Observer } from './observer.ts';
import { type OrderingPlan, outgoingOf } from './plan.ts';
import type { Progress } from './recording-journal.ts';
import { namesOf, type Pace, REAL_PACE, SIM_PACE } from './settings.ts';

const LOOK_MS = 5;

export async function runOrdering(plan: OrderingPlan, context: RunContext, setup: Setup): Promise<void> {
  const { target, recorder, client } = context;
  const pace = target.kind === 'sim' ? SIM_PACE : REAL_PACE;
  const { topic } = namesOf(plan);
  const records = outgoingOf(plan, context.input).map((record) => ({ topic, partition: 0, ...record }));
  const end = (await fillTopic(context, topic, 1, records)).get(0)!;

  let committed = 0;
  const observer = new Observer(plan, recorder);
  const progress: Progress = {
    onStep: () => target.clock.defer(() => consumers.step()),
    onCommitted: (offset) => {
      committed = Math.max(committed, offset);
    },
  };
  const consumers = await openConsumers({ plan, setup, context, observer, progress }, pace);
  try {
    consumers.start('c1');
    const until = async (msMax: number): Promise<boolean> => {
      const from = target.clock.monotonic();
      // A commit does not prove that the records were processed.
      const isDrained = (): boolean => committed >= end && !observer.holdsAnything;
      while (!isDrained() && target.clock.monotonic() - from < msMax) await sleep(target.clock, LOOK_MS);
      return isDrained();
    };
    await until(pace.quietMsMax);
    await consumers.stopFaults();
    await healAll(target, recorder);
    consumers.resume('c1');
    if (await until(pace.drainMsMax)) recorder.note('kit', { type: 'drained' });
    await finalRead(target, recorder, [topic], { client });
  } finally {
    await consumers.close();
  }
}

/** Faults hit c1. c2 is the other member of its group. */
async function openConsumers(run: OrderingRun, { restartMs }: Pace): Promise<Members> {
  const consumers: Members = supervise(run, await mainOf(run), {
    names: ['c1', 'c2'],
    faults: run.plan.faults,
    instead: {
      // The duration in a plan is that of a pause.
      'crash-app': ({ app = 'c1' }) => void consumers.crash(app, restartMs),
      rebalance: () => (consumers.isRunning('c2') ? consumers.requestStop('c2') : consumers.start('c2')),
      'pause-app': ({ app = 'c1', durationMs = 100 }) => {
        consumers.pause(app, durationMs);
        // Another consumer must be running to take over the partition.
        if (!consumers.isRunning('c2')) consumers.start('c2');
      },
    },
  });
  return consumers;
}

async function mainOf({ context, setup }: OrderingRun): Promise<ConsumerMain> {
  if (context.target.kind !== 'sim') return (await import('./child-consumer.ts')).childConsumer;
  return simulatedConsumer(setup.store === 'plain' ? new PlainStore() : new FencedStore());
}
