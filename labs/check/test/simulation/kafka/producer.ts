/** A script's Kafka producer. It has one request in flight, which carries what has been sent meanwhile. */

import { deriveSeed } from '@mqlab/core/ports/sim/random.ts';
import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import { buildBatch } from '@mqlab/core/protocol/record-batch-builder.ts';
import type { Process } from '../process.ts';
import { KafkaClient, KafkaError } from './client.ts';

export interface ProducerOptions {
  /** Default: -1, with which the producer is idempotent. */
  readonly acks?: -1 | 0 | 1;
  /** How long it retries. Default: two minutes. */
  readonly deliveryTimeoutMs?: number;
}

interface Pending extends PromiseWithResolvers<void> {
  readonly topic: string;
  readonly key: string | null;
  readonly value: string | null;
}

export class Producer {
  readonly #client: KafkaClient;
  readonly #acks: number;
  readonly #deliveryTimeoutMs: number;
  readonly #producerId: number;
  readonly #partitionCounts = new Map<string, number>();
  #pending: Pending[] = [];
  #sequence = 0;
  #isSending = false;

  constructor(process: Process, { acks = -1, deliveryTimeoutMs = 120_000 }: ProducerOptions) {
    this.#client = new KafkaClient(process);
    this.#acks = acks;
    this.#deliveryTimeoutMs = deliveryTimeoutMs;
    this.#producerId = process.random.integer(2 ** 31);
  }

  /** Records without a key go to one partition, which differs between producers. */
  send(topic: string, value: string | null, key: string | null = null): Promise<void> {
    const pending = { topic, key, value, ...Promise.withResolvers<void>() };
    this.#pending.push(pending);
    if (!this.#isSending) void this.#drain();
    return pending.promise;
  }

  async #drain(): Promise<void> {
    this.#isSending = true;
    while (this.#pending.length > 0) {
      const { topic } = this.#pending[0]!;
      if (!this.#partitionCounts.has(topic))
        this.#partitionCounts.set(topic, (await this.#client.partitionCounts([topic]))[0]!);
      const partitionOf = ({ key }: Pending): number =>
        (key === null ? this.#producerId : deriveSeed(0, key) >>> 0) % this.#partitionCounts.get(topic)!;
      const partition = partitionOf(this.#pending[0]!);
      const isInBatch = (each: Pending): boolean => each.topic === topic && partitionOf(each) === partition;
      const batch = this.#pending.filter(isInBatch);
      this.#pending = this.#pending.filter((each) => !isInBatch(each));
      const written = this.#write(topic, partition, batch);
      for (const { resolve, reject } of batch) written.then(resolve, reject);
      await written.catch(() => {});
    }
    this.#isSending = false;
  }

  async #write(name: string, index: number, batch: readonly Pending[]): Promise<void> {
    const acks = this.#acks;
    const identity = acks === -1 && { producerId: this.#producerId, producerEpoch: 0, baseSequence: this.#sequence++ };
    const records = buildBatch({ ...identity, records: batch });
    const request = { acks, topicData: [{ name, partitionData: [{ index, records }] }] };
    if (acks === 0) return this.#client.send('Produce', request);
    await this.#client.retrying(async () => {
      const { responses } = await this.#client.request('Produce', request);
      const { errorCode } = responses[0]!.partitionResponses[0]!;
      if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode);
    }, this.#deliveryTimeoutMs);
  }
}
