/** Remembers, over all runs, which requests have succeeded for each message. */
import type { Request } from '../protocols/protocol.ts';
import type { Message } from './messages.ts';

const STEPS_MAX = 50;
const CHARACTERS_MAX = 2000;

/** A committed request that adds to a stored value. */
interface Increment {
  /** It may contain secrets, so it is only compared. */
  readonly text: string;
  /** The tables or keys. */
  readonly targets: readonly string[];
}

export class FinishedSteps {
  readonly #steps = new WeakMap<Message, Set<string>>();
  readonly #increments = new WeakMap<Message, Increment[]>();

  /** @param step Identifies a request apart from its values. */
  add(messages: readonly Message[], step: string): void {
    for (const message of messages) {
      const steps = this.#steps.get(message) ?? new Set();
      if (steps.size < STEPS_MAX) this.#steps.set(message, steps.add(step));
    }
  }

  /** Keeps a committed write, if it is an increment. */
  onWrite(message: Message, { text, accesses = [] }: Request): void {
    const targets = accesses.flatMap(({ name, increments = [] }) => (increments.length > 0 ? name : []));
    const earlier = this.incrementsOf(message);
    if (targets.length > 0 && text.length <= CHARACTERS_MAX && earlier.length < STEPS_MAX)
      this.#increments.set(message, [...earlier, { text, targets }]);
  }

  incrementsOf(message: Message): readonly Increment[] {
    return this.#increments.get(message) ?? [];
  }

  has(message: Message, step: string): boolean {
    return this.#steps.get(message)?.has(step) === true;
  }
}
