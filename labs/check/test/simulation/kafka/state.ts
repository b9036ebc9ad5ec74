/** The contents of the logs. It assumes that at most one group consumes each topic. */
import { recordsOf } from '@mqlab/core/protocol/record.ts';
import { batchesIn } from '@mqlab/core/protocol/record-batch.ts';
import type { Place } from '../../../service/rig/place.ts';
import type { BrokerState } from '../state.ts';
import type { KafkaServer } from './server.ts';

interface Range {
  readonly topic: string;
  readonly partition: number;
  readonly start: number;
  readonly end: number;
}

export class LogState implements BrokerState {
  readonly #server: KafkaServer;
  readonly #skipped: Range[] = [];

  constructor(server: KafkaServer) {
    this.#server = server;
  }

  /** Call it before mqlab moves a committed offset or a log start offset to these places. */
  skipTo(places: readonly Place[]): void {
    for (const { topic, partition, offset: end } of places)
      this.#skipped.push({ topic, partition, start: this.#server.firstUnconsumed(topic, partition), end });
  }

  written(topic: string): string[] {
    return this.#tails(topic, () => 0).flatMap((range) => this.#valuesIn(range));
  }

  unconsumed(topic: string): string[] {
    const uncommitted = this.#tails(topic, (partition) => this.#server.firstUnconsumed(topic, partition));
    const skipped = this.#skipped.filter((range) => range.topic === topic);
    return [...uncommitted, ...skipped].flatMap((range) => this.#valuesIn(range));
  }

  #tails(topic: string, startOf: (partition: number) => number): Range[] {
    const logs = this.#server.topics.get(topic) ?? [];
    return logs.map(({ endOffset: end }, partition) => ({ topic, partition, start: startOf(partition), end }));
  }

  #valuesIn({ topic, partition, start, end }: Range): string[] {
    const values: string[] = [];
    for (const batch of batchesIn(this.#server.log(topic, partition).read(start, Infinity))) {
      // The only transactions are those that mqlab aborts.
      for (const { offset, value } of batch.isTransactional ? [] : recordsOf(batch))
        if (value !== null && offset >= start && offset < end) values.push(String(value));
    }
    return values;
  }
}
