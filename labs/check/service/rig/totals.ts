/**
 * Effects that contain no id, such as a shared balance. Each is compared with what the messages since a checkpoint
 * should have added.
 */
import type { Message } from './messages.ts';

export interface Total {
  readonly name: string;
  readonly perMessage: string;
  readonly isBookkeeping: boolean;
  /** See `EffectSource`. */
  readonly allowsDuplicates?: 'default';
  /** See `StateEffect`. */
  readonly isTentative?: boolean;
  /** For a total outside the stores: reads its value. */
  refresh?(): Promise<void>;
  /** How far rounding can move it with each message. */
  error?(): number | undefined;
  /** For a place that only some outcomes write: whether the message has an entry there. */
  has?(message: Message): boolean;
  /** What a message adds if it ends as the reference does. */
  amountOf(message: Message): number;
  /** Its value in the latest snapshot. */
  value(): number;
}

/** What a message with another outcome adds instead. */
export type Amounts = Map<Total, Total['amountOf']>;

export function isTotal(effect: object): effect is Total {
  return 'amountOf' in effect;
}

export class Totals {
  readonly effects: Total[] = [];
  readonly #setAside: readonly { readonly effect: object }[];
  /** The messages since the checkpoint. */
  readonly open = new Set<Message>();
  /** Earlier messages without an effect that were not acknowledged, or were stored aside. They may still arrive. */
  readonly dormant = new Set<Message>();
  /** For the messages with another outcome than the reference: what they added at first, and what they add now. */
  others: ReadonlyMap<Message, { readonly first: Amounts | undefined; readonly now: Amounts }> = new Map();
  #origins = new Map<Total, number>();

  constructor(setAside: readonly { readonly effect: object }[]) {
    this.#setAside = setAside;
  }

  /** Including those that are set aside. */
  get all(): Total[] {
    return [...this.effects, ...this.#setAside.map(({ effect }) => effect).filter(isTotal)];
  }

  /** How much a total has grown since the checkpoint. */
  growthOf(total: Total): number {
    const earlier = [...this.others.keys()].filter((each) => !this.open.has(each) && !this.dormant.has(each));
    // A total that was added after the checkpoint counts from the reference.
    const origin = this.#origins.get(total) ?? earlier.reduce((sum, each) => sum + this.#firstAmountOf(total, each), 0);
    return total.value() - this.#excessOf(total, earlier) - origin;
  }

  amountOf(total: Total, message: Message): number {
    return this.others.get(message)?.now.get(total)?.(message) ?? this.#firstAmountOf(total, message);
  }

  #firstAmountOf(total: Total, message: Message): number {
    return (this.others.get(message)?.first?.get(total) ?? total.amountOf)(message);
  }

  /** What a job has added for some messages after they were processed. It also reaches those before the checkpoint. */
  #excessOf(total: Total, messages: readonly Message[]): number {
    return messages.reduce((sum, each) => sum + this.amountOf(total, each) - this.#firstAmountOf(total, each), 0);
  }

  /** Returns a function that goes back to the current checkpoint. It gets the messages that were given meanwhile. */
  save(): (given: readonly Message[]) => void {
    const [origins, open, dormant] = [new Map(this.#origins), [...this.open], [...this.dormant]];
    return (given) => {
      this.#origins = new Map(origins);
      this.dormant.clear();
      for (const each of dormant) this.dormant.add(each);
      for (const each of [...open, ...given]) this.open.add(each);
    };
  }

  /**
   * Also counts messages from before the checkpoint.
   * @param growthOf What they have added to a total. If that is unknown, they count as complete there.
   */
  include(messages: readonly Message[], growthOf: (total: Total) => number | undefined): void {
    for (const message of messages) this.open.add(message);
    for (const total of this.all) {
      const growth = growthOf(total) ?? messages.reduce((sum, each) => sum + total.amountOf(each), 0);
      this.#origins.set(total, (this.#origins.get(total) ?? 0) - growth);
    }
  }

  /** Starts counting from the latest snapshot. */
  checkpoint(hasEffect: (message: Message) => boolean): void {
    for (const each of this.all) this.#origins.set(each, each.value() - this.#excessOf(each, [...this.others.keys()]));
    for (const message of [...this.open, ...this.dormant]) {
      if ((message.isAcknowledged && !message.isStoredAside) || hasEffect(message)) this.dormant.delete(message);
      else this.dormant.add(message);
    }
    this.open.clear();
  }
}
