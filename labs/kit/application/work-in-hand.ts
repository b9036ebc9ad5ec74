/**
 * Tracks the records that consumers have polled and not yet processed.
 *
 * Invariant: a record is held from the poll that returned it until its effect. An ended incarnation has no more
 * effects.
 */
import type { SeenRecord } from '../history/history.ts';
import type { RunContext } from '../lab.ts';
import type { Life } from './members.ts';

export class WorkInHand {
  readonly #recorder: RunContext['recorder'];
  readonly #onRepeated: () => void;
  readonly #byLife = new WeakMap<Life, Map<string, SeenRecord>>();
  readonly #polled = new Set<string>();
  readonly #done = new Set<string>();

  /** `onRepeated` is called when a record is redelivered. */
  constructor({ recorder }: Pick<RunContext, 'recorder'>, onRepeated: () => void) {
    this.#recorder = recorder;
    this.#onRepeated = onRepeated;
  }

  /** By value. */
  of(life: Life): Map<string, SeenRecord> {
    const known = this.#byLife.get(life) ?? new Map<string, SeenRecord>();
    this.#byLife.set(life, known);
    return known;
  }

  /** The number of distinct records that were delivered. */
  get polledCount(): number {
    return this.#polled.size;
  }
  get doneCount(): number {
    return this.#done.size;
  }

  take(life: Life, records: readonly SeenRecord[]): void {
    const inHand = this.of(life);
    for (const record of records) {
      inHand.set(record.value, record);
      if (this.#polled.has(record.value)) this.#onRepeated();
      this.#polled.add(record.value);
    }
  }

  async work(life: Life, { topic, partition, key, value }: SeenRecord, workMs: number): Promise<void> {
    await life.sleep(workMs);
    this.#recorder.note(life.name, { type: 'effect', key, value, generation: -1, topic, partition });
    this.#done.add(value);
    this.of(life).delete(value);
    // Not awaited: a process that is killed here may still send its next request, but never gets the response.
    void life.strike();
  }
}
