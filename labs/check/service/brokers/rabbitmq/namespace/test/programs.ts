// Generated AMQP programs. They use few names, so that they collide with each other and with another application's.
import { type ConfirmChannel, connect, type Message } from 'amqplib';
import fc from 'fast-check';

export const QUEUES = ['orders', 'audit', 'dead', 'live', `long-${'é'.repeat(125)}`];
export const EXCHANGES = ['shop', 'events', 'legacy', 'unrouted', 'dlx'];
const queue = fc.oneof({ weight: 9, arbitrary: fc.constantFrom(...QUEUES) }, fc.constantFrom('', 'amq.mine'));
const exchange = fc.oneof(
  { weight: 3, arbitrary: fc.constantFrom(...EXCHANGES) },
  fc.constantFrom('', '', 'amq.topic', 'amq.fanout'),
);
const key = fc.constantFrom(...QUEUES, 'created', 'order.created', '#', '');
const keys = fc.array(key, { minLength: 1, maxLength: 2 });
const rarely = fc.constantFrom(false, false, false, true);
const optional = <T>(shape: { [K in keyof T]: fc.Arbitrary<T[K]> }) =>
  fc.record(shape, { requiredKeys: [], noNullPrototype: true });
const call = (name: string, ...args: fc.Arbitrary<unknown>[]) => fc.tuple(fc.constant(name), ...args);

/** The name of a method of amqplib's channel, or of `run`, and its arguments. */
export type Step = readonly [string, ...unknown[]];

/** @param isTimed Adds what makes the outcome depend on timing. */
export function programs(isTimed: boolean): fc.Arbitrary<Step[]> {
  const table = optional({
    'x-dead-letter-exchange': exchange,
    ...(isTimed && {
      'x-dead-letter-routing-key': key,
      'x-message-ttl': fc.constantFrom(0, 5),
      'x-max-length': fc.constant(1),
      'x-queue-type': fc.constantFrom('classic', 'classic', 'classic', 'quorum', 'stream'),
    }),
  });
  const lifetime = isTimed ? optional({ exclusive: rarely, autoDelete: rarely }) : fc.constant({});
  const declareQueue = fc.tuple(queue, lifetime, table).map(([name, flags, table]) => [
    'assertQueue',
    name,
    // Nothing else would delete a queue with a generated name.
    { ...flags, ...(name === '' && !isTimed && { exclusive: true }), arguments: table },
  ]);
  const declareExchange = call(
    'assertExchange',
    exchange,
    fc.constantFrom('direct', 'topic', 'fanout', 'fanout'),
    optional({
      alternateExchange: isTimed ? exchange : fc.constantFrom(...EXCHANGES),
      ...(isTimed && { autoDelete: rarely }),
    }),
  );
  const bind = call('bindQueue', queue, exchange, key);
  const options = optional({ CC: keys, BCC: keys, ...(isTimed && { expiration: fc.constant('0') }) });
  const step = fc.oneof(
    { weight: 8, arbitrary: call('send', exchange, key, options) },
    { weight: 3, arbitrary: call('take', queue, fc.constantFrom('ack', 'reject', 'reject', 'auto')) },
    { weight: 2, arbitrary: bind },
    declareQueue,
    declareExchange,
    call('unbindQueue', queue, exchange, key),
    call('bindExchange', fc.constantFrom('events', 'dlx'), fc.constantFrom('shop', 'legacy', 'amq.topic'), key),
    call('unbindExchange', exchange, exchange, key),
    call('purgeQueue', queue),
    call('deleteQueue', queue),
    call('deleteExchange', exchange),
    call('checkQueue', queue),
    call('checkExchange', exchange),
    ...(isTimed ? [call('drain', queue), call('deleteExchange', exchange, fc.constant({ ifUnused: true }))] : []),
  );
  const some = (each: fc.Arbitrary<unknown>, minLength: number, maxLength: number) =>
    fc.array(each, { minLength, maxLength, size: 'max' });
  return fc
    .tuple(some(declareQueue, 0, 6), some(declareExchange, 0, 6), some(bind, 0, 6), some(step, 1, 25))
    .map((parts) => parts.flat() as Step[]);
}

/** Runs the steps, on a new channel after each error. Returns what the program has seen. */
export async function run(url: string, steps: readonly Step[], afterEach = async () => {}): Promise<unknown[]> {
  const connection = (await connect(url, { noDelay: true })).on('error', () => {});
  const closed = new Promise((resolve) => connection.on('close', resolve));
  const seen: unknown[] = [];
  let channel: ConfirmChannel | undefined;
  for (const [at, [name, ...args]] of steps.entries()) {
    if (channel === undefined) {
      channel = await connection.createConfirmChannel();
      channel.on('error', () => {}).on('close', () => (channel = undefined));
      channel.on('return', ({ fields }: Message) => seen.push(['returned', fields.exchange, fields.routingKey]));
    }
    const own = { send, take, drain }[name] as ((...args: unknown[]) => Promise<unknown>) | undefined;
    const method = (channel as never as Record<string, (...args: unknown[]) => Promise<unknown>>)[name]!;
    const result = await (own ? own(channel, ...args, at) : method.apply(channel, args)).catch(() => 'error');
    seen.push([name, JSON.parse(JSON.stringify(result ?? null).replace(/amq\.gen-[\w-]+/g, 'generated'))]);
    await afterEach();
  }
  // amqplib's promise stays pending if the connection breaks meanwhile.
  await Promise.race([connection.close(), closed]);
  return seen;
}

async function send(channel: ConfirmChannel, exchange: string, key: string, options: object, at: number) {
  channel.publish(exchange, key, Buffer.from(`step ${at}`), { ...options, mandatory: true });
  await channel.waitForConfirms();
}

async function take(channel: ConfirmChannel, queue: string, how: string) {
  const message = await channel.get(queue, { noAck: how === 'auto' });
  if (message === false) return 'empty';
  if (how === 'ack') channel.ack(message);
  if (how === 'reject') channel.reject(message, false);
  // The queue has sent its dead letter on when it responds to this.
  await channel.checkQueue(queue);
  const { 'x-death': deaths, ...headers } = message.properties.headers ?? {};
  const { exchange, routingKey } = message.fields;
  return [`${message.content}`, exchange, routingKey, headers, deaths?.map(({ time, ...death }) => death)];
}

function drain(channel: ConfirmChannel, queue: string) {
  return channel.consume(queue, () => {}, { noAck: true });
}
