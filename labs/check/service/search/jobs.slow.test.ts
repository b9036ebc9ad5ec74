// `--jobs` and an interrupt, on the simulated rig.
import { expect, test } from 'vitest';
import { charge, chargeAgain, consuming, retry, subscribing } from '../../test/simulation/parts.ts';
import type { Script } from '../../test/simulation/script.ts';
import { openSimulatedRig, optionsFor, simulate } from '../../test/simulation/simulate.ts';
import { VirtualClock } from '../../test/simulation/virtual-clock.ts';
import { checkOnRigs } from '../check-on-rigs.ts';
import type { CheckProgress, ServiceCheck } from '../options.ts';
import type { ServiceResult } from '../result.ts';
import type { Settings } from '../rig/setup.ts';
import { HistoryCollector } from '../saved/collector.ts';
import { judgeAgain } from '../saved/judge-again.ts';
import { settingsOfJobs } from '../setup/jobs.ts';
import { settingsOf } from '../setup/settings.ts';

// A slow handler gets small backlogs, which are most of the CPU time of a simulated check.
const slowly: typeof charge = (service, order) => charge(service, order).then(() => service.sleep(200));
const correct = consuming((service, order) => retry(service, () => slowly(service, order)));
const givingUpAfter = (attempts: number, handle = slowly) =>
  consuming((service, order) =>
    retry(
      service,
      () => handle(service, order),
      (_, tried) => tried >= attempts,
    ),
  );
const outcomesOf = ({ runs }: ServiceResult) => runs.map(({ fault, outcome }) => `${fault} ${outcome}`).sort();

/** Each job can have its own script. */
function check(scriptOf: (job: number) => Script, given: ServiceCheck, tuning: Partial<Settings> = {}) {
  const clock = new VirtualClock();
  const jobs = settingsOfJobs(optionsFor(scriptOf(1), given), settingsOf).map((each) => ({ ...each, ...tuning }));
  const open = (settings: Settings) => openSimulatedRig(settings, scriptOf(settings.job!), clock);
  return clock.run(() => checkOnRigs(jobs, open, { tokenFor: () => 'token' }));
}

test.for([
  ['a log', correct, { outage: 2 }],
  ['a queue', subscribing(slowly), { broker: 'rabbitmq', outage: 2 }],
] as const)('on %s, four jobs try what one job tries, in less than half of the time', async ([, script, options]) => {
  const [one, four] = [await simulate(script, options), await simulate(script, { ...options, jobs: 4 })];
  expect([one.verdict, four.verdict, four.jobs]).toEqual(['pass', 'pass', 4]);
  expect(outcomesOf(four)).toEqual(outcomesOf(one));
  expect([four.effects, four.warnings]).toEqual([one.effects, one.warnings]);
  expect(four.limits).toEqual({ ...one.limits, uptimeSeconds: expect.any(Number) });
  expect(four.seconds).toBeLessThan(one.seconds / 2);
});

test.for([
  ['a duplicate', consuming(chargeAgain)],
  ['a loss at the first error', givingUpAfter(1)],
  ['a loss that only a late fault finds', givingUpAfter(20)],
  ['a loss behind a duplicate', givingUpAfter(3, chargeAgain)],
] as const)('four jobs report %s as one job does, and their history gives the same verdict', async ([, script]) => {
  const collector = new HistoryCollector();
  const findings: CheckProgress['finding'][] = [];
  const onProgress = ({ finding }: CheckProgress) => finding && findings.push(finding);
  const [one, four] = [await simulate(script), await simulate(script, { jobs: 4, onProgress }, { collector })];
  const summaryOf = ({ violations }: { violations: readonly { kind: string; fault: string; causeId: string }[] }) =>
    violations.map(({ kind, fault, causeId }) => [kind, fault, causeId]);
  expect(one.verdict).toBe('fail');
  expect(summaryOf(four)).toEqual(summaryOf(one));
  expect(summaryOf(judgeAgain(collector.saved(four.reason)))).toEqual(summaryOf(one));
  expect(four.violations).toMatchObject(one.violations.map(() => ({ reproduced: 3, job: expect.any(Number) })));
  expect(findings.map((each) => each!.kind).sort()).toEqual(one.violations.map(({ kind }) => kind).sort());
});

test('no other fault begins while a job measures the service for its backlog', async () => {
  const clock = new VirtualClock();
  const beganAtMs = new Map<string, number>();
  const onProgress = ({ activity }: CheckProgress) =>
    activity?.type === 'injecting' && !beganAtMs.has(activity.fault) && beganAtMs.set(activity.fault, clock.now());
  await simulate(correct, { jobs: 2, faults: 'duplicate,backlog', onProgress }, { clock });
  expect(beganAtMs.get('duplicate@adjacent')! - beganAtMs.get('backlog@start')!).toBeGreaterThan(1000);
});

test('a job whose service does not start stops the check before any fault, and the error names it', async () => {
  const texts: string[] = [];
  const result = check((job) => (job === 2 ? (service) => service.exit(1) : correct), {
    jobs: 3,
    onProgress: ({ activity }) => texts.push(activity?.type ?? ''),
  });
  await expect(result).rejects.toThrow(/exited with code 1.*in job 2\./s);
  expect(texts).not.toContain('injecting');
});

test('jobs that read each other’s effects are refused, although their addresses differ', async () => {
  const lines: string[] = [];
  const script = consuming(async (service, { id }) => service.sleep(40).then(() => lines.push(id)));
  await expect(check(() => script, { jobs: 2, effects: () => lines })).rejects.toThrow(/Jobs 1 and 2 share a database/);
});

test('a job that does not find an effect of the first job gets no fault', async () => {
  const both = consuming((service, order) => charge(service, order).then(() => service.db.claim('audits', order)));
  const options = { jobs: 2, faults: 'duplicate,lost-response' };
  const { outOfReach, faults } = await check((job) => (job === 1 ? both : consuming(charge)), options);
  expect(outOfReach).toContainEqual(expect.stringMatching(/job 2: it did not find the effect audits/));
  expect(faults.tried).toBe(faults.total);
});

test.for([1, 4])('an interrupt of %i jobs is inconclusive, and the result has what was tried', async (jobs) => {
  const stopper = new AbortController();
  const onProgress = ({ tried }: CheckProgress) => tried >= 5 && stopper.abort();
  const result = await check(() => correct, { jobs, onProgress }, { signal: stopper.signal });
  expect(result).toMatchObject({ verdict: 'inconclusive', reasonId: 'interrupt', isInterrupted: true });
  expect(result.faults.tried).toBe(5);
  expect(result.faults.total).toBeGreaterThan(20);
});

test('an interrupt does not call a fault passed whose finding it leaves unconfirmed', async () => {
  const stopper = new AbortController();
  const onProgress = ({ finding }: CheckProgress) => finding && stopper.abort();
  const options = { faults: 'dependency-error', onProgress };
  const { verdict, runs } = await check(() => givingUpAfter(1), options, { signal: stopper.signal });
  expect([verdict, runs[0]!.outcome]).toEqual(['inconclusive', 'untried']);
});

test('a soak runs random plans on every job', async () => {
  const options = { faults: 'random', soak: '20s', outage: 2 };
  const [one, two] = [await simulate(correct, options), await simulate(correct, { ...options, jobs: 2 })];
  expect([one.verdict, two.verdict]).toEqual(['pass', 'pass']);
  expect(two.faults.tried).toBeGreaterThan(one.faults.tried);
});
