/** The expected verdicts of C80 to C84. `conclusions.ts` computes the actual ones. */

import type { Figures } from '@mqlab/bench/capacity/figures.ts';
import type { CapacityInputs } from '@mqlab/bench/capacity/inputs.ts';
import type { ClaimVerdict } from '@mqlab/reports/run-data.ts';
import type { MeasuredClaim } from '../../kit/measured-claim.ts';
import { judgeClaims } from './conclusions.ts';

export interface Values {
  readonly figures: Readonly<Figures>;
  /** Default: the workload of the claims. */
  readonly inputs?: CapacityInputs;
  readonly runs?: number;
}

const EXPECTED: Readonly<Record<string, readonly ClaimVerdict[]>> = {
  C80: ['conditional'],
  C81: ['conditional'],
  C82: ['conditional'],
  C83: ['conditional'],
  // Throughput grows with partitions only if there are spare cores.
  C84: ['confirmed', 'conditional'],
};

export const MEASURED_CLAIMS: readonly MeasuredClaim<Values>[] = Object.entries(EXPECTED).map(([claim, expected]) => ({
  claim,
  expected,
  variant: 'before',
  judge: ({ figures, inputs, runs }) => ({
    ...judgeClaims(figures, inputs).find((each) => each.claim === claim)!,
    runs,
  }),
}));
