/** What a result says about `accept`, and about the next step after a failure. */
import { shellWord } from '@mqlab/bench/cleanup/shell-word.ts';
import { HAS_EFFECT } from '../accept.ts';
import type { AcceptEntry } from '../options.ts';
import type { AcceptResult, ServiceResult, Violation } from '../result.ts';
import { counted } from '../rig/effect-source.ts';

type Subject = Omit<AcceptEntry, 'reason'>;

export function acceptanceLines({ accepted = [] }: Pick<ServiceResult, 'accepted'>): [label: string, text: string][] {
  const lines = accepted.map(({ kind, effect, faults, reason, status }): [string, string] => {
    const name = [kind, effect && `in ${effect}`, faults && `under ${faults.join(', ')}`].filter(Boolean).join(' ');
    if (status === 'occurred') return ['Accepted', `${name}: ${reason}`];
    if (status === 'gone') return ['Obsolete', `${name} no longer occurs. Remove its entry from "accept".`];
    if (status === 'no-such-effect') return ['Obsolete', `${name} is in "accept", but no effect has that name.`];
    return ['Not seen', `${name} is in "accept". It did not occur, but this check tried only some of the faults.`];
  });
  return [...lines, ...cautionOf('lost', accepted), ...cautionOf('stuck', accepted)];
}

function cautionOf(kind: 'lost' | 'stuck', accepted: readonly AcceptResult[]): [string, string][] {
  const broad = accepted.filter((each) => each.kind === kind && !each.faults && each.status !== 'no-such-effect');
  if (broad.length === 0) return [];
  const what = kind === 'stuck' ? 'stall after a fault' : `loss in ${broad.map(({ effect }) => effect).join(', ')}`;
  const seen = [...new Set(broad.flatMap(({ seenUnder = [] }) => seenUnder))].join(', ');
  const advice = seen && ` To accept it only where this check saw it, add to the entry: faults: [${seen}]`;
  return [['Caution', `An entry covers every cause, so no other ${what} can fail this check.${advice}`]];
}

export function nextStep(result: ServiceResult): string | undefined {
  const left = result.runs.filter(({ outcome, reason }) => outcome === 'untried' && reason === undefined).length;
  const isCutShort = left > 0 && result.violations.length > 0;
  const more =
    isCutShort &&
    `The search stopped with ${counted(left, 'fault')} left, so there may be more findings. --all lists them in one check.`;
  return [duplicateStep(result), more].filter(Boolean).join(' ') || undefined;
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
  // A team that has limited an entry to some faults does not want one for all of them.
  const narrowed = (violation: Violation): Subject[] =>
    subjectsOf(violation).map((each) =>
      accepted.some(({ kind, faults }) => kind === each.kind && faults)
        ? { ...each, faults: [violation.fault.split('@')[0]!] }
        : each,
    );
  const subjects: Subject[] = [...violations.flatMap(narrowed), ...warnings.map(({ kind }) => ({ kind }))];
  const lines = new Set(
    subjects.map(
      ({ kind, effect, faults }) =>
        `  - { kind: ${kind}, ${effect === undefined ? '' : `effect: ${JSON.stringify(effect)}, `}${faults ? `faults: [${faults}], ` : ''}reason: "" }`,
    ),
  );
  // A second `accept` key would make the file invalid.
  return lines.size === 0 ? '' : [accepted.length === 0 ? 'accept:' : '  # Add to "accept":', ...lines].join('\n');
}

function subjectsOf(violation: Violation): Subject[] {
  const { kind, warning, fault } = violation;
  if (warning !== undefined) return [{ kind: warning }];
  if (kind === 'stuck' && fault === 'none') return [];
  return HAS_EFFECT[kind] ? effectsOf(violation).map((effect) => ({ kind, effect })) : [{ kind }];
}

function effectsOf({ effect, effects }: Violation): readonly string[] {
  return effects ?? (effect ? [effect] : []);
}
