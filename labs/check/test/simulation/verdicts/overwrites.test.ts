/** A PUT replaces what is at its URL, whatever the server. */
import { expect, test } from 'vitest';
import type { ServiceCheck } from '../../../service/options.ts';
import { SHORT_WAITS } from '../pairs.ts';
import { ordersIn } from '../parts.ts';
import type { Script } from '../script.ts';
import { simulate } from '../simulate.ts';

/** `urlOf` gets the number of the request since the start of the instance, and that of the whole check. */
function check(urlOf: (own: number, total: number, key: unknown) => string, options: ServiceCheck = {}) {
  let total = 0;
  const script: Script = async (service) => {
    const consumer = service.consumer();
    for (let own = 0; ;) {
      const records = await consumer.poll();
      for (const record of records)
        await service.http.post(urlOf(own++, total++, record.key), ordersIn(record), { method: 'PUT' });
      if (records.length > 0) await consumer.commit();
    }
  };
  return simulate(script, { ...SHORT_WAITS, faults: ['kill-after'], ...options });
}

test('a sink that numbers its objects from 0 after each start loses the messages of earlier runs', async () => {
  const [violation] = (await check((own) => `/lake/${own}`)).violations;
  expect(violation).toMatchObject({ kind: 'lost', causeId: 'overwritten', reproduced: 3 });
  expect(violation!.story.map(({ text }) => text).join('\n')).toMatch(/SIGKILL.*PUT \/lake\/\d.*overwrote it/s);
});

test('a sink that never uses a name again passes', async () => {
  expect((await check((_, total) => `/lake/${total}`)).verdict).toBe('pass');
});

test('the only URL of a route holds a state, so a later PUT loses nothing', async () => {
  expect((await check(() => '/accounts/1')).verdict).toBe('pass');
});

test('a URL that names the key of the message holds a state, so a later PUT loses nothing', async () => {
  const keys: unknown[] = [];
  const result = await check((_, __, key) => `/accounts/${keys[keys.push(key) - 1]}`, { ordered: true });
  expect(new Set(keys).size).toBeLessThan(keys.length / 2);
  expect(result.violations.filter(({ kind }) => kind === 'lost')).toEqual([]);
});

test.for([
  ['its first offset loses messages', false, ['overwritten']],
  ['its first and last offsets passes', true, []],
] as const)('after a pause, a sink that names an object by %s', async ([, hasEnd, causes]) => {
  const script: Script = async (service) => {
    const consumer = service.consumer();
    for (;;) {
      const all = await consumer.poll();
      for (const [partition, records] of Map.groupBy(all, (each) => each.partition)) {
        const url = `/lake/${partition}/${records[0]!.offset}${hasEnd ? `-${records.at(-1)!.offset}` : ''}`;
        await service.http.post(url, ordersIn(...records), { method: 'PUT' });
      }
      if (all.length > 0) await consumer.commit();
    }
  };
  const { verdict, violations } = await simulate(script, { ...SHORT_WAITS, faults: ['zombie'] });
  expect([verdict, violations.map(({ causeId }) => causeId)]).toEqual([hasEnd ? 'pass' : 'fail', causes]);
});
