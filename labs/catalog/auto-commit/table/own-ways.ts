/** The patterns of the mqlab client, which behaves like the Java client. */
import { Consumer as OwnConsumer } from '@mqlab/core/client/consumer/consumer.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import type { Way, WaySettings } from './way.ts';
import { queueOf } from './work-queue.ts';

const POLL_MS = 50;

function ownConsumer({ bootstrap, topic, group, intervalMs }: WaySettings, autoCommit = true): OwnConsumer {
  const consumer = new OwnConsumer(realPorts(), {
    'bootstrap.servers': bootstrap,
    'group.id': group,
    'auto.offset.reset': 'earliest',
    ...(autoCommit ? { 'auto.commit.interval.ms': intervalMs } : { 'enable.auto.commit': false }),
  });
  consumer.subscribe([topic]);
  return consumer;
}

const ownLoop =
  (leavesMidBatch: boolean): Way =>
  async (settings, worker) => {
    const consumer = ownConsumer(settings);
    while (!worker.isStopping) {
      const records = await consumer.poll(POLL_MS);
      worker.polled(records);
      for (const record of records) {
        if (leavesMidBatch && worker.isStopping) break;
        await worker.work(record);
      }
    }
    await consumer.close();
  };

const ownQueue: Way = async (settings, worker) => {
  const consumer = ownConsumer(settings);
  const queue = queueOf(worker);
  while (!worker.isStopping) {
    const records = await consumer.poll(POLL_MS);
    worker.polled(records);
    queue.push(records);
  }
  await consumer.close();
};

const ownFinished: Way = async (settings, worker) => {
  const consumer = ownConsumer(settings, false);
  let next: { topic: string; partition: number; offset: number } | null = null;
  const queue = queueOf(worker, ({ topic, partition, offset }) => {
    next = { topic, partition, offset: offset + 1 };
  });
  const commit = async (): Promise<void> => {
    if (next !== null) await consumer.commitSync([next]);
    next = null;
  };
  while (!worker.isStopping) {
    const records = await consumer.poll(POLL_MS);
    worker.polled(records);
    queue.push(records);
    await commit();
  }
  await queue.settled();
  await commit();
  await consumer.close();
};

export const ways: Readonly<Record<string, Way>> = {
  'mqlab-finish': ownLoop(false),
  'mqlab-leave': ownLoop(true),
  'mqlab-queue': ownQueue,
  'mqlab-finished': ownFinished,
};
