/** The consuming half of a channel: its consumers, and the deliveries that the service has yet to settle. */
import { ACK, queueNamed } from '../../broker-terms.ts';
import { type Channel, whenCommitted } from './channel.ts';
import { type Command, methodFrame, withMethod } from './frames.ts';
import type { MethodOf } from './methods.ts';
import type { Copy } from './queues.ts';

/** A requeue loop would take all CPU time. It is slowed down once it is past the default delivery limit of 20. */
const FAST_DELIVERIES_MAX = 25;

interface Subscription {
  readonly queue: string;
  readonly noAck: boolean;
}

type Settlement = MethodOf<'basic.ack' | 'basic.nack' | 'basic.reject'>;

export class Consumer {
  readonly #channel: Channel;
  /** By consumer tag. */
  readonly #subscriptions = new Map<string, Subscription>();
  readonly #active = new Set<string>();
  /** The consumers that mqlab is cancelling. */
  readonly #cancelled = new Set<string>();
  /** The queues that it reads with `basic.get`. */
  readonly #polled = new Set<string>();
  /** By delivery tag. */
  readonly #unsettled = new Map<number, readonly Copy[]>();
  /** Those that an open transaction has settled. */
  #staged: [number, readonly Copy[]][] = [];

  constructor(channel: Channel) {
    this.#channel = channel;
  }

  get queues(): string[] {
    return [...this.#polled, ...[...this.#active].map((tag) => this.#subscriptions.get(tag)!.queue)];
  }

  /** @param tag Undefined for `basic.get`. */
  onSubscribed(
    { queue, noAck, exclusive = false }: Subscription & { readonly exclusive?: boolean },
    tag?: string,
  ): void {
    const { host, conversation, instance } = this.#channel;
    if (tag === undefined && this.#polled.has(queue)) return;
    if (tag === undefined) this.#polled.add(queue);
    else {
      this.#subscriptions.set(tag, { queue, noAck });
      this.#active.add(tag);
      host.consumerCounts.set(queue, (host.consumerCounts.get(queue) ?? 0) + 1);
    }
    // The consumer of a reply queue is often exclusive too.
    host.habits.hasExclusiveConsumer ||= exclusive && host.topology.queues.get(queue)?.isDurable === true;
    host.queues.consumed.add(queue);
    conversation.traits.fetchedTopics.add(queueNamed(queue));
    instance.joinAtMs = conversation.now();
    this.#channel.onConsumers();
  }

  /** Returns whether it was mqlab that cancelled it. */
  onCancelled(tag: string): boolean {
    const { host } = this.#channel;
    if (this.#active.delete(tag)) {
      const { queue } = this.#subscriptions.get(tag)!;
      const count = host.consumerCounts.get(queue)! - 1;
      host.consumerCounts.set(queue, count);
      if (count === 0 && host.topology.queues.get(queue)?.isAutoDelete) host.queues.deleteQueue(queue);
      this.#channel.onConsumers();
    }
    return this.#cancelled.delete(tag);
  }

  /** Cancels its consumers at RabbitMQ. Returns whether it has any. */
  cancel(): boolean {
    const channel = this.#channel;
    for (const consumerTag of channel.isOpen ? this.#active : []) {
      if (this.#cancelled.size < this.#cancelled.add(consumerTag).size)
        channel.toServer([methodFrame(channel.number, { name: 'basic.cancel', consumerTag, nowait: false })]);
    }
    return this.#cancelled.size > 0;
  }

  /** @param request The `basic.get` that it responds to. */
  onDelivery(command: Command, method: MethodOf<'basic.deliver' | 'basic.get-ok'>, request?: Subscription): void {
    const channel = this.#channel;
    const { host, conversation, instance } = channel;
    const subscription = 'consumerTag' in method ? this.#subscriptions.get(method.consumerTag) : request;
    const exchange = host.provisioner.isEntrance(method.exchange) ? host.input!.exchange : method.exchange;
    const forward = (): void => channel.toClient(withMethod(command, { ...method, exchange }));
    if (subscription === undefined) return forward();
    const { queue, noAck } = subscription;
    if (!host.isControl(queue)) conversation.traits.recipients.add(instance.service);
    const envelope = host.envelopeOf(method, command.content!);
    // RabbitMQ requeues it with the others.
    if (!(channel.isOpen && instance.isAlive) && !noAck) return forward();
    const messages = conversation.messages.in(envelope.text);
    const copies = messages.map((message) => host.queues.deliver(message, queue, envelope, instance));
    if (copies.some(({ deliveries }) => deliveries > FAST_DELIVERIES_MAX)) channel.throttle();
    forward();
    if (!noAck) this.#unsettled.set(method.deliveryTag, copies);
    if (copies.length === 0) return;
    host.habits.hasAutoAck ||= noAck;
    for (const records of host.queues.recordsOf(copies))
      conversation.note(instance.name, { type: 'delivered', ...records, isRedelivered: method.redelivered });
    if (noAck) host.queues.acknowledge(copies, 'auto', instance);
    conversation.deliver(instance, messages);
  }

  /** Returns false if the instance ended while the request was held. */
  async settle(command: Command, method: Settlement): Promise<boolean> {
    const channel = this.#channel;
    const { host, conversation, instance } = channel;
    const { deliveryTag } = method;
    const isMultiple = 'multiple' in method && method.multiple;
    host.habits.hasMultipleAck ||= isMultiple;
    // RabbitMQ closes the channel for an unknown delivery tag.
    if (!this.#unsettled.has(deliveryTag) && !(isMultiple && deliveryTag === 0)) {
      channel.toServer(command.frames);
      channel.isOpen = false;
      return true;
    }
    const covered: [number, readonly Copy[]][] = isMultiple
      ? [...this.#unsettled].filter(([tag]) => deliveryTag === 0 || tag <= deliveryTag)
      : [[deliveryTag, this.#unsettled.get(deliveryTag)!]];
    const copies = covered.flatMap(([, own]) => own);
    const messages = method.name === ACK && channel.isOpen ? copies.map(({ message }) => message) : [];
    if (copies.length > 0) conversation.touch();
    const points = conversation.pointsOf(ACK, [...new Set(messages)], instance.service);
    const action = conversation.call({ instance, channel: ACK, label: '', points, protocol: 'amqp' });
    if (action instanceof Promise && !(await action.then(() => instance.isAlive))) return false;
    if (action === 'disconnect') channel.reset();
    if (!channel.isOpen) return true;
    channel.toServer(command.frames);
    for (const [tag] of covered) this.#unsettled.delete(tag);
    if (channel.transaction !== undefined) this.#staged.push(...covered);
    whenCommitted(channel, () => {
      this.#staged = [];
      if (method.name !== ACK && method.requeue) return host.queues.requeue(copies, instance);
      if (method.name !== ACK) return host.queues.acknowledge(copies, 'reject', instance);
      const earlier = covered.flatMap(([tag, own]) => (tag === deliveryTag ? [] : own));
      host.queues.acknowledge(earlier, 'multiple', instance);
      host.queues.acknowledge(covered.find(([tag]) => tag === deliveryTag)?.[1] ?? [], 'ack', instance);
    });
    if (action === 'drop-response') channel.reset();
    return true;
  }

  onRollback(): void {
    for (const [tag, copies] of this.#staged.splice(0)) this.#unsettled.set(tag, copies);
  }

  /** For `basic.recover`. */
  requeueAll(): void {
    this.#channel.host.queues.requeue([...this.#unsettled.values()].flat(), this.#channel.instance);
    this.#unsettled.clear();
  }

  onClose(): void {
    this.onRollback();
    this.#polled.clear();
    for (const tag of this.#active) this.onCancelled(tag);
    this.#channel.host.queues.requeue([...this.#unsettled.values()].flat());
    this.#unsettled.clear();
    this.#channel.onConsumers();
  }
}
