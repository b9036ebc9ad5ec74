/**
 * The plans of a user's lab. A fault point is a moment before or after a call of the application. The points of all
 * processes are counted together, and a fault hits the process that reaches its point. A plan therefore does not depend
 * on which consumer gets a partition.
 */
import { count, object, oneOf, type TypeOf } from '@mqlab/reports/schema.ts';
import fc from 'fast-check';
import * as v from 'valibot';
import { DURATION_MS_MAX, FAULTS, integer, type Setup, within } from './file/definition.ts';

/** Kafka's default of `max.poll.records`. */
const WHOLE_POLL = 500;
/** Well below the session timeout. */
const SHORT_MS = 100;
const FAULTS_MAX = 3;
/** How many of the first points a fault is moved to when records are removed. */
const EARLY_POINTS = 24;
/** How many other timings a race gets with fewer records. */
const TIMINGS = 6;

export type UserPlan = TypeOf<typeof planShape>;
export type PlannedFault = UserPlan['faults'][number];
export const planShape = object({
  /** The run sends this many of the lab's records, from the first. */
  records: integer(1, 1_000_000),
  pollRecords: integer(1, WHOLE_POLL),
  /** Selects other latencies and other results of `Math.random`. */
  timing: v.optional(count),
  faults: v.array(object({ kind: oneOf(...FAULTS), point: count, ms: within(0, DURATION_MS_MAX) })),
});

export function planWithoutFaults({ records }: Setup): UserPlan {
  return { records: records.length, pollRecords: WHOLE_POLL, faults: [] };
}

/** Each fault alone, at `tried` of the points. */
export function singleFaultPlans(setup: Setup, points: number, tried: number): fc.Arbitrary<UserPlan[]> {
  const plan = planWithoutFaults(setup);
  const some = fc.subarray([...Array(points).keys()], { minLength: tried, maxLength: tried });
  const ofKinds = setup.faults.map((kind) =>
    some.map((chosen) => chosen.map((point) => ({ ...plan, faults: [{ kind, point, ms: setup.faultMs }] }))),
  );
  return fc.noBias(fc.tuple(...ofKinds)).map((plans) => plans.flat());
}

/** Several faults, short ones, and smaller polls. A further fault mostly follows soon, while the first has its effect. */
export function planArbitrary({ records, faults, faultMs }: Setup, points: number): fc.Arbitrary<UserPlan> {
  const fault = (gap: fc.Arbitrary<number>) =>
    fc.record({
      kind: fc.constantFrom(...faults),
      gap,
      ms: fc.constantFrom(Math.min(SHORT_MS, faultMs), faultMs, faultMs),
    });
  const sequence = () =>
    fc
      .tuple(
        fault(fc.nat(Math.ceil(points * 1.25))),
        fc.array(fault(fc.oneof(fc.nat(4), fc.nat(16), fc.nat(points))), { maxLength: FAULTS_MAX - 1 }),
      )
      .map(([first, more]) => {
        let point = 0;
        return [first, ...more].map(({ gap, ...rest }) => ({ ...rest, point: (point += gap) }));
      });
  return fc.noBias(
    fc.record({
      records: fc.constant(records.length),
      pollRecords: fc.constantFrom(WHOLE_POLL, 2, 1),
      faults: faults.length === 0 ? fc.constant([]) : sequence(),
    }),
  );
}

/** Fewer faults, fewer records, then shorter faults. A check function may rely on all records, so it keeps them. */
export function* smallerUserPlans({ checks }: Setup, plan: UserPlan): Generator<UserPlan> {
  const { records, faults } = plan;
  for (const at of faults.keys()) yield { ...plan, faults: faults.toSpliced(at, 1) };
  const counts = checks.some((check) => typeof check === 'function') ? [] : [1, 2, 3, records >> 1, records - 1];
  const first = faults.length === 0 ? 0 : Math.min(...faults.map(({ point }) => point));
  for (const fewer of new Set(counts.filter((each) => each >= 1 && each < records))) {
    yield { ...plan, records: fewer };
    if (faults.length === 0)
      for (let timing = 1; timing <= TIMINGS; timing++) yield { ...plan, records: fewer, timing };
    for (let to = 0; to < Math.min(first, EARLY_POINTS); to++)
      yield { ...plan, records: fewer, faults: faults.map((fault) => ({ ...fault, point: fault.point - first + to })) };
  }
  for (const [at, fault] of faults.entries())
    if (fault.ms > SHORT_MS) yield { ...plan, faults: faults.with(at, { ...fault, ms: SHORT_MS }) };
}
