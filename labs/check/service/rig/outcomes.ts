/**
 * The other ways in which a message can end without a fault, such as an order that is rejected or has expired.
 *
 * Invariant: a message has an outcome only if it has that outcome's marks. A missing effect alone is never excused.
 */

import type { Write } from '../judge/context.ts';
import type { Applied } from '../judge/history.ts';
import { EVICTED } from '../stores/effect.ts';
import type { EffectSource } from './effect-source.ts';
import type { Message } from './messages.ts';
import type { Amounts, Total, Totals } from './totals.ts';

/** What tells a message from the reference. */
export interface Marks {
  /** The other values in its own entries, such as a status. */
  readonly values: ReadonlyMap<EffectSource, string>;
  /** Where it has an entry, and the reference has none. */
  readonly places: readonly Total[];
  /** How often it has each other effect, where that is not once. */
  readonly times: ReadonlyMap<EffectSource, number>;
}

export interface Outcome extends Marks {
  readonly amounts: Amounts;
  /** The message from which it was learned. */
  readonly example: Message;
  /** Messages get it some time after they were processed. */
  readonly isLater: boolean;
  /** For entries that are deleted again, and so leave no mark: whether a message has written them. */
  readonly hasWritten?: (message: Message) => boolean;
}

export class Outcomes {
  readonly known: Outcome[] = [];
  /** The messages that had all of their effects before the first fault, with the writes that they had made by then. */
  readonly reference = new Map<Message, readonly Write[]>();
  /** They have the marks of an outcome, but a fault has caused those. */
  readonly denied = new Set<Message>();
  readonly #current = new Map<Message, Outcome>();
  readonly #first = new Map<Message, Outcome>();

  /** What the messages with an outcome add to the totals. */
  get amounts(): Totals['others'] {
    return new Map(
      [...this.#current].map(([message, { amounts }]) => [
        message,
        { first: this.#first.get(message)?.amounts, now: amounts },
      ]),
    );
  }

  of(message: Message): Outcome | undefined {
    return this.#current.get(message);
  }

  /** The one with which it was processed, whatever has happened to it since. */
  firstOf(message: Message): Outcome | undefined {
    return this.#first.get(message);
  }

  /**
   * Gives each message the most specific outcome whose marks it has.
   * @param measure Returns undefined for an effect that is no longer read.
   */
  assign(messages: readonly Message[], measure: (message: Message, source: EffectSource) => Applied | undefined): void {
    const sizeOf = ({ values, places }: Outcome): number => values.size + places.length;
    const outcomes = this.known.toSorted((a, b) => sizeOf(b) - sizeOf(a));
    for (const message of messages) {
      const former = this.#current.get(message);
      // Its marks were in an entry that is gone.
      if ([...(former?.values.keys() ?? [])].some((each) => measure(message, each)?.actual === EVICTED)) continue;
      this.#current.delete(message);
      const outcome = outcomes.find(
        ({ values, places, times, hasWritten }) =>
          [...values].every(([source, value]) => measure(message, source)?.actual === value) &&
          places.every((each) => each.has!(message)) &&
          (hasWritten === undefined ||
            ([...times].every(([source, count]) => count > 0 || !measure(message, source)?.times) &&
              hasWritten(message))),
      );
      if (outcome === undefined || this.denied.has(message)) continue;
      this.#current.set(message, outcome);
      if (!outcome.isLater) this.#first.set(message, outcome);
    }
  }

  /** Turns what a message has, relative to the reference, into what it has relative to its outcome. */
  relative(message: Message, source: EffectSource, applied: Applied): Applied {
    if (!this.#current.has(message) || applied.actual === EVICTED) return applied;
    const outcome = [this.#current.get(message), this.#first.get(message)].find(
      (each) => each && (each.values.has(source) || each.times.has(source)),
    );
    if (!outcome) return applied;
    const times = outcome.times.get(source);
    if (times === undefined) return { ...applied, times: 1 };
    return { ...applied, times: times === 0 ? 1 + applied.times : applied.times / times };
  }
}
