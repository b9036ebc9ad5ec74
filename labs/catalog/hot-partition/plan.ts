/** Plans: the events of one large merchant's orders, and the consumer that is slow. */
import type { PlanOperation } from '@mqlab/reports/run-data.ts';
import fc from 'fast-check';

export interface HotPlan {
  /** The order that each event belongs to. */
  readonly events: readonly number[];
  /** The partition whose consumer is slow. */
  readonly slow: number;
}

export const PARTITIONS = 3;
const EVENTS_MAX = 8;
const ORDERS_MAX = 4;

export const planArbitrary: fc.Arbitrary<HotPlan> = fc.record({
  events: fc.array(fc.nat(ORDERS_MAX - 1), { minLength: 2, maxLength: EVENTS_MAX }),
  slow: fc.nat(PARTITIONS - 1),
});

export function describePlan({ events, slow }: HotPlan): readonly PlanOperation[] {
  return [
    ...events.map((order, at): PlanOperation => ({ kind: 'operation', text: `event v${at} of order ${order}` })),
    { kind: 'fault', text: `the consumer of partition ${slow} is slow` },
  ];
}
