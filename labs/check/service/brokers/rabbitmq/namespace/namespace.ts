/**
 * The part of the user's virtual host that belongs to one check: the queues and exchanges with its random prefix.
 *
 * Invariants:
 * - The service and the rest of mqlab reach the server only through `address`. This file alone connects directly, and
 *   uses only names with that prefix.
 * - Everything in the namespace is leased. `close` deletes it. If mqlab is killed, RabbitMQ does when the lease ends.
 */

import { registerCleanup } from '@mqlab/bench/common/cleanup/cleanups.ts';
import type { ConfirmChannel } from 'amqplib';
import type { Clock } from '../../../clock.ts';
import type { Listener } from '../../../network.ts';
import { CheckSetupError } from '../../../result.ts';
import type { AmqpAddress } from '../address.ts';
import { Admin } from '../admin.ts';
import { tableOf } from '../fields.ts';
import type { Known } from '../methods.ts';
import { REPLY } from '../replies.ts';
import { BUILT_IN_EXCHANGES } from '../topology.ts';
import { Declarations, DURABLE_EXCHANGE, type Leased, QUORUM_LEASES } from './declarations.ts';
import { openGateway } from './gateway.ts';
import { Names, ROOT_START } from './names.ts';
import { Translator } from './translator.ts';

const LEASE_MS = 120_000;
const RENEWALS_PER_LEASE = 6;
const LOOKS_PER_LEASE = 120;

interface NamespaceParts {
  readonly server: AmqpAddress;
  readonly clock: Clock;
  readonly leaseMs?: number | undefined;
  /** Gets the reason for which the check must stop, as the rest of a sentence about the service. */
  onRefusal(reason: string): void;
}

interface OpenNamespace {
  /** To use in place of the server's. */
  readonly address: AmqpAddress;
  /** The type of a durable queue that is declared without one. */
  readonly queueType: string;
  readonly leftOut: ReadonlySet<string>;
  stop(): Promise<void>;
}

/** @throws CheckSetupError */
export async function openNamespace(parts: NamespaceParts): Promise<OpenNamespace> {
  const namespace = new Namespace(parts);
  const { run: stop } = registerCleanup({ run: () => namespace.close(), leftovers: () => namespace.leftovers });
  try {
    return { ...(await namespace.open()), stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

class Namespace {
  readonly #parts: NamespaceParts;
  readonly #leaseMs: number;
  readonly #names = new Names();
  readonly #declarations: Declarations;
  readonly #admin: Admin;
  /** When a queue was first noticed, or last seen in use. These times are of the wall clock, as RabbitMQ's are. */
  readonly #usedAtMs = new WeakMap<Leased, number>();
  #renewedAtMs: number;
  #gateway: Listener | undefined;
  #stopRenewing = (): void => {};
  #hasConnected = false;

  constructor(parts: NamespaceParts) {
    this.#parts = parts;
    this.#renewedAtMs = parts.clock.wall();
    this.#leaseMs = parts.leaseMs ?? LEASE_MS;
    this.#declarations = new Declarations(this.#names, this.#leaseMs);
    this.#admin = new Admin(parts.server, parts.clock);
  }

  get leftovers(): string {
    return `RabbitMQ deletes the queues and exchanges ${this.#names.root}* within ${(QUORUM_LEASES * this.#leaseMs) / 60_000} minutes.`;
  }

  async open(): Promise<Omit<OpenNamespace, 'stop'>> {
    const { server, clock, onRefusal } = this.#parts;
    await this.#admin.connect();
    this.#hasConnected = true;
    const queueType = await this.#admin
      .run((channel) => this.#create(channel))
      .then(() => this.#findQueueType())
      .catch(({ message }: Error) => {
        const needs = `The user ${server.username} needs all three permissions for names that begin with ${ROOT_START}.`;
        throw new CheckSetupError(`--broker: mqlab cannot create its queues and exchanges. ${needs} ${message}`);
      });
    const newTranslator = (): Translator => new Translator(this.#names, this.#declarations);
    this.#gateway = await openGateway({ server, newTranslator, onRefusal });
    let isRenewing = false;
    this.#stopRenewing = clock.every(this.#leaseMs / LOOKS_PER_LEASE, async () => {
      if (isRenewing || clock.wall() - this.#renewedAtMs < this.#leaseMs / RENEWALS_PER_LEASE) return;
      isRenewing = true;
      // After a broken connection, the next look tries again.
      await this.#renew().catch(() => {});
      isRenewing = false;
    });
    const address = { ...server, host: '127.0.0.1', port: this.#gateway.port };
    return { address, queueType, leftOut: this.#declarations.leftOut };
  }

  async close(): Promise<void> {
    const admin = this.#admin;
    const { queues, exchanges } = this.#declarations;
    this.#stopRenewing();
    this.#gateway?.close();
    // RabbitMQ has rejected one request, for example for a locked queue. The others may succeed.
    const skip = (error: { code?: unknown }): void => {
      if (typeof error.code !== 'number') throw error;
    };
    try {
      if (!this.#hasConnected) return;
      for (const name of exchanges.keys()) await admin.run((channel) => channel.deleteExchange(name)).catch(skip);
      for (const name of [...queues.keys(), this.#names.root])
        await admin.run((channel) => channel.deleteQueue(name)).catch(skip);
    } catch {
      // The server is unreachable. What is left expires, so the result of the check stands.
    } finally {
      await admin.close();
    }
  }

  /** Creates the anchor queue, and the namespace's own versions of the built-in exchanges. */
  async #create(channel: ConfirmChannel): Promise<void> {
    const { root } = this.#names;
    const table = { 'x-queue-type': 'classic', 'x-expires': this.#leaseMs, 'x-dead-letter-exchange': root };
    await channel.assertQueue(root, { arguments: table });
    for (const [exchange, type] of Object.entries({ '': 'direct', ...BUILT_IN_EXCHANGES })) {
      const { main, after = [] } = this.#declarations.createExchange({ ...DURABLE_EXCHANGE, exchange, type });
      for (const request of [main, ...after]) await send(channel, request);
    }
  }

  /** AMQP does not tell a queue's type, but RabbitMQ rejects a second declaration with another one. */
  async #findQueueType(): Promise<string> {
    const { root } = this.#names;
    const queue = `${root}-type`;
    const table = { 'x-expires': this.#leaseMs, 'x-dead-letter-exchange': root };
    const accepts = (more: object): Promise<boolean> =>
      this.#admin
        .run((channel) => channel.assertQueue(queue, { arguments: { ...table, ...more } }))
        .then(
          () => true,
          (error) =>
            error.code === REPLY.preconditionFailed && / arg '/.test(error.message) ? false : Promise.reject(error),
        );
    try {
      // A stream supports neither argument.
      if (!(await accepts({}))) return 'stream';
      return (await accepts({ 'x-queue-type': 'quorum' })) ? 'quorum' : 'classic';
    } finally {
      await this.#admin.run((channel) => channel.deleteQueue(queue));
    }
  }

  async #renew(): Promise<void> {
    const admin = this.#admin;
    const { queues } = this.#declarations;
    const nowMs = this.#parts.clock.wall();
    if ((await admin.stateOf(this.#names.root)) === 'missing')
      return this.#parts.onRefusal(
        `cannot be checked further: the check's queues are gone from the server. They expire when mqlab is suspended for ${this.#leaseMs / 1000} s`,
      );
    for (const [name, leased] of [...queues]) {
      const usedAtMs = this.#usedAtMs.get(leased);
      // Its declaration may still be on its way.
      if (usedAtMs === undefined) this.#usedAtMs.set(leased, nowMs);
      if (usedAtMs === undefined || !leased.isRenewed) continue;
      // This renews a classic queue.
      const state = await admin.stateOf(name);
      if (state === 'missing' && queues.get(name) === leased) queues.delete(name);
      if (typeof state === 'string' || !leased.isQuorum) continue;
      const isDue = nowMs - usedAtMs > (QUORUM_LEASES * this.#leaseMs) / 2;
      if (isDue && state.consumerCount === 0) await admin.browse(name, () => 'stop');
      if (isDue || state.consumerCount > 0) this.#usedAtMs.set(leased, nowMs);
    }
    this.#renewedAtMs = nowMs;
  }
}

function send(channel: ConfirmChannel, request: Known): Promise<unknown> {
  if (request.name === 'exchange.declare')
    return channel.assertExchange(request.exchange, request.type, { ...request, arguments: tableOf(request.table) });
  if (request.name !== 'queue.bind') throw new Error(`Unexpected request ${request.name}`);
  return channel.bindQueue(request.queue, request.exchange, request.routingKey, tableOf(request.table));
}
