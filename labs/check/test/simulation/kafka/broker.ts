/** The simulated broker as a log with consumer groups. The engine takes it for Kafka, and uses Kafka's words. */

import { buildEndTxnBatch, ControlType } from '@mqlab/core/protocol/control-record.ts';
import { recordsOf } from '@mqlab/core/protocol/record.ts';
import { batchesIn } from '@mqlab/core/protocol/record-batch.ts';
import { type BatchOptions, buildBatch } from '@mqlab/core/protocol/record-batch-builder.ts';
import { groupBy } from '@mqlab/core/support/lists.ts';
import { recordText } from '../../../service/brokers/kafka/bodies.ts';
import { whyNotConsuming } from '../../../service/brokers/kafka/explain.ts';
import { TopicInput } from '../../../service/brokers/kafka/input.ts';
import { KafkaSession } from '../../../service/brokers/kafka/session.ts';
import type { TopicOptions } from '../../../service/options.ts';
import type { Broker, BrokerProxy, Input } from '../../../service/rig/broker.ts';
import type { Groups, Partitions } from '../../../service/rig/capabilities.ts';
import type { Conversation } from '../../../service/rig/conversation.ts';
import { CollectedEffects, type EffectSource } from '../../../service/rig/effect-source.ts';
import type { Outgoing } from '../../../service/rig/encoding.ts';
import type { Instance, Member } from '../../../service/rig/instance.ts';
import type { Place } from '../../../service/rig/place.ts';
import type { Rig } from '../../../service/rig/rig.ts';
import type { Settings } from '../../../service/rig/setup.ts';
import type { MemoryNetwork } from '../network.ts';
import { openProxy } from './proxy.ts';
import { KafkaServer } from './server.ts';
import { LogState } from './state.ts';

const ABORTING_PRODUCER = { producerId: 0, producerEpoch: 0 };

export class LogBroker implements Broker {
  readonly state: LogState;
  readonly whyNotConsuming = whyNotConsuming;
  readonly partitions: Partitions = {
    count: async (topic) => this.#server.topics.get(topic)!.length,
    grow: async (topic, count) => this.#server.grow(topic, count),
    truncate: async (starts) => {
      this.state.skipTo(starts);
      for (const { topic, partition, offset } of starts) this.#server.log(topic, partition).startOffset = offset;
    },
  };
  readonly groups: Groups = {
    deleteOffsets: async (partitions) => {
      for (const group of this.#conversation.traits.groups)
        for (const { topic, partition } of partitions)
          this.#server.group(group).offsets.delete(`${topic}-${partition}`);
    },
  };
  readonly #settings: Settings;
  readonly #conversation: Conversation;
  readonly #network: MemoryNetwork;
  readonly #server: KafkaServer;
  readonly #sessions = new WeakMap<Instance, KafkaSession>();

  constructor(settings: Settings, conversation: Conversation, network: MemoryNetwork) {
    this.#settings = settings;
    this.#conversation = conversation;
    this.#network = network;
    this.#server = new KafkaServer(conversation.clock);
    this.state = new LogState(this.#server);
  }

  openProxy(instance: Instance, conversation: Conversation): Promise<BrokerProxy> {
    const parts = { settings: this.#settings, cluster: this, conversation, instance };
    return openProxy(parts, this.#server, this.#network);
  }

  sessionOf(instance: Instance): KafkaSession {
    if (!this.#sessions.has(instance)) this.#sessions.set(instance, new KafkaSession(this, instance));
    return this.#sessions.get(instance)!;
  }

  inputOf(rig: Rig): Input {
    return new TopicInput(rig, this);
  }

  effectsOf(topic: string): EffectSource {
    const effects = new CollectedEffects('--effects-topic');
    const positions: number[] = [];
    const read: EffectSource['read'] = () => {
      for (const [partition, log] of this.#server.topics.get(topic)!.entries()) {
        for (const batch of batchesIn(log.read(positions[partition] ?? log.startOffset, Infinity))) {
          for (const record of batch.isTransactional ? [] : recordsOf(batch)) {
            const [key, value] = [record.key, record.value].map((each) =>
              each ? this.#conversation.decode(each) : '',
            );
            effects.add({ text: recordText({ ...record, key, value }), partition, key: key!, value: value! });
          }
        }
        positions[partition] = log.endOffset;
      }
      return effects.read();
    };
    return { flag: effects.flag, name: `topic ${topic}`, unit: 'record', read };
  }

  async close(): Promise<void> {}

  // The rest is what Kafka's adapter needs of a cluster.

  async prepare(topics: ReadonlyMap<string, number>, declared: readonly TopicOptions[] = []): Promise<void> {
    const counts = declared.map(({ name, partitions = 1 }) => [name, partitions] as const);
    for (const [topic, count] of new Map([...counts, ...topics])) this.#server.grow(topic, count);
  }

  createOnDemand(topic: string): undefined {
    this.#server.grow(topic, 1);
  }

  async produce(topic: string, records: readonly Outgoing[]): Promise<number[]> {
    return this.#append(topic, records, {});
  }

  async produceAborted(topic: string, records: readonly Outgoing[]): Promise<number[]> {
    const offsets = this.#append(topic, records, { ...ABORTING_PRODUCER, isTransactional: true });
    const marker = buildEndTxnBatch({ type: ControlType.ABORT, coordinatorEpoch: 0 }, 0, ABORTING_PRODUCER);
    for (const partition of new Set(records.map((each) => each.partition)))
      this.#server.append(topic, partition, marker);
    return offsets;
  }

  async setOffsets(group: string, places: readonly Place[]): Promise<void> {
    this.state.skipTo(places);
    for (const { topic, partition, offset } of places)
      this.#server.group(group).offsets.set(`${topic}-${partition}`, offset);
  }

  async evict({ groupId, memberId }: Member): Promise<void> {
    this.#server.group(groupId).remove(memberId);
  }

  /** A script has no transactions. */
  async abortTransaction(): Promise<void> {}

  /** Writes one batch to each partition, and returns the offset of each record. */
  #append(topic: string, records: readonly Outgoing[], options: BatchOptions): number[] {
    const next = new Map<number, number>();
    for (const [partition, own] of groupBy(records, (each) => each.partition))
      next.set(partition, this.#server.append(topic, partition, buildBatch({ ...options, records: own })));
    return records.map(({ partition }) => next.set(partition, next.get(partition)! + 1).get(partition)! - 1);
  }
}
