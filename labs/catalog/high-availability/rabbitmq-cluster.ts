/**
 * A queue on a three-node RabbitMQ cluster. As the client guides advise, the publisher fails over to another node and
 * resends unconfirmed messages.
 *
 * With `mandatory`, an unroutable message is returned before its confirm, and is resent. Without it, the message is
 * confirmed and lost.
 */
import { open } from '@mqlab/bench/internal/peers/rabbitmq/amqp-driver.ts';
import type { RabbitmqCluster } from '@mqlab/bench/internal/peers/rabbitmq/cluster.ts';
import { sleep } from '@mqlab/core/ports/clock.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { type Cluster, RETRY_MS } from './outage.ts';

export type QueueKind = 'classic' | 'quorum';
type Connection = Awaited<ReturnType<typeof open>>['connection'];
type Channel = Awaited<ReturnType<Connection['createConfirmChannel']>>;

const QUEUE = 'orders';
/**
 * A channel that is opened during an election can keep waiting for the dead leader. The writer opens a new channel
 * after this long without an acknowledgement, so the outage is that of the queue and not of one channel.
 */
const CONFIRM_TIMEOUT_MS = 250;
const READ_MS = 2_000;
const READ_MS_MAX = 60_000;

interface Waiting {
  readonly value: string;
  readonly confirmed: () => void;
}

export async function openRabbitmq(
  cluster: RabbitmqCluster,
  kind: QueueKind,
  mandatory: boolean,
): Promise<Cluster & { close(): Promise<void> }> {
  const { clock } = realPorts();
  const waiting = new Map<string, Waiting>();
  const returned = new Set<string>();
  let channel: Channel | null = null;
  let connection: Connection | null = null;
  let node = 0;
  let isClosed = false;
  let progressAt = clock.monotonic();

  const publish = ({ value, confirmed }: Waiting): void => {
    if (channel === null) return;
    const options = { persistent: true, mandatory, messageId: value };
    channel.sendToQueue(QUEUE, Buffer.from(value), options, (error) => {
      if (error !== null && error !== undefined) return again(value);
      // The return arrives before the confirm.
      if (returned.delete(value)) {
        progressAt = clock.monotonic();
        return again(value);
      }
      waiting.delete(value);
      progressAt = clock.monotonic();
      confirmed();
    });
  };
  const again = (value: string): void => {
    clock.setTimer(RETRY_MS, () => {
      const one = waiting.get(value);
      if (one !== undefined) publish(one);
    });
  };
  const openChannel = async (on: Connection): Promise<void> => {
    const next = await on.createConfirmChannel();
    next.on('error', () => {});
    next.on('close', () => {
      if (channel === next) channel = null;
    });
    next.on('return', ({ properties }) => void returned.add(String(properties.messageId)));
    channel = next;
    progressAt = clock.monotonic();
    for (const one of waiting.values()) publish(one);
  };
  const replaceStalledChannels = async (): Promise<void> => {
    for (; !isClosed; await sleep(clock, RETRY_MS)) {
      if (waiting.size === 0) progressAt = clock.monotonic();
      // If the connection is closed, `connect` opens the next channel.
      else if (clock.monotonic() - progressAt > CONFIRM_TIMEOUT_MS) await openChannel(connection!).catch(() => {});
    }
  };
  const connect = async (): Promise<void> => {
    while (!isClosed) {
      try {
        const opened = (await open(cluster.addresses[node]!)).connection;
        opened.on('close', () => {
          channel = null;
          node = (node + 1) % cluster.addresses.length;
          // Reconnect immediately: any delay here would be reported as the cluster's failover time.
          void connect();
        });
        connection = opened;
        await openChannel(opened);
        return;
      } catch {
        node = (node + 1) % cluster.addresses.length;
        await sleep(clock, RETRY_MS);
      }
    }
  };
  await connect();
  // The declaring node becomes the queue's leader, and is the one that will be killed.
  await channel!.assertQueue(QUEUE, { durable: true, arguments: { 'x-queue-type': kind } });
  void replaceStalledChannels();
  return {
    clock,
    send: (value) =>
      new Promise((confirmed) => {
        const one = { value, confirmed };
        waiting.set(value, one);
        publish(one);
      }),
    killLeader: () => cluster.kill(0),
    startAgain: () => cluster.start(0),
    readAll: async () => {
      const reader = (await open(cluster.addresses[1]!)).connection;
      const from = await reader.createChannel();
      const values: string[] = [];
      let heardAt = clock.monotonic();
      await from.consume(QUEUE, (message) => {
        if (message === null) return;
        values.push(message.content.toString());
        heardAt = clock.monotonic();
        from.ack(message);
      });
      for (const began = clock.monotonic(); clock.monotonic() - heardAt < READ_MS; await sleep(clock, RETRY_MS))
        if (clock.monotonic() - began > READ_MS_MAX) throw new Error(`the queue was not read in ${READ_MS_MAX} ms`);
      await reader.close();
      return values;
    },
    close: async () => {
      isClosed = true;
      await connection?.close().catch(() => {});
    },
  };
}
