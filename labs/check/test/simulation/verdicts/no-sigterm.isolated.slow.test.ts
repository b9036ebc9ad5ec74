/** On Windows, mqlab can only kill a service. */
import { platformHas } from '@mqlab/core/ports/real/platform.ts';
import { expect, test } from 'vitest';
import { ordersIn, retry } from '../parts.ts';
import type { Script } from '../script.ts';
import { simulate } from '../simulate.ts';

// A capability is probed once.
const { platform } = process;
Object.defineProperty(process, 'platform', { value: 'win32' });
platformHas('sigterm');
Object.defineProperty(process, 'platform', { value: platform });

const ONCE = { expect: { 'POST /charges': 'exactly-once' } } as const;

/** It has no duplicates unless it crashes. */
const committingEvery =
  (ms: number): Script =>
  async (service) => {
    // mqlab stops the service to try an outage of this database at a start.
    await retry(service, () => service.db.select('prices', {}));
    const consumer = service.consumer();
    const charge = async (order: object) => expect(await service.http.post('/charges', order)).toBeLessThan(300);
    let isStopping = false;
    service.onSignal(['SIGTERM'], () => (isStopping = true));
    let open: Awaited<ReturnType<typeof consumer.poll>> = [];
    for (let committedAtMs = service.now(); !isStopping;) {
      const records = await consumer.poll();
      for (const order of ordersIn(...records)) await retry(service, () => charge(order));
      open.push(...records);
      if (!isStopping && service.now() - committedAtMs < ms) continue;
      if (open.length > 0) await consumer.commit(open);
      [open, committedAtMs] = [[], service.now()];
    }
  };

test('a service is killed only after its commit, so a check without crashes passes', async () => {
  const { verdict, reason } = await simulate(committingEvery(5000), { ...ONCE, faults: 'outage' });
  expect(verdict, reason ?? '').toBe('pass');
});

test('a service that commits only when it is stopped does not fail a check without crashes', async () => {
  const { verdict, reason } = await simulate(committingEvery(Number.POSITIVE_INFINITY), { ...ONCE, faults: 'outage' });
  expect([verdict, reason]).toEqual(['inconclusive', expect.stringContaining('no SIGTERM')]);
});

test('a check with crashes still finds the duplicate', async () => {
  const { verdict, violations } = await simulate(committingEvery(5000), { ...ONCE, faults: 'kill' });
  expect([verdict, violations[0]?.kind]).toEqual(['fail', 'duplicated']);
});
