// The rules, the lasting faults and the random plans, each on a simulated service whose bug needs it.
import { expect, test } from 'vitest';
import { checkBehaviors } from '../test/simulation/behaviors.ts';
import { kafka } from './brokers/kafka/definition.ts';
import { kindsOn } from './faults/list.ts';
import type { ServiceCheck } from './options.ts';

test.for([
  ['http skip-4xx idempotent', { faults: 'server-error' }, 'lost', /^server-error@.*429/],
  ['http wait-briefly swallow', { faults: 'hang', outage: 3 }, 'lost', /^hang@/],
  ['http batch-budget', { faults: 'latency', outage: 5 }, 'lost', /^latency@/],
  ['http latest no-commit', { faults: 'downtime', stuckTimeout: 4 }, 'lost', /^downtime@/],
] as const)('a service with the behaviors "%s" fails under %j', async ([behaviors, more, kind, fault]) => {
  const { violations } = await checkBehaviors(behaviors, more);
  expect(violations).toMatchObject([{ kind, fault: expect.stringMatching(fault) }]);
});

test('a service that skips an unparsable record then gets a tombstone', async () => {
  // If it were named, it would be listed from the start.
  const others = kindsOn(kafka).filter((kind) => kind !== 'poison' && kind !== 'tombstone');
  const faults = others.map((kind) => `-${kind}`).join();
  const { runs } = await checkBehaviors('http idempotent skip-poison', { faults });
  expect(runs.map(({ kind, outcome }) => `${kind} ${outcome}`)).toEqual(['poison pass', 'tombstone pass']);
});

test.for([
  ['retry three-attempts', 'fail', { attempts: 3, outcome: 'dropped' }],
  ['retry', 'pass', { outcome: 'retrying' }],
  ['dead-letter', 'pass', { attempts: 1, outcome: 'dead-lettered' }],
  ['idempotent', 'pass', { attempts: 1, outcome: 'exits' }],
] as const)('reports the retry policy of a service that does "%s"', async ([behaviors, verdict, policy]) => {
  const more = { faults: 'lasting-error', outage: 10, env: { DLQ: 'error.orders' } };
  const result = await checkBehaviors(`http ${behaviors}`, more);
  expect(result).toMatchObject({ verdict, retries: [{ target: 'downstream', ...policy }] });
});

test('a batch whose effects appear only at its end is not stuck while its calls succeed', async () => {
  const more = {
    faults: 'hang',
    stuckTimeout: 4,
    outage: 4,
    partitions: 1,
    stubs: { '/*': { delay: 200 } },
    expect: 'at-least-once',
  } as const;
  expect((await checkBehaviors('slow effects-at-end', more)).verdict).toBe('pass');
});

test('a retry after the commit is confirmed with a kill, and so is its replay', async () => {
  const check = (more: ServiceCheck = {}) => checkBehaviors('http retry-in-background', { ...more });
  const [violation] = (await check({ faults: 'dependency-error,hold-then-kill' })).violations;
  expect(violation).toMatchObject({ kind: 'lost', fault: 'dependency-error@downstream#1' });
  expect(violation!.story.map(({ label }) => label)).toContain('SIGKILL');
  expect((await check({ replay: violation!.replay })).verdict).toBe('fail');
});

test('random faults find a swallowed error, tell the story of one message, and can be replayed', async () => {
  const check = (more: ServiceCheck = {}) => checkBehaviors('http swallow idempotent', { outage: 4, ...more });
  const [violation] = (await check({ faults: 'random,-join' })).violations;
  expect(violation).toMatchObject({ kind: 'lost', fault: expect.stringMatching(/^random@/) });
  expect(violation!.story.at(-1)!.text).toContain(violation!.ids[0]);
  expect((await check({ replay: violation!.replay })).faults.tried).toBeGreaterThan(0);
});

test('a correct service passes the random faults, and a soak with new seeds', async () => {
  const result = await checkBehaviors('http retry idempotent', { faults: 'random', soak: 1 });
  expect(result).toMatchObject({ verdict: 'pass', faults: { total: 4 } });
  expect(result.runs.map(({ fault }) => fault.startsWith('random@1.'))).toEqual([true, true, true, false]);
});
