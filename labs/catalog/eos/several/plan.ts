/**
 * Plans with several producers that run short, back-to-back transactions across all brokers.
 *
 * Each transaction then overlaps the completion of the previous one, at the coordinator and at the partition leaders.
 */
import type { PlanOperation } from '@mqlab/reports/run-data.ts';
import fc from 'fast-check';
import { describeFault, type Fault, faultsArbitrary } from '../../../kit/faults/plan.ts';

export interface ShortTransaction {
  /** The partition of each record, in send order. */
  readonly partitions: readonly number[];
  readonly hasOffsets: boolean;
  readonly end: 'commit' | 'abort';
}

export interface SeveralPlan {
  /** 1: clients from before KIP-890. */
  readonly transactionVersion: 1 | 2;
  /** The one-way latency between nodes. */
  readonly latencyMs: number;
  /** The pause between the records of a transaction. It puts each in its own batch, with several in flight. */
  readonly pauseMs: number;
  /** The transactions of each producer. */
  readonly producers: readonly (readonly ShortTransaction[])[];
  /** The partition at which an additional producer's second batch arrives before its first. */
  readonly overtakenAt: number;
  readonly faults: readonly Fault[];
}

export const PARTITIONS = 6;
const TRANSACTIONS_MAX = 6;

const TRANSACTION: fc.Arbitrary<ShortTransaction> = fc.record({
  partitions: fc.array(fc.nat(PARTITIONS - 1), { minLength: 1, maxLength: 5, size: 'max' }),
  hasOffsets: fc.boolean(),
  end: fc.constantFrom('commit', 'commit', 'abort'),
});

export const severalPlans: fc.Arbitrary<SeveralPlan> = fc.constantFrom<1 | 2>(2, 2, 1).chain((transactionVersion) =>
  fc.record({
    transactionVersion: fc.constant(transactionVersion),
    latencyMs: fc.constantFrom(0, 5, 30),
    pauseMs: fc.constantFrom(0, 1, 10),
    overtakenAt: fc.nat(PARTITIONS - 1),
    producers: fc.array(fc.array(TRANSACTION, { minLength: 2, maxLength: TRANSACTIONS_MAX, size: 'max' }), {
      minLength: 2,
      maxLength: 4,
      size: 'max',
    }),
    // Before version 2, a delayed marker cannot be distinguished from a current one.
    faults:
      transactionVersion === 1
        ? fc.constant([])
        : faultsArbitrary({ kinds: ['late-request'], stepMax: 2 * TRANSACTIONS_MAX, countMin: 1, countMax: 4 }),
  }),
);

export function describeSeveral({
  transactionVersion,
  latencyMs,
  pauseMs,
  producers,
  overtakenAt,
  faults,
}: SeveralPlan): PlanOperation[] {
  const operation = (text: string): PlanOperation => ({ kind: 'operation', text });
  const older = transactionVersion === 1 ? ', clients from before KIP-890' : '';
  return [
    operation(`three brokers${latencyMs === 0 ? '' : `, ${latencyMs} ms apart`}${older}`),
    ...(pauseMs === 0 ? [] : [operation(`${pauseMs} ms between two records of a transaction`)]),
    ...producers.flatMap((transactions, at) =>
      transactions.map(({ partitions, hasOffsets, end }) =>
        operation(
          `t${at + 1} writes to partitions ${partitions.join(', ')}${hasOffsets ? ', and offsets' : ''}: ${end}`,
        ),
      ),
    ),
    operation(`t0's second batch arrives before its first at partition ${overtakenAt}`),
    ...faults.map((fault) => ({ ...describeFault(fault), text: `${describeFault(fault).text} a marker` })),
  ];
}
