/** A script's connection to RabbitMQ, with one channel. It does not recover: after an error, a script opens another. */
import { type Command, CommandReader, methodFrame, PROTOCOL_HEADER } from '../../../service/brokers/rabbitmq/frames.ts';
import type { Known } from '../../../service/brokers/rabbitmq/methods.ts';
import type { Socket } from '../../../service/network.ts';
import type { Process } from '../process.ts';
import { CHANNEL, contentFrames, tableFor } from './content.ts';

const NOTHING = Buffer.alloc(0);
const HEARTBEAT = Buffer.from([8, 0, 0, 0, 0, 0, 0, 0xce]);
const CAPABILITIES = Buffer.from('\x0ccapabilitiesF\0\0\0\x19\x16consumer_cancel_notifyt\x01', 'latin1');

export class AmqpError extends Error {
  /** `nack` and `return` concern one message. The others end the channel or its consumer. */
  readonly kind: 'connection' | 'channel' | 'cancel' | 'nack' | 'return';

  constructor(kind: AmqpError['kind'], message: string) {
    super(message);
    this.kind = kind;
  }
}

export interface ChannelOptions {
  /** The heartbeat timeout. Default: none. */
  readonly heartbeatSeconds?: number;
  /** It sends heartbeats only inside `poll`, as a client without a thread for its connection does. */
  readonly isBlocking?: boolean;
  /** Default: true. Without confirms, `publish` resolves at once. */
  readonly confirms?: boolean;
}

export interface QueueOptions {
  /** Default: true. */
  readonly isDurable?: boolean;
  /** It is declared too. */
  readonly deadLetterQueue?: string;
}

export interface Delivery {
  readonly value: string;
  readonly deliveryTag: number;
  readonly isRedelivered: boolean;
}

interface Unconfirmed extends PromiseWithResolvers<void> {
  readonly value: string;
}

export class Channel {
  readonly #process: Process;
  readonly #socket: Socket;
  readonly #hasConfirms: boolean;
  readonly #requests: PromiseWithResolvers<void>[] = [];
  readonly #unconfirmed = new Map<number, Unconfirmed>();
  readonly #deliveries: Delivery[] = [];
  #published = 0;
  #error: AmqpError | undefined;
  #isCancelled = false;
  #isPolling = false;
  #wake = (): void => {};

  constructor(process: Process, { confirms = true, heartbeatSeconds: heartbeat = 0, isBlocking }: ChannelOptions) {
    const reader = new CommandReader();
    this.#process = process;
    this.#hasConfirms = confirms;
    this.#socket = process.connect(process.env.AMQP_URL!);
    this.#socket.on('close', () => this.#fail('connection', 'Connection closed'));
    this.#socket.on('data', (chunk: Buffer) => {
      for (const command of reader.read(chunk)) this.#onCommand(command);
    });
    const login = { table: CAPABILITIES, mechanism: 'PLAIN', response: NOTHING, locale: 'en_US' };
    this.#socket.write(PROTOCOL_HEADER);
    this.#send({ name: 'connection.start-ok', ...login }, 0);
    this.#send({ name: 'connection.tune-ok', channelMax: 0, frameMax: 0, heartbeat }, 0);
    this.#send({ name: 'connection.open', vhost: '/', capabilities: '', insist: false }, 0);
    this.#send({ name: 'channel.open' });
    if (confirms) this.#send({ name: 'confirm.select' });
    if (heartbeat > 0) void this.#sendHeartbeats(500 * heartbeat, isBlocking === true);
  }

  async declare(queue: string, { isDurable: durable = true, deadLetterQueue }: QueueOptions = {}): Promise<void> {
    if (deadLetterQueue !== undefined) await this.declare(deadLetterQueue);
    const route = { 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': deadLetterQueue };
    const table = deadLetterQueue === undefined ? NOTHING : tableFor(route);
    const flags = { passive: false, exclusive: false, autoDelete: false, nowait: false };
    await this.#request({ name: 'queue.declare', ticket: 0, queue, durable, ...flags, table });
  }

  /** Declares a fanout exchange, and the queue that is bound to it. */
  async declareExchange(exchange: string, { queue = '', alternate = '' } = {}): Promise<void> {
    const table = alternate === '' ? NOTHING : tableFor({ 'alternate-exchange': alternate });
    const flags = { passive: false, durable: true, autoDelete: false, internal: false, nowait: false };
    await this.#request({ name: 'exchange.declare', ticket: 0, exchange, type: 'fanout', ...flags, table });
    if (queue === '') return;
    await this.declare(queue);
    const route = { exchange, routingKey: '' };
    await this.#request({ name: 'queue.bind', ticket: 0, queue, ...route, nowait: false, table: NOTHING });
  }

  async consume(queue: string, { prefetch = 10, noAck = false, exclusive = false } = {}): Promise<void> {
    const flags = { noLocal: false, noAck, exclusive, nowait: false };
    const table = NOTHING;
    this.#send({ name: 'basic.qos', prefetchSize: 0, prefetchCount: prefetch, global: false });
    this.#isCancelled = false;
    return this.#request({ name: 'basic.consume', ticket: 0, queue, consumerTag: queue, ...flags, table });
  }

  /** Returns what has been delivered, or nothing after `waitMs`. @throws AmqpError */
  async poll(waitMs = 500): Promise<Delivery[]> {
    if (this.#deliveries.length === 0 && this.#error === undefined && !this.#isCancelled) {
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#wake = resolve;
      this.#isPolling = true;
      await promise.finally(this.#process.after(waitMs, resolve));
      this.#isPolling = false;
    }
    if (this.#error !== undefined) throw this.#error;
    if (this.#isCancelled) throw new AmqpError('cancel', 'The consumer was cancelled');
    return this.#deliveries.splice(0);
  }

  /** @throws AmqpError if the channel is known to be closed. */
  ack({ deliveryTag }: Delivery, multiple = false): void {
    this.#send({ name: 'basic.ack', deliveryTag, multiple });
  }

  reject({ deliveryTag }: Delivery, requeue = false): void {
    this.#send({ name: 'basic.reject', deliveryTag, requeue });
  }

  /** Resolves with the confirm. @throws AmqpError */
  async publish(
    queue: string,
    value: string,
    { isPersistent = true, mandatory = true, exchange = '' } = {},
  ): Promise<void> {
    if (this.#error !== undefined) throw this.#error;
    const route = { exchange, routingKey: queue };
    const message = { ...route, body: Buffer.from(value), headers: {}, messageId: '', isPersistent };
    this.#socket.write(
      contentFrames({ name: 'basic.publish', ticket: 0, ...route, mandatory, immediate: false }, message),
    );
    if (!this.#hasConfirms) return;
    const unconfirmed = { value, ...Promise.withResolvers<void>() };
    this.#unconfirmed.set(++this.#published, unconfirmed);
    await unconfirmed.promise;
  }

  /** What has been sent still arrives. */
  close(): void {
    this.#socket.destroy();
  }

  async #sendHeartbeats(intervalMs: number, isBlocking: boolean): Promise<void> {
    while (await this.#process.sleep(intervalMs).then(() => this.#socket.writable))
      if (this.#isPolling || !isBlocking) this.#socket.write(HEARTBEAT);
  }

  #send(method: Known, channel = CHANNEL): void {
    if (this.#error !== undefined) throw this.#error;
    this.#socket.write(methodFrame(channel, method));
  }

  async #request(method: Known): Promise<void> {
    this.#send(method);
    this.#requests.push(Promise.withResolvers());
    await this.#requests.at(-1)!.promise;
  }

  #onCommand({ method, content }: Command): void {
    const value = String(content?.body);
    switch (method?.name) {
      case 'exchange.declare-ok':
      case 'queue.declare-ok':
      case 'queue.bind-ok':
      case 'basic.consume-ok':
        return this.#requests.shift()?.resolve();
      case 'basic.deliver':
        this.#deliveries.push({ value, deliveryTag: method.deliveryTag, isRedelivered: method.redelivered });
        return this.#wake();
      case 'basic.cancel':
        this.#isCancelled = true;
        return this.#wake();
      case 'basic.return':
        return [...this.#unconfirmed.values()]
          .find((each) => each.value === value)
          ?.reject(new AmqpError('return', method.text));
      case 'basic.ack':
      case 'basic.nack': {
        const unconfirmed = this.#unconfirmed.get(method.deliveryTag);
        this.#unconfirmed.delete(method.deliveryTag);
        return method.name === 'basic.ack'
          ? unconfirmed?.resolve()
          : unconfirmed?.reject(new AmqpError('nack', 'Nack'));
      }
      case 'channel.close':
      case 'connection.close':
        return this.#fail(method.name === 'channel.close' ? 'channel' : 'connection', method.text);
      default:
    }
  }

  #fail(kind: AmqpError['kind'], text: string): void {
    this.#error ??= new AmqpError(kind, text);
    for (const { reject } of [...this.#requests.splice(0), ...this.#unconfirmed.values()]) reject(this.#error);
    this.#unconfirmed.clear();
    this.#wake();
  }
}
