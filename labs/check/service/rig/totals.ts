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
  amountOf(message: Message): number;
  /** Its value in the latest snapshot. */
  value(): number;
}

export class Totals {
  readonly effects: Total[] = [];
  /** The messages since the checkpoint. */
  readonly open = new Set<Message>();
  /** Earlier messages that had neither an acknowledgement nor an effect. They may still arrive. */
  readonly dormant = new Set<Message>();
  readonly #origins = new Map<Total, number>();

  /** How much each total has grown since the checkpoint. */
  growth(): Map<Total, number> {
    return new Map(this.effects.map((each) => [each, each.value() - (this.#origins.get(each) ?? 0)]));
  }

  /** Starts counting from the latest snapshot. */
  checkpoint(hasEffect: (message: Message) => boolean): void {
    for (const each of this.effects) this.#origins.set(each, each.value());
    for (const message of [...this.open, ...this.dormant]) {
      if (message.isAcknowledged || hasEffect(message)) this.dormant.delete(message);
      else this.dormant.add(message);
    }
    this.open.clear();
  }
}
