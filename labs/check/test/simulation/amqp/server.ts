/**
 * Serves the queues in AMQP 0-9-1, so that the real proxy reads the frames and injects its faults.
 *
 * It leaves out the responses that the proxy only passes on, such as those of the handshake.
 */
import { tableOf } from '../../../service/brokers/rabbitmq/fields.ts';
import { type Command, CommandReader, methodFrame, PROTOCOL_HEADER } from '../../../service/brokers/rabbitmq/frames.ts';
import type { Known, MethodOf } from '../../../service/brokers/rabbitmq/methods.ts';
import { REPLY } from '../../../service/brokers/rabbitmq/replies.ts';
import type { Clock } from '../../../service/clock.ts';
import type { Socket } from '../../../service/network.ts';
import { CHANNEL, contentFrames } from './content.ts';
import type { Queues, Stored, Subscriber } from './queues.ts';

export class ServerConnection {
  readonly #socket: Socket;
  readonly #queues: Queues;
  /** By consumer tag. */
  readonly #subscribers = new Map<string, Subscriber>();
  /** By delivery tag. */
  readonly #unsettled = new Map<number, Stored>();
  #deliveries = 0;
  #prefetch = Infinity;
  /** Undefined without confirms. */
  #published: number | undefined;
  #isChannelOpen = true;
  readonly #clock: Clock;
  #isHeard = true;

  constructor(socket: Socket, queues: Queues, clock: Clock) {
    this.#clock = clock;
    const reader = new CommandReader();
    this.#socket = socket;
    this.#queues = queues;
    socket.on('error', () => {}).on('close', () => this.#closeChannel());
    socket.on('data', (chunk: Buffer) => {
      this.#isHeard = true;
      if (!chunk.equals(PROTOCOL_HEADER)) for (const command of reader.read(chunk)) this.#onCommand(command);
    });
  }

  #onCommand({ method, content }: Command): void {
    const queues = this.#queues;
    if (method?.name === 'connection.close') {
      this.#closeChannel();
      return this.#write(methodFrame(0, { name: 'connection.close-ok' }));
    }
    switch (this.#isChannelOpen && method?.name) {
      case 'connection.tune-ok':
        return this.#expectHeartbeats(1000 * (method as MethodOf<'connection.tune-ok'>).heartbeat);
      case 'queue.declare': {
        const { queue, durable: isDurable, table } = method as MethodOf<'queue.declare'>;
        queues.topology.queues.set(queue, {
          isDurable,
          isExclusive: false,
          isAutoDelete: false,
          table: tableOf(table),
        });
        return this.#send({ name: 'queue.declare-ok', queue, messageCount: 0, consumerCount: 0 });
      }
      case 'exchange.declare': {
        const { exchange, type, table } = method as MethodOf<'exchange.declare'>;
        queues.topology.exchanges.set(exchange, { type, table: tableOf(table) });
        return this.#send({ name: 'exchange.declare-ok' });
      }
      case 'queue.bind': {
        const { exchange, routingKey, queue } = method as MethodOf<'queue.bind'>;
        queues.topology.bind({ exchange, routingKey, table: {}, to: queue });
        return this.#send({ name: 'queue.bind-ok' });
      }
      case 'basic.qos':
        this.#prefetch = (method as MethodOf<'basic.qos'>).prefetchCount || Infinity;
        return;
      case 'confirm.select':
        this.#published = 0;
        return;
      case 'basic.publish': {
        const { exchange, routingKey, mandatory } = method as MethodOf<'basic.publish'>;
        const message = { exchange, routingKey, body: content!.body, ...content!.properties };
        const returned = { name: 'basic.return', code: REPLY.noRoute, text: 'NO_ROUTE', exchange, routingKey } as const;
        if (!queues.publish(message) && mandatory) this.#write(contentFrames(returned, message));
        if (this.#published !== undefined)
          this.#send({ name: 'basic.ack', deliveryTag: ++this.#published, multiple: false });
        return;
      }
      case 'basic.consume':
        return this.#consume(method as MethodOf<'basic.consume'>);
      case 'basic.cancel': {
        const { consumerTag } = method as MethodOf<'basic.cancel'>;
        queues.subscribers.delete(this.#subscribers.get(consumerTag)!);
        return this.#send({ name: 'basic.cancel-ok', consumerTag });
      }
      case 'basic.ack':
      case 'basic.reject':
        return this.#settle(method as MethodOf<'basic.ack' | 'basic.reject'>);
      default:
    }
  }

  /** As RabbitMQ, it looks once per timeout, and closes the socket if it has heard nothing twice in a row. */
  #expectHeartbeats(timeoutMs: number, silences = 0): void {
    if (silences === 2) return void this.#socket.destroy();
    if (timeoutMs === 0 || !this.#socket.writable) return;
    this.#isHeard = false;
    this.#clock.after(timeoutMs, () => this.#expectHeartbeats(timeoutMs, this.#isHeard ? 0 : silences + 1));
  }

  #consume({ queue, consumerTag, noAck, exclusive: isExclusive }: MethodOf<'basic.consume'>): void {
    if (!this.#queues.topology.queues.has(queue)) return this.#fail(REPLY.notFound, `NOT_FOUND - no queue '${queue}'`);
    if ([...this.#queues.subscribers].some((each) => each.queue === queue && (isExclusive || each.isExclusive)))
      return this.#fail(REPLY.accessRefused, `ACCESS_REFUSED - queue '${queue}' in vhost '/' in exclusive use`);
    const prefetch = this.#prefetch;
    const deliver = (message: Stored): void => {
      const { exchange, routingKey, isRedelivered: redelivered } = message;
      const deliveryTag = ++this.#deliveries;
      const method = { name: 'basic.deliver', consumerTag, deliveryTag, redelivered, exchange, routingKey } as const;
      if (!noAck) this.#unsettled.set(deliveryTag, message);
      this.#write(contentFrames(method, message));
    };
    this.#subscribers.set(consumerTag, { queue, isExclusive, deliver, hasRoom: () => this.#unsettled.size < prefetch });
    this.#queues.subscribers.add(this.#subscribers.get(consumerTag)!);
    this.#send({ name: 'basic.consume-ok', consumerTag });
    this.#queues.dispatch();
  }

  #settle(method: MethodOf<'basic.ack' | 'basic.reject'>): void {
    const { deliveryTag } = method;
    const message = this.#unsettled.get(deliveryTag);
    if (message === undefined)
      return this.#fail(REPLY.preconditionFailed, `PRECONDITION_FAILED - unknown delivery tag ${deliveryTag}`);
    this.#unsettled.delete(deliveryTag);
    if (method.name === 'basic.ack') {
      for (const tag of method.multiple ? this.#unsettled.keys() : [])
        if (tag < deliveryTag) this.#unsettled.delete(tag);
    } else if (method.requeue) this.#queues.requeue([message]);
    else this.#queues.deadLetter(message);
    this.#queues.dispatch();
  }

  #fail(code: number, text: string): void {
    this.#send({ name: 'channel.close', code, text, classId: 0, methodId: 0 });
    this.#closeChannel();
  }

  #closeChannel(): void {
    const unsettled = [...this.#unsettled.values()];
    this.#isChannelOpen = false;
    this.#unsettled.clear();
    for (const subscriber of this.#subscribers.values()) this.#queues.subscribers.delete(subscriber);
    this.#queues.requeue(unsettled);
  }

  #send(method: Known): void {
    this.#write(methodFrame(CHANNEL, method));
  }

  #write(bytes: Buffer): void {
    if (this.#socket.writable) this.#socket.write(bytes);
  }
}
