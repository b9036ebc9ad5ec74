// Each kind of violation and its legal neighbor, on one small simulated service. `verdicts.interop.test.ts` has those
// that need real processes or the real broker.
import { expect, test } from 'vitest';
import { checkBehaviors } from '../test/simulation/behaviors.ts';
import type { ServiceCheck } from './options.ts';
import { junitOf } from './report/junit.ts';
import { reportFiles } from './report/report.ts';
import { tokenOf } from './setup/token.ts';
import { expectPass } from './test/verdicts.ts';

test.for([
  ['http swallow', { faults: 'dependency-error' }, 'lost', /A call failed/],
  ['http', { faults: 'duplicate' }, 'duplicated', /by its id/],
  ['http concurrent', { faults: 'slow-call', ordered: true }, 'reordered', /concurrently/],
  ['http dead-letter-on-stop graceful', { faults: 'sigterm' }, 'lost', /dead-lettered, although/],
  ['http dead-letter-rest', { faults: 'dependency-error' }, 'lost', /no call for it had failed/],
  ['http drop-third', {}, 'lost', /without processing it/],
  ['http idempotent', { faults: 'poison' }, 'stuck', /one record/],
] as const)(
  'a service with the behaviors "%s", checked with %j, fails as "%s" with the right diagnosis',
  async ([behaviors, more, kind, cause]) => {
    const { verdict, violations } = await checkBehaviors(behaviors, more);
    expect(verdict).toBe('fail');
    expect(violations[0]).toMatchObject({ kind });
    expect(violations[0]!.cause).toMatch(cause);
    expect(violations[0]!.story.at(-1)!.text).toContain(violations[0]!.ids[0]);
  },
);

test.for([
  ['http idempotent', { faults: 'join,leave', partitions: 1 }],
  ['http', { faults: 'kill-after,duplicate', expect: 'at-least-once' }],
  ['http commit-first', { faults: 'kill,dependency-error,lost-response,zombie', expect: 'at-most-once' }],
  ['inbox', { faults: 'kill-before,sigterm', stuckTimeout: 20 }],
] as const)('a service with the behaviors "%s" passes a check with %j', async ([behaviors, more], context) =>
  expectPass(await checkBehaviors(behaviors, more), context),
);

test.for([
  ['mark-first', { faults: 'kill-after' }],
  ['hand-off auto-commit slow', { faults: 'kill-after', expect: 'at-least-once' }],
] as const)(
  'finds the message that a service with the behaviors "%s" loses, using timed kills because no dependency is proxied',
  async ([behaviors, more]) => {
    const { violations, outOfReach } = await checkBehaviors(behaviors, more);
    expect(violations[0]).toMatchObject({ kind: 'lost' });
    expect(outOfReach.join()).toContain('only timed');
  },
);

test('a service that dead-letters messages while its dependency fails passes, and the result counts the dead letters', async () => {
  const more = {
    faults: 'dependency-error,outage',
    env: { DLQ: 'parked' },
  };
  const { verdict, deadLetters, limits, discovered } = await checkBehaviors('http dead-letter', more);
  expect({ verdict, limits }).toMatchObject({ verdict: 'pass', limits: { outageSeconds: 2 } });
  expect(discovered.join()).toContain('The dead-letter topic parked');
  expect(deadLetters).toBeGreaterThan(2);
});

test('with an existing group, the result lists new-group as not tried', async () => {
  const result = await checkBehaviors('http idempotent', { faults: 'new-group', existingGroup: true });
  expect(result.verdict).toBe('inconclusive');
  expect(JSON.stringify(result)).toContain('Left out by --existing-group.');
});

test('with all: true, the check continues after finding a duplicate and also reports a loss', async () => {
  const { violations, runs } = await checkBehaviors('http swallow', {
    faults: 'duplicate,dependency-error',
    all: true,
  });
  expect(violations.map(({ causeId }) => causeId)).toEqual(['unawaited-failure', 'no-deduplication']);
  expect(runs.map(({ outcome }) => outcome)).toEqual(['fail', 'fail', 'fail', 'fail']);
});

test("a violation includes the service's log since the fault, with passwords masked and HTML escaped in the reports", async () => {
  const result = await checkBehaviors('http retry three-attempts', { faults: 'outage' });
  expect(result.violations[0]!.log.join('\n')).toContain(`giving up on ${result.violations[0]!.ids[0]}`);
  for (const text of [reportFiles(result, 'check').get('check.html')!, junitOf(result)]) {
    expect(text).toContain('&lt;b&gt;password=');
    expect(text).not.toMatch(/<b>|hunter22/);
  }
});

test('with a replay token, runs only that token’s fault and reports the same violation', async () => {
  const check = (more: ServiceCheck = {}) => checkBehaviors('http', { faults: 'lost-response', ...more });
  const [first] = (await check()).violations;
  const again = await check({ replay: first!.replay });
  expect(again.faults).toEqual({ tried: 1, total: 1 });
  expect(again.violations[0]).toMatchObject({ kind: first!.kind, fault: first!.fault, replay: first!.replay });
});

test('an outage whose point is not reached is tried under traffic', async () => {
  const replay = tokenOf({}, { kind: 'outage', point: 'downstream#9' });
  const { runs } = await checkBehaviors('http idempotent retry', { outage: 0.5, replay });
  expect(runs).toMatchObject([{ fault: 'outage@traffic/downstream', outcome: 'pass' }]);
});

test('the verdict is inconclusive if timeLimit expires before all faults are tried', async () => {
  const { verdict, reason } = await checkBehaviors('http idempotent', { timeLimit: 4 });
  expect({ verdict, reason }).toEqual({ verdict: 'inconclusive', reason: expect.stringContaining('4 s') });
});
