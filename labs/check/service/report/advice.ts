/** Chooses the words for a cause and its fix from those of the brokers. */
import { BROKERS, brokerNamed } from '../brokers/list.ts';
import { GENERAL_RULES, type Rule } from '../brokers/rules.ts';
import type { Cause } from '../judge/cause.ts';

/** For each cause, the words of the first broker that has any. */
export const RULES: Readonly<Record<Cause, Rule>> = Object.assign(
  {},
  GENERAL_RULES,
  ...BROKERS.map(({ rules }) => rules).toReversed(),
);

/** The questions of the study guide that a diagnosis can link to. */
export const QUESTIONS: readonly string[] = [
  ...new Set(
    [RULES, ...BROKERS.map(({ rules }) => rules)].flatMap((rules) =>
      Object.values(rules).map(([question]) => question),
    ),
  ),
];

export const ADVICE = BROKERS.flatMap(({ advice }) =>
  advice.map(([id, client, causes, fix]) => ({ id, client, causes, fix })),
);

export function ruleOf(cause: Cause, broker?: string): Rule {
  return brokerNamed(broker).rules[cause] ?? RULES[cause];
}

/** The number of attempts that a piece of advice claims. */
const CLAIMED_ATTEMPTS: Readonly<Record<string, number>> = { 'spring-error-handler': 10 };

/** @param attempts How often the service tried the message. If that contradicts the advice, the general rule applies. */
export function fixOf(cause: Cause, client: string | undefined, attempts?: number, broker?: string): string {
  const advice = ADVICE.find((each) => each.client === client && each.causes.includes(cause));
  const claimed = advice && CLAIMED_ATTEMPTS[advice.id];
  const isContradicted = claimed !== undefined && attempts !== undefined && attempts !== claimed;
  return advice === undefined || isContradicted ? ruleOf(cause, broker)[2] : advice.fix;
}
