/** The load at a later time: traffic that grows, and topics that keep their records forever. */

import { YEAR_SECONDS } from '@mqlab/core/support/units.ts';
import { type Distribution, firstOverloaded } from './balance/fullest.ts';
import { type Question, scaled, type TopicLoad } from './question.ts';
import { boundaryOf } from './search.ts';
import { firstUnmet, type LimitName } from './topic-constraints.ts';

export interface Exhaustion {
  /** From now. Zero if a constraint is already exceeded. */
  readonly seconds: number;
  readonly limitedBy: LimitName;
}

/** Stands for the retention time of a topic that only its size limits. */
export const CENTURY_SECONDS = 100 * YEAR_SECONDS;

export function growsForever({ isUnlimited, retentionBytes, compactedBytes }: TopicLoad): boolean {
  return isUnlimited === true && retentionBytes === undefined && compactedBytes === undefined;
}

/** Returns the question for the load in `seconds`. Unlimited topics hold that much traffic, at its final rate. */
export function questionAt(today: Question, factorPerYear: number, seconds: number): Question {
  if (factorPerYear === 1 && !today.topics.some(growsForever)) return today;
  const topics = today.topics.map((each) => (growsForever(each) ? { ...each, retentionSeconds: seconds } : each));
  return scaled({ ...today, topics }, Math.min(1e15, factorPerYear ** (seconds / YEAR_SECONDS)));
}

/**
 * Returns when the first constraint reaches its limit, or null if none does within a century.
 *
 * @param distribution Default: an even spread.
 */
export function exhaustionOf(
  today: Question,
  brokers: number,
  factorPerYear: number,
  distribution?: Distribution,
): Exhaustion | null {
  const failing = (years: number): LimitName | undefined => {
    const question = questionAt(today, factorPerYear, years * YEAR_SECONDS);
    return firstUnmet(question, brokers) ?? (distribution && firstOverloaded(question, distribution));
  };
  const now = failing(0);
  if (now !== undefined) return { seconds: 0, limitedBy: now };
  if (failing(CENTURY_SECONDS / YEAR_SECONDS) === undefined) return null;
  const [low, high] = boundaryOf((years) => failing(years) === undefined, 1e-4)!;
  return { seconds: low * YEAR_SECONDS, limitedBy: failing(high)! };
}
