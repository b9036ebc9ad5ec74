/**
 * Creates what the service expects to exist, and keeps it away from the queues that are in use.
 *
 * Invariant: on the user's server, no request of the service takes messages from a queue, or is known to add any, if
 * that queue had messages or consumers when the check first met it. mqlab deletes only what it has created.
 */
import { randomBytes } from 'node:crypto';
import { counted } from '../../words.ts';
import type { Admin } from './admin.ts';
import type { Route, Topology } from './topology.ts';

/** The check cannot continue. The message is the rest of a sentence about the service. */
export class Refusal extends Error {}

const PLAIN_QUEUE = { isDurable: true, isExclusive: false, isAutoDelete: false, table: {} };
const BINDINGS_MAX = 20_000;

export class Provisioner {
  /** One sentence for each thing that it has created for the service. */
  readonly notes = new Set<string>();
  /** The queues that it has created under the service's names. */
  readonly createdQueues = new Set<string>();
  /** What the user's server did not have when the service first named it. */
  readonly absent = { queues: new Set<string>(), exchanges: new Set<string>() };
  readonly #createdExchanges = new Set<string>();
  readonly #admin: Admin;
  readonly #topology: Topology;
  readonly #isShared: boolean;
  readonly #prefix = `mqlab-check-${randomBytes(4).toString('hex')}`;
  /** By queue: why it is in use, or null. */
  readonly #uses = new Map<string, Promise<string | null>>();
  readonly #seenExchanges = new Set<string>();
  /** By exchange, the queue that stands for its consumers. */
  readonly #standIns = new Map<string, { readonly queue: string; readonly keys: Set<string> }>();
  readonly #entrances = new Map<string, string>();

  /** @param isShared The server is the user's. */
  constructor(admin: Admin, topology: Topology, isShared: boolean) {
    this.#admin = admin;
    this.#topology = topology;
    this.#isShared = isShared;
  }

  get leftovers(): string[] {
    const queues = [...this.createdQueues, ...[...this.#standIns.values()].map(({ queue }) => queue)];
    const exchanges = [...this.#createdExchanges, ...this.#entrances.values()];
    return [...queues.map((each) => `queue ${each}`), ...exchanges.map((each) => `exchange ${each}`)];
  }

  /** Looks at a queue before the service has done anything with it. */
  meet(queue: string): Promise<string | null> {
    const look = async (): Promise<string | null> => {
      // The queue for direct replies is not a real one.
      const isReal = queue !== '' && !queue.startsWith('amq.rabbitmq.');
      const state = this.#isShared && isReal ? await this.#admin.stateOf(queue) : 'missing';
      if (state === 'missing' && isReal) this.absent.queues.add(queue);
      if (typeof state === 'string') return null;
      const { messageCount, consumerCount } = state;
      const uses = [counted(messageCount, 'message'), counted(consumerCount, 'other consumer')];
      return uses.filter((each) => !each.startsWith('0')).join(' and ') || null;
    };
    return this.#uses.get(queue) ?? this.#uses.set(queue, look()).get(queue)!;
  }

  /** Looks at an exchange before the service declares it. */
  async meetExchange(name: string): Promise<void> {
    if (!this.#isShared || name === '' || this.#topology.exchanges.has(name)) return;
    if (!(await this.#admin.hasExchange(name))) this.absent.exchanges.add(name);
  }

  /** The queues that were not in use. */
  async idleQueues(): Promise<string[]> {
    const all = [...this.#uses].map(async ([queue, use]) => ((await use.catch(String)) === null ? [queue] : []));
    return (await Promise.all(all)).flat().filter((queue) => queue !== '');
  }

  /** @throws Refusal */
  async requireIdle(queues: Iterable<string>): Promise<void> {
    for (const queue of queues) {
      const use = await this.meet(queue);
      if (use !== null)
        throw new Refusal(
          `uses the queue ${queue}, which already has ${use}. mqlab has left it as it was. Use an empty virtual host, or --broker rabbitmq`,
        );
    }
  }

  /** Creates a queue that the service uses and has not declared. */
  async ensureQueue(name: string): Promise<void> {
    if (name === '' || name.startsWith('amq.') || this.#topology.queues.has(name)) return;
    await this.meet(name);
    if ((await this.#admin.stateOf(name)) === 'missing') {
      this.createdQueues.add(name);
      await this.#admin.run((channel) => channel.assertQueue(name, { durable: true }));
      this.notes.add(
        `The service does not declare the queue ${name}, so mqlab created it: durable, without arguments.`,
      );
    }
    if (!this.#topology.queues.has(name)) this.#topology.queues.set(name, PLAIN_QUEUE);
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

  /** Deletes its own version of something that the service declares after all. */
  async yieldTo(kind: 'queue' | 'exchange', name: string): Promise<void> {
    await this.#deleteIfUnused(kind, name);
    for (const note of this.notes) if (note.includes(` ${kind} ${name}, `)) this.notes.delete(note);
  }

  async #deleteIfUnused(kind: 'queue' | 'exchange', name: string): Promise<void> {
    const created = kind === 'queue' ? this.createdQueues : this.#createdExchanges;
    if (!created.has(name)) return;
    const unused = { ifUnused: true, ifEmpty: true };
    await this.#admin.run<unknown>((channel) =>
      kind === 'queue' ? channel.deleteQueue(name, unused) : channel.deleteExchange(name, unused),
    );
    created.delete(name);
  }

  /** Binds a durable queue in place of the consumers of a message for which the service has declared none. */
  async standInFor({ exchange, routingKey }: Route): Promise<string> {
    const standIn = this.#standIns.get(exchange) ?? {
      queue: `${this.#prefix}-${this.#standIns.size}`,
      keys: new Set(),
    };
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

  /** Returns an exchange that reaches these queues, and no queue of another application. */
  async entranceTo(queues: readonly string[]): Promise<string> {
    const key = JSON.stringify(queues);
    const exchange = this.#entrances.get(key) ?? `${this.#prefix}-in-${this.#entrances.size}`;
    this.#entrances.set(key, exchange);
    // A queue may have been deleted and declared again since the last call.
    await this.#admin.run(async (channel) => {
      await channel.assertExchange(exchange, 'fanout', { durable: true });
      for (const queue of queues) await channel.bindQueue(queue, exchange, '');
    });
    return exchange;
  }

  isEntrance(exchange: string): boolean {
    return exchange.startsWith(`${this.#prefix}-in-`);
  }

  /** A queue under the service's name stays if someone else has begun to use it. */
  async removeAll(): Promise<void> {
    const admin = this.#admin;
    for (const { queue } of this.#standIns.values()) await admin.run((channel) => channel.deleteQueue(queue));
    this.#standIns.clear();
    for (const exchange of this.#entrances.values()) await admin.run((channel) => channel.deleteExchange(exchange));
    this.#entrances.clear();
    for (const queue of this.createdQueues) await this.#deleteIfUnused('queue', queue).catch(() => {});
    for (const exchange of this.#createdExchanges) await this.#deleteIfUnused('exchange', exchange).catch(() => {});
  }
}
