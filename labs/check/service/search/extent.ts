/** Decides whether the search goes on after a violation, and whether two violations are one bug. */
import { causeIn } from '../brokers/list.ts';
import { FAILED_COPY } from '../faults/failed-copy.ts';
import { type Acceptance, isAccepted } from '../judge/accepted.ts';
import type { Cause } from '../judge/causes.ts';
import { eventsOf, finalReadOf } from '../judge/history.ts';
import type { Sighting } from '../judge/sightings.ts';
import { allows, type Finding } from '../judge/verdict.ts';

/** These only repeat a message. A service that fails on a producer's duplicate fails on them too. */
const REPEATS: readonly Cause[] = [
  'no-deduplication',
  'redelivered',
  'repeated-call',
  'two-instances',
  'stale-check',
  'failed-deduplication',
  'concurrent-instances',
  'kept-buffer',
  'no-transaction',
  'republished',
  'own-retry',
  'stale-overwrite',
];

/** Whether it rests on a message that mqlab put into the broker twice. Some teams can rule that out. */
export function needsCopy({ history, finding }: Sighting): boolean {
  // Only first effects can overtake each other.
  if (finding.overtakenBy !== undefined) return false;
  // The copy of a dead letter comes last, so the failure before it may explain the finding.
  if (eventsOf(history, 'fault').some(({ fact }) => fact?.type === FAILED_COPY.type)) return false;
  const isAlone = eventsOf(history, 'fault').every(({ step }) => step === undefined);
  return isAlone && eventsOf(history, 'stored').some(({ isCopy }) => isCopy);
}

/** Sorts those first that need no copy. */
export function byCopy(a: Sighting, b: Sighting): number {
  return Number(needsCopy(a)) - Number(needsCopy(b));
}

/** @param copied A violation that needs a copy. */
export function isSameBug(copied: Sighting, other: Sighting): boolean {
  if (copied.kind !== other.kind) return false;
  const [first, second] = [causeIn(copied), causeIn(other)];
  return first === second || (REPEATS.includes(first) && REPEATS.includes(second));
}

/**
 * Whether a loss has spared an effect, which the same bug may lose under another fault.
 *
 * @param others What other runs have shown.
 */
export function isPartialLoss(
  { kind, findings, history }: Sighting,
  others: readonly Finding[],
  accepted: readonly Acceptance[],
): boolean {
  const lost = [...findings, ...others].flatMap((each) => (each.kind === 'lost' ? each.effect : []));
  const isSpared = ({ name, guarantee }: ReturnType<typeof finalReadOf>['effects'][number]): boolean =>
    !lost.includes(name) && !allows(guarantee, kind) && !isAccepted({ kind, effect: name }, accepted);
  return kind === 'lost' && finalReadOf(history).effects.some(isSpared);
}
