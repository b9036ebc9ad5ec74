/** What a result says about `accept`, and about the next step after a failure. */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { shellWord } from '@mqlab/core/support/shell-word.ts';
import { RANDOM } from '../faults/random/plan.ts';
import { hasEffects } from '../judge/accepted.ts';
import { withoutColumns } from '../judge/columns.ts';
import type { AcceptEntry } from '../options.ts';
import type { AcceptResult, ServiceResult, Violation } from '../result.ts';
import { HAS_EFFECT, hasFaults } from '../setup/accept.ts';
import { counted } from '../text/words.ts';

type Subject = Omit<AcceptEntry, 'reason'>;

const MORE_FAULTS = 'Other kinds of fault may show it too. --all lists them.';
const RANDOM_CAUTION =
  'An entry that lists random hides every cause under overlapping faults. Only those include a backlog and an outage in the quick profile. The default profile also tries them singly.';

export function acceptanceLines({ accepted = [] }: Pick<ServiceResult, 'accepted'>): [label: string, text: string][] {
  const lines = accepted.map((entry): [string, string] => {
    const { kind, faults, reason, status } = entry;
    const name = [kind, hasEffects(entry) && `in ${namesIn(entry)}`, faults && `under ${faults.join(', ')}`]
      .filter(Boolean)
      .join(' ');
    if (status === 'occurred') return ['Accepted', `${name}: ${reason}`];
    if (status === 'gone') return ['Obsolete', `${name} no longer occurs. Remove its entry from "accept".`];
    if (status === 'no-such-effect') return ['Obsolete', `${name} is in "accept", but no effect has that name.`];
    return ['Not seen', `${name}: it did not occur, but this check tried only some of the faults.`];
  });
  const broad = accepted.filter(
    ({ kind, faults, status }) => hasFaults(kind) && !faults && status !== 'no-such-effect',
  );
  const cautions = [...groupBy(broad, ({ kind, seenUnder }) => `${kind} ${seenUnder}`).values()].map(cautionOf);
  const hasRandom = accepted.some(({ faults }) => faults?.includes(RANDOM));
  return hasRandom ? [...lines, ...cautions, ['Caution', RANDOM_CAUTION]] : [...lines, ...cautions];
}

/** @param entries They have the same kind, and were seen under the same faults. */
function cautionOf(entries: readonly AcceptResult[]): [string, string] {
  const { kind, seenUnder = [] } = entries[0]!;
  const what = kind === 'stuck' ? 'stall after a fault' : `loss in ${entries.map(namesIn).join(', ')}`;
  const advice = seenUnder.length === 0 ? '' : ` ${limitAdvice(seenUnder)}`;
  return ['Caution', `An entry covers every cause, so no other ${what} can fail this check.${advice}`];
}

function namesIn({ effect, effects = [] }: Subject): string {
  return effect ?? effects.join(', ');
}

function limitAdvice(faults: readonly string[]): string {
  return `To accept it only where this check saw it, add to the entry: faults: [${faults.join(', ')}]`;
}

export function nextStep(result: ServiceResult): string | undefined {
  const left = leftOf(result);
  const isCutShort = left > 0 && result.violations.length > 0;
  const advice = result.hasTimedOut
    ? 'The time limit ended it, so raise --time-limit.'
    : result.isInterrupted
      ? 'It was interrupted.'
      : '--all lists them in one check.';
  const more =
    isCutShort && `The search stopped with ${counted(left, 'fault')} left, so there may be more findings. ${advice}`;
  const isBeyond = result.violations.some(({ kind }) =>
    result.accepted?.some((each) => each.kind === kind && each.faults),
  );
  const beyond =
    isBeyond && 'No entry of "accept" covers this effect under this kind of fault, so it may be a new bug.';
  return [beyond, duplicateStep(result), more].filter(Boolean).join(' ') || undefined;
}

function duplicateStep({ violations }: ServiceResult): string | undefined {
  const duplicate = violations.find(({ kind }) => kind === 'duplicated');
  if (duplicate === undefined) return undefined;
  const flags = withoutColumns(effectsOf(duplicate)).map((name) => `--expect ${shellWord(`${name}=at-least-once`)}`);
  const worst = { lost: 'loss', stuck: 'stall' }[violations[0]!.kind as string];
  const fix = worst === undefined ? 'Fix the duplicate.' : `Fix the ${worst} first, and then the duplicate.`;
  return `${fix} If duplicates are harmless by design, declare that with ${flags.join(' ')}.`;
}

/** The faults that the end of the search has left untried. */
function leftOf({ runs }: Pick<ServiceResult, 'runs'>): number {
  return runs.filter(({ outcome, reason }) => outcome === 'untried' && reason === undefined).length;
}

/** The YAML that accepts every finding of the result, once the reasons are filled in. */
export function entriesToPaste(result: ServiceResult): string {
  const { violations, warnings = [], accepted = [] } = result;
  const subjects: Subject[] = [...violations.flatMap(subjectsOf), ...warnings.map(({ kind }) => ({ kind }))];
  const isComplete = leftOf(result) === 0;
  const lines = [...groupBy(subjects, (each) => `${each.kind} ${namesIn(each)}`).values()].flatMap((same) => {
    const { kind, effect, effects } = same[0]!;
    const faults = [...new Set(same.flatMap((each) => each.faults ?? []))];
    const where = effects ? `effects: [${effects.map(quoted).join(', ')}], ` : effect && `effect: ${quoted(effect)}, `;
    const entry = (limit: string): string => `  - { kind: ${kind}, ${where ?? ''}${limit}reason: "" }`;
    if (faults.length === 0) return entry('');
    // A team that has limited an entry to some faults does not want one for all of them.
    if (accepted.some((each) => each.kind === kind && each.faults))
      return [...(isComplete ? [] : [`  # ${MORE_FAULTS}`]), entry(`faults: [${faults.join(', ')}], `)];
    // The faults that were not tried may show the same bug, and the next check would then fail.
    return [...(isComplete ? [`  # ${limitAdvice(faults)}`] : []), entry('')];
  });
  // A second `accept` key would make the file invalid.
  return lines.length === 0 ? '' : [accepted.length === 0 ? 'accept:' : '  # Add to "accept":', ...lines].join('\n');
}

function quoted(name: string): string {
  return JSON.stringify(name);
}

function subjectsOf(violation: Violation): Subject[] {
  const { kind, warning, fault, seenUnder = [] } = violation;
  if (warning !== undefined) return [{ kind: warning }];
  if (kind === 'stuck' && fault === 'none') return [];
  const faultsOf = (effect?: string): string[] =>
    seenUnder.flatMap((each) => (effect === undefined || each.effect === effect ? each.faults : []));
  if (!HAS_EFFECT[kind]) return [{ kind, faults: faultsOf() }];
  // The effects that were damaged under the same faults are one finding.
  return [...groupBy(effectsOf(violation), (effect) => `${faultsOf(effect).toSorted()}`).values()].map((names) => ({
    kind,
    ...(names.length === 1 ? { effect: names[0]! } : { effects: withoutColumns(names) }),
    faults: faultsOf(names[0]),
  }));
}

function effectsOf({ effect, effects }: Violation): readonly string[] {
  return effects ?? (effect ? [effect] : []);
}
