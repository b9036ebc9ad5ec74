/** Chooses among more variations than a grade can run. Only counts decide, so every machine chooses the same. */
import type { Random } from '@mqlab/core/ports/random.ts';
import type { Observed } from './trial.ts';

export interface Candidate {
  /** What it exercises, such as a place in the program with a kind of damage. */
  readonly traits: readonly string[];
  /** Only one candidate with this state runs. */
  readonly state?: string;
}

/** A run with more work counts as several plans. Our solutions need less than half of it. */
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

export class Selection {
  readonly #random: Random;
  readonly #states = new Set<string | undefined>();

  constructor(random: Random) {
    this.#random = random;
  }

  /** Always yields the candidate whose traits have been tried least. The seed breaks ties. */
  *of<T extends Candidate>(candidates: readonly T[], budget: Budget): Generator<T> {
    const traits = new Map(candidates.flatMap((each) => each.traits.map((name) => [name, { novelty: 1 }])));
    let left = candidates.map((candidate) => ({
      candidate,
      traits: candidate.traits.map((name) => traits.get(name)!),
      luck: this.#random.float() / 1e6,
    }));
    while (!budget.isSpent) {
      left = left.filter(({ candidate }) => !this.#states.has(candidate.state));
      if (left.length === 0) return;
      const scores = left.map((each) => each.traits.reduce((sum, { novelty }) => sum + novelty, each.luck));
      const best = left.splice(scores.indexOf(scores.reduce((a, b) => Math.max(a, b))), 1)[0]!;
      for (const trait of best.traits) trait.novelty /= 4;
      if (best.candidate.state !== undefined) this.#states.add(best.candidate.state);
      yield best.candidate;
    }
  }
}
