/**
 * Queues in memory, with acknowledgements, prefetch limits and dead-letter exchanges. Routing is that of the proxy's
 * own model.
 *
 * Invariant: a message is either ready in its queue, or held by one consumer. A requeued one returns to its old place.
 */
import { type Route, Topology } from '../../../service/brokers/rabbitmq/topology.ts';
import type { BrokerState } from '../state.ts';

export interface Publication extends Route {
  readonly body: Buffer;
  readonly messageId: string;
  readonly isPersistent: boolean;
}

export interface Stored extends Publication {
  readonly queue: string;
  readonly sequence: number;
  readonly isRedelivered: boolean;
}

export interface Subscriber {
  readonly queue: string;
  readonly isExclusive: boolean;
  hasRoom(): boolean;
  deliver(message: Stored): void;
}

export class Queues implements BrokerState {
  readonly topology = new Topology();
  /** The one that has waited longest comes first. */
  readonly subscribers = new Set<Subscriber>();
  readonly #ready = new Map<string, Stored[]>();
  readonly #written: Stored[] = [];
  readonly #purged: Stored[] = [];
  #sequence = 0;

  written(queue: string): string[] {
    return bodiesIn(queue, this.#written);
  }

  unconsumed(queue: string): string[] {
    return bodiesIn(queue, [...this.readyIn(queue), ...this.#purged]);
  }

  readyIn(queue: string): Stored[] {
    return this.#ready.get(queue) ?? this.#ready.set(queue, []).get(queue)!;
  }

  /** Returns whether a queue has the message. */
  publish(message: Publication): boolean {
    const queues = this.topology.route(message);
    for (const queue of queues) {
      const stored = { ...message, queue, sequence: ++this.#sequence, isRedelivered: false };
      this.readyIn(queue).push(stored);
      this.#written.push(stored);
    }
    this.dispatch();
    return queues.length > 0;
  }

  requeue(messages: readonly Stored[]): void {
    for (const message of messages.toReversed()) {
      const ready = this.readyIn(message.queue);
      const at = ready.findIndex(({ sequence }) => sequence > message.sequence);
      ready.splice(at < 0 ? ready.length : at, 0, { ...message, isRedelivered: true });
    }
    this.dispatch();
  }

  deadLetter(message: Stored): void {
    const route = this.topology.deadLetterRoute(message.queue, message);
    if (route !== undefined) this.publish({ ...message, ...route });
  }

  purge(queue: string): void {
    this.#purged.push(...this.readyIn(queue).splice(0));
  }

  delete(queue: string): void {
    this.topology.deleteQueue(queue);
    this.#ready.delete(queue);
  }

  /** Keeps the persistent messages of the durable queues. */
  restart(): void {
    for (const [name, { isDurable }] of this.topology.queues) {
      const kept = this.readyIn(name).filter(({ isPersistent }) => isPersistent);
      if (isDurable) this.#ready.set(name, kept);
      else this.delete(name);
    }
  }

  dispatch(): void {
    // A subscriber that gets a message moves to the end of the set, where the loop meets it again.
    for (const subscriber of this.subscribers) {
      const message = subscriber.hasRoom() ? this.readyIn(subscriber.queue).shift() : undefined;
      if (message === undefined) continue;
      this.subscribers.delete(subscriber);
      this.subscribers.add(subscriber);
      subscriber.deliver(message);
    }
  }
}

function bodiesIn(queue: string, messages: readonly Stored[]): string[] {
  return messages.filter((each) => each.queue === queue).map(({ body }) => String(body));
}
