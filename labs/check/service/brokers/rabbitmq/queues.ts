/**
 * Follows each copy of a message through the queues. The proxies report what they see, and the topology says where
 * RabbitMQ routes a dead letter. `audit.ts` reports the copies that left a queue without a frame.
 *
 * Invariant: a copy is ready, with a consumer, or gone. Only the event that is noted for it changes that.
 */
import { queueNamed, RABBITMQ } from '../../broker-terms.ts';
import type { Records } from '../../judge/history.ts';
import type { Acknowledgement, Departure } from '../../phrases/parts.ts';
import type { Consumption, Placed } from '../../rig/consumption.ts';
import type { Conversation } from '../../rig/conversation.ts';
import type { Instance } from '../../rig/instance.ts';
import type { Message } from '../../rig/messages.ts';
import { laneOf, type Place } from '../../rig/place.ts';
import type { Route, Topology } from './topology.ts';

export interface Envelope extends Route {
  /** The body and the properties in which an id can occur. */
  readonly text: string;
  readonly body: string;
  /** Its own TTL. */
  readonly ttlMs: number | undefined;
  readonly isPersistent: boolean;
}

/** A message that has several ids is one copy for each. */
export interface Copy extends Place {
  readonly message: Message;
  readonly queue: string;
  readonly envelope: Envelope;
  readonly storedAtMs: number;
  isReady: boolean;
  /** When it last became ready. The exchange of the delayed message plugin makes this a time in the future. */
  readyAtMs: number;
  /** When RabbitMQ first reported its queue as empty since then. */
  missedAtMs?: number | undefined;
  deliveries: number;
  holder?: Holder;
}

/** These are RabbitMQ's decision, which the service has configured. The message needs no other excuse. */
const LIMITS: readonly Departure[] = ['expired', 'delivery-limit', 'overflow'];
/** Since RabbitMQ 4.0. */
export const DEFAULT_DELIVERY_LIMIT = 20;

export class Queues implements Consumption {
  readonly inputs = new Set<string>();
  readonly pipeline = new Set<string>();
  /** By destination, what the service has published and what RabbitMQ has dead-lettered, in order. */
  readonly outputs = new Map<string, Set<Envelope>>();
  /** The names of the queues that the service has consumed. */
  readonly consumed = new Set<string>();
  /** A dead letter had no declared route, and was taken to reach the queue that the user has named. */
  hasAssumedPolicy = false;
  readonly #open = new Map<string, Set<Copy>>();
  readonly #roles = new Map<string, 'retry' | 'dead-letter'>();
  /** That of the server. A negative one is no limit. */
  defaultDeliveryLimit = DEFAULT_DELIVERY_LIMIT;
  /** The queues that have redelivered a valid message beyond `DEFAULT_DELIVERY_LIMIT`, with no dead-letter queue for it. */
  readonly droppingAtDefaultLimit = new Set<string>();
  readonly #conversation: Conversation;
  readonly #topology: Topology;
  readonly #policyQueue: string | undefined;
  #count = 0;

  /** @param policyQueue Gets the dead letters for which the service has declared no route. */
  constructor(conversation: Conversation, topology: Topology, policyQueue?: string) {
    this.#conversation = conversation;
    this.#topology = topology;
    this.#policyQueue = policyQueue;
  }

  get isAllCommitted(): boolean {
    return [...this.pipeline].every((each) => !this.#open.get(each)?.size);
  }

  isCaughtUp(): boolean {
    return [...this.pipeline].every((each) => !this.copiesIn(each).some(({ isReady }) => isReady));
  }

  isPast(place: Place): boolean {
    return !this.#open.get(place.topic)?.has(place as Copy);
  }

  duePlaces({ places }: Placed): Place[] {
    return places.filter(({ topic }) => this.pipeline.has(topic));
  }

  roleOf(destination: string): 'retry' | 'dead-letter' | undefined {
    return this.#roles.get(destination);
  }

  /** Those that are not gone, in one destination or in all. */
  copiesIn(destination?: string): Copy[] {
    const sets = destination === undefined ? [...this.#open.values()] : [this.#open.get(destination) ?? []];
    return sets.flatMap((copies) => [...copies]);
  }

  addInput(queue: string): void {
    for (const set of [this.inputs, this.pipeline]) set.add(queueNamed(queue));
  }

  place(message: Message, queue: string, envelope: Envelope, destination = queueNamed(queue)): Copy {
    const readyAtMs = this.#conversation.now() + (Number(envelope.headers['x-delay']) || 0);
    const place = { topic: destination, partition: 0, offset: this.#count++ };
    const copy = { ...place, message, queue, envelope, storedAtMs: readyAtMs, isReady: true, readyAtMs, deliveries: 0 };
    this.#open.set(destination, (this.#open.get(destination) ?? new Set()).add(copy));
    message.places.push(copy);
    return copy;
  }

  /** Stores a message that the service has published, or that RabbitMQ has dead-lettered for it. */
  store(
    messages: readonly Message[],
    [destination, queue]: readonly [string, string],
    envelope: Envelope,
    by: Holder | undefined,
  ): Copy[] {
    const conversation = this.#conversation;
    conversation.traits.producedTopics.add(destination);
    this.outputs.set(destination, (this.outputs.get(destination) ?? new Set()).add(envelope));
    if (this.#leadsBack(queue, envelope)) {
      this.#roles.set(destination, 'retry');
      conversation.traits.fetchedTopics.add(destination);
    }
    return messages.map((message) => {
      conversation.onProduce(by ?? UNKNOWN, destination, message);
      message.forwardedTo.add(destination);
      return this.place(message, queue, envelope, destination);
    });
  }

  /**
   * Stores a message that alternate exchanges have routed to `queues`. In a queue that it would not usually reach, and
   * that the service does not consume, it is a dead letter: kept, but without its effect.
   */
  divert(
    messages: readonly Message[],
    usual: readonly (readonly [destination: string, queue: string])[],
    queues: readonly string[],
    envelope: Envelope,
    by: Holder,
  ): Copy[] {
    const isMissed = usual.some(([, queue]) => !queues.includes(queue));
    return queues.flatMap((queue) => {
      const destination = queueNamed(queue);
      if (!this.consumed.has(queue) && !usual.some((each) => each[1] === queue)) {
        if (!this.outputs.has(destination)) this.#roles.set(destination, 'dead-letter');
        // The queue may also be an ordinary output, for other routing keys.
        for (const each of isMissed ? messages : [])
          Object.assign(each, { deadLetter: destination, hasFailedCall: true });
      }
      return this.store(messages, [destination, queue], envelope, by);
    });
  }

  /** Takes back what RabbitMQ has not stored after all. */
  withdraw(envelope: Envelope, copies: readonly Copy[]): void {
    for (const envelopes of this.outputs.values()) envelopes.delete(envelope);
    for (const copy of copies) {
      const { places } = copy.message;
      this.forget(copy);
      if (places.includes(copy)) places.splice(places.indexOf(copy), 1);
    }
  }

  deliver(message: Message, queue: string, envelope: Envelope, holder: Holder): Copy {
    const ready = (): Copy[] => (message.places as Copy[]).filter((each) => each.isReady && !this.isPast(each));
    const own = (): Copy | undefined => ready().find((each) => each.queue === queue);
    const waiting = own() ?? ready().find((each) => this.#topology.reach([each.queue], each.envelope).has(queue));
    if (waiting !== undefined && waiting.queue !== queue) this.remove([waiting], 'expired');
    const copy = own() ?? this.place(message, queue, envelope);
    if (copy.deliveries > DEFAULT_DELIVERY_LIMIT && !message.isPoison && this.#policyQueue === undefined) {
      const route = this.#topology.deadLetterRoute(queue, envelope);
      if (route === undefined || this.#topology.route(route).length === 0) this.droppingAtDefaultLimit.add(queue);
    }
    return Object.assign(copy, { isReady: false, missedAtMs: undefined, deliveries: copy.deliveries + 1, holder });
  }

  acknowledge(copies: readonly Copy[], by: Acknowledgement, { name }: Holder): void {
    const conversation = this.#conversation;
    if (copies.length === 0) return;
    conversation.commitAtMs = conversation.now();
    for (const copy of copies) {
      copy.message.declaredAtMs ??= conversation.commitAtMs;
      this.forget(copy);
    }
    for (const records of this.recordsOf(copies)) conversation.note(name, { type: 'acknowledged', ...records, by });
    if (by === 'reject') for (const copy of copies) this.#deadLetter(copy, 'rejected');
  }

  /** @param by Undefined if its channel has closed. */
  requeue(copies: readonly Copy[], by?: Holder): void {
    const open = copies.filter((each) => !this.isPast(each));
    for (const copy of open) Object.assign(copy, { isReady: true, readyAtMs: this.#conversation.now() });
    this.#noteMoved(open, by === undefined ? 'unacknowledged' : 'requeued', [], by?.name);
  }

  /** Records that RabbitMQ has removed copies which no consumer has settled. */
  remove(copies: readonly Copy[], reason: Departure): void {
    for (const copy of copies) this.forget(copy);
    const mayHavePolicy = reason === 'removed' && this.#policyQueue !== undefined;
    if (LIMITS.includes(reason) || mayHavePolicy) for (const copy of copies) this.#deadLetter(copy, reason);
    else this.#noteMoved(copies, reason, []);
  }

  deleteQueue(queue: string): void {
    this.remove(this.copiesIn(queueNamed(queue)), 'deleted');
    this.#topology.deleteQueue(queue);
  }

  /** Why RabbitMQ may have removed a copy, according to the declarations. */
  reasonFor(copy: Copy): Departure | undefined {
    const table = this.#topology.queues.get(copy.queue)?.table ?? {};
    const limit =
      table['x-queue-type'] === 'quorum' ? Number(table['x-delivery-limit'] ?? this.defaultDeliveryLimit) : -1;
    if (limit >= 0 && copy.deliveries >= limit) return 'delivery-limit';
    if (this.#conversation.now() - copy.storedAtMs >= this.#ttlMsOf(copy.queue, copy.envelope)) return 'expired';
    return 'x-max-length' in table || 'x-max-length-bytes' in table ? 'overflow' : undefined;
  }

  forget(copy: Copy): void {
    this.#open.get(copy.topic)?.delete(copy);
  }

  /** One entry for each destination, with the messages of the current run. */
  recordsOf(copies: readonly Copy[]): Records[] {
    const current = copies.filter(({ message }) => this.#conversation.batch.has(message));
    return [...new Set(current.map(({ topic }) => topic))].map((topic) => ({
      ...laneOf({ topic, partition: 0 }),
      records: current.flatMap((each) => (each.topic === topic ? { id: each.message.id, position: each.offset } : [])),
    }));
  }

  #deadLetter(copy: Copy, reason: Departure): void {
    const { message, queue, envelope, holder } = copy;
    const route = this.#topology.deadLetterRoute(queue, envelope);
    const routed = route === undefined ? [] : this.#topology.route(route);
    const queues = routed.length > 0 ? routed : [this.#policyQueue ?? []].flat();
    const next = { ...envelope, ...route, ttlMs: undefined };
    this.#noteMoved([copy], route !== undefined && queues.length === 0 ? 'no-dead-letter-route' : reason, queues);
    if (routed.length < queues.length) this.hasAssumedPolicy = true;
    if (reason !== 'rejected' && this.roleOf(copy.topic) !== 'retry') message.hasFailedCall = true;
    for (const each of queues) {
      const destination = queueNamed(each);
      // A message that returns for a retry is not an output.
      if (this.pipeline.has(destination)) this.place(message, each, next);
      else {
        if (!this.consumed.has(each)) this.#roles.set(destination, this.roleOf(destination) ?? 'dead-letter');
        for (const moved of this.store([message], [destination, each], next, holder)) Object.assign(moved, { holder });
      }
    }
  }

  #ttlMsOf(queue: string, { ttlMs = Infinity }: Envelope): number {
    return Math.min(ttlMs, Number(this.#topology.queues.get(queue)?.table['x-message-ttl'] ?? Infinity));
  }

  /** Whether the queue returns a message to the service when its TTL is over. */
  #leadsBack(queue: string, envelope: Envelope): boolean {
    const hasTtl = Number.isFinite(this.#ttlMsOf(queue, envelope));
    const reached = hasTtl && !this.consumed.has(queue) ? this.#topology.reach([queue], envelope) : [];
    return [...reached].some((each) => this.consumed.has(each));
  }

  #noteMoved(copies: readonly Copy[], reason: Departure, queues: readonly string[], process: string = RABBITMQ): void {
    for (const records of this.recordsOf(copies))
      this.#conversation.note(process, { type: 'moved', ...records, reason, to: queues.map(queueNamed) });
  }
}

/** Stands for the consumer of a copy that was never delivered. */
const UNKNOWN: Holder = { name: RABBITMQ, service: '', isAlive: false, isSignaled: false };

type Holder = Pick<Instance, 'name' | 'service' | 'isAlive' | 'isSignaled'>;
