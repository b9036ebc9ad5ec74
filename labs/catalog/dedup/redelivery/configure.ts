/** The lab with parameters: the chosen redelivery, and the same fault against a fix if the strategy fails. */
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import type { Lab, LabFigures } from '../../../kit/lab.ts';
import { type ParameterValues, withDefaults } from '../../../kit/parameters/parameter.ts';
import type { Conclusion } from '../../../kit/verdict.ts';
import { crashPointsOf, everyFault, predict } from '../model.ts';
import { PARAMETERS, type StrategyName, type Values } from '../parameters.ts';
import { simulateRedelivery } from './figures.ts';
import { redeliveryScenario } from './scenario.ts';
import { summarizeRedelivery } from './summary.ts';

/** The fix of any other strategy is `unique`. An effect outside the database is at best at-least-once. */
const FIXES: Partial<Readonly<Record<StrategyName, StrategyName>>> = {
  'look-up-then-insert': 'upsert',
  'redis-set-latest': 'redis-set-if-newer',
  'inbox-then-outside': 'outbox',
  outbox: 'outbox',
};
/** The excerpts that are not named after their strategy. */
const EXCERPTS: Partial<Readonly<Record<StrategyName, string>>> = {
  'redis-set-latest': 'set-latest',
  'redis-set-if-newer': 'set-latest-if-newer',
};

const holds = (values: Values): boolean => predict(values).outcome === 'once';
const excerptOf = ({ strategy }: Values): string => EXCERPTS[strategy] ?? strategy;

function fixOf(values: Values): Values | undefined {
  // No fix has a separate check, so the same moment is just after its poll.
  const point = values['crash-at'] === 'after-check' ? 'after-poll' : values['crash-at'];
  const fix: Values = { ...values, strategy: FIXES[values.strategy] ?? 'unique', 'crash-at': point };
  return !holds(values) && holds(fix) ? fix : undefined;
}

function conclusionOf(values: Values): Conclusion {
  const claim = redeliveryScenario(values).claims[0]!;
  if (everyFault(values).every(holds))
    return { claim, verdict: 'conditional', scope: 'true for this strategy under the faults of this run' };
  // The other claims are true for some of their strategies.
  const verdict = claim === 'C72' ? 'refuted' : 'conditional';
  return { claim, verdict, scope: 'false for the chosen strategy, which fails at one or more of its crash points' };
}

/** @throws UsageError if the strategy does not have the crash point, because that run would pass without a fault. */
export function configure(given: ParameterValues): Partial<Lab> {
  if (Object.keys(given).length === 0) return {};
  const values = withDefaults(PARAMETERS, given);
  const points = crashPointsOf(values);
  if (!points.includes(values['crash-at']))
    throw new UsageError(
      `crash-at=${values['crash-at']}: strategy=${values.strategy} has no such step. Expected one of ${points.join(', ')}`,
    );
  const fix = fixOf(values);
  const chosen = redeliveryScenario(values);
  const compared = fix === undefined ? [values] : [values, fix];
  const conclusions = compared.map(conclusionOf);
  return {
    claims: [...new Set(conclusions.map(({ claim }) => claim))],
    scenarios: fix === undefined ? [chosen] : [chosen, { ...redeliveryScenario(fix), fixes: chosen.id }],
    conclusions,
    diff: fix && { bug: excerptOf(values), fix: excerptOf(fix) },
    simulate: (context) => simulateRedelivery(compared, context),
    figures: async ({ simulated }) => simulated as LabFigures,
    summary: async () => ({ summarize: (run) => summarizeRedelivery(compared, given, run) }),
    systems: { '*': ['simulator'] },
  };
}
