/** Remembers, over all runs, which requests have succeeded for each message. */
import type { Message } from './messages.ts';

const STEPS_MAX = 50;

export class FinishedSteps {
  readonly #steps = new WeakMap<Message, Set<string>>();

  /** @param step Identifies a request apart from its values. */
  add(messages: readonly Message[], step: string): void {
    for (const message of messages) {
      const steps = this.#steps.get(message) ?? new Set();
      if (steps.size < STEPS_MAX) this.#steps.set(message, steps.add(step));
    }
  }

  has(message: Message, step: string): boolean {
    return this.#steps.get(message)?.has(step) === true;
  }
}
