/** Plans: unpaid orders, each with the delay after which it must be canceled, and optional scheduler crashes. */
import type { PlanOperation } from '@mqlab/reports/run-data.ts';
import fc from 'fast-check';
import { describeFault, type Fault, type FaultLimits, faultsArbitrary } from '../../kit/faults/plan.ts';

export interface DelayPlan {
  /** The delay of each order in seconds. */
  readonly delays: readonly number[];
  readonly faults: readonly Fault[];
}

const ORDERS_MAX = 4;

export function planArbitrary(delays: readonly number[], faults?: FaultLimits): fc.Arbitrary<DelayPlan> {
  return fc.record({
    delays: fc.array(fc.constantFrom(...delays), { minLength: 1, maxLength: ORDERS_MAX }),
    faults: faultsArbitrary(faults),
  });
}

export function describePlan({ delays, faults }: DelayPlan): readonly PlanOperation[] {
  return [
    ...delays.map((delay, at): PlanOperation => ({ kind: 'operation', text: `cancel order v${at} after ${delay} s` })),
    ...faults.map(describeFault),
  ];
}
