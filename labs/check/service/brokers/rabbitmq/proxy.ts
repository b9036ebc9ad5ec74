/** The port at which one instance reaches RabbitMQ, and the faults that act on all of its connections. */

import { queueNamed, RABBITMQ } from '../../broker-terms.ts';
import type { Listener, Socket } from '../../network.ts';
import { ACK_TIMEOUT } from '../../rig/action.ts';
import type { Timer } from '../../rig/instance.ts';
import { laneOf } from '../../rig/place.ts';
import type { Client } from './channel.ts';
import { Link } from './link.ts';
import { REPLY } from './replies.ts';
import type { Session } from './session.ts';

const CONNECTIONS_MAX = 1000;
/** A client gives up after two heartbeat timeouts. Its next heartbeat fails within one, so a long second one is left out. */
const SECOND_HEARTBEAT_ENDS_MS_MAX = 60_000;

interface ProxyParts extends Omit<Client, 'onConsumers'> {
  /** What makes the instance ready: a consumer on an input, on any queue, or something else than a consumer. */
  readonly readiness: 'input' | 'any' | 'none';
}

export class AmqpProxy {
  readonly #parts: ProxyParts;
  readonly #links = new Set<Link>();
  /** Also those of links that have ended, until the service closes them. */
  readonly #sockets = new Set<Socket>();
  /** One for each connection that was reset, until the instance tries to open another. */
  readonly timers: Timer[] = [];
  #acceptedAtMs = 0;
  #server!: Listener;

  private constructor(parts: ProxyParts) {
    this.#parts = parts;
  }

  static async open(parts: ProxyParts): Promise<AmqpProxy> {
    const proxy = new AmqpProxy(parts);
    proxy.#server = await parts.host.network.listen((each) => proxy.accept(each), { connectionsMax: CONNECTIONS_MAX });
    return proxy;
  }

  get port(): number {
    return this.#server.port;
  }

  /** The queues that the instance consumes, apart from those for control traffic. */
  get queues(): string[] {
    return [...new Set(this.#sessions.flatMap(({ consumer }) => consumer.queues))].filter(
      (queue) => !this.#parts.host.isControl(queue),
    );
  }

  /** See `Session.lastHeardAtMs`. */
  get heardAtMs(): number | undefined {
    const times = [...this.#links].flatMap((each) => (each.needsHeartbeats ? each.heardAtMs : []));
    return times.length === 0 ? undefined : Math.min(...times);
  }

  get #sessions(): Session[] {
    return [...this.#links].flatMap(({ sessions }) => [...sessions.values()]);
  }

  disconnect(): void {
    for (const link of this.#links) link.reset();
  }

  /** Returns whether the instance had a connection. */
  forceClose(): boolean {
    for (const link of this.#links) link.force();
    return this.#links.size > 0;
  }

  /** Closes the channels that consume, as the delivery acknowledgement timeout does. Returns whether there was one. */
  timeOutChannels(): boolean {
    const consuming = this.#sessions.filter(({ consumer }) => consumer.queues.length > 0);
    for (const session of consuming) session.fail(REPLY.preconditionFailed, ACK_TIMEOUT);
    return consuming.length > 0;
  }

  /** Returns whether there was a consumer. */
  cancelConsumers(): boolean {
    return this.#sessions.filter(({ consumer }) => consumer.cancel()).length > 0;
  }

  setBlocked(isBlocked: boolean): void {
    for (const link of this.#links) link.setBlocked(isBlocked);
  }

  /** Resolves when RabbitMQ has removed the consumers, and requeued their messages. */
  async close(): Promise<void> {
    this.#server.close();
    const links = [...this.#links];
    this.disconnect();
    for (const socket of this.#sockets) socket.destroy();
    await Promise.all(links.map(({ ended }) => ended));
  }

  accept(socket: Socket): void {
    socket.allowHalfOpen = false;
    const { host, conversation, instance } = this.#parts;
    const isDown = conversation.outageOf(RABBITMQ, instance) !== undefined;
    const isAwaited = isDown || this.timers.length > 0;
    if (!isAwaited || !conversation.strays.isBystander(socket, instance)) {
      conversation.noteFailure(RABBITMQ, instance);
      this.timers.shift();
      this.#acceptedAtMs = conversation.now();
    }
    if (isDown || host.rejection !== null) return void socket.on('error', () => {}).resetAndDestroy();
    const link = new Link(socket, { host, conversation, instance, onConsumers: () => this.#onConsumers() });
    this.#links.add(link);
    this.#sockets.add(socket.on('close', () => this.#sockets.delete(socket)));
    void link.ended.then(() => this.#onEnded(link));
  }

  #onEnded(link: Link): void {
    const { resetAtMs, heartbeatMs: ms } = link;
    this.#links.delete(link);
    if (resetAtMs === undefined || ms === 0 || this.#acceptedAtMs > resetAtMs) return;
    const endsAtMs = resetAtMs + Math.max(ms, Math.min(2 * ms, SECOND_HEARTBEAT_ENDS_MS_MAX));
    this.timers.push({ name: 'heartbeat timeout', ms, endsAtMs });
  }

  #onConsumers(): void {
    const { host, conversation, instance, readiness } = this.#parts;
    const { queues } = this;
    const hasInput = queues.filter((queue) => host.isInput(queue)).length > 0;
    const { traits } = conversation;
    for (const { needsHeartbeats, heartbeatMs } of this.#links)
      if (needsHeartbeats) traits.heartbeatMs = Math.min(traits.heartbeatMs || Infinity, heartbeatMs);
    instance.positions.clear();
    for (const queue of queues) instance.positions.set(laneOf({ topic: queueNamed(queue), partition: 0 }).lane, 0);
    if (readiness === 'none' || queues.length === 0) return;
    if (readiness === 'input' && !hasInput && host.queues.inputs.size > 0) return;
    for (const services of [traits.consumers, traits.members]) services.add(instance.service);
    conversation.ready(instance);
  }
}
