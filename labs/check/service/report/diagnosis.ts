/** Words the likely cause of a violation and its fix. */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { shellQuoted } from '@mqlab/core/support/shell-word.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { causeIn } from '../brokers/list.ts';
import { repeatedByFixOf } from '../brokers/repeats.ts';
import { ATOMIC } from '../brokers/rules.ts';
import { ATOMIC as ATOMIC_ZH } from '../brokers/rules.zh.ts';
import { avoidableCauseOf } from '../judge/avoidable.ts';
import { isTopic } from '../judge/cause.ts';
import type { Cause, EffectCause } from '../judge/causes.ts';
import { withoutColumns } from '../judge/columns.ts';
import { unnoticedWriteOf } from '../judge/failed-calls.ts';
import { brokerIn, finalReadOf, type History, scenarioOf } from '../judge/history.ts';
import { type EffectKind, exposedIn, kindOf } from '../judge/idempotence.ts';
import { attemptsOf } from '../judge/policy.ts';
import { safeguardsIn } from '../judge/safeguards.ts';
import { type Sighting, sightingsFrom } from '../judge/sightings.ts';
import { strayCommitsOf } from '../judge/stray-commits.ts';
import { PHRASES } from '../phrases/phrases.ts';
import type { Violation } from '../result.ts';
import { fixOf, idempotenceOf, RULES, ruleOf } from './advice.ts';
import { mailFixOf } from './mail-advice.ts';
import { about, cautionFor, remediesFor } from './remedies.ts';

/** The fixes for these causes deduplicate by id. */
const BY_ID: readonly Cause[] = ['marked-early', 'no-deduplication', 'redelivered', 'repeated-call', 'two-instances'];
/** The general fix for those causes, an atomic step, suits these effects. */
const ATOMIC_KINDS: readonly EffectKind[] = ['write', 'unknown', 'publish'];

const WITHOUT_OFFSET: readonly Cause[] = ['stray-commits', 'resumed-late'];
const COMMITS_MAX = 4;

type Diagnosis = Pick<Violation, 'cause' | 'causeId' | 'fix'> & { readonly question: string };

/** The first violation of a kind also explains the effects that no violation of that kind shows. */
export function untoldBeside(
  sighting: Sighting,
  told: readonly { readonly sighting: Sighting }[],
  causes: readonly EffectCause[] = [],
): EffectCause[] {
  const alike = told.flatMap((each) => (each.sighting.kind === sighting.kind ? each.sighting : []));
  const shown = alike.flatMap(({ findings }) => findings.map(({ effect }) => effect));
  const untold = causes.filter(
    ({ kind, effect }) => alike[0] === sighting && kind === sighting.kind && !shown.includes(effect),
  );
  return [...groupBy(untold, ({ effect }) => effect).values()]
    .map(([first]) => first!)
    .sort((a, b) => (a.effect < b.effect ? -1 : 1));
}

/** @param untold The effects that other runs have damaged in the same way. */
export function diagnosisOf(
  sighting: Sighting,
  client: string | undefined,
  lang: Language = 'en',
  untold: readonly EffectCause[] = [],
): Diagnosis {
  const { history, id } = sighting;
  const causeId = causeIn(sighting);
  const broker = brokerIn(history);
  const [question, cause] = ruleOf(causeId, broker, lang);
  const { remarks: words, grammar } = PHRASES[lang];
  // With several services, the client that was seen, and what it does, may be that of another one.
  const isAlone = scenarioOf(history).setup.services === 1;
  const inPlace = isAlone ? safeguardsIn(history, id) : [];
  const fixFor = (each: Cause): string =>
    fixOf(each, isAlone ? client : undefined, attemptsOf(history, id), broker, lang, inPlace);
  const others = otherCausesOf(sighting, causeId, untold);
  const otherFixes = others.filter(([each]) => fixFor(each) !== fixFor(causeId) && !isDeduplication(each));
  const unnoticed = causeId === 'unacknowledged-write' ? unnoticedWriteOf(history, id) : undefined;
  const only = untold.length === 0 ? partAffected(sighting) : [];
  const causes = [
    cause,
    ...whereCommitsWent(causeId, history, lang),
    unnoticed && words.writesWith(unnoticed.to, unnoticed.unacknowledged!.setting),
    only.length > 0 && words.onlyIn(only),
    ...others.map(([each, effects]) => about(effects, ruleOf(each, broker, lang)[1], lang)),
  ];
  const [fix, ...safety] = madeSafe(
    fixFor(causeId),
    [causeId, ...others.map(([each]) => each)],
    sighting,
    untold,
    lang,
  );
  const fixes = [
    unnoticed && words.useSetting(unnoticed.unacknowledged!.instead),
    fix,
    ...otherFixes.map(([each, effects]) => about(effects, fixFor(each), lang)),
    ...safety,
    ...remarksOn(sighting, causeId, safety.length > 0, lang),
  ];
  const joined = (parts: readonly unknown[]): string =>
    grammar.joined(parts.filter((each) => typeof each === 'string'));
  return {
    cause: joined(causes),
    causeId,
    fix: mailFixOf(sighting, causeId, joined(fixes), lang) ?? joined(fixes),
    question,
  };
}

/** The names that explain why a group has no offset. */
export function whereCommitsWent(cause: Cause, history: History, lang: Language = 'en'): string[] {
  const stray = WITHOUT_OFFSET.includes(cause) ? strayCommitsOf(scenarioOf(history).habits) : undefined;
  if (stray === undefined) return [];
  return [PHRASES[lang].remarks.strayCommits(stray.lane, stray.group, stray.sent.slice(0, COMMITS_MAX))];
}

/** Whether the remedies for the effects are the whole fix. */
function isDeduplication(cause: Cause): boolean {
  return BY_ID.includes(cause) && repeatedByFixOf(cause) === 'nothing';
}

/** The effects whose violation has another cause than the story's, by that cause. */
function otherCausesOf(sighting: Sighting, main: Cause, untold: readonly EffectCause[]): [Cause, string[]][] {
  const { kind, finding, findings, history, id } = sighting;
  const beside = findings
    .filter((each) => each !== finding && each.effect !== null && (kind === 'duplicated' || !each.ids.includes(id)))
    .map((each) => ({ effect: each.effect!, cause: causeIn(sightingsFrom([each], history, id)[0]!) }));
  const others = [...beside, ...untold].filter(
    ({ cause }) => cause !== main && !(isDeduplication(cause) && isDeduplication(main)),
  );
  // A history of a later release may have a new cause.
  return [...groupBy(others, ({ cause }) => (Object.hasOwn(RULES, cause) ? cause : 'unknown'))].map(([cause, own]) => [
    cause as Cause,
    withoutColumns(own.map(({ effect }) => effect)),
  ]);
}

/** Fits the fix to the effect that it is about, and adds what protects each other effect from a repeat. */
function madeSafe(
  fix: string,
  causes: readonly Cause[],
  sighting: Sighting,
  untold: readonly EffectCause[],
  lang: Language,
): string[] {
  const { kind, finding, history } = sighting;
  const { setup, habits } = scenarioOf(history);
  const hasMailFix = mailFixOf(sighting, causes[0]!, fix, lang) !== undefined;
  const [effect, atomic] = [finding.effect ?? '', lang === 'en' ? ATOMIC : ATOMIC_ZH];
  const exposed = exposedIn(history, kind === 'duplicated' ? untold.map((each) => each.effect) : []).filter(
    (each) => each.kind !== 'mail' || !hasMailFix,
  );
  const ownOf = (name: string): string | undefined => idempotenceOf(setup.stores?.[name], lang);
  if (kind === 'duplicated' && fix.includes(atomic) && !ATOMIC_KINDS.includes(kindOf(effect, history)))
    return [fix.replace(atomic, () => PHRASES[lang].grammar.joined(remediesFor(exposed, history, lang)))];
  const fitted = fix.replace(atomic, () => ownOf(effect) ?? atomic);
  const rest = exposed.filter(
    ({ name, kind }) =>
      !(fix.includes(atomic) && (kind === 'write' || kind === 'unknown') && ownOf(name) === ownOf(effect)),
  );
  if (causes.some(isDeduplication)) return [fitted, ...remediesFor(rest, history, lang)];
  const scopes = causes.map(repeatedByFixOf).filter((scope) => scope !== 'nothing');
  // Nothing gives a producer its message again.
  const repeatsAll = scopes.includes('work') && (!habits.isProducer || habits.readTopics.length > 0);
  const repeated = rest.filter((each) => repeatsAll || (scopes.length > 0 && each.kind !== 'write'));
  return [fitted, ...cautionFor(repeated, history, lang)];
}

function remarksOn(sighting: Sighting, cause: Cause, hasRemedies: boolean, lang: Language): (string | false)[] {
  const { kind, finding, history } = sighting;
  const { fault, habits, setup } = scenarioOf(history);
  const [effect, words] = [finding.effect ?? '', PHRASES[lang].remarks];
  return [
    cause === 'marked-early' && !ATOMIC_KINDS.includes(kindOf(effect, history)) && words.callFirst,
    avoidableCauseOf(sighting) !== undefined && words.avoidable,
    kind !== 'lost' &&
      setup.bookkeeping.includes(effect) &&
      words.bookkeeping(effect, `--ignore ${shellQuoted(effect)}`),
    cause === 'marked-early' && isTopic(effect) && words.outbox(brokerIn(history)),
    habits.isSequence && (BY_ID.includes(cause) || hasRemedies) && words.sequence,
    cause === 'concurrent-handler' && fault.name === 'none' && setup.hasEffectsCommand && words.oldestFirst,
  ];
}

/** A service may deduplicate its main work, and not a counter beside it. */
function partAffected({ kind, findings, history }: Sighting): string[] {
  const affected = new Set(findings.flatMap(({ effect }) => effect ?? []));
  const hasOthers = finalReadOf(history).effects.some(({ name }) => !affected.has(name));
  return kind === 'duplicated' && hasOthers ? withoutColumns([...affected]) : [];
}
