/** What the proxies of one check share: the topology, and the messages in it. Nothing in it is anyone else's. */

import { queueNamed, RABBITMQ } from '../../broker-terms.ts';
import { frameworkWith } from '../../frameworks/list.ts';
import { NETWORK, type Network } from '../../network.ts';
import type { Conversation } from '../../rig/conversation.ts';
import type { Message } from '../../rig/messages.ts';
import type { AmqpAddress } from './address.ts';
import { Admin, type Dial } from './admin.ts';
import { tableOf } from './fields.ts';
import type { Content } from './frames.ts';
import type { Method } from './methods.ts';
import { Provisioner } from './provisioner.ts';
import { type Copy, type Envelope, Queues } from './queues.ts';
import { Refusal } from './refusal.ts';
import { ServerDefaults } from './server-defaults.ts';
import { type Binding, type Route, Topology } from './topology.ts';

/** Where a virtual host is, and how to reach it if that is not the real network. */
export interface Site {
  readonly address: AmqpAddress;
  readonly network?: Network;
  readonly dial?: Dial;
}

export class VirtualHost {
  readonly address: AmqpAddress;
  readonly network: Network;
  readonly admin: Admin;
  readonly topology = new Topology();
  defaults = new ServerDefaults();
  readonly queues: Queues;
  readonly provisioner: Provisioner;
  /** By queue, the number of the service's consumers. */
  readonly consumerCounts = new Map<string, number>();
  /** What the service has been seen to do. */
  readonly habits = {
    hasAutoAck: false,
    hasMultipleAck: false,
    hasExclusiveConsumer: false,
    hasTransientOutput: false,
    republishesDeaths: false,
  };
  /** How mqlab's messages are routed, once that is known. */
  input: Route | undefined;
  /** Why the service cannot be checked, as the rest of a sentence about it. */
  rejection: string | null = null;
  /** The same about a client that may not be the service. It only helps to explain a setup error. */
  otherProtocol: string | undefined;
  /** What RabbitMQ last said when it closed a channel or a connection of the service. */
  lastError: string | undefined;
  /** A service may ask for a queue in order to declare it. It therefore gets one only when it has had to do without. */
  passive: 'answer' | 'refused' | 'create' = 'answer';
  readonly #conversation: Conversation;
  readonly #missed = new Set<string>();

  constructor({ address, network = NETWORK, dial }: Site, conversation: Conversation, policyQueue?: string) {
    this.address = address;
    this.network = network;
    this.#conversation = conversation;
    this.admin = new Admin(address, conversation.clock, dial);
    this.queues = new Queues(conversation, this.topology, policyQueue);
    this.provisioner = new Provisioner(this.admin, this.topology, () => this.defaults);
  }

  /** A quorum queue stores every message, whatever its delivery mode. */
  isQuorum(queue: string): boolean {
    return this.topology.queues.get(queue)?.table['x-queue-type'] === 'quorum';
  }

  /** Whether a queue or an exchange has a framework's control traffic, and the user has not made it the input. */
  isControl(name: string): boolean {
    const isInput = this.queues.inputs.has(queueNamed(name)) || this.input?.exchange === name;
    return !isInput && frameworkWith('control', RABBITMQ, name) !== undefined;
  }

  /** Empties the queues of these copies, while no instance consumes them. */
  async discard(copies: readonly Copy[]): Promise<void> {
    for (const queue of new Set(copies.map((each) => each.queue)))
      await attempt(this.admin.run((channel) => channel.purgeQueue(queue)));
    for (const copy of copies) this.queues.forget(copy);
  }

  envelopeOf({ exchange, routingKey }: Omit<Route, 'headers'>, { properties, body: bytes }: Content): Envelope {
    const { headers, messageId, correlationId, expiration, isPersistent } = properties;
    const body = this.#conversation.decode(bytes);
    // An event about a task can quote its arguments.
    const text = this.isControl(exchange) ? '' : [body, messageId, correlationId, JSON.stringify(headers)].join(' ');
    const ttlMs = expiration === '' ? undefined : Number(expiration);
    return { exchange, routingKey, headers, text, body, isPersistent, ttlMs };
  }

  /**
   * Runs before a request of the service goes to RabbitMQ.
   * @throws Refusal
   */
  async admit(method: Method): Promise<void> {
    const { provisioner, topology } = this;
    switch (method.name) {
      case 'queue.declare':
        if (!method.passive) await attempt(provisioner.yieldTo('queue', method.queue));
        else if (this.#mayCreate(`queue ${method.queue}`)) await attempt(provisioner.ensureQueue(method.queue));
        return;
      case 'exchange.declare':
        if (!method.passive) await attempt(provisioner.yieldTo('exchange', method.exchange));
        else if (this.#mayCreate(`exchange ${method.exchange}`))
          await attempt(provisioner.ensureExchange(method.exchange));
        return;
      case 'queue.bind':
        await attempt(provisioner.ensureQueue(method.queue).then(() => provisioner.ensureExchange(method.exchange)));
        return;
      case 'basic.consume':
      case 'basic.get': {
        const isStream = topology.queues.get(method.queue)?.table['x-queue-type'] === 'stream';
        if (isStream || ('table' in method && 'x-stream-offset' in tableOf(method.table)))
          throw new Refusal(
            `consumes the stream ${method.queue}, and mqlab check supports only classic and quorum queues`,
          );
        // A queue that has disappeared is the service's to declare again.
        if (!this.queues.consumed.has(method.queue)) await attempt(provisioner.ensureQueue(method.queue));
        return;
      }
      default:
    }
  }

  /** The destinations of a message that the service publishes, each with the queue that keeps it. */
  async destinationsOf(envelope: Envelope): Promise<(readonly [destination: string, queue: string])[]> {
    const { provisioner, topology, queues } = this;
    const { exchange, routingKey } = envelope;
    if (exchange !== '') await attempt(provisioner.ensureExchange(exchange));
    else if (!queues.consumed.has(routingKey)) await attempt(provisioner.ensureQueue(routingKey));
    if (this.isControl(exchange)) return [];
    const routed = provisioner.isEntrance(exchange) ? this.inputQueuesFor(envelope) : topology.route(envelope);
    if (routed.length > 0 || exchange === '') return routed.map((queue) => [queueNamed(queue), queue]);
    // Keys that differ only in an id or a number are one kind of output.
    const key = this.#conversation.messages.generalize(routingKey).replace(/\b\d+\b/g, '{n}');
    const standIn = await provisioner.standInFor(envelope).catch(() => '');
    return [[`exchange ${exchange}${key === '' ? '' : ` (${key})`}`, standIn]];
  }

  /** The queues that get a message of mqlab's with this routing key. */
  inputQueuesFor({ routingKey }: Pick<Route, 'routingKey'>): string[] {
    const { input, queues, topology } = this;
    const routed = input === undefined ? [] : topology.route({ ...input, routingKey });
    const consumed = routed.filter((queue) => queues.consumed.has(queue));
    return consumed.length > 0
      ? consumed
      : [...topology.queues.keys()].filter((each) => queues.inputs.has(queueNamed(each)));
  }

  /** Adds a binding that the options name. */
  async bindInput(binding: Binding): Promise<void> {
    const { exchange, routingKey, to } = binding;
    this.topology.bind(binding);
    await attempt(this.provisioner.ensureExchange(exchange));
    await attempt(this.admin.run((channel) => channel.bindQueue(to, exchange, routingKey)));
  }

  /** A temporary queue has another name in each instance, and becomes an input by its binding. */
  isInput(queue: string): boolean {
    if (this.input !== undefined && this.topology.route(this.input).includes(queue)) this.queues.addInput(queue);
    return this.queues.inputs.has(queueNamed(queue));
  }

  /** The messages that a queue of mqlab's own server has. */
  async contentsOf(queue: string): Promise<Set<Message>> {
    const found = new Set<Message>();
    await this.admin.browse(queue, ({ content, properties }) => {
      const text = `${this.#conversation.decode(content)} ${JSON.stringify(properties)}`;
      for (const message of this.#conversation.messages.in(text)) found.add(message);
      return 'continue';
    });
    return found;
  }

  #mayCreate(name: string): boolean {
    if (this.passive === 'answer') this.passive = 'refused';
    return this.passive === 'create' || this.#missed.size === this.#missed.add(name).size;
  }
}

/** If mqlab may not create something, the service gets RabbitMQ's own response. */
async function attempt(work: Promise<unknown>): Promise<void> {
  await work.catch(() => {});
}
