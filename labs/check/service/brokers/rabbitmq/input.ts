/** Publishes persistent messages to the queue that the service consumes, and waits for their confirms. */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { RABBITMQ } from '../../broker-terms.ts';
import { CheckSetupError } from '../../result.ts';
import type { Input, RigView } from '../../rig/broker.ts';
import type { Message, OwnedRecord, PlainRecord } from '../../rig/messages.ts';
import { inEnvelope } from '../../rig/tasks.ts';
import type { Outgoing } from './admin.ts';
import { routeOfTask } from './choose-input.ts';
import { propertiesOf } from './properties.ts';
import type { Envelope } from './queues.ts';
import { REPLY } from './replies.ts';
import type { VirtualHost } from './virtual-host.ts';

export class QueueInput implements Input {
  readonly #rig: RigView;
  readonly #host: VirtualHost;
  readonly #written = new WeakSet<PlainRecord>();

  constructor(rig: RigView, host: VirtualHost) {
    this.#rig = rig;
    this.#host = host;
  }

  async give(messages: readonly Message[]): Promise<void> {
    const items = messages.flatMap((message) => message.records.map((record) => ({ message, record })));
    const queuesOf = ({ record }: OwnedRecord): string[] => this.#host.inputQueuesFor(this.#routeOf(record));
    for (const own of groupBy(items, (item) => queuesOf(item).join('\n')).values())
      await this.#publish(queuesOf(own[0]!), own);
    this.#rig.conversation.touch(messages);
  }

  skipBacklog(): Promise<void> {
    const { fetchedTopics } = this.#rig.conversation.traits;
    return this.#host.discard([...fetchedTopics].flatMap((each) => this.#host.queues.copiesIn(each)));
  }

  #routeOf({ step }: PlainRecord): Pick<Envelope, 'exchange' | 'routingKey' | 'headers'> {
    const input = this.#host.input!;
    const { topology, queues } = this.#host;
    const given = { task: step.task, exchange: input.exchange, routingKey: this.#rig.settings.routingKey };
    const own = routeOfTask(topology, [...queues.consumed], given);
    return { ...input, routingKey: step.routingKey ?? (own ?? input).routingKey };
  }

  async #publish(queues: readonly string[], items: readonly OwnedRecord[]): Promise<void> {
    const { conversation } = this.#rig;
    const { queues: consumption, admin } = this.#host;
    const exchange = await this.#exchangeFor(queues, items);
    const outgoing: Outgoing[] = [];
    for (const item of items) outgoing.push(await this.#encode(item, exchange ?? '', queues[0] ?? ''));
    // A delivery can come before the confirm.
    const copies = items.map(({ message, record }, at) => {
      const { body, options } = outgoing[at]!;
      const text = conversation.decode(body);
      const envelope = {
        ...this.#routeOf(record),
        headers: options.headers,
        text: `${text} ${message.id}`,
        body: text,
        ttlMs: undefined,
        isPersistent: true,
      };
      for (const queue of queues) consumption.addInput(queue);
      const placed = queues.length > 0 ? queues : [[...consumption.inputs].at(-1)!.replace(/^queue /, '')];
      const own = placed.map((queue) => consumption.place(message, queue, envelope));
      for (const records of consumption.recordsOf(own))
        conversation.note(RABBITMQ, { type: 'stored', ...records, isCopy: this.#written.has(record) });
      this.#written.add(record);
      return own;
    });
    if (exchange === undefined) consumption.remove(copies.flat(), 'no-queue');
    const accepted = exchange === undefined ? [] : await admin.publish(outgoing).catch(cannotPublish);
    items.forEach(({ message }, at) => {
      // A full queue can reject a message, which its publisher then knows.
      if (accepted[at] === false) for (const copy of copies[at]!) consumption.forget(copy);
      else message.isAcknowledged = true;
    });
  }

  /** Undefined if no queue exists. Only the service's own connection can bind an exclusive queue. */
  async #exchangeFor(queues: readonly string[], items: readonly OwnedRecord[]): Promise<string | undefined> {
    const { topology, provisioner, input } = this.#host;
    const isDirect =
      input!.exchange === '' && items.every(({ record }) => `${queues}` === this.#routeOf(record).routingKey);
    if (queues.length === 0) return undefined;
    if (isDirect || queues.some((each) => topology.queues.get(each)?.isExclusive)) return input!.exchange;
    return provisioner
      .entranceTo(queues)
      .catch((error) => (error.code === REPLY.notFound ? undefined : cannotPublish(error)));
  }

  async #encode({ message, record: plain }: OwnedRecord, exchange: string, queue: string): Promise<Outgoing> {
    const record = inEnvelope(plain, message.id, queue, this.#rig.settings);
    const { value } = await this.#rig.encoding.encode(record, 0);
    const { routingKey, headers: matching } = this.#routeOf(record);
    const options = propertiesOf({ message, record }, this.#rig.settings, matching);
    return { exchange, routingKey, body: Buffer.from(value ?? ''), options };
  }
}

function cannotPublish({ message }: Error): never {
  throw new CheckSetupError(`--broker: mqlab cannot publish its messages. ${message}`);
}
