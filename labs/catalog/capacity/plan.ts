/** The planner of `bench/capacity`, with a recorded load test as the fallback for a busy machine. */
import type { Figures } from '@mqlab/bench/capacity/estimate/figures.ts';
import type { CapacityInputs } from '@mqlab/bench/capacity/estimate/inputs.ts';
import { type Plan, planCapacity as plan } from '@mqlab/bench/capacity/estimate/plan.ts';
import { RECORDED_FIGURES } from '@mqlab/bench/capacity/measurement/recorded.ts';

export type { Plan } from '@mqlab/bench/capacity/estimate/plan.ts';

export function planCapacity(
  inputs: CapacityInputs,
  taken: Readonly<Figures>,
  said?: ReadonlySet<keyof CapacityInputs>,
  ruleInputs?: CapacityInputs,
): Plan {
  return plan(inputs, taken, { said, ruleInputs, fallback: RECORDED_FIGURES });
}
