/** The sentences that the terminal, the reports and the JUnit file share. */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { shellQuoted } from '@mqlab/core/support/shell-word.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { definitionOf } from '../faults/list.ts';
import { isColumnOf, rowOf, withoutColumns } from '../judge/columns.ts';
import { PHRASES } from '../phrases/phrases.ts';
import { isFaultless as onlyLoads } from '../plan/fault.ts';
import type { EffectResult, RetryPolicy, ServiceResult, Violation } from '../result.ts';
import { IGNORED } from '../rig/accounts.ts';
import { counted } from '../text/words.ts';
import { kindOf, kindsText } from './fault-words.ts';
import { listOf, repeatedIn } from './remedies.ts';
import { mentions } from './story-line.ts';

const IDS_SHOWN_MAX = 3;
const NAMES_SHOWN_MAX = 20;
const EXAMPLES_MAX = 2;
const BUSY_ATTEMPTS_MIN = 20;
/** Twice the rate of Kafka's default `retry.backoff.ms`. */
const BUSY_PER_SECOND = 20;

export function violationLine(
  { service, lang = 'en' }: Pick<ServiceResult, 'service' | 'lang'>,
  violation: Omit<Violation, 'headline' | 'replay' | 'messages'>,
): string {
  const { kind, ids, idCount = ids.length, reproduced, attempts, fault, isAmbiguous = false } = violation;
  // It names the messages that the story follows, and counts the others.
  const told = ids
    .slice(0, IDS_SHOWN_MAX)
    .filter((id, at) => at === 0 || violation.story.some(({ text }) => mentions(text, id)));
  const shown = { ids: told, more: idCount - told.length };
  const isFaultless = onlyLoads({ kind: fault.split('@')[0]! });
  const { control, hasWrongValue = false } = violation;
  const counts = { reproduced, attempts, control };
  return PHRASES[lang].headline({ service, kind, ...shown, isAmbiguous, hasWrongValue, isFaultless, ...counts });
}

export function headline(result: ServiceResult): string {
  const { service, faults, violations } = result;
  if (violations[0] !== undefined) return violationLine(result, violations[0]);
  if (result.verdict === 'inconclusive' && faults.total === 0 && result.reason) return result.reason;
  if (result.verdict === 'inconclusive')
    return `${result.overdue ? 'No verdict' : 'No violation'} after ${faults.tried} of ${faults.total} faults. ${result.reason}`;
  if (result.verdict === 'fail') return `${service} has ${warningsText(result)}, which --strict does not allow`;
  return passLine(result);
}

function passLine(result: ServiceResult): string {
  const { service, expect, faults, warnings, runs, profile, shard } = result;
  if (shard !== undefined && faults.tried === 0) return `Shard ${shard} has no fault that applies to ${service}`;
  const promised = new Set(result.effects.map(({ expected }) => expected));
  const kept =
    promised.size > 1
      ? 'kept the guarantee of each effect'
      : `processed each message ${([...promised][0] ?? expect).replaceAll('-', ' ')}`;
  const accepted = (result.accepted ?? []).filter(({ status }) => status === 'occurred').length;
  const ignored = result.unjudged.filter(({ reason }) => reason === IGNORED).length;
  const besides = [
    ...(accepted === 0 ? [] : [counted(accepted, 'accepted finding')]),
    ...(ignored === 0 ? [] : [counted(ignored, 'ignored write')]),
    ...(warnings.length === 0 ? [] : [warningsText(result)]),
  ];
  // The guarantee did not hold under a fault that gave a warning.
  const passed = faults.tried - runs.filter(({ outcome }) => outcome === 'warning').length;
  // The identical duplicates of the run without faults are part of what each effect was compared with.
  const hasDuplicates = warnings.some(({ effects }) => effects !== undefined);
  const claim = hasDuplicates ? 'had no further duplicate or loss' : kept + orderText(result);
  const repeated = withoutColumns(repeatedIn(result.effects));
  return [
    `${service} ${accepted > 0 ? 'had no new violation' : claim}`,
    ` under ${passed < faults.total ? `${passed} of ` : ''}${counted(faults.total, 'fault')}`,
    shard === undefined ? '' : ` in shard ${shard}`,
    profile === 'quick' ? ' in the quick profile' : '',
    deadLettersText(result),
    besides.length === 0 ? '' : `, with ${besides.join(' and ')}`,
    repeated.length === 0 ? '' : `, but repeated ${listOf(repeated)}`,
  ].join('');
}

/** A redelivery may repeat an older message after a newer one, and that is not judged. */
export function orderText({ ordered, effects, unordered = [] }: ServiceResult): string {
  const judged = effects.flatMap(({ name }) => (unordered.includes(name) ? [] : name));
  if (!ordered || (judged.length === 0 && unordered.length > 0)) return '';
  return `, with each message's first effect in order${unordered.length > 0 ? ` (in ${judged.join(', ')})` : ''},`;
}

function deadLettersText({ deadLetters, badDeadLetters }: ServiceResult): string {
  if (deadLetters === 0) return '';
  return deadLetters === badDeadLetters
    ? `, and dead-lettered ${counted(deadLetters, 'bad message')} that mqlab sent on purpose`
    : `, except for ${counted(deadLetters, 'dead letter')}`;
}

function warningsText({ warnings }: ServiceResult): string {
  return `${counted(warnings.length, 'warning')} (${[...new Set(warnings.map(({ kind }) => kind))].join(', ')})`;
}

/** What the quick profile or a shard left out. */
export function scopeLine({ profile, shard, leftOut = [], runs, verdict }: ServiceResult): string | undefined {
  if (shard !== undefined)
    return `This is shard ${shard}. The other shards try ${counted(leftOut.length, 'more fault')}, and the service passes only if every shard does.`;
  if (profile !== 'quick') return undefined;
  if (leftOut.length === 0) return 'The quick profile shortens the lasting faults.';
  if (verdict === 'fail') return `The quick profile left out ${counted(leftOut.length, 'fault')}.`;
  const tried = new Set(runs.flatMap(({ kind, outcome }) => (outcome === 'untried' ? [] : kind)));
  // A kind that can be a step of overlapping faults may have been tried there.
  const never = leftOut.filter((name) => !tried.has(kindOf(name)) && definitionOf(kindOf(name))?.step === undefined);
  const examples = [...new Set(never.map(kindOf))].slice(-EXAMPLES_MAX);
  return `The quick profile shortened the lasting faults, and left out ${counted(leftOut.length, 'fault')}${examples.length === 0 ? '' : `, such as ${kindsText(examples)}`}.`;
}

/** What a verdict rests on, in one line. */
export function limitsLine({ limits, deadLetters, runs }: ServiceResult): string {
  const { outageSeconds, brokerOutageSeconds = outageSeconds, backlogMessages, lateSeconds, soakSeconds } = limits;
  const outages = runs
    .flatMap(({ kind, outcome }) => (outcome === 'untried' ? [] : (definitionOf(kind) ?? [])))
    .filter(({ outlasts }) => outlasts === '--outage');
  const isOfBroker = outages.length > 0 && outages.every(({ step }) => step?.family === 'broker');
  const shorter = brokerOutageSeconds < outageSeconds ? ` (${brokerOutageSeconds} s for the broker)` : '';
  const scope = isOfBroker
    ? ' (of the broker only)'
    : outages.length === 0
      ? `${shorter} among overlapping faults`
      : shorter;
  return [
    outageSeconds === 0 ? 'No outage was tried' : `Longest outage ${outageSeconds} s${scope}`,
    backlogMessages === 0 ? 'no backlog was tried' : `largest backlog ${backlogMessages} messages`,
    counted(deadLetters, 'dead letter'),
    ...(limits.uptimeSeconds ? [`longest uptime ${limits.uptimeSeconds} s`] : []),
    ...(soakSeconds === undefined ? [] : [`a soak of ${soakSeconds} s`]),
    ...(lateSeconds === 0 ? [] : [`waited ${Math.round(lateSeconds)} s for late messages`]),
  ].join(', ');
}

const DECISIONS = {
  dropped: 'the message is dropped',
  'dead-lettered': 'the message is dead-lettered',
  exits: 'the service exits',
  rejected: 'the caller gets an error',
} as const;

export function policyText({ attempts, seconds, outcome }: RetryPolicy, done = 'committed'): string {
  const time = `${seconds < 1 ? seconds : Math.round(seconds)} s`;
  const count = counted(attempts, 'attempt');
  // The kill for an early acknowledgement ends the observation, so later attempts are unknown.
  if (outcome === 'acknowledged') return `the message is already ${done}, with no success after ${count}`;
  if (outcome !== 'retrying') return `${count}${attempts === 1 ? '' : ` in ${time}`}, then ${DECISIONS[outcome]}`;
  return attempts === 1 ? `no second attempt within ${time}` : `still retrying after ${count} in ${time}`;
}

export function retryLines({ retries, broker }: ServiceResult): string[] {
  return retries.map(
    (policy) =>
      `When ${policy.target} keeps failing: ${policyText(policy, broker && 'acknowledged')}.${riskOf(policy)}`,
  );
}

/** What a policy costs, although it keeps the guarantee. */
function riskOf({ attempts, seconds, outcome }: RetryPolicy): string {
  if (outcome === 'dead-lettered' && attempts === 1)
    return ' One transient error can therefore dead-letter a valid message, which has no effect until you replay it.';
  const isBusyLoop = outcome === 'retrying' && attempts >= BUSY_ATTEMPTS_MIN && attempts >= BUSY_PER_SECOND * seconds;
  return isBusyLoop ? ' Add a backoff, because such fast retries can prolong an overload.' : '';
}

/** What a pass depends on, if the service left its recovery to mqlab. */
export function exitLines({ exits, violations }: ServiceResult): string[] {
  if (exits === 0 || violations.length > 0) return [];
  return [
    `The service exited ${counted(exits, 'time')} under faults, and mqlab restarted it. In production, a supervisor must do that.`,
  ];
}

/** The duplicates that a pass has seen and allowed. */
export function duplicateLines({ verdict, repeatedKeys = 0 }: ServiceResult): string[] {
  if (verdict !== 'pass' || repeatedKeys === 0) return [];
  return [
    `mqlab did not count ${counted(repeatedKeys, 'request')} that repeated an Idempotency-Key. In production, the API must honor that header.`,
  ];
}

export function effectColumns({ sequenceLength }: Pick<ServiceResult, 'sequenceLength'>): string[] {
  return ['Effect', sequenceLength === undefined ? 'Per message' : 'Per sequence', 'Expected', 'Under faults'];
}

export function effectRows({ effects, verdict, faults, leftOut = [] }: ServiceResult): string[][] {
  return rowsOf(effects, verdict !== 'pass' && faults.tried < faults.total + leftOut.length);
}

type EffectRow = Record<keyof EffectResult, string>;

/** The columns of one row that were damaged in the same way share a line. It has the values of the first. */
export function groupsOf<T extends EffectRow>(effects: readonly T[]): T[][] {
  const names = effects.map(({ name }) => name);
  const keyOf = ({ name, expected, observed }: T): string => {
    const kinds = observed.match(/(?<=^|; )\w+(?=:| \(accepted\))/g);
    return kinds === null ? name : `${rowOf(name, names)} ${expected} ${kinds}`;
  };
  return [...groupBy(effects, keyOf).values()];
}

/** @param isPartial Not every fault was tried. */
export function rowsOf(effects: readonly EffectRow[], isPartial: boolean): string[][] {
  // Nothing is called intact while a message is unaccounted for.
  const hasOverdue = effects.some(({ observed }) => observed.startsWith('overdue'));
  const soFar = (observed: string): string => (hasOverdue ? 'no verdict' : isPartial ? `${observed} so far` : observed);
  return groupsOf(effects).map(([first, ...others]) => {
    const { name, perMessage, expected, observed } = first!;
    const isRow = others.some((each) => isColumnOf(each.name, name));
    return [
      others.length === 0 ? name : `${name} and ${counted(others.length, isRow ? 'column' : 'more column')}`,
      perMessage,
      expected.replaceAll('-', ' '),
      observed.endsWith(' once') ? soFar(observed) : observed,
    ];
  });
}

/** One line for each reason why something is not judged. */
export function unjudgedLines({
  unjudged = [],
}: Partial<Pick<ServiceResult, 'unjudged'>>): [status: string, text: string][] {
  return [...groupBy(unjudged, ({ status, reason, isGuess }) => `${status} ${reason} ${isGuess}`).values()].map(
    (rows) => {
      const { name, status, reason, isGuess } = rows[0]!;
      const names = rows.slice(0, NAMES_SHOWN_MAX).map((each) => each.name);
      const more = rows.length > names.length ? ` and ${rows.length - names.length} more` : '';
      const guess = `, judging by the name. If it counts messages, add --expect ${shellQuoted(`${name}=exactly-once`)}`;
      return [
        status === 'unaccounted' ? 'Unaccounted' : 'Set aside',
        `${names.join(', ')}${more}: ${reason}${isGuess ? guess : ''}.`,
      ];
    },
  );
}

export function jobsLines({ jobs, violations }: ServiceResult): string[] {
  const where = violations.map(({ kind, job }) => ` Job ${job} found the violation (${kind}).`);
  return jobs === undefined
    ? []
    : [`${jobs} in parallel. The time breakdown is the average per job.${[...new Set(where)].join('')}`];
}

export function timeLine({ seconds, time, starts, broker = '' }: ServiceResult): string {
  const count = starts === 1 ? '1 start' : `${starts} starts`;
  const server =
    time.server === undefined ? '' : `. The total includes ${time.server} s for ${broker.split(' ')[0]}'s starts`;
  return `${seconds} s: ${time.startup} s for ${count} of the service, ${time.faults} s for delays and outages, ${time.other} s for processing and for reading the effects${server}`;
}

/** Where `mqlab report serve` shows a question by default. */
export function guideUrl({ question }: Pick<Violation, 'question'>, lang: Language = 'en'): string {
  return `http://127.0.0.1:8080/#${lang === 'en' ? '' : `${lang}.`}${question}`;
}

/** The command as the user runs it. Without an installed copy, `npx` would fetch another package of this name. */
export function commandName(): string {
  return process.env.npm_command === undefined ? 'mqlab' : 'npx mqlab';
}
