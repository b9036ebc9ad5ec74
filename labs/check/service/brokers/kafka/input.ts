/** Writes messages to the topics that the service consumes. */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { KAFKA } from '../../broker-terms.ts';
import type { Input, RigView } from '../../rig/broker.ts';
import type { Message, OwnedRecord, PlainRecord } from '../../rig/messages.ts';
import { laneOf } from '../../rig/place.ts';
import { STEP_MS } from '../../timing.ts';
import type { Cluster } from './cluster.ts';

type Writer = Pick<Cluster, 'produce' | 'produceAborted' | 'setOffsets'>;

export class TopicInput implements Input {
  readonly #rig: RigView;
  readonly #cluster: Writer;
  readonly #written = new WeakSet<PlainRecord>();

  constructor(rig: RigView, cluster: Writer) {
    this.#rig = rig;
    this.#cluster = cluster;
  }

  /** Kafka orders records only within a topic, so a step in another topic waits until the one before is processed. */
  async give(messages: readonly Message[]): Promise<void> {
    const stages: OwnedRecord[][] = [];
    for (const message of messages) {
      let stage = 0;
      message.records.forEach((record, at) => {
        if (at > 0 && record.step.topic !== message.records[at - 1]!.step.topic) stage++;
        (stages[stage] ??= []).push({ message, record });
      });
    }
    for (const [at, items] of stages.entries()) {
      if (at > 0) await this.#awaitProcessed(messages);
      for (const [topic, own] of groupBy(items, ({ record }) => record.step.topic)) await this.#write(topic, own);
    }
    for (const message of messages) message.isAcknowledged = true;
  }

  async skipBacklog(): Promise<void> {
    const { offsets, traits } = this.#rig.conversation;
    for (const group of traits.groups) {
      // A group that has never committed may read any input.
      const own = offsets.ends.filter(({ topic }) => {
        const groups = offsets.groupsOf(topic);
        return groups.includes(group) || (groups.length === 0 && offsets.inputs.has(topic));
      });
      await this.#cluster.setOffsets(group, own);
      for (const end of own) offsets.commit(group, end);
    }
  }

  async #write(topic: string, items: readonly OwnedRecord[]): Promise<void> {
    const { conversation, encoding } = this.#rig;
    const records = [];
    for (const { message, record } of items) records.push(await encoding.encode(record, message.partition));
    const offsets = await this.#cluster[items[0]!.message.isAborted ? 'produceAborted' : 'produce'](topic, records);
    items.forEach(({ message, record }, at) => {
      const place = { topic, partition: message.partition, offset: offsets[at]! };
      conversation.offsets.place(message, place);
      conversation.note(KAFKA, {
        type: 'stored',
        ...laneOf(place),
        records: [{ id: message.id, position: place.offset }],
        isCopy: this.#written.has(record),
      });
      this.#written.add(record);
    });
    conversation.touch(items.map(({ message }) => message));
  }

  async #awaitProcessed(messages: readonly Message[]): Promise<void> {
    const rig = this.#rig;
    const { conversation } = rig;
    const isFetched = ({ topic, partition, offset }: Message['places'][number]): boolean =>
      rig.running.some(({ positions }) => positions.get(`${topic}-${partition}`)! > offset);
    const isQuiet = (): boolean => !rig.isFaultActive && rig.now() - conversation.activeAtMs > STEP_MS;
    const isProcessed = (message: Message): boolean =>
      conversation.isCommitted(message) || (isQuiet() && conversation.offsets.duePlaces(message).every(isFetched));
    await rig.until(() => messages.every(isProcessed), rig.settings.timeLimitMs);
  }
}
