/** Creates what the service expects to exist, and the queues and exchanges that mqlab needs itself. */
import type { Admin } from './admin.ts';
import type { ServerDefaults } from './server-defaults.ts';
import type { Route, Topology } from './topology.ts';

const PLAIN_QUEUE = { isDurable: true, isExclusive: false, isAutoDelete: false };
const BINDINGS_MAX = 20_000;
const PREFIX = 'mqlab-check';

export class Provisioner {
  /** One sentence for each thing that it has created for the service. */
  readonly notes = new Set<string>();
  readonly #createdQueues = new Set<string>();
  readonly #createdExchanges = new Set<string>();
  readonly #admin: Admin;
  readonly #topology: Topology;
  readonly #defaults: () => ServerDefaults;
  readonly #seenExchanges = new Set<string>();
  /** By exchange, the queue that stands for its consumers. */
  readonly #standIns = new Map<string, { readonly queue: string; readonly keys: Set<string> }>();
  readonly #entrances = new Map<string, string>();

  constructor(admin: Admin, topology: Topology, defaults: () => ServerDefaults) {
    this.#defaults = defaults;
    this.#admin = admin;
    this.#topology = topology;
  }

  /** Whether it has had to create something that another program may provide in production. */
  get hasFilledGaps(): boolean {
    return this.notes.size + this.#standIns.size > 0;
  }

  /** Creates a queue that the service uses and has not declared. */
  async ensureQueue(name: string): Promise<void> {
    if (name === '' || name.startsWith('amq.') || this.#topology.queues.has(name)) return;
    const table = this.#defaults().forQueue(name, {}, true);
    if ((await this.#admin.stateOf(name)) === 'missing') {
      this.#createdQueues.add(name);
      await this.#admin.run((channel) => channel.assertQueue(name, { durable: true, arguments: table }));
      this.notes.add(
        `The service does not declare the queue ${name}, so mqlab created it: durable, without arguments.`,
      );
    }
    if (!this.#topology.queues.has(name)) this.#topology.queues.set(name, { ...PLAIN_QUEUE, table });
  }

  async ensureExchange(name: string): Promise<void> {
    if (name === '' || this.#topology.exchanges.has(name) || this.#seenExchanges.has(name)) return;
    if (!(await this.#admin.hasExchange(name))) {
      this.#createdExchanges.add(name);
      await this.#admin.run((channel) => channel.assertExchange(name, 'topic', { durable: true }));
      this.notes.add(`The service does not declare the exchange ${name}, so mqlab created it as a topic exchange.`);
    }
    this.#seenExchanges.add(name);
  }

  /** Deletes its own version of something that the service declares after all, unless that is in use. */
  async yieldTo(kind: 'queue' | 'exchange', name: string): Promise<void> {
    const created = kind === 'queue' ? this.#createdQueues : this.#createdExchanges;
    if (!created.has(name)) return;
    if (kind === 'exchange') await this.#admin.run((channel) => channel.deleteExchange(name, { ifUnused: true }));
    else {
      // A quorum queue does not support a conditional delete.
      const isClassic = this.#topology.queues.get(name)?.table['x-queue-type'] === undefined;
      const state = isClassic ? undefined : await this.#admin.stateOf(name);
      if (typeof state === 'object' && state.messageCount + state.consumerCount > 0) return;
      await this.#admin.run((channel) => channel.deleteQueue(name, { ifUnused: isClassic, ifEmpty: isClassic }));
    }
    created.delete(name);
    for (const note of this.notes) if (note.includes(` ${kind} ${name}, `)) this.notes.delete(note);
  }

  /** Binds a durable queue in place of the consumers of a message for which the service has declared none. */
  async standInFor({ exchange, routingKey }: Route): Promise<string> {
    const standIn = this.#standIns.get(exchange) ?? { queue: `${PREFIX}-${this.#standIns.size}`, keys: new Set() };
    const { queue, keys } = standIn;
    const type = this.#createdExchanges.has(exchange) ? 'topic' : this.#topology.typeOf(exchange);
    const key = type === 'topic' || type === 'fanout' ? '#' : routingKey;
    if (keys.has(key) || keys.size >= BINDINGS_MAX) return queue;
    this.#standIns.set(exchange, standIn);
    await this.#admin.run(async (channel) => {
      await channel.assertQueue(queue, { durable: true });
      await channel.bindQueue(queue, exchange, key);
    });
    keys.add(key);
    return queue;
  }

  /** The bindings of a transient exchange do not survive a restart. */
  onRestart(): void {
    for (const { keys } of this.#standIns.values()) keys.clear();
  }

  /** Returns an exchange that reaches these queues, and no other. */
  async entranceTo(queues: readonly string[]): Promise<string> {
    const key = JSON.stringify(queues);
    const exchange = this.#entrances.get(key) ?? `${PREFIX}-in-${this.#entrances.size}`;
    this.#entrances.set(key, exchange);
    // A queue may have been deleted and declared again since the last call.
    await this.#admin.run(async (channel) => {
      await channel.assertExchange(exchange, 'fanout', { durable: true });
      for (const queue of queues) await channel.bindQueue(queue, exchange, '');
    });
    return exchange;
  }

  isEntrance(exchange: string): boolean {
    return exchange.startsWith(`${PREFIX}-in-`);
  }
}
