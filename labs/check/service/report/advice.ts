/** Chooses the words for a cause and its fix from those of the brokers and the frameworks. */

import type { Language } from '@mqlab/reports/language/languages.ts';
import { BROKERS, brokerNamed } from '../brokers/list.ts';
import { GENERAL_RULES, type Rule } from '../brokers/rules.ts';
import { GENERAL_RULES_ZH, type RuleZh } from '../brokers/rules.zh.ts';
import type { FrameworkAdvice } from '../frameworks/framework.ts';
import { FRAMEWORKS } from '../frameworks/list.ts';
import type { Cause } from '../judge/causes.ts';
import type { Safeguard } from '../judge/safeguards.ts';
import { SERVERS } from '../stores/list.ts';

/** For each cause, the words of the first broker that has any. */
export const RULES: Readonly<Record<Cause, Rule>> = Object.assign(
  {},
  GENERAL_RULES,
  ...BROKERS.map(({ rules }) => rules).toReversed(),
);

const RULES_ZH: Readonly<Record<Cause, RuleZh>> = Object.assign(
  {},
  GENERAL_RULES_ZH,
  ...BROKERS.map(({ zh }) => zh.rules).toReversed(),
);

/** The questions of the study guide that a diagnosis can link to. */
export const QUESTIONS: readonly string[] = [
  ...new Set(
    [RULES, ...BROKERS.map(({ rules }) => rules)].flatMap((rules) =>
      Object.values(rules).map(([question]) => question),
    ),
  ),
];

export const ADVICE: readonly (FrameworkAdvice & { readonly client: string })[] = [
  ...BROKERS.flatMap(({ advice, zh }) =>
    advice.map(([id, client, causes, fix, unless]) => ({ id, client, causes, fix, unless, fixZh: zh.advice[id]! })),
  ),
  ...FRAMEWORKS.flatMap(({ transports }) => transports).flatMap(({ client, advice }) =>
    advice.map((each) => ({ ...each, client })),
  ),
];

export function ruleOf(cause: Cause, broker?: string, lang: Language = 'en'): Rule {
  const { rules, zh } = brokerNamed(broker);
  const rule = rules[cause] ?? RULES[cause];
  return lang === 'en' ? rule : [rule[0], ...(zh.rules[cause] ?? RULES_ZH[cause])];
}

export function adviceFor(cause: Cause, client: string | undefined): FrameworkAdvice | undefined {
  return ADVICE.find((each) => each.client === client && each.causes.includes(cause));
}

/** The id of the advice with which a fix in English begins. */
export function adviceIn(fix: string): string | undefined {
  return ADVICE.find((each) => fix.startsWith(each.fix) || (each.remainder && fix.startsWith(each.remainder.fix)))?.id;
}

/**
 * @param attempts How often the service tried the message. If that contradicts the advice, the general rule applies.
 * @param inPlace What the service does already.
 */
export function fixOf(
  cause: Cause,
  client: string | undefined,
  attempts?: number,
  broker?: string,
  lang: Language = 'en',
  inPlace: readonly Safeguard[] = [],
): string {
  const own = adviceFor(cause, client);
  const isContradicted = own?.attempts !== undefined && attempts !== undefined && attempts !== own.attempts;
  const advice = isContradicted || (own?.unless && inPlace.includes(own.unless)) ? undefined : own;
  const remainder = advice === undefined ? brokerNamed(broker).remainders?.[cause] : advice.remainder;
  const chosen = remainder && inPlace.includes(remainder.given) ? remainder : advice;
  if (chosen === undefined) return ruleOf(cause, broker, lang)[2];
  return lang === 'en' ? chosen.fix : chosen.fixZh;
}

/** A store without transactions has another way to deduplicate. */
export function idempotenceOf(store: string | undefined, lang: Language): string | undefined {
  return SERVERS.find(({ name }) => name === store)?.idempotence?.[lang];
}
