/**
 * Keeps a service from running the user's tasks, if one of its stores is also a task queue.
 *
 * - A store with queues of its own has a guard, which rejects a request that could take a waiting task.
 * - In a table, a worker and an outbox relay claim rows alike, but only the relay uses mqlab's broker. So a claim waits
 *   until the service has connected to that. A producer may connect only after its first claim, and does not wait.
 *
 * Invariant: neither rule needs the store's reader, so no option about effects turns it off.
 */
import type { ProtocolName, Request } from '../protocols/protocol.ts';
import { type Dependency, parseDependency } from '../stores/address.ts';
import type { ServerStore } from '../stores/definition.ts';
import { SERVERS } from '../stores/list.ts';
import { loginOf } from '../stores/login.ts';
import type { QueueContext, QueueGuard } from '../stores/queue-guard.ts';
import type { StoreTarget } from '../stores/state.ts';
import type { Conversation } from './conversation.ts';
import type { Settings } from './setup.ts';

const POLL_MS = 20;
const SCOPE = 'mqlab cannot check a worker that takes its tasks from a store';

interface Stores {
  readonly targets: readonly StoreTarget[];
  mayHaveData(tables: readonly string[]): boolean;
  onGap(subject: string, reason: string): void;
}

export class TaskQueues {
  readonly #settings: Settings;
  readonly #conversation: Conversation;
  readonly #stores: Stores;
  /** By dependency. */
  readonly #guards = new Map<string, QueueGuard | Promise<QueueGuard>>();
  readonly #added = new Map<string, Dependency>();
  #polled: string | undefined;
  #hasBegun = false;
  #isClosed = false;

  constructor(settings: Settings, conversation: Conversation, stores: Stores) {
    this.#settings = settings;
    this.#conversation = conversation;
    this.#stores = stores;
  }

  /** Why a service has not connected to the broker, if it looks for its work elsewhere. */
  get explanation(): string | undefined {
    return (
      this.#polled &&
      `asks ${this.#polled} for tasks, and has not connected to ${this.#conversation.broker}. mqlab gave it none. ${SCOPE}. ` +
        'If the service also uses the broker, it must connect to it without waiting for a task.'
    );
  }

  /** Lists the existing queues. A dependency without a scheme follows at its first request. */
  async open(): Promise<void> {
    for (const { name, product } of this.#settings.dependencies) {
      const server = SERVERS.find((each) => each.name === product);
      if (server?.openQueueGuard) await this.#guardOf(name, server);
    }
  }

  /** Also guards a store that is not a dependency, from its first request on. */
  add(name: string, store: Dependency): void {
    this.#added.set(name, store);
  }

  /** Call it when the service is up. The first delivery has the same effect. */
  begin(): void {
    this.#hasBegun = true;
  }

  /** As in `Guard`. */
  check(name: string, request: Request, protocol: ProtocolName): Promise<string | undefined> | undefined {
    const server = SERVERS.find((each) => each.protocol.name === protocol);
    if (protocol === 'tls' && this.#guards.has(name)) this.#contextFor(name).onGap('its requests are encrypted');
    if (this.#isClosed && server?.openQueueGuard) return Promise.resolve('The check has ended.');
    if (server?.openQueueGuard) {
      const guard = this.#guardOf(name, server);
      const found = guard instanceof Promise ? guard.then((each) => each.check(request)) : guard.check(request);
      return found?.then((queue) =>
        queue === undefined ? undefined : refusalOf(name, this.#conversation.mask(queue)),
      );
    }
    const isConnected = (): boolean => this.#isUnderWay() || this.#conversation.traits.apis.size > 0;
    if (isConnected() || this.#settings.send !== undefined || !server?.claimsTask?.(request)) return undefined;
    if (!this.#stores.mayHaveData(request.targets)) return undefined;
    this.#polled ??= name;
    return this.#until(isConnected, Infinity).then(() => undefined);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const guard of this.#guards.values()) (await guard).close();
  }

  #isUnderWay(): boolean {
    return this.#hasBegun || this.#conversation.deliveryAtMs > 0;
  }

  #guardOf(name: string, server: ServerStore): QueueGuard | Promise<QueueGuard> {
    if (!this.#guards.has(name)) {
      const { text = '', env = {} } = this.#stores.targets.find((each) => each.name === name) ?? {};
      const dependency = this.#added.get(name) ?? parseDependency(name, text);
      const opening = server.openQueueGuard!(
        loginOf(dependency, dependency.address, server, env),
        this.#contextFor(name),
      );
      this.#guards.set(
        name,
        opening.then((guard) => this.#guards.set(name, guard).get(name)!),
      );
    }
    return this.#guards.get(name)!;
  }

  #contextFor(name: string): QueueContext {
    const { seed, reset } = this.#settings;
    const named = [seed, reset].flatMap((each) => (typeof each === 'string' ? each.split(/[\s"';]+/) : []));
    return {
      hasBegun: () => this.#isUnderWay(),
      untilBegun: (ms) => this.#until(() => this.#isUnderWay(), ms),
      hasId: (text) => this.#conversation.messages.find(text).length > 0,
      isTestData: (queue) => this.#isUnderWay() && named.includes(queue),
      onPoll: () => void (this.#polled ??= name),
      onGap: (reason) => this.#stores.onGap(`A task queue in ${name}`, reason),
    };
  }

  async #until(holds: () => boolean, ms: number): Promise<void> {
    const conversation = this.#conversation;
    const endMs = conversation.now() + ms;
    while (!this.#isClosed && !holds() && conversation.now() < endMs) await conversation.clock.sleep(POLL_MS);
    if (this.#isClosed) throw new Error('the check has ended');
  }
}

function refusalOf(dependency: string, queue: string): string {
  return (
    `The service uses ${dependency} as a task queue, and ${queue} has entries that are not from this check. ` +
    `mqlab did not forward the request that could take them. ${SCOPE}. ` +
    'If the service also uses a broker, give it an empty database.'
  );
}
