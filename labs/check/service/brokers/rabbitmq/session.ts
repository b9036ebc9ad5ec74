/** One channel of the service. It records the declarations, and hands messages to its publisher and its consumer. */
import { queueNamed } from '../../broker-terms.ts';
import type { Channel } from './channel.ts';
import { Consumer } from './consumer.ts';
import { tableOf } from './fields.ts';
import { type Command, methodFrame } from './frames.ts';
import type { Method, MethodOf } from './methods.ts';
import { Publisher } from './publisher.ts';
import { nodeDownText, REPLY } from './replies.ts';

/** No channel gets this many deliveries, so RabbitMQ closes one that acknowledges it. */
const UNKNOWN_TAG = 2 ** 52;
const TRACKED = /^(exchange\.|queue\.|basic\.(consume|get)$)/;
const REQUESTS_MAX = 1000;
const [BASIC, PUBLISH] = [60, 40];

type Wiring = Omit<Channel, 'isOpen' | 'transaction' | 'fail'> & {
  /** Whether the client has said that it understands a `basic.cancel` from the broker. */
  readonly notifiesCancel: boolean;
  onExclusiveQueue(name: string): void;
};

export class Session {
  readonly consumer: Consumer;
  readonly #publisher: Publisher;
  readonly #channel: Channel & Wiring;
  /** The requests that take effect with their response. */
  readonly #requests: Method[] = [];
  /** An empty name stands for it. */
  #lastQueue = '';
  #injected: Pick<MethodOf<'channel.close'>, 'code' | 'text'> | undefined;

  constructor(wiring: Wiring) {
    this.#channel = { ...wiring, isOpen: true, transaction: undefined, fail: (code, text) => this.fail(code, text) };
    this.consumer = new Consumer(this.#channel);
    this.#publisher = new Publisher(this.#channel);
  }

  /** A real error makes RabbitMQ run the closing handshake and requeue the deliveries. */
  fail(code: number, text: string): void {
    const channel = this.#channel;
    if (!channel.isOpen) return;
    this.#injected = { code, text };
    channel.isOpen = false;
    channel.toServer([methodFrame(channel.number, { name: 'basic.ack', deliveryTag: UNKNOWN_TAG, multiple: false })]);
  }

  close(): void {
    this.#channel.isOpen = false;
    this.consumer.onClose();
  }

  /** Returns false if the instance ended while the request was held. @throws Refusal */
  async fromClient(command: Command, given: Method): Promise<boolean> {
    const channel = this.#channel;
    const isShort = 'queue' in given && given.queue === '' && given.name !== 'queue.declare';
    const isDeclaration = given.name === 'queue.declare' || given.name === 'exchange.declare';
    const completed = isDeclaration ? channel.host.defaults.complete(given) : undefined;
    const method = completed ?? (isShort ? { ...given, queue: this.#lastQueue } : given);
    switch (method.name) {
      case 'basic.publish':
        return this.#publisher.publish(command, method);
      case 'basic.ack':
      case 'basic.nack':
      case 'basic.reject':
        return this.consumer.settle(command, method);
      case 'basic.recover':
      case 'basic.recover-async':
        this.consumer.requeueAll();
        break;
      case 'basic.cancel':
        if (method.nowait) this.consumer.onCancelled(method.consumerTag);
        break;
      case 'basic.qos':
        channel.conversation.traits.prefetch = Math.max(channel.conversation.traits.prefetch, method.prefetchCount);
        break;
      case 'confirm.select':
        this.#publisher.selectConfirms();
        break;
      case 'tx.select':
        channel.transaction ??= [];
        break;
      case 'tx.commit':
        if (channel.isOpen) for (const work of channel.transaction?.splice(0) ?? []) work();
        break;
      case 'tx.rollback':
        channel.transaction?.splice(0);
        this.consumer.onRollback();
        this.#publisher.onTransactionEnd(false);
        break;
      case 'channel.close':
        this.close();
        break;
      default:
        if (!TRACKED.test(method.name) || !channel.isOpen) break;
        if (this.#failsAtQueue(method)) return true;
        await channel.host.admit(method);
        if ('nowait' in method && method.nowait) this.#apply(method, method);
        else if (this.#requests.push(method) > REQUESTS_MAX) this.#requests.shift();
    }
    channel.toServer(completed && completed !== given ? [methodFrame(channel.number, completed)] : command.frames);
    return true;
  }

  fromServer(command: Command, method: Method): void {
    const channel = this.#channel;
    const request = this.#takeRequestOf(method);
    if (request !== undefined) this.#apply(request, method);
    switch (method.name) {
      case 'basic.deliver':
      case 'basic.get-ok':
        return this.consumer.onDelivery(command, method, request?.name === 'basic.get' ? request : undefined);
      case 'basic.ack':
      case 'basic.nack':
        return this.#publisher.onConfirm(method);
      case 'basic.return':
        this.#publisher.onReturn(command, method);
        break;
      case 'tx.commit-ok':
        this.#publisher.onTransactionEnd(true);
        break;
      case 'basic.cancel':
      case 'basic.cancel-ok': {
        if (!this.consumer.onCancelled(method.consumerTag)) break;
        const cancel = { name: 'basic.cancel', consumerTag: method.consumerTag, nowait: true } as const;
        return channel.toClient(channel.notifiesCancel ? [methodFrame(channel.number, cancel)] : []);
      }
      case 'channel.close':
        return this.#onError(method);
      default:
    }
    channel.toClient(command.frames);
  }

  /** A durable queue is unavailable while its node is down. Returns whether a fault has closed the channel for that. */
  #failsAtQueue(method: Method): boolean {
    if (method.name !== 'queue.declare' && method.name !== 'basic.consume') return false;
    const { host, conversation, instance } = this.#channel;
    const queue = host.topology.queues.get(method.queue);
    if (!queue?.isDurable || queue.isExclusive) return false;
    const call = { instance, channel: method.name, label: '', shape: method.queue, points: new Map() };
    if (conversation.call({ ...call, protocol: 'amqp', errors: { error: 'NOT_FOUND' } }) === 'pass') return false;
    this.fail(REPLY.notFound, nodeDownText(method.queue));
    return true;
  }

  #takeRequestOf({ name }: Method): Method | undefined {
    const wanted = /^(.+)-(ok|empty)$/.exec(name)?.[1];
    const at = this.#requests.findIndex((each) => each.name === wanted);
    return at < 0 ? undefined : this.#requests.splice(at, 1)[0];
  }

  #onError(method: MethodOf<'channel.close'>): void {
    const channel = this.#channel;
    const { host, conversation, instance } = channel;
    const { text, classId, methodId } = method;
    const isInjected = this.#injected !== undefined && text.includes(String(UNKNOWN_TAG));
    if (!isInjected) {
      host.lastError = text;
      // A passive declaration at the start is a question, and this is its answer.
      if (this.#requests.every((each) => !('passive' in each && each.passive)))
        conversation.noteFault(instance.name, 'channel error', { type: 'channel-closed', text });
    }
    if (classId === BASIC && methodId === PUBLISH) this.#publisher.onError(text);
    const shown = isInjected ? { ...method, ...this.#injected, classId: 0, methodId: 0 } : method;
    channel.toClient([methodFrame(channel.number, shown)]);
    this.close();
  }

  #apply(request: Method, response: Method): void {
    const channel = this.#channel;
    const { topology, queues } = channel.host;
    const table = 'table' in request ? tableOf(request.table) : {};
    switch (request.name) {
      case 'exchange.declare':
        if (!request.passive) topology.exchanges.set(request.exchange, { type: request.type, table });
        break;
      case 'queue.declare': {
        const { passive, durable: isDurable, exclusive: isExclusive, autoDelete: isAutoDelete } = request;
        this.#lastQueue = 'queue' in response ? response.queue : request.queue;
        if (passive) break;
        topology.queues.set(this.#lastQueue, { isDurable, isExclusive, isAutoDelete, table });
        if (isExclusive) channel.onExclusiveQueue(this.#lastQueue);
        break;
      }
      case 'exchange.bind':
      case 'queue.bind':
      case 'queue.unbind': {
        const to = 'queue' in request ? { to: request.queue } : { to: request.destination, isToExchange: true };
        const binding = { exchange: request.exchange, routingKey: request.routingKey, table, ...to };
        topology[request.name === 'queue.unbind' ? 'unbind' : 'bind'](binding);
        channel.onConsumers();
        break;
      }
      case 'queue.purge': {
        const ready = queues.copiesIn(queueNamed(request.queue)).filter(({ isReady }) => isReady);
        queues.remove(ready, 'purged');
        break;
      }
      case 'queue.delete':
        queues.remove(queues.copiesIn(queueNamed(request.queue)), 'purged');
        topology.deleteQueue(request.queue);
        break;
      case 'basic.consume':
      case 'basic.get':
        this.consumer.onSubscribed(request, 'consumerTag' in response ? response.consumerTag : undefined);
        break;
      default:
    }
  }
}
