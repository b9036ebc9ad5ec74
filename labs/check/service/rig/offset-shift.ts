/**
 * The difference between the offsets that the service sees and those in the broker. No Kafka API starts a partition at a
 * chosen offset, so the proxy translates. That works on the user's cluster too.
 *
 * Invariant: the engine and its histories use the broker's offsets. Only the service and the stories get the shifted ones.
 */
import { isChangelog } from '../broker-terms.ts';
import type { Lane } from '../judge/history.ts';

export class OffsetShift {
  /** What the service sees as the offset of each partition's first record. */
  first = 0;
  readonly #further = new Map<string, number>();

  get isZero(): boolean {
    return this.first === 0 && this.#further.size === 0;
  }

  /** Kafka Streams compares a changelog with its local checkpoint, and must notice that the topic is new. */
  of({ source, lane }: Lane): number {
    return isChangelog(source) || source.startsWith('__') ? 0 : this.first + (this.#further.get(lane) ?? 0);
  }

  /** Call it only while no instance runs. */
  advance({ lane }: Lane, by: number): void {
    this.#further.set(lane, (this.#further.get(lane) ?? 0) + by);
  }

  /** An offset before the first record leads to that record, as after a gap in a compacted topic. */
  toBroker(lane: Lane, offset: number): number {
    return offset < 0 ? offset : Math.max(0, offset - this.of(lane));
  }

  /** A negative offset stands for none. */
  toService(lane: Lane, offset: number): number {
    return offset < 0 ? offset : offset + this.of(lane);
  }
}
