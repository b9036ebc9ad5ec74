/**
 * Plans with a few outbox records, and faults between the steps of the relay.
 *
 * Steps are before and during each request, and before each mark. Broker faults also fire at the relay's steps.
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

export interface DuplicatePlan {
  readonly records: readonly PlannedRecord[];
  readonly faults: readonly Fault[];
  /** How long a request has been in flight when a fault hits. A round trip takes about 0.5 ms. */
  readonly inFlightMs: number;
}

export interface PlanLimits {
  readonly kinds: readonly FaultKind[];
  readonly recordsMin?: number;
  readonly recordsMax?: number;
  readonly faultsMax?: number;
  readonly stepMin?: number;
  readonly stepMax?: number;
  /** The killed broker is the leader of a cluster, and stays down until a new leader has responded. */
  readonly isCluster?: boolean;
}

/** Long enough for a second instance to send everything. */
const PAUSE_MS = 300;
const RESTART_MS_MAX = 50;
export const PROCESS = 'p1';

export function planArbitrary(limits: PlanLimits): fc.Arbitrary<DuplicatePlan> {
  const { kinds, recordsMin = 1, recordsMax = 3, faultsMax = 2, stepMin = 0, stepMax = 12, isCluster = false } = limits;
  return fc.record({
    records: recordsArbitrary(recordsMax, 2, recordsMin),
    faults: faultsArbitrary({
      kinds,
      stepMax: stepMax - stepMin,
      countMin: 1,
      countMax: faultsMax,
      durationMsMax: RESTART_MS_MAX,
    }).map((faults) => faults.map((fault) => adjusted(fault, stepMin, isCluster))),
    inFlightMs: fc.constantFrom(0, 0.15, 0.3, 0.5),
  });
}

/** Smaller plans within the limits: one record fewer, or a single fault at any step. */
export function smallerWithin({
  recordsMin = 1,
  stepMin = 0,
  stepMax = 12,
}: PlanLimits): (plan: DuplicatePlan) => Iterable<DuplicatePlan> {
  const steps = Array.from({ length: stepMax - stepMin + 1 }, (_, at) => stepMin + at);
  return function* (plan) {
    const { records, faults } = plan;
    if (faults.length > 1) {
      for (const fault of faults) {
        for (const step of steps) yield { ...plan, faults: [{ ...fault, at: { step } }] };
      }
    }
    if (records.length <= recordsMin) return;
    for (const step of steps) yield { ...plan, records: records.slice(1), faults: [{ ...faults[0]!, at: { step } }] };
  };
}

function adjusted({ kind, at, durationMs }: Fault, stepMin: number, isCluster: boolean): Fault {
  const moved = 'step' in at ? { step: at.step + stepMin } : at;
  switch (kind) {
    case 'drop-response':
      return { kind, at: moved, app: PROCESS };
    case 'pause-app':
      return { kind, at: moved, app: PROCESS, durationMs: PAUSE_MS };
    case 'kill-broker':
      if (isCluster) return { kind, at: moved, app: PROCESS };
      return { kind, at: moved, app: PROCESS, durationMs: durationMs ?? 1 };
    default:
      return { kind, at: moved, app: PROCESS, ...(durationMs === undefined ? {} : { durationMs }) };
  }
}

function faultText({ kind, durationMs }: Fault): string {
  switch (kind) {
    case 'crash-app':
      return `it is killed and restarts after ${durationMs} ms`;
    case 'pause-app':
      return `it is paused for ${durationMs} ms, while a second instance starts`;
    case 'drop-response':
      return 'its next response is lost and the connection drops';
    case 'kill-broker':
      if (durationMs === undefined) {
        return 'the leader fails before it responds, and restarts after a new leader has responded';
      }
      return `the broker fails before it responds, and restarts after ${durationMs} ms`;
    default:
      return kind;
  }
}

export function describePlan({ records, faults }: DuplicatePlan): readonly PlanOperation[] {
  return [...describeFlights(records), ...faults.map((fault) => describeStrike(fault, faultText(fault)))];
}
