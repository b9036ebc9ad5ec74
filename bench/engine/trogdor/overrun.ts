/**
 * Stops Trogdor's producers before they can exceed the write limit. mqlab does not see their batches, so it adds the
 * worst case of what they may have sent since the brokers last reported the size of the logs.
 *
 * Invariant: sizes that are late or missing only make the test stop sooner.
 */
import { keyOf } from '@mqlab/core/client/consumer/topic-partition.ts';
import { boundText, excessOf, placedNeeds } from '../../common/write-limit/limit.ts';
import type { WriteGuard } from '../../common/write-limit/write-guard.ts';
import { recordBytesMax, TROGDOR_MARGIN_SECONDS } from '../estimate.ts';
import type { ProducerSlot } from './layout.ts';

type Guard = Pick<WriteGuard, 'budget' | 'logSizes' | 'stop' | 'stopReason'>;

const CHECK_MS = 500;

export class Overrun {
  readonly #guard: Guard;
  readonly #now: () => number;
  /** By topic, the most bytes of one second of the peak, and of one record of every producer. */
  readonly #worst = new Map<string, { perSecond: number; perStart: number }>();
  /** The load that was offered until `#atMs`, in seconds of the peak. */
  #offered = 0;
  #atMs = 0;
  #factor = 0;
  #seen: { readonly offered: number; readonly sizes: ReadonlyMap<string, number> } = { offered: 0, sizes: new Map() };
  #isReading = false;

  constructor(guard: Guard, producers: readonly ProducerSlot[], now: () => number = () => performance.now()) {
    this.#guard = guard;
    this.#now = now;
    for (const { topic, recordsPerSecond } of producers) {
      const { perSecond = 0, perStart = 0 } = this.#worst.get(topic.topic) ?? {};
      const bytes = recordBytesMax(topic);
      this.#worst.set(topic.topic, { perSecond: perSecond + recordsPerSecond * bytes, perStart: perStart + bytes });
    }
  }

  /**
   * Runs a step while it watches the sizes.
   *
   * @param halt Stops the tasks, which makes `step` end.
   * @throws Error if the step cannot start within the limit.
   */
  async watch<Result>(factor: number, step: () => Promise<Result>, halt: () => void): Promise<Result> {
    await this.#read();
    this.#advance();
    this.#factor = factor;
    if (!this.#mayContinue()) throw new Error(`The step did not start: ${this.#guard.stopReason}`);
    const timer = setInterval(() => {
      void this.#read();
      if (this.#mayContinue()) return;
      clearInterval(timer);
      halt();
    }, CHECK_MS);
    try {
      return await step();
    } finally {
      clearInterval(timer);
      this.#advance();
      this.#factor = 0;
    }
  }

  #advance(): number {
    const nowMs = this.#now();
    this.#offered += (this.#factor * (nowMs - this.#atMs)) / 1000;
    this.#atMs = nowMs;
    return this.#offered;
  }

  async #read(): Promise<void> {
    if (this.#isReading) return;
    this.#isReading = true;
    const offered = this.#advance();
    const sizes = await this.#guard.logSizes();
    if (sizes !== null) this.#seen = { offered, sizes };
    this.#isReading = false;
  }

  #mayContinue(): boolean {
    const { limit, placement } = this.#guard.budget;
    const unseen = this.#advance() - this.#seen.offered + this.#factor * TROGDOR_MARGIN_SECONDS;
    const excess = excessOf(
      placedNeeds(limit, placement, (topic, partition) => {
        const { perSecond = 0, perStart = 0 } = this.#worst.get(topic) ?? {};
        const added = (perSecond * unseen + perStart) / placement.get(topic)!.partitions.length;
        return (this.#seen.sizes.get(keyOf({ topic, partition })) ?? 0) + added;
      }),
    );
    if (excess !== null) this.#guard.stop(`Trogdor could have exceeded the limit of ${boundText(excess.bound)}`);
    return this.#guard.stopReason === null;
  }
}
