/**
 * Plans with a few records, consumer faults and the latency of the store.
 *
 * A fault's step counts that consumer's steps across all incarnations. There are steps before and after each request
 * and each commit.
 */
import type { PlanOperation } from '@mqlab/reports/run-data.ts';
import fc from 'fast-check';
import { describeFlights } from '../../kit/application/flights.ts';
import {
  describeStrike,
  type Fault,
  type FaultKind,
  faultsArbitrary,
  type PlannedRecord,
  recordsArbitrary,
} from '../../kit/faults/plan.ts';

export interface DedupPlan {
  readonly records: readonly PlannedRecord[];
  readonly faults: readonly Fault[];
  /** The one-way latency to the store. */
  readonly storeMs: number;
  /** Records per poll. */
  readonly pollRecords: number;
}

export interface PlanLimits {
  readonly kinds: readonly FaultKind[];
  /** The consumers that faults may hit. */
  readonly apps?: readonly string[];
  readonly recordsMax?: number;
  readonly keysMax?: number;
  readonly faultsMax?: number;
  readonly stepMax?: number;
  /** How long a pause or a downtime lasts. */
  readonly durationMs?: { readonly min: number; readonly max: number };
}

/** Three session timeouts, so that the new owner finishes before the pause ends. */
export const LONG_PAUSE_MS = 300;
/** Covers durations below, near and above the session timeout. */
const ANY_MS = { min: 1, max: 400 };

export function planArbitrary(limits: PlanLimits): fc.Arbitrary<DedupPlan> {
  const {
    kinds,
    apps = ['c1'],
    recordsMax = 3,
    keysMax = 2,
    faultsMax = 2,
    stepMax = 12,
    durationMs = ANY_MS,
  } = limits;
  return fc.record({
    records: recordsArbitrary(recordsMax, keysMax),
    faults: fc
      .tuple(faultsArbitrary({ kinds, apps, stepMax, countMin: 1, countMax: faultsMax }), fc.integer(durationMs))
      .map(([faults, ms]) =>
        faults.map((fault) => (fault.kind === 'redeliver' ? fault : { ...fault, durationMs: ms })),
      ),
    storeMs: fc.integer({ min: 1, max: 5 }),
    pollRecords: fc.integer({ min: 1, max: 3 }),
  });
}

const WORDS: Partial<Readonly<Record<FaultKind, string>>> = {
  'crash-app': 'crashes and restarts after',
  'pause-app': 'is paused, while a second consumer starts, for',
};

export function describePlan({ records, faults }: DedupPlan): readonly PlanOperation[] {
  return [
    ...describeFlights(records),
    ...faults.map((fault) => {
      const { kind, app, durationMs = 0 } = fault;
      const text =
        kind === 'redeliver'
          ? `p1 resends the record that ${app} is processing`
          : `it ${WORDS[kind] ?? kind} ${durationMs} ms`;
      return describeStrike(fault, text);
    }),
  ];
}
