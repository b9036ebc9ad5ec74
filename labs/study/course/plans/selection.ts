/** Chooses among more variations than a grade can run. Only counts decide, so every machine chooses the same. */
import type { Random } from '@mqlab/core/ports/random.ts';
import type { Observed } from './trial.ts';

export interface Candidate {
  /** What it exercises, such as a place in the program with a kind of damage. */
  readonly traits: readonly string[];
  /** One candidate of each hazard runs before all others. */
  readonly hazard?: string;
  /** Only one candidate with this state runs. */
  readonly state?: string;
}

/** A run with more work counts as several plans. */
const WORK_PER_PLAN = 2500;

export class Budget {
  #left: number;

  constructor(plans: number) {
    this.#left = plans;
  }

  get isSpent(): boolean {
    return this.#left <= 0;
  }

  spend(observed: Observed): Observed {
    this.#left -= Math.max(1, observed.work / WORK_PER_PLAN);
    return observed;
  }
}

interface Entry<T> {
  readonly candidate: T;
  readonly traits: readonly { novelty: number }[];
  readonly luck: number;
}

export class Selection {
  readonly #random: Random;
  readonly #states = new Set<string | undefined>();

  constructor(random: Random) {
    this.#random = random;
  }

  /** Always yields the candidate whose traits have been tried least. The seed breaks ties. */
  *of<T extends Candidate>(candidates: readonly T[], budget: Budget): Generator<T> {
    const traits = new Map(candidates.flatMap((each) => each.traits.map((name) => [name, { novelty: 1 }])));
    const left = new Set<Entry<T>>(
      candidates.map((candidate) => ({
        candidate,
        traits: candidate.traits.map((name) => traits.get(name)!),
        luck: this.#random.float() / 1e6,
      })),
    );
    const hazards = new Set<string | undefined>();
    while (!budget.isSpent) {
      let [best, bestScore] = [undefined as Entry<T> | undefined, -1];
      for (const each of left) {
        const { hazard } = each.candidate;
        let score = each.luck + (hazard === undefined || hazards.has(hazard) ? 0 : each.traits.length);
        for (const { novelty } of each.traits) score += novelty;
        if (score <= bestScore) continue;
        if (this.#states.has(each.candidate.state)) left.delete(each);
        else [best, bestScore] = [each, score];
      }
      if (best === undefined) return;
      left.delete(best);
      hazards.add(best.candidate.hazard);
      for (const trait of best.traits) trait.novelty /= 4;
      if (best.candidate.state !== undefined) this.#states.add(best.candidate.state);
      yield best.candidate;
    }
  }
}
