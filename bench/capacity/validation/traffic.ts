/** One producer and several consumers of a topic. Each consumer reads every record, as a consumer group does. */
import { setTimeout as delay } from 'node:timers/promises';
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { FETCH_BYTES } from './limited-cluster.ts';

const RECORD_BYTES = 1024;
export const PARTITIONS = [0, 1, 2, 3, 4, 5];
const TICK_MS = 20;

/** All counts are bytes of payload. */
export class Traffic {
  sent = 0;
  acknowledged = 0;
  /** The total that should have been sent by now. */
  due: () => number = () => 0;
  isConsuming = true;
  private readonly consumed: number[];
  private readonly loops: Promise<void>[];
  private isOpen = true;
  private failure: unknown;

  constructor(bootstrap: string, topic: string, groups: number) {
    this.consumed = Array(groups).fill(0);
    const loops = [this.produce(bootstrap, topic), ...this.consumed.map((_, i) => this.consume(bootstrap, topic, i))];
    this.loops = loops.map((loop) => loop.catch((error) => void (this.failure ??= error)));
  }

  /** Acknowledged, and read by every consumer. */
  get completed(): number {
    if (this.failure !== undefined) throw this.failure;
    return Math.min(this.acknowledged, ...this.consumed);
  }

  /** Sends at a fixed rate from now on. */
  pace(bytesPerSecond: number): void {
    const [began, before] = [performance.now(), this.sent];
    this.due = () => before + (bytesPerSecond * (performance.now() - began)) / 1000;
  }

  async close(): Promise<void> {
    this.isOpen = false;
    await Promise.all(this.loops);
  }

  private async produce(bootstrap: string, topic: string): Promise<void> {
    const producer = new Producer(realPorts(), {
      'bootstrap.servers': bootstrap,
      'batch.size': 65_536,
      'linger.ms': 100,
    });
    const value = Buffer.alloc(RECORD_BYTES, 'x');
    const onDelivery = (error: unknown): void => {
      if (error) this.failure ??= error;
      else this.acknowledged += RECORD_BYTES;
    };
    try {
      for (; this.isOpen; await delay(TICK_MS))
        for (const due = this.due(); this.sent < due; this.sent += RECORD_BYTES)
          producer.send({ topic, partition: (this.sent / RECORD_BYTES) % PARTITIONS.length, value }, onDelivery);
    } finally {
      await producer.close({ timeoutMs: 5_000 });
    }
  }

  private async consume(bootstrap: string, topic: string, index: number): Promise<void> {
    const consumer = new Consumer(realPorts(), {
      'bootstrap.servers': bootstrap,
      'auto.offset.reset': 'earliest',
      'max.partition.fetch.bytes': FETCH_BYTES,
    });
    try {
      consumer.assign(PARTITIONS.map((partition) => ({ topic, partition })));
      while (this.isOpen) {
        const records = this.isConsuming ? (await consumer.poll(100)).length : await delay(TICK_MS, 0);
        this.consumed[index]! += records * RECORD_BYTES;
      }
    } finally {
      await consumer.close({ timeoutMs: 500 });
    }
  }
}
