/** Chooses the words for a cause and its fix from those of the brokers and the frameworks. */
import type { Language } from '@mqlab/reports/language/languages.ts';
import { BROKERS, brokerNamed } from '../brokers/list.ts';
import { ATOMIC, GENERAL_RULES, type Rule } from '../brokers/rules.ts';
import { ATOMIC as ATOMIC_ZH, GENERAL_RULES_ZH, type RuleZh } from '../brokers/rules.zh.ts';
import type { FrameworkAdvice } from '../frameworks/framework.ts';
import { FRAMEWORKS } from '../frameworks/list.ts';
import type { Cause } from '../judge/cause.ts';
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
    advice.map(([id, client, causes, fix]) => ({ id, client, causes, fix, fixZh: zh.advice[id]! })),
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

/** @param attempts How often the service tried the message. If that contradicts the advice, the general rule applies. */
export function fixOf(
  cause: Cause,
  client: string | undefined,
  attempts?: number,
  broker?: string,
  lang: Language = 'en',
): string {
  const advice = adviceFor(cause, client);
  const claimed = advice?.attempts;
  const isContradicted = claimed !== undefined && attempts !== undefined && attempts !== claimed;
  if (advice === undefined || isContradicted) return ruleOf(cause, broker, lang)[2];
  return lang === 'en' ? advice.fix : advice.fixZh;
}

/** A store without transactions has another way to deduplicate. */
export function forStore(fix: string, store: string | undefined, lang: Language): string {
  const own = SERVERS.find(({ name }) => name === store)?.idempotence?.[lang];
  const atomic = lang === 'en' ? ATOMIC : ATOMIC_ZH;
  if (own === undefined) return fix;
  return fix.includes(atomic) ? fix.replace(atomic, own) : `${fix} ${own}`;
}
