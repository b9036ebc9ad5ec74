/**
 * Bounds the work on a schema, because the registry shares its thread with a broker. Work is counted and not timed, so
 * every machine accepts the same schemas. A step is about as much work as adding an entry to a map.
 */
import { DEPTH_MAX, STEPS_MAX } from './limits.ts';
import { RegistryError } from './registry-error.ts';

const CHARACTERS_PER_STEP = 16;

export class WorkBudget {
  readonly #task: string;
  readonly #advice: string;
  readonly #stepsMax: number;
  #steps = 0;

  /** @param task Completes "The schema is too complex to". */
  constructor(task: string, advice: string, stepsMax: number = STEPS_MAX) {
    this.#task = task;
    this.#advice = advice;
    this.#stepsMax = stepsMax;
  }

  /** @param stepsMax `Infinity` also lifts the limit on depth. */
  static forParsing(stepsMax?: number): WorkBudget {
    return new WorkBudget('parse', 'Use fewer or smaller types and references.', stepsMax);
  }

  static forComparing(): WorkBudget {
    return new WorkBudget('check for compatibility', 'Use a level that is not transitive, or NONE.');
  }

  /**
   * @param characters The length of the text that the work copies or compares.
   * @throws RegistryError if the budget is used up.
   */
  spend(steps: number, characters = 0): void {
    this.#steps += steps + characters / CHARACTERS_PER_STEP;
    if (this.#steps <= this.#stepsMax) return;
    const problem = `The schema is too complex to ${this.#task} in ${this.#stepsMax} steps.`;
    throw new RegistryError('schemaTooLarge', `${problem} ${this.#advice}`);
  }

  /** @throws RegistryError if recursion to this depth could overflow the stack. */
  checkDepth(depth: number): void {
    if (depth <= DEPTH_MAX || this.#stepsMax === Number.POSITIVE_INFINITY) return;
    throw new RegistryError('schemaTooLarge', `The schema is nested more than ${DEPTH_MAX} levels deep.`);
  }
}
