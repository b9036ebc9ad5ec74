/**
 * Counts lost and duplicated records under each commit policy, on the same random plans with a crash. Loss is
 * determined from the final read, not from a count of effects.
 */
import type { Figure, Table } from '@mqlab/reports/run-data.ts';
import { effectCount } from '../../kit/checkers/effect-count.ts';
import { runPlan } from '../../kit/engine/run-plan.ts';
import { planOf, seedOf } from '../../kit/engine/search.ts';
import type { History } from '../../kit/history/history.ts';
import type { SimulateContext } from '../../kit/lab.ts';
import type { CommitPolicyName } from './app/commit-policies.ts';
import { commitWatermark, scenarioFrom } from './scenarios.ts';
import { searchSpaceOf } from './search-space.ts';

const PLANS = { quick: 30, full: 300 } as const;
const POLICIES: readonly CommitPolicyName[] = ['highest-polled', 'highest-finished', 'watermark'];

const WORDS: Readonly<Record<CommitPolicyName, string>> = {
  'highest-polled': 'the highest polled offset',
  'highest-finished': 'the highest finished offset',
  watermark: 'the contiguous watermark',
};

export async function crashCosts(
  context: SimulateContext,
): Promise<{ readonly figures: Record<string, Figure>; readonly tables: Record<string, Table> }> {
  const plans = PLANS[context.profile];
  const space = searchSpaceOf(context.input, context.parameters);
  const lost: Record<string, number> = {};
  const repeated: Record<string, number> = {};
  let sent = 0;
  for (let at = 0; at < plans; at++) {
    const seed = seedOf(context.seed, at);
    for (const policy of POLICIES) {
      const scenario = scenarioFrom({
        ...commitWatermark,
        space,
        limits: { faultKinds: ['crash-app'], faultsMax: 1 },
        setup: { ...commitWatermark.setup, policy },
      });
      const plan = planOf(scenario.plan, seed);
      const { input, options } = context;
      const { history } = await runPlan(scenario, plan, { target: 'sim', client: 'mqlab', seed, input, options });
      lost[policy] = (lost[policy] ?? 0) + lossesIn(history);
      repeated[policy] = (repeated[policy] ?? 0) + repeatsIn(history);
      if (policy === 'watermark') sent += plan.records.length;
    }
  }
  const counted = (value: number): Figure => ({
    value,
    unit: 'count',
    label: 'measured',
    source: 'sum over the same random plans in the simulator, each with a crash',
  });
  const figures: Record<string, Figure> = { 'crash.plans': counted(plans), 'crash.records': counted(sent) };
  for (const policy of POLICIES) {
    figures[`crash.lost.${policy}`] = counted(lost[policy]!);
    figures[`crash.repeated.${policy}`] = counted(repeated[policy]!);
  }
  return {
    figures,
    tables: {
      policies: {
        title: 'The same crashes under three commit policies',
        columns: [{ name: 'Commits' }, { name: 'Lost', align: 'right' }, { name: 'Repeated', align: 'right' }],
        rows: POLICIES.map((policy) => [
          WORDS[policy],
          { figure: `crash.lost.${policy}` },
          { figure: `crash.repeated.${policy}` },
        ]),
        note: 'Records, summed over the plans. All three use per-key queues.',
      },
    },
  };
}

function lossesIn(history: History): number {
  return effectCount()
    .apply(history)
    .filter(({ checker }) => checker === 'EFFECT-LOSS')
    .reduce((sum, { count }) => sum + count, 0);
}

function repeatsIn(history: History): number {
  const effects = history.operations.flatMap(({ data, phase }) =>
    data.type === 'effect' && phase === 'ok' ? [data.value] : [],
  );
  return effects.length - new Set(effects).size;
}
