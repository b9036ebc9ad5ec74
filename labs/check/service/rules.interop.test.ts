// The rules, the lasting faults and the random plans, each on a service whose bug needs it.
import { describe, test } from 'vitest';
import { checkService } from './check-service.ts';
import { FAULT_KINDS } from './deprecated/fault.ts';
import { optionsFor } from './test/checks.ts';

const OUTPUT = { effects: undefined, effectsTopic: 'events', ordered: true, expect: 'at-least-once' } as object;

describe.concurrent('checkService', { timeout: 300_000 }, () => {
  test.for([
    ['http skip-4xx idempotent', { faults: 'server-error' }, 'lost', /^server-error@.*429/],
    ['http wait-briefly swallow', { faults: 'hang', outage: 3 }, 'lost', /^hang@/],
    ['http batch-budget', { faults: 'latency', outage: 5 }, 'lost', /^latency@/],
    ['http latest no-commit', { faults: 'downtime', stuckTimeout: 4 }, 'lost', /^downtime@/],
    ['forward', { faults: 'spread', ...OUTPUT }, 'reordered', /^spread@/],
  ] as const)('a service with the behaviors "%s" fails under %j', async ([behaviors, more, kind, fault], context) => {
    const { violations } = await checkService(optionsFor(context, behaviors, more));
    context.expect(violations).toMatchObject([{ kind, fault: context.expect.stringMatching(fault) }]);
  });

  test('a service that skips an unparsable record then gets a tombstone', async (context) => {
    // If it were named, it would be listed from the start.
    const others = Object.keys(FAULT_KINDS).filter((kind) => kind !== 'poison' && kind !== 'tombstone');
    const faults = others.map((kind) => `-${kind}`).join();
    const { runs } = await checkService(optionsFor(context, 'http idempotent skip-poison', { faults }));
    context.expect(runs.map(({ kind, outcome }) => `${kind} ${outcome}`)).toEqual(['poison pass', 'tombstone pass']);
  });

  test('an outage of a Schema Registry that the service never calls does not count as tried', async (context) => {
    const more = { faults: 'outage', registry: true };
    const { runs } = await checkService(optionsFor(context, 'http retry idempotent', more));
    context.expect(runs.map(({ outcome }) => outcome)).toEqual(['pass', 'untried']);
  });

  test('output that has the key of its input passes in a topic with several partitions', async (context) => {
    const result = await checkService(optionsFor(context, 'forward keyed', { faults: 'spread', ...OUTPUT }));
    context.expect(result).toMatchObject({ verdict: 'pass', faults: { tried: 1 } });
  });

  test.for([
    ['retry three-attempts', 'fail', { attempts: 3, outcome: 'dropped' }],
    ['retry', 'pass', { outcome: 'retrying' }],
    ['dead-letter', 'pass', { attempts: 1, outcome: 'dead-lettered' }],
    ['idempotent', 'pass', { attempts: 1, outcome: 'exits' }],
  ] as const)('reports the retry policy of a service that does "%s"', async ([behaviors, verdict, policy], context) => {
    const more = { faults: 'lasting-error', outage: 10, env: { URL: '{http}', DLQ: 'error.orders' } };
    const result = await checkService(optionsFor(context, `http ${behaviors}`, more));
    context.expect(result).toMatchObject({ verdict, retries: [{ target: 'downstream', ...policy }] });
  });

  test('a batch whose effects appear only at its end is not stuck while its calls succeed', async (context) => {
    const more = {
      faults: 'hang',
      stuckTimeout: 4,
      outage: 4,
      partitions: 1,
      stubs: { '/*': { delay: 200 } },
      env: { URL: '{http}' },
      expect: 'at-least-once',
    } as const;
    context.expect((await checkService(optionsFor(context, 'slow effects-at-end', more))).verdict).toBe('pass');
  });

  test('a retry after the commit is confirmed with a kill, and so is its replay', async (context) => {
    const options = optionsFor(context, 'http retry-in-background');
    const [violation] = (await checkService({ ...options, faults: 'dependency-error,hold-then-kill' })).violations;
    context.expect(violation).toMatchObject({ kind: 'lost', fault: 'dependency-error@downstream#1' });
    context.expect(violation!.story.map(({ label }) => label)).toContain('SIGKILL');
    context.expect((await checkService({ ...options, replay: violation!.replay })).verdict).toBe('fail');
  });

  test('random faults find a swallowed error, tell the story of one message, and can be replayed', async (context) => {
    const options = optionsFor(context, 'http swallow idempotent', { outage: 4 });
    const [violation] = (await checkService({ ...options, faults: 'random,-join' })).violations;
    context.expect(violation).toMatchObject({ kind: 'lost', fault: context.expect.stringMatching(/^random@/) });
    context.expect(violation!.story.at(-1)!.text).toContain(violation!.ids[0]);
    context.expect((await checkService({ ...options, replay: violation!.replay })).faults.tried).toBeGreaterThan(0);
  });

  test('a correct service passes the random faults, and a soak with new seeds', async (context) => {
    const result = await checkService(optionsFor(context, 'http retry idempotent', { faults: 'random', soak: 1 }));
    context.expect(result).toMatchObject({ verdict: 'pass', faults: { total: 4 } });
    context.expect(result.runs.map(({ fault }) => fault.startsWith('random@1.'))).toEqual([true, true, true, false]);
  });
});
