/**
 * Translates one connection between the service's names and those on the server.
 *
 * Invariants:
 * - A request reaches the server only if a case below allows it. One with a name is encoded again from its translation.
 * - No message goes to the server's default exchange, so a routing key, `CC` and `BCC` cannot name another queue.
 * - The service gets the response to a declaration only when the requests that were added to it have succeeded.
 */
import { type Command, methodFrame, withHeader } from '../frames.ts';
import { changeProperties, type MethodOf } from '../methods.ts';
import { Refusal } from '../refusal.ts';
import { type Declaration, type Declarations, DURABLE_QUEUE, generatedName, type Plan } from './declarations.ts';
import { type Names, renameDeaths } from './names.ts';

/** Direct reply-to depends on the server's default exchange, so an exclusive queue takes its place. */
const REPLY_TO = 'amq.rabbitmq.reply-to';
const AWAITED_MAX = 100_000;
const DECLARATION_OK = /^(queue|exchange)\..*-ok$/;

/** Gets a response, and returns the frames for the service. */
type Awaited = (command: Command) => readonly Buffer[];

interface Channel {
  /** An empty name stands for it. */
  lastQueue: string;
  replyQueue: string;
  /** One for each declaration that has no response yet. RabbitMQ responds in order. */
  readonly awaited: Awaited[];
}

export class Translator {
  readonly #names: Names;
  readonly #declarations: Declarations;
  readonly #channels = new Map<number, Channel>();

  constructor(names: Names, declarations: Declarations) {
    this.#names = names;
    this.#declarations = declarations;
  }

  /** @throws Refusal */
  toServer(command: Command): readonly Buffer[] {
    const { method, channel: number, frames } = command;
    const { onServer } = this.#names;
    switch (method?.name) {
      case 'channel.open':
        this.#channels.delete(number);
        return frames;
      // These concern only the connection, its channels, and what was delivered on them.
      case undefined:
      case 'connection.start-ok':
      case 'connection.tune-ok':
      case 'connection.open':
      case 'connection.close':
      case 'connection.close-ok':
      case 'channel.flow':
      case 'channel.flow-ok':
      case 'channel.close':
      case 'channel.close-ok':
      case 'access.request':
      case 'basic.qos':
      case 'basic.cancel':
      case 'basic.cancel-ok':
      case 'basic.ack':
      case 'basic.nack':
      case 'basic.reject':
      case 'basic.recover':
      case 'basic.recover-async':
      case 'confirm.select':
      case 'tx.select':
      case 'tx.commit':
      case 'tx.rollback':
        return frames;
      case 'basic.publish': {
        const { replyQueue } = this.#channel(number);
        const headers = (table: Buffer): Buffer => renameDeaths(table, onServer);
        const replyTo = (queue: string): string => (queue === REPLY_TO ? replyQueue : queue);
        return withHeader(command, { ...method, exchange: onServer(method.exchange) }, (payload) =>
          changeProperties(payload, replyQueue === REPLY_TO ? { headers } : { headers, replyTo }),
        );
      }
      case 'basic.consume':
      case 'basic.get':
        return this.#subscribe(number, method);
      case 'queue.declare':
        return this.#declareQueue(number, method);
      case 'queue.bind':
      case 'queue.unbind':
      case 'queue.purge':
      case 'queue.delete':
      case 'exchange.declare':
      case 'exchange.delete':
      case 'exchange.bind':
      case 'exchange.unbind':
        return this.#run(number, this.#declarations.planOf(this.#withQueue(number, method)), responseTo(method));
      default:
        throw new Refusal(
          `sent the AMQP method ${idOf(frames[0]!)}, which mqlab does not know to be harmless to your server. Use --broker rabbitmq`,
        );
    }
  }

  toService(command: Command): readonly Buffer[] {
    const { method, channel: number, frames } = command;
    const { inService } = this.#names;
    if (DECLARATION_OK.test(method?.name ?? '')) return this.#channel(number).awaited.shift()?.(command) ?? [];
    switch (method?.name) {
      case 'basic.deliver':
      case 'basic.get-ok':
      case 'basic.return':
        return withHeader(command, { ...method, exchange: inService(method.exchange) }, (payload) =>
          changeProperties(payload, { headers: (table) => renameDeaths(table, inService) }),
        );
      case 'channel.close':
      case 'connection.close':
        return [methodFrame(number, { ...method, text: inService(method.text) })];
      default:
        return frames;
    }
  }

  /** Returns the frames of a plan. @param reply Gets the response to its main request. */
  #run(number: number, { before = [], main, after = [], onDone }: Plan, reply: Awaited): Buffer[] {
    const { awaited } = this.#channel(number);
    if (awaited.length > AWAITED_MAX) throw new Refusal(`has sent ${AWAITED_MAX} requests that got no response`);
    const requests = [...before, main, ...after];
    let response: Command;
    for (const [at, request] of requests.entries())
      awaited.push((command) => {
        if (request === main) response = command;
        if (at < requests.length - 1) return [];
        onDone?.();
        return reply(response);
      });
    return requests.map((each) => methodFrame(number, each));
  }

  #declareQueue(number: number, request: MethodOf<'queue.declare'>): Buffer[] {
    const isGenerated = request.queue === '' && !request.passive;
    const channel = this.#channel(number);
    const queue = isGenerated ? generatedName('amq.gen-') : request.queue || channel.lastQueue;
    channel.lastQueue = queue;
    // A client declares the pseudo-queue to learn whether the server has direct reply-to.
    const plan: Plan =
      queue === REPLY_TO
        ? { main: { ...DURABLE_QUEUE, queue: this.#names.root, passive: true } }
        : this.#declarations[isGenerated ? 'createQueue' : 'planOf']({ ...request, queue });
    return this.#run(number, plan, ({ method }) =>
      request.nowait ? [] : [methodFrame(number, { ...(method as MethodOf<'queue.declare-ok'>), queue })],
    );
  }

  #subscribe(number: number, request: MethodOf<'basic.consume' | 'basic.get'>): Buffer[] {
    const channel = this.#channel(number);
    const to = (queue: string): Buffer => methodFrame(number, { ...request, queue: this.#names.onServer(queue) });
    if (request.queue !== REPLY_TO || request.name === 'basic.get') return [to(request.queue || channel.lastQueue)];
    const queue = generatedName(`${REPLY_TO}.`);
    channel.replyQueue = queue;
    const plan = this.#declarations.createQueue({ ...DURABLE_QUEUE, queue, exclusive: true, autoDelete: true });
    return [...this.#run(number, plan, () => []), to(queue)];
  }

  #withQueue(number: number, request: Declaration): Declaration {
    if (!('queue' in request) || request.queue !== '') return request;
    const queue = this.#channel(number).lastQueue;
    // With an empty queue, an empty routing key also stands for its name.
    return { ...request, queue, ...('routingKey' in request && request.routingKey === '' && { routingKey: queue }) };
  }

  #channel(number: number): Channel {
    const channel = this.#channels.get(number) ?? { lastQueue: '', replyQueue: REPLY_TO, awaited: [] };
    this.#channels.set(number, channel);
    return channel;
  }
}

function responseTo(request: Declaration): Awaited {
  return ({ frames }) => ('nowait' in request && request.nowait ? [] : frames);
}

/** The class id and the method id. */
function idOf(frame: Buffer): string {
  return `${frame.readUInt16BE(7)}.${frame.readUInt16BE(9)}`;
}
