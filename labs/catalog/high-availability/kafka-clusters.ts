/** Clusters that speak Kafka's protocol, driven by the same client with the same settings: this project's, simulated or as processes, and Apache Kafka. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { kafkaClasspath } from '@mqlab/bench/peers/kafka/classpath.ts';
import { type RunningServer, startServer } from '@mqlab/bench/start-server.ts';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { stringDeserializer } from '@mqlab/core/client/producer/serializers.ts';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import type { Ports } from '@mqlab/core/ports/ports.ts';
import type { Target } from '../../kit/targets/target.ts';
import { type Cluster, RETRY_MS } from './outage.ts';

const TOPIC = 'orders';
const SIZE = 3;
const POLL_MS = 500;

/** The nodes, by id. */
export interface Nodes {
  kill(id: number): Promise<void>;
  start(id: number): Promise<void>;
}

/** Three copies, of which two must have a message before it is confirmed. */
export async function openKafka(
  ports: Ports,
  bootstrap: string,
  nodes: Nodes,
): Promise<Cluster & { close(): Promise<void> }> {
  const servers = { 'bootstrap.servers': bootstrap };
  const admin = new Admin(ports, servers);
  const configs = { 'min.insync.replicas': '2' };
  await admin.createTopics([{ name: TOPIC, partitions: 1, replicationFactor: SIZE, configs }]);
  const producer = new Producer<string, string>(ports, {
    ...servers,
    'linger.ms': 0,
    'retry.backoff.ms': RETRY_MS,
    'retry.backoff.max.ms': RETRY_MS,
    'reconnect.backoff.ms': RETRY_MS,
    'reconnect.backoff.max.ms': RETRY_MS,
  });
  await producer.partitionsFor(TOPIC);
  let killed = 0;
  return {
    clock: ports.clock,
    send: async (value) => void (await producer.send({ topic: TOPIC, partition: 0, value })),
    killLeader: async () => {
      const [topic] = await admin.describeTopics([TOPIC]);
      killed = topic!.partitions[0]!.leader;
      await nodes.kill(killed);
    },
    startAgain: () => nodes.start(killed),
    readAll: async () => {
      const consumer = new Consumer<Buffer, string>(ports, servers, { valueDeserializer: stringDeserializer });
      const at = { topic: TOPIC, partition: 0 };
      consumer.assign([at]);
      consumer.seekToBeginning();
      const end = (await consumer.endOffsets([at])).get(`${TOPIC}-0`)!;
      const values: string[] = [];
      for (let next = 0; next < end; )
        for (const { offset, value } of await consumer.poll(POLL_MS)) {
          values.push(value!);
          next = offset + 1;
        }
      await consumer.close();
      return values;
    },
    close: async () => {
      await producer.close({ timeoutMs: 1_000 });
      await admin.close();
    },
  };
}

export function nodesOf(target: Target): Nodes {
  return { kill: (id) => target.killBroker(id), start: (id) => target.startBroker(id) };
}

const CLUSTER_ID = 'bXFsYWItaGEtLS0tLS0tLQ';
const JVM = ['-Xms256m', '-Xmx512m', '-XX:+UseG1GC', '-Djava.awt.headless=true'];
const LOGGING = [
  '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn',
  '-Dorg.slf4j.simpleLogger.log.kafka.server.KafkaRaftServer=info',
];

/** Three Apache Kafka processes, broker and controller in each, with Kafka's own defaults for everything that decides how long a failover takes. */
export async function startKafkaNodes(
  dataDir: string,
): Promise<Nodes & { readonly bootstrap: string; stop(): Promise<void> }> {
  const at = kafkaClasspath();
  if ('missing' in at) throw new Error(at.missing);
  const ports = await freePorts(2 * SIZE);
  const ids = Array.from({ length: SIZE }, (_, node) => node + 1);
  const voters = ids.map((id) => `${id}@127.0.0.1:${ports[SIZE + id - 1]}`).join(',');
  const configOf = (id: number): string => join(dataDir, `${id}.properties`);
  for (const id of ids) {
    const settings: Readonly<Record<string, string | number>> = {
      'process.roles': 'broker,controller',
      'node.id': id,
      'controller.quorum.voters': voters,
      listeners: `PLAINTEXT://127.0.0.1:${ports[id - 1]},CONTROLLER://127.0.0.1:${ports[SIZE + id - 1]}`,
      'controller.listener.names': 'CONTROLLER',
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
      'log.dirs': join(dataDir, `${id}`),
    };
    writeFileSync(
      configOf(id),
      Object.entries(settings)
        .map(([key, value]) => `${key}=${value}\n`)
        .join(''),
    );
    const format = ['-cp', at.classpath, 'kafka.tools.StorageTool', 'format', '-t', CLUSTER_ID, '-c', configOf(id)];
    const { status, stderr } = spawnSync('java', [LOGGING[0]!, ...format], { encoding: 'utf8' });
    if (status !== 0) throw new Error(`Kafka's storage was not formatted: ${stderr}`);
  }
  const running = new Map<number, RunningServer>();
  const start = async (id: number): Promise<void> => {
    const server = await startServer({
      name: `Apache Kafka, node ${id}`,
      command: 'java',
      args: [...JVM, ...LOGGING, '-cp', at.classpath, 'kafka.Kafka', configOf(id)],
      ready: { line: /Kafka Server started/ },
      startMsMax: 120_000,
      stopMsMax: 20_000,
    });
    running.set(id, server);
  };
  const stop = async (): Promise<void> => {
    await Promise.all([...running.values()].map((server) => server.kill()));
  };
  const starts = await Promise.allSettled(ids.map(start));
  const failed = starts.find((one) => one.status === 'rejected');
  if (failed !== undefined) {
    await stop();
    throw failed.reason;
  }
  return {
    bootstrap: ids.map((id) => `127.0.0.1:${ports[id - 1]}`).join(','),
    start,
    kill: async (id) => {
      await running.get(id)?.kill();
      running.delete(id);
    },
    stop,
  };
}
