/** Writes the records of a rehearsal, and counts what becomes of them. */

import type { Counts } from '@mqlab/bench/backlog/rehearsal/result.ts';
import type { Scaled } from '@mqlab/bench/backlog/rehearsal/scale.ts';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { Store } from '../catalog/backlog/app/store.ts';
import { applyChecks } from '../kit/checkers/check.ts';
import { effectCount } from '../kit/checkers/effect-count.ts';
import type { CheckerName } from '../kit/checkers/finding.ts';
import { keyOrder } from '../kit/checkers/key-order.ts';
import type { ProducerDriver } from '../kit/drivers/driver.ts';
import { Recorder } from '../kit/history/history.ts';
import type { AppProcess, Target } from '../kit/targets/target.ts';
import { LAYOUT } from './applications.ts';
import { type Generated, traffic } from './traffic.ts';

const SEND_RECORDS_MAX = 1000;

export class Ledger {
  readonly store: Store;
  /** When each unprocessed record was sent, oldest first. */
  readonly waiting = new Map<string, number>();
  produced = 0;
  /** When a record was last processed for the first time. */
  progressedAt = 0;
  readonly #run: Scaled;
  readonly #producer: ProducerDriver;
  readonly #now: () => number;
  readonly #recorder: Recorder;
  readonly #traffic: Generator<Generated, never>;
  #keyless = 0;
  #deduplicated = 0;

  constructor({ clock }: Target, run: Scaled, producer: ProducerDriver) {
    [this.#run, this.#producer, this.#now] = [run, producer, () => clock.monotonic()];
    this.#recorder = new Recorder(this.#now);
    this.#traffic = traffic(run);
    this.store = new Store(
      (process, { key, value }) => {
        if (this.waiting.delete(value)) this.progressedAt = this.#now();
        this.#recorder.note(process, { type: 'effect', key, value, generation: -1 });
      },
      () => this.#deduplicated++,
    );
  }

  /** Writes the backlog. As in the user's group, a committed offset is valid, below the log start, or missing. */
  async fill({ ports, bootstrap }: AppProcess): Promise<void> {
    const [{ topic, group }, { partitions, invalidOffsets, records }] = [LAYOUT.source, this.#run];
    const places = Array.from({ length: partitions }, (_, partition) => ({ topic, partition, offset: 0 }));
    const deleted = places.filter(({ partition }) => invalidOffsets.get(partition) === 'deleted');
    const committed = places.filter(({ partition }) => invalidOffsets.get(partition) !== 'none');
    const admin = new Admin(ports, { 'bootstrap.servers': bootstrap });
    await Promise.all(deleted.map((place) => this.#producer.send({ ...place, key: null, value: 'expired' })));
    if (committed.length > 0) await admin.alterConsumerGroupOffsets(group, committed);
    if (deleted.length > 0) await admin.deleteRecords(deleted.map((place) => ({ ...place, beforeOffset: 1 })));
    await admin.close();
    await this.produceUpTo(records);
  }

  /** Records each send as instantaneous, in log order. KEY-ORDER would not compare pipelined sends. */
  async produceUpTo(count: number): Promise<void> {
    while (this.produced < count) {
      const length = Math.min(SEND_RECORDS_MAX, count - this.produced);
      const records = Array.from({ length }, () => ({ topic: LAYOUT.source.topic, ...this.#traffic.next().value }));
      this.produced += length;
      for (const { value } of records) this.waiting.set(value, this.#now());
      for (const [at, response] of (await Promise.all(records.map((each) => this.#producer.send(each)))).entries()) {
        if (response.outcome !== 'ok') throw new Error(`The rehearsal could not produce a record: ${response.error}`);
        const record = records[at]!;
        if (record.key === null) this.#keyless++;
        const key = `${record.partition} ${this.#run.procedure.order === 'kept' ? '' : (record.key ?? '')}`;
        this.#recorder.note('producer', { type: 'send', ...record, key, offset: response.offset! });
      }
    }
  }

  counts(): Counts {
    this.#recorder.note('kit', { type: 'drained' });
    const results = applyChecks([effectCount(), keyOrder], this.#recorder);
    const count = (name: CheckerName): number => results.find(({ checker }) => checker === name)!.count;
    return {
      produced: this.produced,
      keyless: this.#keyless,
      lost: count('EFFECT-LOSS'),
      duplicated: count('EFFECT-DUPLICATE'),
      deduplicated: this.#deduplicated,
      reordered: count('KEY-ORDER'),
    };
  }
}
