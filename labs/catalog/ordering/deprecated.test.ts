import { sleep } from '@mqlab/core/ports/clock.ts';
import { SimCrew } from '@mqlab/labs/catalog/ordering/sim-crew.ts';
import { expect, test } from 'vitest';
import { QUICK_GROUPS } from '../../kit/application/group-settings.ts';
import { simulateRun } from '../../kit/application/in-simulator.ts';
import { fillTopic } from '../../kit/application/send-flights.ts';
import { input } from '../../kit/test/simulated-plans.ts';
import { PlainStore } from './app/stores.ts';
import { Observer } from './observer.ts';
import { keyedQueues } from './scenarios.ts';
import { TOPIC } from './settings.ts';

test('the released SimCrew still crashes a consumer, which stays down until it is started', async () => {
  const plan = { records: [{ key: 0, units: 1 }], workers: 2, queueRecordsMax: 1, pollRecordsMax: 1, faults: [] };
  await simulateRun({ profile: 'quick', seed: 1, input, options: {} }, { broker: QUICK_GROUPS }, async (context) => {
    await fillTopic(context, TOPIC, 1, [{ topic: TOPIC, partition: 0, key: 'a', value: 'v0 ' }]);
    const { promise, resolve } = Promise.withResolvers<number>();
    const observer = new Observer(plan, context.recorder);
    const crew = new SimCrew(plan, keyedQueues.setup, context, new PlainStore(), observer, {
      onStep() {},
      onCommitted: resolve,
    });
    crew.start('c1');
    await crew.crash('c1');
    await sleep(context.target.clock, 1000);
    expect(crew.isRunning('c1')).toBe(false);
    crew.start('c1');
    expect(await promise).toBe(1);
    await crew.close();
  });
});
