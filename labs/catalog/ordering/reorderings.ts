/** Counts the runs that process a key out of order, with a thread pool and with per-key queues on the same plans. */
import type { Figure } from '@mqlab/reports/run-data.ts';
import { runPlan } from '../../kit/engine/run-plan.ts';
import { planOf, seedOf } from '../../kit/engine/search.ts';
import { measured } from '../../kit/figures.ts';
import type { SimulateContext } from '../../kit/lab.ts';
import { keyedQueues, scenarioFrom, threadPool } from './scenarios.ts';
import { searchSpaceOf } from './search-space.ts';

const PLANS = { quick: 20, full: 300 } as const;
const SOURCE = 'the same random plans in the simulator, without faults';

export async function reorderings(
  { profile, seed, input, options, parameters }: SimulateContext,
  plans: number = PLANS[profile],
): Promise<Record<string, Figure>> {
  const space = searchSpaceOf(input, parameters);
  const figures: Record<string, Figure> = { 'reordered.plans': measured(plans, 'count', SOURCE) };
  for (const [name, { setup }] of Object.entries({ pool: threadPool, keyed: keyedQueues })) {
    const scenario = scenarioFrom({ ...threadPool, setup, space });
    let count = 0;
    for (let at = 0; at < plans; at++) {
      const settings = { target: 'sim', client: 'mqlab', seed: seedOf(seed, at), input, options } as const;
      const { results } = await runPlan(scenario, planOf(scenario.plan, settings.seed), settings);
      if (results.some(({ findings }) => findings.some((finding) => finding.name === 'KEY-ORDER'))) count++;
    }
    figures[`reordered.${name}`] = measured(count, 'count', SOURCE);
  }
  return figures;
}
