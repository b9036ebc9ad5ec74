/** The differences that neither the repeats nor the controls of a finding have explained. */
import type { Search } from '../../faults/profile.ts';
import type { Sighting } from '../../judge/sightings.ts';
import { isAtomic } from '../../run/atomic-writes.ts';
import type { Run } from '../../run/run.ts';
import { effectsOf, unexplainedText, withdraw } from '../doubts.ts';

export class Unexplained {
  readonly #search: Search;
  #first: Sighting | undefined;

  constructor(search: Search) {
    this.#search = search;
  }

  /**
   * The first makes the check inconclusive. Its effects are still judged, because another fault may repeat the bug.
   * @param isTentative What was expected of those effects was only a guess.
   */
  add(run: Run, sighting: Sighting, isTentative: boolean): void {
    const { profile } = this.#search;
    if (isTentative || profile.gap !== undefined) {
      this.#first = undefined;
      withdraw(
        this.#search,
        effectsOf(sighting).map((effect) => ({ effect })),
        run,
      );
      return;
    }
    profile.gap = unexplainedText(run, sighting);
    this.#first = sighting;
  }

  /** A later control may show the same outcome. The sums of that run are gone by then, so they must be atomic. */
  review(): void {
    const { rig, profile } = this.#search;
    const hasOutcome = (id: string): boolean => rig.outcomes.firstOf(rig.conversation.messages.get(id)!) !== undefined;
    if (this.#first === undefined || this.#first.finding.isAnonymous) return;
    const { findings } = this.#first;
    if (
      !findings.every(({ isAnonymous, effect, ids }) => (isAnonymous ? isAtomic(rig, effect!) : ids.every(hasOutcome)))
    )
      return;
    delete profile.gap;
    this.#first = undefined;
  }
}
