/** Compares a message that a fault has touched with those that the service decided right before and after it. */

import type { Search } from '../../faults/profile.ts';
import type { Message } from '../../rig/messages.ts';
import type { Outcome } from '../../rig/outcomes.ts';
import { touchedOn } from '../../run/touched.ts';

/**
 * Which of its two neighbors have its outcome too. At an `onset` only the later one has, as when a stock runs out. At an
 * `end` only the earlier one has, as when a window ends.
 */
export type Company = 'both' | 'onset' | 'end' | 'none';

export class Neighbors {
  /** In the order of the decisions, without those that only a fault may have given the outcome. */
  readonly #witnesses: readonly { readonly atMs: number; readonly hasIt: boolean }[];

  constructor({ rig, feed }: Search, outcome: Outcome) {
    this.#witnesses = feed.sent
      .filter((each) => !each.isPoison && each.deadLetter === undefined)
      .flatMap((each) => {
        // A redelivery writes again, but decides nothing.
        const atMs = each.writes[0]?.atMs ?? each.outputAtMs ?? each.declaredAtMs;
        const hasIt = rig.outcomes.firstOf(each) === outcome;
        return atMs === null || (hasIt && touchedOn(rig).has(each)) ? [] : { atMs, hasIt };
      })
      .sort((a, b) => a.atMs - b.atMs);
  }

  /** Without a fault, a single message has had the outcome between two others, as with a rule that picks a sample. */
  get isSporadic(): boolean {
    const all = this.#witnesses;
    return all.some(({ hasIt }, at) => hasIt && all[at - 1]?.hasIt === false && all[at + 1]?.hasIt === false);
  }

  /** Returns undefined if no message has followed it yet. */
  companyOf({ writes, outputAtMs, seenAtMs }: Message): Company | undefined {
    const decidedAtMs = writes.at(-1)?.atMs ?? outputAtMs ?? seenAtMs;
    const next = this.#witnesses.findIndex(({ atMs }) => atMs > decidedAtMs);
    if (next < 0) return undefined;
    const [before, after] = [this.#witnesses[next - 1]?.hasIt, this.#witnesses[next]!.hasIt];
    return after ? (before ? 'both' : 'onset') : before ? 'end' : 'none';
  }
}
