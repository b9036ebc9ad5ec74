/**
 * Plans with a few records, and faults between steps or during requests.
 *
 * A fault's step counts that process's steps across all incarnations: a non-empty poll, and before and during each
 * request.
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

export interface DeliveryPlan {
  readonly records: readonly PlannedRecord[];
  readonly faults: readonly Fault[];
  readonly pollRecords: number;
  /** How long a request has been in flight when a fault hits. A round trip takes about 0.5 ms. */
  readonly inFlightMs: number;
}

export interface PlanLimits {
  readonly kinds: readonly FaultKind[];
  readonly recordsMax?: number;
  readonly faultsMax?: number;
  readonly stepMax?: number;
}

/** Longer than the session timeout. */
const PAUSE_MS = 300;
const RESTART_MS_MAX = 50;

export function planArbitrary(limits: PlanLimits): fc.Arbitrary<DeliveryPlan> {
  const { kinds, recordsMax = 3, faultsMax = 2, stepMax = 12 } = limits;
  return fc.record({
    records: recordsArbitrary(recordsMax, 2),
    faults: faultsArbitrary({
      kinds,
      apps: ['c1'],
      stepMax,
      countMin: Math.min(1, faultsMax),
      countMax: faultsMax,
      durationMsMax: RESTART_MS_MAX,
    }).map((faults) =>
      faults.map((fault) => (fault.kind === 'pause-app' ? { ...fault, durationMs: PAUSE_MS } : fault)),
    ),
    pollRecords: fc.integer({ min: 1, max: 3 }),
    inFlightMs: fc.constantFrom(0, 0.15, 0.3, 0.5, 1),
  });
}

const WORDS: Partial<Readonly<Record<FaultKind, string>>> = {
  'crash-app': 'is killed and restarts after',
  'pause-app': 'is paused, while a second consumer starts, for',
};

export function describePlan({ records, faults, pollRecords }: DeliveryPlan): readonly PlanOperation[] {
  return [
    ...describeFlights(records),
    { kind: 'operation', text: `c1 consumes ${pollRecords} per poll` },
    ...faults.map((fault) => {
      const { kind, durationMs = 0 } = fault;
      const text =
        kind === 'drop-response'
          ? 'its next response is lost and the connection drops'
          : `it ${WORDS[kind] ?? kind} ${durationMs} ms`;
      return describeStrike(fault, text);
    }),
  ];
}
