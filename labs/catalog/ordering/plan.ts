/**
 * Plans: keyed records with their work, the application setup, and faults.
 *
 * The target defines the length of a unit of work. A fault fires after a number of effects and commits (steps), so a
 * plan means the same in virtual and real time. Plans shrink to fewer records, keys and workers, and less work.
 */

import type { InputRecord } from '@mqlab/bench/common/records-file/input.ts';
import type { PlanOperation } from '@mqlab/reports/run-data.ts';
import fc from 'fast-check';
import { smallerPlans } from '../../kit/engine/smaller-plans.ts';
import { type Fault, type FaultKind, faultsArbitrary } from '../../kit/faults/plan.ts';
import { laneByHash } from './app/keyed-queues.ts';

interface WorkRecord {
  /** An index into the plan's keys. */
  readonly key: number;
  /** The processing time, in units. */
  readonly units: number;
}

export interface OrderingPlan {
  readonly records: readonly WorkRecord[];
  readonly workers: number;
  readonly queueRecordsMax: number;
  readonly pollRecordsMax: number;
  readonly faults: readonly Fault[];
  /** Set if the records are not flights. */
  readonly topic?: string;
}

export interface PlanLimits {
  readonly faultKinds: readonly FaultKind[];
  readonly faultsMin?: number;
  readonly faultsMax?: number;
  /** Starts each plan with a slow record and a fast one of another key. The fault fires when the fast one is done. */
  readonly hasHole?: boolean;
  /** Starts each plan with a slow record and a fast one of the same key. */
  readonly hasOvertaking?: boolean;
}

/** What the user's parameters and records change about the plans. */
export interface SearchSpace {
  /** The records that plans draw from. */
  readonly input: readonly InputRecord[];
  readonly fixed: Partial<Pick<OrderingPlan, 'workers' | 'queueRecordsMax' | 'topic'>>;
  /** The worker counts at which a key is in another queue than k0, each with that key. */
  readonly apart: readonly { readonly workers: number; readonly key: number }[];
}

export const RECORDS_MAX = 8;
export const KEYS_MAX = 3;
/** A fast record and a slow one. */
const UNITS = [1, 8] as const;
export const WORKERS = [2, 3, 4] as const;
const POLL_RECORDS_MAX = RECORDS_MAX;
export const QUEUE_RECORDS_MAX = 3;
/** Long enough for the session to expire. */
const PAUSE_MS_MAX = 900;

export function planArbitrary(
  { faultKinds, faultsMin = 1, faultsMax = 2, hasHole = false, hasOvertaking = false }: PlanLimits,
  space?: SearchSpace,
): fc.Arbitrary<OrderingPlan> {
  const faults: fc.Arbitrary<readonly Fault[]> =
    faultKinds.length === 0
      ? fc.constant([])
      : faultsArbitrary({
          kinds: faultKinds,
          apps: ['c1'],
          stepMax: RECORDS_MAX,
          countMin: faultsMin,
          countMax: faultsMax,
          ...(faultKinds.includes('pause-app') ? { durationMsMax: PAUSE_MS_MAX } : {}),
        });
  const plan = fc.record({
    records: fc.array(fc.record({ key: fc.nat(KEYS_MAX - 1), units: fc.constantFrom(...UNITS) }), {
      minLength: 1,
      maxLength: RECORDS_MAX,
    }),
    workers: fc.constantFrom(...WORKERS),
    // Shrinks toward the least restrictive value.
    queueRecordsMax: fc.nat(QUEUE_RECORDS_MAX - 1).map((less) => QUEUE_RECORDS_MAX - less),
    pollRecordsMax: fc.nat(POLL_RECORDS_MAX - 1).map((less) => POLL_RECORDS_MAX - less),
    faults,
  });
  return plan.map((drawn) => {
    const made = within(drawn, space);
    if (hasHole) return withHole(made, space);
    return hasOvertaking ? afterSlowRecord(made, { key: 0, units: UNITS[0] }) : made;
  });
}

function within(plan: OrderingPlan, space?: SearchSpace): OrderingPlan {
  if (space === undefined) return plan;
  const keys = planKeys(space.input).length;
  return { ...plan, ...space.fixed, records: plan.records.map(({ key, units }) => ({ key: key % keys, units })) };
}

function afterSlowRecord(plan: OrderingPlan, second: WorkRecord): OrderingPlan {
  const records = [{ key: 0, units: UNITS[1] }, second, ...plan.records.slice(0, RECORDS_MAX / 2)];
  return { ...plan, records, pollRecordsMax: POLL_RECORDS_MAX };
}

function withHole(plan: OrderingPlan, space?: SearchSpace): OrderingPlan {
  const apart = space?.apart ?? [{ workers: plan.workers, key: 1 }];
  const other = apart.find(({ workers }) => workers === plan.workers) ?? apart[0];
  const faults = plan.faults.slice(0, 1).map((fault) => ({ ...fault, at: { step: 0 } }));
  // One queue has no hole. A second slow record keeps it busy when the fault fires.
  if (other === undefined) return afterSlowRecord({ ...plan, faults }, { key: 0, units: UNITS[1] });
  return afterSlowRecord({ ...plan, workers: other.workers, faults }, { key: other.key, units: UNITS[0] });
}

/**
 * Yields all smaller plans with one or two records and one of the plan's fault kinds. Shrinking tries them last,
 * because a shorter counterexample may need a slower record.
 */
function* smallPlans(plan: OrderingPlan): Generator<OrderingPlan> {
  const kinds = [...new Map(plan.faults.map((fault) => [fault.kind, fault])).values()];
  for (let count = 1; count <= 2 && count < plan.records.length + Math.max(0, plan.faults.length - 1); count++) {
    const choices =
      count === 1
        ? [[0]]
        : [
            [0, 0],
            [0, 1],
          ];
    for (const keys of choices) {
      for (let bits = 0; bits < 1 << count; bits++) {
        const records = keys.map((key, at) => ({ key, units: UNITS[(bits >> at) & 1]! }));
        const base = { ...plan, records, workers: 2, queueRecordsMax: QUEUE_RECORDS_MAX, pollRecordsMax: RECORDS_MAX };
        if (kinds.length === 0) yield base;
        for (const fault of kinds) {
          for (let step = 0; step < 2 * count; step++) yield { ...base, faults: [{ ...fault, at: { step } }] };
        }
      }
    }
  }
}

export function* smallerOrderingPlans(plan: OrderingPlan, space?: SearchSpace): Generator<unknown> {
  for (const small of smallPlans(plan)) yield within(small, space);
  yield* smallerPlans(plan);
}

const FAULT_WORDS: Partial<Readonly<Record<FaultKind, string>>> = {
  'crash-app': 'c1 is killed and restarted',
  'pause-app': 'c1 is paused',
  rebalance: 'c2 joins or leaves the group',
};

export function describePlan(plan: OrderingPlan): PlanOperation[] {
  return [
    ...plan.records.map(({ key, units }, at): PlanOperation => {
      return { kind: 'operation', text: `p1 sends v${at} with key k${key}: ${units} units of work` };
    }),
    {
      kind: 'operation',
      text: `c1 consumes with ${plan.workers} ${plan.workers === 1 ? 'worker' : 'workers'}, queues of ${plan.queueRecordsMax}, and ${plan.pollRecordsMax} records per poll`,
    },
    ...plan.faults.map(({ kind, at, durationMs }): PlanOperation => {
      const when = 'step' in at ? `after ${at.step + 1} effects and commits` : `at ${at.ms} ms`;
      return {
        kind: 'fault',
        text: `${when}: ${FAULT_WORDS[kind] ?? kind}${kind === 'pause-app' ? ` for ${durationMs} ms` : ''}`,
      };
    }),
  ];
}

/** k0 is the input's first key. k1 maps to a different queue for every queue count, so two records reach two queues. */
function chooseKeys(candidates: readonly string[]): string[] {
  const first = candidates[0]!;
  const isApart = (key: string): boolean =>
    WORKERS.every((workers) => laneByHash(key, workers) !== laneByHash(first, workers));
  const second = candidates.find(isApart);
  return [
    first,
    ...(second === undefined ? [] : [second]),
    ...candidates.slice(1).filter((key) => key !== second),
  ].slice(0, KEYS_MAX);
}

interface Outgoing {
  readonly key: string;
  readonly value: string;
}

/** The number of input keys to choose from. */
const CANDIDATES_MAX = 16;

interface Chosen {
  readonly key: string;
  readonly records: readonly InputRecord[];
}

/** Cached, so the input is scanned once for all plans. */
const chosenOf = new WeakMap<readonly InputRecord[], readonly Chosen[]>();

function choose(input: readonly InputRecord[]): readonly Chosen[] {
  const known = chosenOf.get(input);
  if (known !== undefined) return known;
  const byKey = new Map<string, InputRecord[]>();
  for (const record of input) {
    const records = byKey.get(record.key);
    if (records === undefined) {
      if (byKey.size < CANDIDATES_MAX) byKey.set(record.key, [record]);
    } else if (records.length < RECORDS_MAX) records.push(record);
  }
  const chosen = chooseKeys([...byKey.keys()]).map((key): Chosen => ({ key, records: byKey.get(key)! }));
  chosenOf.set(input, chosen);
  return chosen;
}

/** The keys that k0, k1 and k2 stand for. There may be fewer. */
export function planKeys(input: readonly InputRecord[]): string[] {
  return choose(input).map(({ key }) => key);
}

/** Real records, each made unique by its number. */
export function outgoingOf(plan: OrderingPlan, input: readonly InputRecord[]): Outgoing[] {
  const chosen = choose(input);
  const taken = new Map<string, number>();
  return plan.records.map(({ key }, at) => {
    const { key: name, records } = chosen[key % chosen.length]!;
    const next = taken.get(name) ?? 0;
    taken.set(name, next + 1);
    return { key: name, value: `v${at} ${briefly(records[next % records.length]!)}` };
  });
}

const BRIEF_CHARACTERS_MAX = 48;

function briefly(record: InputRecord): string {
  return flightText(record) ?? record.value.slice(0, BRIEF_CHARACTERS_MAX);
}

/** Null if the record is not a flight. */
export function flightText({ value }: InputRecord): string | null {
  const { origin, destination, delay } = JSON.parse(value) as Record<string, unknown>;
  return typeof origin === 'string' && typeof destination === 'string'
    ? `${origin}→${destination} ${delay} min late`
    : null;
}

/** The index in the plan of the record with this value. */
export function recordNumber(value: string): number {
  const number = /^v(\d+) /.exec(value)?.[1];
  if (number === undefined) throw new Error(`Unexpected value, which is not in the plan: ${value}`);
  return Number(number);
}
