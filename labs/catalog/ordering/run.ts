/**
 * One run: send the records, consume them under faults, heal, drain, and read the whole log.
 *
 * Invariant: targets differ only in timing and in the kind of consumer process. All records are sent one at a time
 * before the first consumer starts, so per-key order is unambiguous.
 */

import { sleep } from '@mqlab/core/ports/clock.ts';
import { finalRead, healAll } from '../../kit/application/finish-run.ts';
import { fillTopic } from '../../kit/application/send-flights.ts';
import type { Fault } from '../../kit/faults/plan.ts';
import { FaultSchedule } from '../../kit/faults/schedule.ts';
import type { RunContext } from '../../kit/lab.ts';
import type { Setup } from './app/setup.ts';
import { FencedStore, PlainStore } from './app/stores.ts';
import { type Crew, type CrewEvents, REAL_PACE, SIM_PACE, TOPIC } from './crew.ts';
import { Observer } from './observer.ts';
import { type OrderingPlan, outgoingOf } from './plan.ts';
import { SimCrew } from './sim-crew.ts';

const LOOK_MS = 5;

export async function runOrdering(plan: OrderingPlan, context: RunContext, setup: Setup): Promise<void> {
  const { target, recorder, client } = context;
  const pace = target.kind === 'sim' ? SIM_PACE : REAL_PACE;
  const records = outgoingOf(plan, context.input).map((record) => ({ topic: TOPIC, partition: 0, ...record }));
  const end = (await fillTopic(context, TOPIC, 1, records)).get(0)!;

  let committed = 0;
  const observer = new Observer(plan, recorder);
  const events: CrewEvents = {
    onStep: () => target.clock.defer(() => void faults.step()),
    onCommitted: (offset) => {
      committed = Math.max(committed, offset);
    },
  };
  const crew = await openCrew(plan, setup, context, observer, events);
  let isOver = false;
  const later = (delayMs: number, action: () => void): void => {
    target.clock.setTimer(delayMs, () => {
      if (!isOver) action();
    });
  };
  const faults = new FaultSchedule(plan.faults, target, recorder, {
    holds: ({ app }: Fault) => observer.holds(app ?? 'c1'),
    on: {
      'crash-app': async ({ app = 'c1' }) => {
        if (!crew.isRunning(app)) return;
        await crew.crash(app);
        later(pace.restartMs, () => crew.start(app));
      },
      rebalance: () => {
        if (crew.isRunning('c2')) crew.stop('c2');
        else crew.start('c2');
      },
      'pause-app': ({ app = 'c1', durationMs = 100 }) => {
        crew.pause(app);
        later(durationMs, () => crew.resume(app));
        // Another consumer must be running to take over the partition.
        if (!crew.isRunning('c2')) crew.start('c2');
      },
    },
  });
  try {
    crew.start('c1');
    const until = async (msMax: number): Promise<boolean> => {
      const from = target.clock.monotonic();
      // A commit does not prove that the records were processed.
      const isDrained = (): boolean => committed >= end && !observer.holdsAnything;
      while (!isDrained() && target.clock.monotonic() - from < msMax) await sleep(target.clock, LOOK_MS);
      return isDrained();
    };
    await until(pace.quietMsMax);
    await faults.stop();
    await healAll(target, recorder);
    crew.resume('c1');
    if (await until(pace.drainMsMax)) recorder.note('kit', { type: 'drained' });
    await finalRead(target, recorder, [TOPIC], { client });
  } finally {
    isOver = true;
    await crew.close();
  }
}

async function openCrew(
  plan: OrderingPlan,
  setup: Setup,
  context: RunContext,
  observer: Observer,
  events: CrewEvents,
): Promise<Crew> {
  if (context.target.kind === 'sim') {
    const store = setup.store === 'plain' ? new PlainStore() : new FencedStore();
    return new SimCrew(plan, setup, context, store, observer, events);
  }
  const { ProcessCrew } = await import('./process-crew.ts');
  return ProcessCrew.open(plan, setup, context, observer, events);
}
