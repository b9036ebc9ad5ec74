import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { FAULTS, pluginOf } from '../faults/list.ts';
import { PHASES } from '../faults/plugin.ts';
import { type Fault, faultName } from './fault.ts';
import { nextStep } from './next.ts';
import { afterRun, type CheckPlan, entriesOf, overlooking, planOf, type RunReport, replayOf } from './plan.ts';

const FIRED = {
  hasFired: true,
  hasSightings: false,
  isUnprobed: false,
  proposals: [],
  suspicions: [],
  ms: 1,
  startMs: 0,
};
const fault = (name: string): Fault => ({ kind: name.split(/[@/]/)[0]!, point: name.split('@')[1] ?? 'DB#1' });

function planWith(names: string, quick = '', view = {}): CheckPlan {
  const faults = names.split(' ').map(fault);
  return planOf(view, { faults, quick: faults.filter(({ kind }) => quick.split(' ').includes(kind)) });
}

/** Lets the jobs take turns, and returns the steps of each. */
function play(first: CheckPlan, reportOf = (_: Fault): Partial<RunReport> => ({}), jobs = 1, turns: number[] = []) {
  let plan = first;
  const steps: string[][] = Array.from({ length: jobs }, () => []);
  const running = new Map<number, Fault>();
  const alive = steps.map((_, at) => at + 1);
  for (let turn = 0; alive.length > 0; turn++) {
    if (turn > 2000) throw new Error('The plan has no end');
    const job = alive[(turns[turn] ?? turn) % alive.length]!;
    const current = running.get(job);
    if (running.delete(job)) {
      plan = afterRun(plan, job, { ...FIRED, ...reportOf(current!) });
      continue;
    }
    const [step, next] = nextStep(plan, job);
    plan = next;
    if (step.type === 'end') alive.splice(alive.indexOf(job), 1);
    else steps[job - 1]!.push(step.type === 'run' ? faultName(step.fault).replace('@DB#1', '') : step.type);
    if (step.type === 'run') running.set(job, step.fault);
  }
  return { plan, steps: steps.map((each) => each.join(' ')) };
}

describe('one job', () => {
  test('reads everything before the faults of the last phase, and again at the end', () => {
    expect(play(planWith('duplicate outage poison')).steps).toEqual(['duplicate outage final-read poison final-read']);
  });

  test('tries a point twice, and then no other fault at that point', () => {
    const { steps, plan } = play(planWith('kill-before kill-after kill-after@DB#2'), ({ point }) => ({
      hasFired: point === 'DB#2',
    }));
    expect(steps).toEqual(['kill-before kill-before kill-after@DB#2 final-read']);
    expect(plan.taken.map(({ reason }) => reason !== undefined)).toEqual([true, true, false]);
  });

  test('tries an outage under traffic if its point is not reached', () => {
    const { steps, plan } = play(planWith('outage'), ({ point }) => ({ hasFired: point === 'traffic' }));
    expect(steps).toEqual(['outage outage outage@traffic/DB final-read']);
    expect(entriesOf(plan)).toHaveLength(1);
  });

  test('tries a proposal next, unless it belongs to the last phase', () => {
    const proposals = [fault('denied'), fault('pair')];
    const { steps } = play(planWith('outage hang poison'), ({ kind }) => (kind === 'outage' ? { proposals } : {}));
    expect(steps).toEqual(['outage pair hang final-read denied poison final-read']);
  });

  test('confirms a suspicion next, also with a scenario that the quick profile leaves out', () => {
    const report = ({ kind }: Fault) => (kind === 'duplicate' ? { suspicions: [{ rule: 'overlap' }] } : {}) as never;
    expect(play(planWith('duplicate evict hang'), report).steps).toEqual(['duplicate hang evict final-read']);
    const quick = play(planWith('duplicate evict hang zombie', 'duplicate evict', { isQuick: true }), report);
    expect([quick.steps, quick.plan.leftOut]).toEqual([['duplicate hang evict final-read'], [fault('zombie')]]);
  });

  test('runs a fault again without the rule, if the rule has killed the instance and that did no damage', () => {
    const confirmed = { rule: 'early-acknowledgement', call: { type: 'request', to: 'DB', label: '' } };
    const [first, running] = nextStep(planWith('slow-call'), 1);
    const [second] = nextStep(afterRun(running, 1, { ...FIRED, confirmed } as never), 1);
    expect([first, second]).toMatchObject([{ mayKill: true }, { fault: fault('slow-call'), mayKill: false }]);
  });

  test('brings a kill forward when brief faults take longer each time', () => {
    let ms = 1000;
    const { steps } = play(planWith('duplicate evict slow-call lost-response kill-before'), () => ({ ms: (ms *= 2) }));
    expect(steps).toEqual(['duplicate evict slow-call kill-before lost-response final-read']);
  });

  test('completes only the quick profile after a duplicate, but a shard completes its own list', () => {
    const after = (view = {}) => overlooking(planWith('evict zombie hang', 'zombie', view), 1, ['duplicated']);
    expect(play(after()).steps).toEqual(['zombie final-read']);
    expect(play(after({ part: { index: 1, count: 1 } })).steps).toEqual(['evict zombie hang final-read']);
  });

  test('probes a restarted service if the scenario that was to follow turns out to be impossible', () => {
    const [step, running] = nextStep(planWith('kill-after join'), 1);
    const singles = new Map([['', { reason: 'It needs its port.', isFenced: false }]]);
    const [next, plan] = nextStep(afterRun(running, 1, { ...FIRED, isUnprobed: true }), 1, singles);
    expect([step, next, plan.taken[1]]).toMatchObject([
      { isFollowed: true },
      { type: 'probe' },
      { isImpossible: true },
    ]);
  });

  test('replays a random plan three times, and a single fault once', () => {
    const plan = { instances: 1, steps: [] };
    expect(replayOf({ replay: 'x' }, { ...fault('random'), plan }).open).toHaveLength(3);
    expect(play(replayOf({ replay: 'x' }, fault('outage')), () => ({ proposals: [fault('pair')] })).steps).toEqual([
      'outage final-read',
    ]);
  });
});

describe('several jobs', () => {
  test('every second job begins with the long waits, and a scenario stays with the one whose instances it reuses', () => {
    expect(play(planWith('duplicate evict zombie sigterm outage join leave'), undefined, 2).steps).toEqual([
      'duplicate evict zombie sigterm final-read',
      'outage join leave final-read',
    ]);
  });

  const kinds = fc.subarray(Object.keys(FAULTS), { minLength: 1, maxLength: 16 });
  const turns = fc.array(fc.nat(15), { maxLength: 300, size: 'max' });
  test('try what one job tries, in any interleaving, and each ends with a probe and a final read', () => {
    fc.assert(
      fc.property(
        kinds,
        kinds,
        kinds,
        fc.integer({ min: 2, max: 6 }),
        turns,
        (listed, proposing, killing, jobs, turns) => {
          const rankOf = ({ kind }: Fault) => PHASES.indexOf(pluginOf(kind).phase);
          const faults = listed
            .flatMap((kind) => [fault(kind), fault(`${kind}@DB#2`)])
            .sort((a, b) => rankOf(a) - rankOf(b));
          const reportOf = ({ kind, point, variant }: Fault) => ({
            hasFired: point !== 'DB#2',
            isUnprobed: killing.includes(kind),
            proposals:
              proposing.includes(kind) && point === 'DB#1' && !variant ? [{ kind, point, variant: 'more' }] : [],
          });
          const [one, several] = [1, jobs].map((count) =>
            play(planOf({}, { faults, quick: [] }), reportOf, count, turns),
          );
          const outcomesOf = (plan: CheckPlan) =>
            plan.taken.map((each) => `${faultName(each.fault)} ${each.outcome}`).sort();
          expect(outcomesOf(several!.plan)).toEqual(outcomesOf(one!.plan));
          expect(several!.plan.open).toEqual([]);
          for (const steps of several!.steps.map((each) => each.split(' '))) {
            expect(steps.at(-1)).toBe('final-read');
            for (const [at, step] of steps.entries()) {
              const [before = 'final-read', isLast] = [steps[at - 1], (name: string) => rankOf(fault(name)) === 3];
              if (isLast(step) && !isLast(before)) expect(before).toBe('final-read');
              if (step === 'final-read') expect(killing).not.toContain(fault(before).kind);
            }
          }
        },
      ),
    );
  });
});
