/**
 * RabbitMQ as the broker of a check: mqlab's own server, or a namespace on the user's. Loaded only if it is used.
 *
 * Invariant: either is empty at the start, and is gone at the end.
 */

import { resolve } from 'node:path';
import { queueNamed, RABBITMQ } from '../../broker-terms.ts';
import { NETWORK, ownUserOnly } from '../../network.ts';
import type { Warning } from '../../result.ts';
import type { Broker, BrokerProxy, Input, RigView } from '../../rig/broker.ts';
import type { Acknowledgements, Connections, Restart } from '../../rig/capabilities.ts';
import type { Conversation } from '../../rig/conversation.ts';
import type { EffectSource } from '../../rig/effect-source.ts';
import { placeholdersOf } from '../../rig/environment.ts';
import type { Instance, Session } from '../../rig/instance.ts';
import type { Message } from '../../rig/messages.ts';
import type { Settings } from '../../rig/setup.ts';
import type { Problem } from '../../symptom.ts';
import { CONSUMER_SILENCE_MS, HANDLER_SILENCE_MS } from '../../timing.ts';
import { GUEST, serverOf } from './address.ts';
import { audit } from './audit.ts';
import { chooseInput } from './choose-input.ts';
import { createDefinitions, type Definitions, readDefinitions } from './definitions.ts';
import { QueueInput } from './input.ts';
import { openNamespace } from './namespace/namespace.ts';
import { describe } from './properties.ts';
import { AmqpProxy } from './proxy.ts';
import type { Copy } from './queues.ts';
import { type OwnServer, startOwnServer } from './server.ts';
import { ServerDefaults } from './server-defaults.ts';
import { deliveryLimitWarnings, versionNotes } from './versions.ts';
import { VirtualHost } from './virtual-host.ts';

const ISOLATED =
  'On your server, the check has its own queues and exchanges. Yours with the same names are not touched.';
const FOR_GAPS = 'If the service depends on bindings or arguments that it does not declare, add --definitions FILE.';
const FOR_POLICIES =
  'AMQP does not show the policies of your queues, so the check lacks their TTL, limits and dead-lettering. To apply them, export them to --definitions FILE.';

export class RabbitMq implements Broker {
  readonly host: VirtualHost;
  readonly hasCredentials: boolean;
  /** The time that its own server has taken to start and to restart, in real milliseconds. */
  serverMs = 0;
  readonly connections: Connections = {
    close: (instance) => this.#proxyOf(instance).forceClose(),
    timeOutChannels: (instance) => this.#proxyOf(instance).timeOutChannels(),
    cancelConsumers: (instance) => this.#proxyOf(instance).cancelConsumers(),
    setBlocked: (instance, isBlocked) => this.#proxyOf(instance).setBlocked(isBlocked),
  };
  readonly #server: OwnServer | undefined;
  readonly #stop: () => Promise<void>;
  readonly #settings: Settings;
  readonly #conversation: Conversation;
  readonly #proxies = new WeakMap<Instance, AmqpProxy>();
  readonly #policyQueue: string | undefined;
  #leftOut: ReadonlySet<string> = new Set();
  #inputText: string | undefined;
  #definitions: Definitions | undefined;

  constructor(settings: Settings, conversation: Conversation, place: OwnServer | Omit<OwnServer, 'restart'>) {
    this.#policyQueue = [settings.deadLetterQueue].flat()[0];
    this.#settings = settings;
    this.#conversation = conversation;
    this.#server = 'restart' in place ? place : undefined;
    this.#stop = place.stop;
    // Every user of the machine can log in as guest.
    this.hasCredentials = this.#server === undefined && place.address.password !== GUEST.password;
    const { network = NETWORK } = place;
    const site = { ...place, network: this.hasCredentials ? ownUserOnly(network) : network };
    this.host = new VirtualHost(site, conversation, this.#policyQueue);
    conversation.consumption = this.host.queues;
    if (settings.queue !== undefined && settings.send === undefined) this.host.queues.addInput(settings.queue);
  }

  /** @throws CheckSetupError */
  static async open(
    settings: Settings,
    conversation: Conversation,
    network = NETWORK,
    leaseMs?: number,
  ): Promise<RabbitMq> {
    const { clock } = conversation;
    const beganMs = clock.real();
    const given = serverOf(settings.broker);
    const definitions =
      settings.definitions === undefined
        ? undefined
        : readDefinitions(resolve(settings.cwd, settings.definitions), (given ?? GUEST).vhost);
    if (given === undefined)
      settings.onProgress?.({ tried: 0, total: 0, text: 'starting RabbitMQ', activity: { type: 'starting-broker' } });
    const onRefusal = (reason: string): void => void (broker.host.rejection ??= reason);
    const namespace = given && (await openNamespace({ server: given, clock, onRefusal, leaseMs }));
    const place = namespace ?? (await startOwnServer());
    const broker = new RabbitMq(settings, conversation, { ...place, network });
    if (given === undefined) broker.serverMs = clock.real() - beganMs;
    if (namespace !== undefined) broker.#leftOut = namespace.leftOut;
    const { host } = broker;
    try {
      await host.admin.connect(given);
      const isBefore4 = host.admin.isBefore(4, 0);
      if (isBefore4) host.queues.defaultDeliveryLimit = -1;
      host.defaults = new ServerDefaults({ queueType: namespace?.queueType, definitions, isBefore4 });
      if (definitions !== undefined) await createDefinitions(definitions, host);
    } catch (error) {
      await broker.close();
      throw error;
    }
    broker.#definitions = definitions;
    return broker;
  }

  get rejection(): string | null {
    return this.host.rejection;
  }

  get clues(): string[] {
    const { lastError, otherProtocol } = this.host;
    return [
      ...(lastError ? [`RabbitMQ's last error was: ${lastError}`] : []),
      ...(otherProtocol ? [`The service or another program ${otherProtocol}.`] : []),
    ];
  }

  get warnings(): Warning[] {
    const { expect, service } = this.#settings;
    return expect === 'at-most-once' ? [] : [...this.#transientWarnings, ...deliveryLimitWarnings(this.host, service)];
  }

  /** Only a restart would turn this into a loss, and mqlab does not restart the user's server. */
  get #transientWarnings(): Warning[] {
    const { faults, service } = this.#settings;
    const isPromised = faults.selected.includes('broker-restart');
    if (this.#server !== undefined || !this.#looksTransient || !isPromised) return [];
    const text = `${service} uses a queue that is not durable, or publishes transient messages. A restart of RabbitMQ would lose them.`;
    const fix =
      'Declare durable queues, and publish persistent messages (delivery mode 2). To test a restart, use --broker rabbitmq.';
    return [{ kind: 'transient', text, fix }];
  }

  get title(): string {
    return `${RABBITMQ} ${this.host.admin.version}`;
  }

  /** What it has found or created, one sentence each. */
  get notes(): string[] {
    const { queues, provisioner, defaults } = this.host;
    const leftOut = [...this.#leftOut].join(', ');
    const hasGaps = this.#definitions === undefined && provisioner.hasFilledGaps;
    const assumption = `The service declares no route for its dead letters. They are taken to reach the queue ${this.#policyQueue}, as --dead-letter-queue says.`;
    return [
      this.#inputText ?? [],
      [...provisioner.notes],
      this.#server === undefined ? [ISOLATED, ...(hasGaps ? [FOR_GAPS] : [])].join(' ') : [],
      this.#server === undefined && this.#definitions?.policies === undefined ? FOR_POLICIES : [],
      leftOut === ''
        ? []
        : `On your server, mqlab leaves out these arguments: ${leftOut}. To keep them, use --broker rabbitmq.`,
      [...defaults.notes],
      queues.hasAssumedPolicy ? assumption : [],
      versionNotes(this.host),
    ].flat();
  }

  get restart(): Restart {
    const { host } = this;
    const { fetchedTopics } = this.#conversation.traits;
    return {
      obstacle: this.#server ? null : 'mqlab does not restart your server. To try it, use --broker rabbitmq.',
      looksTransient: this.#looksTransient,
      drainOutputs: () => host.discard(host.queues.copiesIn().filter(({ topic }) => !fetchedTopics.has(topic))),
      run: (onRestarted) => this.#restart(onRestarted),
    };
  }

  get #looksTransient(): boolean {
    const { habits, topology, queues } = this.host;
    // A queue that has had no message, such as a framework's control queue, has none to lose.
    const isUsed = (name: string): boolean =>
      queues.pipeline.has(queueNamed(name)) || this.#conversation.background.withMessages.has(queueNamed(name));
    return habits.hasTransientOutput || [...topology.queues].some(([name, queue]) => isUsed(name) && !queue.isDurable);
  }

  get acknowledgements(): Acknowledgements {
    const { topology, queues, habits } = this.host;
    const isOwn = [...topology.queues].some(
      ([name, queue]) => queue.isExclusive && queues.inputs.has(queueNamed(name)),
    );
    return {
      isAutomatic: habits.hasAutoAck,
      isCumulative: habits.hasMultipleAck,
      isShared: !isOwn,
      isExclusive: habits.hasExclusiveConsumer,
    };
  }

  whyNotConsuming(service: string): Problem {
    const others = [...this.host.queues.consumed];
    const { queue } = this.#settings;
    if (queue === undefined || others.length === 0)
      return {
        text: `${service} connected to RabbitMQ, but consumed no queue. For a publisher, use --send.`,
        ...(queue !== undefined && { symptom: { type: 'not-subscribed', topic: queue, others } }),
      };
    return {
      text: `${service} never consumed the queue ${queue}. It consumes ${others.slice(0, 5).join(', ')}. Is --queue right?`,
      symptom: { type: 'not-subscribed', topic: queue, others },
    };
  }

  describe(message: Message): { details: string; advice: string } {
    return describe(message, this.#settings);
  }

  sessionOf(instance: Instance): Session {
    return {
      evict: async () => this.#proxyOf(instance).disconnect(),
      timersSince: () => this.#proxyOf(instance).timers,
      lastHeardAtMs: () => this.#proxies.get(instance)?.heardAtMs,
    };
  }

  inputOf(rig: RigView): Input {
    return new QueueInput(rig, this.host);
  }

  #proxyOf(instance: Instance): AmqpProxy {
    return this.#proxies.get(instance)!;
  }

  async openProxy(instance: Instance, conversation: Conversation): Promise<BrokerProxy> {
    const { send, services } = this.#settings;
    // The service behind `--send` is ready when it listens.
    const isCalled = send !== undefined && instance.service === services[0]!.name;
    const readiness = isCalled ? 'none' : services.length === 1 ? 'input' : 'any';
    const proxy = await AmqpProxy.open({ host: this.host, conversation, instance, readiness });
    this.#proxies.set(instance, proxy);
    return {
      addresses: placeholdersOf('amqp', `amqp://guest:guest@127.0.0.1:${proxy.port}`),
      ports: [proxy.port],
      writes: new Set(),
      accept: (socket) => proxy.accept(socket),
      disconnect: () => proxy.disconnect(),
      close: () => proxy.close(),
    };
  }

  effectsOf(destination: string): EffectSource {
    const { outputs } = this.host.queues;
    return {
      flag: '--effects-queue',
      name: destination,
      unit: 'message',
      read: async () => [...(outputs.get(destination) ?? [])].map(({ text, body }) => ({ text, value: body })),
    };
  }

  refresh(): Promise<void> {
    return audit(this.host, this.#conversation);
  }

  adapt(): boolean {
    if (this.host.passive !== 'refused') return false;
    this.host.passive = 'create';
    return true;
  }

  /** What the running instances declare and consume shows where their messages come from. */
  async chooseInput(rig: RigView): Promise<boolean> {
    const { host } = this;
    const { services, service, steps, send } = this.#settings;
    host.passive = 'create';
    if (send !== undefined) return true;
    // It may consume several queues, one after the other.
    const isSettled = (): boolean =>
      rig.running.every(({ joinAtMs }) => rig.now() - (joinAtMs ?? 0) > HANDLER_SILENCE_MS);
    await rig.until(isSettled, CONSUMER_SILENCE_MS);
    if (!rig.isUp || host.queues.consumed.size === 0) return false;
    const instances = rig.running;
    const consumedBy = (some: readonly Instance[]): string[] => [
      ...new Set(some.flatMap((each) => this.#proxyOf(each).queues)),
    ];
    const first = consumedBy(instances.filter((each) => each.service === services[0]!.name));
    const { task, routingKey } = steps[0]!;
    const given = { ...this.#settings, task, routingKey: this.#settings.routingKey ?? routingKey };
    const consumed = first.length > 0 ? first : consumedBy(instances);
    const { route, queues, text } = chooseInput(host.topology, consumed, given, service);
    host.input = route;
    this.#inputText = text;
    const reached = host.topology.route(route).filter((each) => host.queues.consumed.has(each));
    for (const queue of [...queues, ...reached]) host.queues.addInput(queue);
    // The service may publish a retry to where the message came from.
    if (route.exchange !== '' && !reached.includes(queues[0]!))
      await host.bindInput({ exchange: route.exchange, routingKey: route.routingKey, table: {}, to: queues[0]! });
    return true;
  }

  /** Restarts its own server while no instance is connected, and reads which messages the queues still have. */
  async #restart(onRestarted: () => void): Promise<void> {
    const { host } = this;
    const { queues, topology } = host;
    const { clock } = this.#conversation;
    const beganMs = clock.real();
    host.admin.disconnect();
    await this.#server!.restart();
    this.serverMs += clock.real() - beganMs;
    host.provisioner.onRestart();
    onRestarted();
    const copies = queues.copiesIn().filter(({ queue }) => queue !== '' && !host.isQuorum(queue));
    for (const queue of new Set(copies.map((each) => each.queue))) {
      const isGone = (await host.admin.stateOf(queue)) === 'missing';
      const kept = await host.contentsOf(queue);
      // Its TTL may have ended just now.
      const isLost = (copy: Copy): boolean =>
        copy.queue === queue &&
        !kept.has(copy.message) &&
        (isGone || !copy.envelope.isPersistent || !queues.reasonFor(copy));
      const lost = copies.filter(isLost);
      queues.remove(lost, isGone ? 'transient-queue' : 'transient-message');
      for (const { envelope } of lost) queues.withdraw(envelope, []);
    }
    for (const [name, { isDurable }] of topology.queues) if (!isDurable) topology.deleteQueue(name);
  }

  async close(): Promise<void> {
    await this.host.admin.close();
    await this.#stop();
  }
}
