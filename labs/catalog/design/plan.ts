/** Plans with sequential orders, and faults of machines, responses and workers. */
import type { PlanOperation } from '@mqlab/reports/run-data.ts';
import fc from 'fast-check';
import { type PlannedRecord, recordsArbitrary } from '../../kit/faults/plan.ts';

const MISHAPS = [
  'kill',
  'power-cut',
  'lose-machine',
  'pause',
  'cut-off',
  'lose-answer',
  'crash-worker',
  'slow-work',
] as const;
export type MishapKind = (typeof MISHAPS)[number];

export interface Mishap {
  readonly kind: MishapKind;
  /** The zero-based order during whose send or processing the fault fires. */
  readonly order: number;
  /** The delay after the send starts. Not used for worker faults. */
  readonly afterMs: number;
}

export interface DesignPlan {
  readonly orders: readonly PlannedRecord[];
  readonly mishaps: readonly Mishap[];
}

export interface PlanLimits {
  readonly kinds: readonly MishapKind[];
  readonly mishapsMax: number;
  readonly ordersMin?: number;
}

const ORDERS_MAX = 6;
const CUSTOMERS_MAX = 2;
const AFTER_MS_MAX = 4;

export function planArbitrary({ kinds, mishapsMax, ordersMin = 1 }: PlanLimits): fc.Arbitrary<DesignPlan> {
  const mishap = fc.record({
    kind: fc.constantFrom(...kinds),
    order: fc.nat(ORDERS_MAX - 1),
    afterMs: fc.nat(AFTER_MS_MAX),
  });
  return fc
    .record({
      orders: recordsArbitrary(ORDERS_MAX, CUSTOMERS_MAX, ordersMin),
      mishaps: fc.array(mishap, { minLength: 1, maxLength: mishapsMax }),
    })
    .map(({ orders, mishaps }) => ({
      orders,
      mishaps: mishaps.map((one) => ({ ...one, order: one.order % orders.length })).filter(onceOnly),
    }));
}

/** Three machines tolerate only one lost disk, so a plan has at most one. */
function onceOnly({ kind }: Mishap, at: number, all: readonly Mishap[]): boolean {
  return kind !== 'lose-machine' || all.findIndex((one) => one.kind === kind) === at;
}

const WORDS: Readonly<Record<MishapKind, string>> = {
  kill: 'the queue’s process is killed and restarted',
  'power-cut': 'the queue’s machine loses power and restarts',
  'lose-machine': 'the queue’s machine is replaced by one with an empty disk',
  pause: 'the leader is paused and later resumes',
  'cut-off': 'the controller loses contact with the leader, but the others do not',
  'lose-answer': 'the response to the shop is lost',
  'crash-worker': 'the worker crashes during processing and restarts',
  'slow-work': 'processing is slow',
};

export function describePlan({ orders, mishaps }: DesignPlan): readonly PlanOperation[] {
  return [
    ...orders.map(
      ({ key }, at): PlanOperation => ({ kind: 'operation', text: `the shop sends order v${at} of customer k${key}` }),
    ),
    ...mishaps.map(({ kind, order, afterMs }): PlanOperation => {
      const isOfWork = kind === 'crash-worker' || kind === 'slow-work';
      const when = isOfWork ? `while processing v${order}` : `${afterMs} ms after v${order} was sent`;
      return { kind: 'fault', text: `${when}: ${WORDS[kind]}` };
    }),
  ];
}
