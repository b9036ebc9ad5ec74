/** Plans: customer messages, one of which fails for a while, and optional consumer crashes. */
import type { PlanOperation } from '@mqlab/reports/run-data.ts';
import fc from 'fast-check';
import {
  describeFault,
  type Fault,
  type FaultLimits,
  faultsArbitrary,
  type PlannedRecord,
  recordsArbitrary,
} from '../../kit/faults/plan.ts';

export interface PoisonPlan {
  readonly messages: readonly PlannedRecord[];
  /** The index of the failing message. */
  readonly failing: number;
  /** How long it fails: from its send in the simulator, and from its first attempt on real processes. */
  readonly failsMs: number;
  readonly faults: readonly Fault[];
}

const MESSAGES_MAX = 6;
const CUSTOMERS_MAX = 3;
/** A brief database outage, or a bug that needs a fix. */
const FAILS_MS = [300, 6_000] as const;

export function planArbitrary(faults?: FaultLimits): fc.Arbitrary<PoisonPlan> {
  return fc.record({
    messages: recordsArbitrary(MESSAGES_MAX, CUSTOMERS_MAX),
    failing: fc.nat(MESSAGES_MAX - 1),
    failsMs: fc.constantFrom(...FAILS_MS),
    faults: faultsArbitrary(faults),
  });
}

export function failingOf({ messages, failing }: PoisonPlan): string {
  return `v${failing % messages.length}`;
}

export function describePlan(plan: PoisonPlan): readonly PlanOperation[] {
  return [
    ...plan.messages.map(({ key }, at): PlanOperation => ({ kind: 'operation', text: `message v${at}: key k${key}` })),
    { kind: 'fault', text: `processing of ${failingOf(plan)} fails for ${plan.failsMs} ms` },
    ...plan.faults.map(describeFault),
  ];
}
