/** What a result says about `accept`, and about the next step after a failure. */
import { shellWord } from '@mqlab/bench/cleanup/shell-word.ts';
import { RANDOM } from '../faults/random/plan.ts';
import { groupBy } from '../group-by.ts';
import type { AcceptEntry } from '../options.ts';
import type { AcceptResult, ServiceResult, Violation } from '../result.ts';
import { counted } from '../rig/effect-source.ts';
import { HAS_EFFECT, hasFaults } from '../setup/accept.ts';

type Subject = Omit<AcceptEntry, 'reason'>;

const RANDOM_CAUTION =
  'An entry that lists random hides every cause under overlapping faults. Only those include a backlog and an outage in the quick profile. The default profile also tries them singly.';

export function acceptanceLines({ accepted = [] }: Pick<ServiceResult, 'accepted'>): [label: string, text: string][] {
  const lines = accepted.map(({ kind, effect, faults, reason, status }): [string, string] => {
    const name = [kind, effect && `in ${effect}`, faults && `under ${faults.join(', ')}`].filter(Boolean).join(' ');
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
  const what = kind === 'stuck' ? 'stall after a fault' : `loss in ${entries.map(({ effect }) => effect).join(', ')}`;
  const advice = seenUnder.length === 0 ? '' : ` ${limitAdvice(seenUnder)}`;
  return ['Caution', `An entry covers every cause, so no other ${what} can fail this check.${advice}`];
}

function limitAdvice(faults: readonly string[]): string {
  return `To accept it only where this check saw it, add to the entry: faults: [${faults.join(', ')}]`;
}

export function nextStep(result: ServiceResult): string | undefined {
  const left = result.runs.filter(({ outcome, reason }) => outcome === 'untried' && reason === undefined).length;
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
  const flags = effectsOf(duplicate).map((name) => `--expect ${shellWord(`${name}=at-least-once`)}`);
  const worst = { lost: 'loss', stuck: 'stall' }[violations[0]!.kind as string];
  const fix = worst === undefined ? 'Fix the duplicate.' : `Fix the ${worst} first, and then the duplicate.`;
  return `${fix} If duplicates are harmless by design, declare that with ${flags.join(' ')}.`;
}

/** The YAML that accepts every finding of the result, once the reasons are filled in. */
export function entriesToPaste({ violations, warnings = [], accepted = [] }: ServiceResult): string {
  const subjects: Subject[] = [...violations.flatMap(subjectsOf), ...warnings.map(({ kind }) => ({ kind }))];
  const lines = [...groupBy(subjects, ({ kind, effect }) => `${kind} ${effect}`).values()].flatMap((same) => {
    const { kind, effect } = same[0]!;
    const faults = [...new Set(same.flatMap((each) => each.faults ?? []))];
    const entry = (limit: string): string =>
      `  - { kind: ${kind}, ${effect === undefined ? '' : `effect: ${JSON.stringify(effect)}, `}${limit}reason: "" }`;
    if (faults.length === 0) return entry('');
    // A team that has limited an entry to some faults does not want one for all of them.
    const isLimited = accepted.some((each) => each.kind === kind && each.faults);
    return isLimited ? entry(`faults: [${faults.join(', ')}], `) : [`  # ${limitAdvice(faults)}`, entry('')];
  });
  // A second `accept` key would make the file invalid.
  return lines.length === 0 ? '' : [accepted.length === 0 ? 'accept:' : '  # Add to "accept":', ...lines].join('\n');
}

function subjectsOf(violation: Violation): Subject[] {
  const { kind, warning, fault, seenUnder = [] } = violation;
  if (warning !== undefined) return [{ kind: warning }];
  if (kind === 'stuck' && fault === 'none') return [];
  const faultsOf = (effect?: string): string[] =>
    seenUnder.flatMap((each) => (effect === undefined || each.effect === effect ? each.faults : []));
  if (!HAS_EFFECT[kind]) return [{ kind, faults: faultsOf() }];
  return effectsOf(violation).map((effect) => ({ kind, effect, faults: faultsOf(effect) }));
}

function effectsOf({ effect, effects }: Violation): readonly string[] {
  return effects ?? (effect ? [effect] : []);
}
