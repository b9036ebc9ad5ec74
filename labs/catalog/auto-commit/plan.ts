/**
 * Plans with a few records, their processing times, the poll size, and consumer faults.
 *
 * A step is a non-empty poll, an effect, a commit call, its response, or a stored commit. A plan therefore means the
 * same in simulated and real time.
 */
import type { PlanOperation } from '@mqlab/reports/run-data.ts';
import fc from 'fast-check';
import { describeFlights } from '../../kit/application/flights.ts';
import { smallerPlans } from '../../kit/engine/smaller-plans.ts';
import { type Fault, type FaultKind, faultsArbitrary, type PlannedRecord } from '../../kit/faults/plan.ts';

interface WorkRecord extends PlannedRecord {
  /** Units of work, one second each in the simulator. */
  readonly units: number;
}

export interface CommitPlan {
  readonly records: readonly WorkRecord[];
  readonly pollRecordsMax: number;
  readonly faults: readonly Fault[];
}

export interface PlanLimits {
  readonly kinds: readonly FaultKind[];
  readonly faultsMin?: number;
  readonly faultsMax?: number;
  readonly stepMax?: number;
  readonly recordsMin?: number;
  readonly recordsMax?: number;
  /** A fixed processing time, so that each run on real processes is meaningful. */
  readonly units?: number;
}

const RECORDS_MAX = 4;
const KEYS_MAX = 2;
/** Shorter and longer than the auto-commit interval. */
const UNITS = [1, 4, 8] as const;
const STEP_MAX = 10;

export function planArbitrary(limits: PlanLimits): fc.Arbitrary<CommitPlan> {
  const { kinds, faultsMin = 1, faultsMax = 2, stepMax = STEP_MAX, recordsMin = 1, recordsMax = RECORDS_MAX } = limits;
  const units = limits.units === undefined ? fc.constantFrom(...UNITS) : fc.constant(limits.units);
  return fc.record({
    records: fc.array(fc.record({ key: fc.nat(KEYS_MAX - 1), units }), {
      minLength: recordsMin,
      maxLength: recordsMax,
    }),
    pollRecordsMax: fc.nat(recordsMax - 1).map((less) => recordsMax - less),
    faults: faultsArbitrary({ kinds, apps: ['c1'], stepMax, countMin: faultsMin, countMax: faultsMax }),
  });
}

/** Removes records and adjusts the work, because a shorter plan may need a slower record. */
export function* smallerCommitPlans(plan: CommitPlan): Generator<unknown> {
  for (let count = 1; count < plan.records.length; count++) {
    for (const units of UNITS) {
      for (const fault of plan.faults) {
        for (let step = 0; step <= 2 * count; step++) {
          const records = plan.records.slice(0, count).map((record) => ({ ...record, units }));
          yield { ...plan, records, faults: [{ ...fault, at: { step } }] };
        }
      }
    }
  }
  yield* smallerPlans(plan);
}

const WORDS: Partial<Readonly<Record<FaultKind, string>>> = {
  'crash-app': 'c1 is killed and restarted',
  'stop-app': 'c1 shuts down gracefully and is restarted',
  'kill-broker': 'the broker is killed and restarted',
};

export function describePlan({ records, pollRecordsMax, faults }: CommitPlan): PlanOperation[] {
  return [
    ...describeFlights(records, ({ units }) => `: ${units} units of work`),
    { kind: 'operation', text: `c1 consumes at most ${pollRecordsMax} records per poll` },
    ...faults.map(({ kind, at }): PlanOperation => {
      return { kind: 'fault', text: `at step ${'step' in at ? at.step : at.ms}: ${WORDS[kind] ?? kind}` };
    }),
  ];
}
