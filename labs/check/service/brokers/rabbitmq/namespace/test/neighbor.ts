// Another application on the same virtual host. It has messages in its queues, a consumer, and traffic on each route.
import { type ChannelModel, type ConfirmChannel, connect } from 'amqplib';
import { expect } from 'vitest';

/** They apply to whatever a check creates, and lead to this application's queues. */
export const policiesFor = (vhost: string) => [
  { vhost, name: 'dead', pattern: '.*', 'apply-to': 'queues', definition: { 'dead-letter-exchange': 'dlx' } },
  { vhost, name: 'rest', pattern: '.*', 'apply-to': 'exchanges', definition: { 'alternate-exchange': 'unrouted' } },
];

const EXCHANGES = { shop: 'direct', events: 'topic', legacy: 'topic', unrouted: 'fanout', dlx: 'fanout' };
const BINDINGS = [
  ['orders', 'shop', 'created'],
  ['audit', 'events', '#'],
  ['audit', 'amq.topic', '#'],
  ['live', 'amq.fanout', ''],
  ['dead', 'unrouted', ''],
  ['dead', 'dlx', ''],
] as const;
/** The exchange, the routing key, and the queues that get the message. */
const ROUTES = [
  ['shop', 'created', ['orders', 'audit']],
  ['', 'orders', ['orders']],
  ['events', 'order.created', ['audit']],
  ['legacy', 'ping', ['dead']],
  ['amq.topic', 'created', ['audit']],
  ['amq.fanout', '', ['live']],
  ['dlx', '', ['dead']],
] as const;
const STORED = ['orders', 'audit', 'dead'] as const;

export class Neighbor {
  readonly #connection: ChannelModel;
  readonly #channel: ConfirmChannel;
  #expected = lists();
  #received = lists();
  #count = 0;

  private constructor(connection: ChannelModel, channel: ConfirmChannel) {
    this.#connection = connection;
    this.#channel = channel;
  }

  static async start(url: string): Promise<Neighbor> {
    const connection = await connect(url, { noDelay: true });
    const channel = await connection.createConfirmChannel();
    const neighbor = new Neighbor(connection, channel);
    for (const [name, type] of Object.entries(EXCHANGES)) await channel.assertExchange(name, type);
    for (const name of [...STORED, 'live']) await channel.assertQueue(name);
    for (const [queue, exchange, key] of BINDINGS) await channel.bindQueue(queue, exchange, key);
    await channel.bindExchange('events', 'shop', 'created');
    await channel.consume('live', (each) => neighbor.#received.live.push(`${each?.content}`), { noAck: true });
    await neighbor.#publishOnEachRoute();
    return neighbor;
  }

  readonly publish = async (): Promise<void> => {
    const [exchange, key, queues] = ROUTES[this.#count % ROUTES.length]!;
    const text = `foreign ${this.#count++}`;
    for (const queue of queues) this.#expected[queue].push(text);
    this.#channel.publish(exchange, key, Buffer.from(text));
    await this.#channel.waitForConfirms();
  };

  /** Each queue has exactly this application's messages, in order, and none was delivered before. */
  async expectUnharmed(): Promise<void> {
    await this.#publishOnEachRoute();
    for (const queue of STORED) {
      const next = () => this.#channel.get(queue, { noAck: true });
      for (let each = await next(); each !== false; each = await next())
        this.#received[queue].push(`${each.content}${each.fields.redelivered ? ' again' : ''}`);
    }
    const [expected, received] = [this.#expected, this.#received];
    [this.#expected, this.#received] = [lists(), lists()];
    await this.#publishOnEachRoute();
    expect(received).toEqual(expected);
  }

  close(): Promise<void> {
    return this.#connection.close();
  }

  async #publishOnEachRoute(): Promise<void> {
    for (const _ of ROUTES) await this.publish();
    // The queue has sent its deliveries when it responds to this.
    await this.#channel.checkQueue('live');
  }
}

function lists(): Record<'orders' | 'audit' | 'dead' | 'live', string[]> {
  return { orders: [], audit: [], dead: [], live: [] };
}
