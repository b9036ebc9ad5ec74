/** Produces the records of a case, and tracks which of them its consumers have not processed yet. */
import { partitionForKey } from '@mqlab/core/client/murmur2.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import type { Traffic } from './cases.ts';

const TRANSACTION_RECORDS = 40;

export class Ledger {
  /** When each unprocessed record was sent, oldest first. */
  readonly waiting = new Map<string, number>();
  readonly #bootstrap: string;
  readonly #producer: Producer<string, string>;
  readonly #timers: NodeJS.Timeout[] = [];
  #count = 0;

  constructor(bootstrap: string) {
    this.#bootstrap = bootstrap;
    this.#producer = new Producer(realPorts(), { 'bootstrap.servers': bootstrap });
  }

  async fill(topic: string, traffic: Traffic): Promise<void> {
    const { records, ageSeconds = 0, isTransactional } = traffic;
    if (!isTransactional) {
      const now = Date.now();
      for (let at = 0; at < records; at++) {
        const timestamp = Math.round(now - 1000 * ageSeconds * (1 - at / records));
        const sent = this.#producer.send({ ...this.#next(topic, traffic), timestamp });
        if (at % 2000 === 0) await sent;
      }
      return this.#producer.flush();
    }
    const producer = new Producer<string, string>(realPorts(), {
      'bootstrap.servers': this.#bootstrap,
      'transactional.id': topic,
      'retry.backoff.ms': 5,
    });
    await producer.initTransactions();
    for (let number = 0, left = records; left > 0; number++) {
      const commits = number % 4 !== 3;
      producer.beginTransaction();
      await Promise.all(
        Array.from({ length: TRANSACTION_RECORDS }, () => producer.send(this.#next(topic, traffic, commits))),
      );
      await (commits ? producer.commitTransaction() : producer.abortTransaction());
      if (commits) left -= TRANSACTION_RECORDS;
    }
    await producer.close();
  }

  keepProducing(topic: string, traffic: Traffic): void {
    const began = Date.now();
    const { perSecond, shape = (seconds) => seconds } = traffic;
    let sent = 0;
    const sendDue = (): void => {
      for (; sent < perSecond * shape((Date.now() - began) / 1000); sent++)
        void this.#producer.send(this.#next(topic, { ...traffic, skew: 0 }));
    };
    this.#timers.push(setInterval(sendDue, 200));
  }

  close(): Promise<void> {
    this.#timers.forEach(clearInterval);
    return this.#producer.close();
  }

  #next(topic: string, { partitions, ms, hotKey = 0, skew = 0, bytes = 200, poison }: Traffic, counts = true) {
    const id = this.#count++;
    const draw = (id * Math.SQRT2) % 1;
    let key = draw < hotKey ? 'hot' : `user-${id}`;
    while (draw < skew && partitionForKey(Buffer.from(key), partitions) !== 0) key += '+';
    if (counts) this.waiting.set(String(id), Date.now());
    return { topic, key, value: `${id} ${id === poison ? 1e7 : ms} `.padEnd(bytes, 'x') };
  }
}
