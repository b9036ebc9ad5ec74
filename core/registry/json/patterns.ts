/** Matches the names of properties with RE2, because a backtracking engine can take exponential time. */
import { RE2JS } from 're2js';
import { attempt } from '../../support/errors.ts';
import type { WorkBudget } from '../work-budget.ts';

const STEPS_PER_INSTRUCTION = 10;
/** RE2 unrolls counted repetitions up to this product. */
const REPETITIONS_MAX = 1000;

export class Patterns {
  readonly #budget: WorkBudget;
  readonly #compiled = new Map<string, RE2JS | undefined>();

  constructor(budget: WorkBudget) {
    this.#budget = budget;
  }

  /** Undefined for a pattern that RE2 rejects, such as one with a lookahead. */
  test(pattern: string, name: string): boolean | undefined {
    if (!this.#compiled.has(pattern)) this.#compiled.set(pattern, this.#compile(pattern));
    const compiled = this.#compiled.get(pattern);
    this.#budget.spend(4 + ((compiled?.programSize() ?? 0) * (name.length + 1)) / 4);
    return compiled?.matcher(name).find();
  }

  #compile(pattern: string): RE2JS | undefined {
    const copies = [...pattern.matchAll(/[{,](\d+),?\}/g)].reduce(
      (product, [, count]) => product * (Number(count) || 1),
      1,
    );
    this.#budget.spend(
      pattern.length * (STEPS_PER_INSTRUCTION * Math.min(copies, REPETITIONS_MAX) + pattern.length / 16),
    );
    return attempt(() => RE2JS.compile(RE2JS.translateRegExp(pattern)));
  }
}
