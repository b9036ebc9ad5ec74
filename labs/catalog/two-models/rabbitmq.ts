/**
 * Sends the same messages through RabbitMQ: one queue with three workers, a fanout exchange with a queue per service,
 * and a stream.
 *
 * Invariant: it uses a temporary node on loopback. As for Kafka, a late consumer counts the remaining messages.
 */

import { open } from '@mqlab/bench/internal/peers/rabbitmq/amqp-driver.ts';
import { startRabbitmq } from '@mqlab/bench/internal/peers/rabbitmq/server.ts';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { MESSAGES } from './simulate.ts';

const RABBIT_WAYS = ['queue', 'fanout', 'stream'] as const;
export type RabbitWay = (typeof RABBIT_WAYS)[number];

export interface RabbitShown {
  /** The number of messages that each of the three consumers received. */
  readonly got: readonly number[];
  /** The number that a late consumer finds. */
  readonly later: number;
}

const WORK_MS = 40;
const TAKE_MS_MAX = 20_000;
const LATER_MS = 1_000;
const READERS = [0, 1, 2] as const;
type Connection = Awaited<ReturnType<typeof open>>['connection'];

export async function showRabbitmq(): Promise<Readonly<Record<RabbitWay, RabbitShown>>> {
  const dataDir = scratchDirectory('two-models');
  const server = await startRabbitmq(dataDir);
  try {
    const { connection } = await open(server.address);
    const shown = {
      queue: await showQueue(connection),
      fanout: await showFanout(connection),
      stream: await showStream(connection),
    };
    await connection.close();
    return shown;
  } finally {
    await server.stop();
    removeScratch(dataDir);
  }
}

async function showQueue(connection: Connection): Promise<RabbitShown> {
  const channel = await connection.createConfirmChannel();
  await channel.assertQueue('orders', { durable: true });
  const readers = await Promise.all(READERS.map(() => read(connection, 'orders')));
  for (let at = 1; at <= MESSAGES; at++) channel.sendToQueue('orders', Buffer.from(`${at}`), { persistent: true });
  await channel.waitForConfirms();
  await until(() => sum(readers) === MESSAGES);
  return { got: readers.map(({ count }) => count), later: await findLater(connection, 'orders') };
}

async function showFanout(connection: Connection): Promise<RabbitShown> {
  const channel = await connection.createConfirmChannel();
  await channel.assertExchange('shop', 'fanout', { durable: true });
  const bind = async (queue: string): Promise<void> => {
    await channel.assertQueue(queue, { durable: true });
    await channel.bindQueue(queue, 'shop', '');
  };
  for (const reader of READERS) await bind(`service-${reader}`);
  const readers = await Promise.all(READERS.map((reader) => read(connection, `service-${reader}`)));
  for (let at = 1; at <= MESSAGES; at++) channel.publish('shop', '', Buffer.from(`${at}`), { persistent: true });
  await channel.waitForConfirms();
  await until(() => sum(readers) === READERS.length * MESSAGES);
  await bind('newcomer');
  return { got: readers.map(({ count }) => count), later: await findLater(connection, 'newcomer') };
}

async function showStream(connection: Connection): Promise<RabbitShown> {
  const channel = await connection.createConfirmChannel();
  await channel.assertQueue('log', { durable: true, arguments: { 'x-queue-type': 'stream' } });
  const readers = await Promise.all(READERS.map(() => read(connection, 'log', FROM_FIRST)));
  for (let at = 1; at <= MESSAGES; at++) channel.sendToQueue('log', Buffer.from(`${at}`), { persistent: true });
  await channel.waitForConfirms();
  await until(() => sum(readers) === READERS.length * MESSAGES);
  return { got: readers.map(({ count }) => count), later: await findLater(connection, 'log', FROM_FIRST) };
}

const FROM_FIRST = { 'x-stream-offset': 'first' };

interface Reader {
  count: number;
}

/** Reads one message at a time, and acknowledges it after processing. */
async function read(
  connection: Connection,
  queue: string,
  given: Readonly<Record<string, string>> = {},
): Promise<Reader> {
  const channel = await connection.createChannel();
  await channel.prefetch(1);
  const reader: Reader = { count: 0 };
  const take = async (message: Parameters<Parameters<typeof channel.consume>[1]>[0]): Promise<void> => {
    if (message === null) return;
    await pause(WORK_MS);
    reader.count++;
    channel.ack(message);
  };
  await channel.consume(queue, (message) => void take(message), { arguments: given });
  return reader;
}

async function findLater(connection: Connection, queue: string, given?: Record<string, string>): Promise<number> {
  const later = await read(connection, queue, given);
  await pause(LATER_MS);
  return later.count;
}

async function until(isDone: () => boolean): Promise<void> {
  const deadline = performance.now() + TAKE_MS_MAX;
  while (!isDone()) {
    if (performance.now() > deadline) throw new Error(`RabbitMQ did not deliver everything in ${TAKE_MS_MAX} ms`);
    await pause(20);
  }
}

const sum = (readers: readonly Reader[]): number => readers.reduce((all, { count }) => all + count, 0);
const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
