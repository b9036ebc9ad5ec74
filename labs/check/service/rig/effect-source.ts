/** A place in which the effects of messages can be seen, and what one message does there. */

import type { Applied } from '../judge/history.ts';
import { counted } from '../text/words.ts';
import type { Message } from './messages.ts';

/** The largest `--backlog` and its repeats fit. */
const EFFECTS_MAX = 1_000_000;
const CHARACTERS_MAX = 128 * 1024 * 1024;

export interface Effect {
  /** Contains the id of its message. */
  readonly text: string;
  /** For a record. Order is defined only within a partition. */
  readonly partition?: number;
  readonly key?: string;
  readonly value?: string;
  /** For a source that has measured the effect itself. */
  readonly applied?: Applied;
}

/** The effects of each message in one source, with their positions in it. */
export type Reading = ReadonlyMap<Message, readonly (Effect & { readonly position: number })[]>;

export interface EffectSource {
  /** The flag that selects it, or its name if mqlab has found it. */
  readonly flag: string;
  /** Its name in the guarantee table, `--expect` and `--ignore`. Default: `flag`. */
  readonly name?: string;
  /** What it lists, such as `record`. */
  readonly unit?: string;
  /** How many effects one message has without faults. Default: 1. */
  countPerMessage?: number;
  /** What one message does, if that is not a count of `unit`. */
  perMessage?: string;
  /** It holds a final state, and not a count. */
  isValue?: boolean;
  /** For a sequence: the text of an entity's effects without faults. */
  finalText?: string;
  /** Set if it has identical entries without faults. A message that lacks only those has lost nothing. */
  lacksOnlyCopies?: (message: Message, reading: Reading) => boolean;
  /** Its guarantee is `at-least-once`, unless `--expect` has another. */
  readonly allowsDuplicates?: 'default';
  /** It looks like an audit table or an attempt counter. */
  readonly isBookkeeping?: boolean;
  /**
   * Returns all effects so far, oldest first.
   * @throws Error if the effects cannot be read now.
   */
  read(): Promise<readonly Effect[]>;
  close?(): Promise<void>;
}

/** Effects that mqlab is told about as they happen. */
export class CollectedEffects implements EffectSource {
  readonly flag: string;
  readonly name: string;
  readonly unit: string;
  readonly #effects = new Set<Effect>();
  #characters = 0;
  #isFull = false;

  constructor(flag: string, name = flag, unit = 'line') {
    this.flag = flag;
    this.name = name;
    this.unit = unit;
  }

  add(effect: Effect): void {
    this.#characters += effect.text.length;
    this.#isFull ||= this.#effects.size >= EFFECTS_MAX || this.#characters > CHARACTERS_MAX;
    if (!this.#isFull) this.#effects.add(effect);
  }

  get isFull(): boolean {
    return this.#isFull;
  }

  remove(effect: Effect): void {
    this.#effects.delete(effect);
  }

  /** Something else that decides what counts as an effect has reached its limit. */
  markFull(): void {
    this.#isFull = true;
  }

  /** A dropped effect would look like a loss, so a full list cannot be read. */
  async read(): Promise<readonly Effect[]> {
    if (this.#isFull) throw new Error(`has more than ${EFFECTS_MAX} effects, or more than 128 MB`);
    return [...this.#effects];
  }
}

export function nameOf(source: EffectSource | { readonly name: string }): string {
  return source.name ?? (source as EffectSource).flag;
}

export function perMessageOf({ perMessage, countPerMessage = 1, unit = 'line' }: Partial<EffectSource>): string {
  return perMessage ?? `+${counted(countPerMessage, unit)}`;
}
