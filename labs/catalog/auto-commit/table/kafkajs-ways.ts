/** The kafkajs patterns: a handler per message or per batch, with the library committing resolved offsets. */
import { Kafka, logLevel } from 'kafkajs';
import type { Way, WaySettings, WayWorker } from './way.ts';
import { queueOf } from './work-queue.ts';

type KafkaJsRun = NonNullable<Parameters<ReturnType<Kafka['consumer']>['run']>[0]>;

const kafkajs =
  (run: (worker: WayWorker, settings: WaySettings) => KafkaJsRun): Way =>
  async (settings, worker, stopping) => {
    const kafka = new Kafka({ brokers: settings.bootstrap.split(','), logLevel: logLevel.NOTHING });
    const consumer = kafka.consumer({ groupId: settings.group });
    await consumer.connect();
    await consumer.subscribe({ topics: [settings.topic], fromBeginning: true });
    await consumer.run(run(worker, settings));
    await stopping;
    await consumer.disconnect();
  };

const eachMessage = (extra: (settings: WaySettings) => KafkaJsRun = () => ({})): Way =>
  kafkajs((worker, settings) => ({
    ...extra(settings),
    eachMessage: async ({ topic, partition, message }) => {
      const record = { topic, partition, offset: Number(message.offset) };
      worker.polled([record]);
      await worker.work(record);
    },
  }));

const eachMessageQueue: Way = (settings, worker, stopping) => {
  const queue = queueOf(worker);
  return kafkajs(() => ({
    eachMessage: async ({ topic, partition, message }) => {
      const record = { topic, partition, offset: Number(message.offset) };
      worker.polled([record]);
      queue.push([record]);
    },
  }))(settings, worker, stopping);
};

const eachBatch = (resolvesItself: boolean): Way =>
  kafkajs((worker) => ({
    ...(resolvesItself ? { eachBatchAutoResolve: false } : {}),
    eachBatch: async ({ batch, isRunning, isStale, resolveOffset, heartbeat }) => {
      const { topic, partition } = batch;
      worker.polled(batch.messages.map(({ offset }) => ({ topic, partition, offset: Number(offset) })));
      for (const message of batch.messages) {
        if (!isRunning() || isStale()) break;
        await worker.work({ topic, partition, offset: Number(message.offset) });
        if (resolvesItself) resolveOffset(message.offset);
        await heartbeat();
      }
    },
  }));

export const ways: Readonly<Record<string, Way>> = {
  'kafkajs-message': eachMessage(),
  'kafkajs-threshold': eachMessage(() => ({ autoCommitThreshold: 1 })),
  'kafkajs-interval': eachMessage(({ intervalMs }) => ({ autoCommitInterval: intervalMs })),
  'kafkajs-queue': eachMessageQueue,
  'kafkajs-batch': eachBatch(false),
  'kafkajs-resolve': eachBatch(true),
};
