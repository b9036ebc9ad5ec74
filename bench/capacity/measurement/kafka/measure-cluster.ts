/**
 * Measures what a client can see of a user's cluster: bytes on disk per payload byte, and the throughput of one
 * partition. Kafka's protocol reports no CPU time, so the CPU costs remain the recorded ones.
 *
 * Invariant: it writes only to topics that it created, joins no group, and deletes the topics, also after a signal.
 */
import type { Admin } from '@mqlab/core/client/admin/admin.ts';
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { registerCleanup } from '../../../common/cleanup/cleanups.ts';
import { type ClusterAccess, ClusterResources, connectTo } from '../../../common/cleanup/cluster-resources.ts';
import { meanBytes, type Payload, valuesOf } from '../../../common/workload/payload.ts';
import { guardedProducer, isOpen, reachedBound } from '../../../common/write-limit/budget.ts';
import { limitOf } from '../../../common/write-limit/limit.ts';
import { WriteGuard } from '../../../common/write-limit/write-guard.ts';
import {
  awaitLeaders,
  fetchAll,
  logBytesOn,
  PRODUCER_SETTINGS,
  produceUntil,
} from '../../../internal/load/transfer.ts';
import { COMPRESSIONS, type Compression, type Constants } from '../../model/constants.ts';
import { constantOf } from './constants-of-run.ts';
import { RECORDED_CONSTANTS } from './recorded.ts';

type Settings = Readonly<Record<string, string>> & { readonly 'bootstrap.servers': string };

interface ClusterOptions {
  readonly access: ClusterAccess;
  readonly producer: Settings;
  readonly consumer: Settings;
  /** Reduced to the number of brokers if there are fewer. */
  readonly replicas: number;
  readonly payload: Payload;
  readonly progress: (text: string) => void;
}

/** The most that one replica of a topic takes on disk. */
export const TRANSFER_BYTES_MAX = 100e6;
const TRANSFER_MS_MAX = 3_000;
/** If the process is killed, the data expires. The cluster's default may be compaction, which requires keys. */
const TOPIC_CONFIGS = { 'cleanup.policy': 'delete', 'retention.ms': '3600000', 'retention.bytes': '-1' };

export async function measureCluster(admin: Admin, options: ClusterOptions): Promise<Constants> {
  const at = new Date().toISOString();
  const replicas = Math.min(options.replicas, (await admin.describeCluster()).brokers.length);
  const resources = new ClusterResources(options.access);
  const codecs = { ...RECORDED_CONSTANTS.codecs };
  let rates = { produceBytesPerSecond: 0, fetchBytesPerSecond: 0 };
  try {
    // Uncompressed records go last, so that their throughput is that of a warm client.
    for (const codec of COMPRESSIONS.toReversed()) {
      options.progress(`compression ${codec}`);
      const name = `${resources.prefix}capacity-${codec}`;
      await resources.createTopics([{ name, partitions: 1, replicationFactor: replicas, configs: TOPIC_CONFIGS }]);
      const { diskRatio, ...measured } = await measureTopic(admin, name, codec, { ...options, replicas });
      codecs[codec] = { ...codecs[codec], diskRatio: constantOf(diskRatio) };
      rates = measured;
    }
  } finally {
    await resources.remove();
  }
  const { payload } = options;
  const cluster = { at, replicas, recordBytes: Math.round(meanBytes(payload)), ...rates };
  return { ...RECORDED_CONSTANTS, payload: payload.name, codecs, cluster };
}

/** Each topic has its own total, and may use half of the space that the earlier ones have left. */
async function guardOf({ access, replicas }: ClusterOptions): Promise<WriteGuard> {
  const total = { bytes: TRANSFER_BYTES_MAX * replicas, source: 'the size of a measurement' };
  return WriteGuard.open(connectTo(access), (space) => ({ ...limitOf(space), total }));
}

async function measureTopic(admin: Admin, topic: string, codec: Compression, options: ClusterOptions) {
  const transfer = { topic, partitions: [0] };
  // The user's file may be that of an application. Its transactional id and its group must not be used.
  const { 'transactional.id': _id, ...producerSettings } = options.producer;
  const { 'group.id': _group, 'group.instance.id': _instance, ...consumerSettings } = options.consumer;
  const guard = await guardOf(options);
  const clients: (Producer | Consumer)[] = [];
  // Runs before the topics are deleted. An open producer could create its topic again.
  const closing = registerCleanup({
    run: async () => void (await Promise.all(clients.map((client) => client.close({ timeoutMs: 0 })))),
    leftovers: () => null,
  });
  try {
    const budget = await guard.place([topic]);
    const producer = new Producer(
      realPorts(),
      { ...(producerSettings as Settings), ...PRODUCER_SETTINGS, acks: 'all', 'compression.type': codec },
      guardedProducer(budget),
    );
    clients.push(producer);
    const consumer = new Consumer(realPorts(), {
      ...(consumerSettings as Settings),
      'auto.offset.reset': 'earliest',
      'enable.auto.commit': false,
      'allow.auto.create.topics': false,
    });
    clients.push(consumer);
    const values = valuesOf(options.payload);
    // Reaching the total is the normal end. After any other stop, too little may have been written to measure.
    const checkSpace = (): void => {
      if (reachedBound(budget) !== budget.limit.total) guard.checkRunning();
    };
    await awaitLeaders(producer, transfer).finally(checkSpace);
    const began = performance.now();
    const limit = { ms: TRANSFER_MS_MAX, bytes: TRANSFER_BYTES_MAX, isStopped: () => !isOpen(budget) };
    const { records, payloadBytes } = await produceUntil(producer, transfer, values, limit);
    const produced = performance.now();
    checkSpace();
    if (codec === 'none') await fetchAll(consumer, transfer, records);
    const fetched = performance.now();
    const { leader } = (await admin.describeTopics([topic]))[0]!.partitions[0]!;
    const logBytes = await logBytesOn(admin, leader, topic);
    if (logBytes === 0)
      throw new Error(
        `Broker ${leader} did not report the size of ${topic}. This needs the Describe ACL on the cluster.`,
      );
    return {
      diskRatio: logBytes / payloadBytes,
      produceBytesPerSecond: Math.round((payloadBytes * 1000) / (produced - began)),
      fetchBytesPerSecond: Math.round((payloadBytes * 1000) / (fetched - produced)),
    };
  } finally {
    await closing.run();
    await guard.close();
  }
}
