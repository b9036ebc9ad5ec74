/** Validates the entries of `accept`. `judge/accepted.ts` applies them. */
import { FAULTS } from '../faults/list.ts';
import type { AcceptEntry } from '../options.ts';
import { CheckSetupError } from '../result.ts';

/** Whether a finding of each kind concerns one effect. */
export const HAS_EFFECT: Readonly<Record<AcceptEntry['kind'], boolean>> = {
  lost: true,
  duplicated: true,
  reordered: true,
  stuck: false,
  slow: false,
  aborted: false,
  poison: false,
  'add-partition': false,
  denied: false,
  unroutable: false,
  transient: false,
  'offset-reset': false,
  'dead-letter': false,
  'lost-output': false,
  stall: false,
  bypass: false,
  'avoidable-duplicate': false,
  'old-client': false,
  'delivery-limit': false,
  'held-acks': false,
  'poll-interval': false,
  heartbeat: false,
  'producer-buffer': false,
};

/** Whether an entry of this kind can be limited to some kinds of fault. */
export function hasFaults(kind: string): boolean {
  return kind === 'lost' || kind === 'stuck';
}

/** @throws CheckSetupError */
export function checkAccept(entries: readonly AcceptEntry[] = []): void {
  for (const [at, entry] of entries.entries()) {
    const problem = problemOf(entry);
    if (problem !== undefined) throw new CheckSetupError(`Entry ${at + 1} of "accept": ${problem}`);
  }
}

function problemOf({ kind, effect, effects, faults, reason }: AcceptEntry): string | undefined {
  if (!Object.hasOwn(HAS_EFFECT, kind)) return `"kind" must be one of ${Object.keys(HAS_EFFECT).join(', ')}`;
  if (HAS_EFFECT[kind] && !effect && !effects?.length)
    return `${kind} needs an "effect", which is a name in the result's table, or a list of "effects"`;
  if (!HAS_EFFECT[kind] && (effect ?? effects) !== undefined)
    return `${kind} does not concern one effect, so remove "${effects ? 'effects' : 'effect'}"`;
  if (effect !== undefined && effects !== undefined) return 'use either "effect" or "effects"';
  if (faults !== undefined && !hasFaults(kind)) return '"faults" applies only to lost and stuck';
  if (faults?.length === 0 || faults?.some((each) => each !== 'none' && !Object.hasOwn(FAULTS, each)))
    return `"faults" must list some of none, ${Object.keys(FAULTS).join(', ')}`;
  return reason?.trim() ? undefined : 'fill in "reason" with why this finding is acceptable for now';
}
