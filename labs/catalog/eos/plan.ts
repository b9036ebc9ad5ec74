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

export interface EosPlan {
  readonly records: readonly PlannedRecord[];
  readonly faults: readonly Fault[];
  readonly pollRecords: number;
  /** How long a request has been in flight when a fault hits. A round trip takes about 0.5 ms. */
  readonly inFlightMs: number;
}

export interface PlanLimits {
  readonly kinds: readonly FaultKind[];
  readonly recordsMin?: number;
  readonly recordsMax?: number;
  readonly pollRecordsMax?: number;
  readonly faultsMin?: number;
  readonly faultsMax?: number;
  readonly stepMin?: number;
  readonly stepMax?: number;
}

/** Longer than the session timeout. */
const PAUSE_MS = 300;
const RESTART_MS_MAX = 50;

export function planArbitrary(limits: PlanLimits): fc.Arbitrary<EosPlan> {
  const {
    kinds,
    recordsMin = 1,
    recordsMax = 3,
    pollRecordsMax = 3,
    faultsMin = 1,
    faultsMax = 2,
    stepMin = 0,
    stepMax = 24,
  } = limits;
  return fc.record({
    records: recordsArbitrary(recordsMax, 2, recordsMin),
    faults: faultsArbitrary({
      kinds,
      apps: ['c1'],
      stepMax: stepMax - stepMin,
      countMin: faultsMin,
      countMax: faultsMax,
      durationMsMax: RESTART_MS_MAX,
    }).map((faults) => faults.map((fault) => adjusted(fault, stepMin))),
    pollRecords: fc.integer({ min: 1, max: pollRecordsMax }),
    inFlightMs: fc.constantFrom(0, 0.15, 0.3, 0.5, 1),
  });
}

function adjusted(fault: Fault, stepMin: number): Fault {
  const { kind, app, durationMs } = fault;
  const at = 'step' in fault.at ? { step: fault.at.step + stepMin } : fault.at;
  const named = app === undefined ? {} : { app };
  switch (kind) {
    case 'crash-app':
      return { kind, at, ...named, ...(durationMs === undefined ? {} : { durationMs }) };
    case 'pause-app':
      return { kind, at, ...named, durationMs: PAUSE_MS };
    default:
      return { kind, at, ...named };
  }
}

function faultText({ kind, durationMs }: Fault): string {
  switch (kind) {
    case 'crash-app':
      return `it is killed and restarts after ${durationMs} ms`;
    case 'pause-app':
      return `it is paused for ${durationMs} ms, while a second processor starts`;
    case 'drop-response':
      return 'its next response is lost and the connection drops';
    case 'fail-work':
      return 'processing fails and it aborts';
    case 'late-request':
      return 'a delayed duplicate of its previous commit arrives over an old connection';
    default:
      return kind;
  }
}

export function describePlan({ records, faults, pollRecords }: EosPlan): readonly PlanOperation[] {
  return [
    ...describeFlights(records),
    { kind: 'operation', text: `c1 consumes, transforms and produces at most ${pollRecords} per transaction` },
    ...faults.map((fault) => describeStrike(fault, faultText(fault))),
  ];
}
