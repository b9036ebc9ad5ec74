/** Plans: orders, faults of the shop, a service or the queue, and a sold-out item. */
import type { PlanOperation } from '@mqlab/reports/run-data.ts';
import fc from 'fast-check';
import { describeFault, type Fault, type FaultLimits, faultsArbitrary } from '../../kit/faults/plan.ts';

export interface ShopPlan {
  readonly orders: number;
  readonly faults: readonly Fault[];
  /** The order whose item is sold out, if any. */
  readonly soldOut: number | null;
}

export interface PlanLimits {
  readonly faults?: FaultLimits;
  readonly isSoldOut?: boolean;
}

const ORDERS_MAX = 3;

export function planArbitrary({ faults, isSoldOut = false }: PlanLimits): fc.Arbitrary<ShopPlan> {
  return fc.record({
    orders: fc.integer({ min: 1, max: ORDERS_MAX }),
    faults: faultsArbitrary(faults),
    soldOut: isSoldOut ? fc.nat(ORDERS_MAX - 1) : fc.constant(null),
  });
}

export function describePlan({ orders, faults, soldOut }: ShopPlan): readonly PlanOperation[] {
  return [
    ...Array.from(
      { length: orders },
      (_, at): PlanOperation => ({ kind: 'operation', text: `a customer orders v${at}` }),
    ),
    ...(soldOut === null ? [] : [{ kind: 'fault', text: `v${soldOut % orders} is sold out` } as const]),
    ...faults.map(describeFault),
  ];
}
