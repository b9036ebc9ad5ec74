/** Counts the avoidable duplicates of a search, and keeps one example of each cause. */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { type Avoidable, type AvoidableCause, avoidableIn } from '../judge/avoidable.ts';
import { finalReadOf, type History } from '../judge/history.ts';
import type { Fault } from '../plan/fault.ts';

export interface AvoidableFinding {
  readonly example: Avoidable;
  readonly history: History;
  readonly fault: Fault;
  /** The messages that were processed again, in any run. */
  readonly ids: Set<string>;
  /** The effects that every message has several times. */
  readonly routineEffects: Set<string>;
}

export class AvoidableDuplicates {
  readonly #found = new Map<AvoidableCause, AvoidableFinding & { readonly isWhole: boolean }>();

  get findings(): AvoidableFinding[] {
    return [...this.#found.values()];
  }

  add(history: History, fault: Fault): void {
    const own = new Set(finalReadOf(history).messages.flatMap(({ id, isEarlier }) => (isEarlier ? [] : id)));
    for (const [cause, all] of groupBy(avoidableIn(history), (each) => each.cause)) {
      const known = this.#found.get(cause);
      // Only a message of this run has its whole story in this history.
      const example = all.find(({ id }) => own.has(id)) ?? all[0]!;
      const { ids, routineEffects } = known ?? { ids: new Set<string>(), routineEffects: new Set<string>() };
      for (const { id, effect, isRoutine } of all) {
        ids.add(id);
        if (isRoutine) routineEffects.add(effect!.name);
      }
      const isWhole = own.has(example.id);
      if (known === undefined || (isWhole && !known.isWhole))
        this.#found.set(cause, { example, history, fault, ids, routineEffects, isWhole });
    }
  }
}
