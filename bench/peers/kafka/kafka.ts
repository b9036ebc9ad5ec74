/**
 * Apache Kafka: KRaft, broker and controller in one process on loopback, storage formatted, heap and collector as kafka-server-start.sh sets them.
 *
 * Logging is at WARN but for the line that says that it started: less work for it than its own default.
 */
import { existsSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import type { Peer } from '../peer.ts';
import { kafkaClasspath } from './classpath.ts';
import { nodeSettings, startKafkaNode } from './node.ts';

/** Those of kafka-run-class.sh and kafka-server-start.sh. */
const JVM = [
  '-Xms1G',
  '-Xmx1G',
  '-server',
  '-XX:+UseG1GC',
  '-XX:MaxGCPauseMillis=20',
  '-XX:InitiatingHeapOccupancyPercent=35',
  '-XX:+ExplicitGCInvokesConcurrent',
  '-Djava.awt.headless=true',
];

/** Its defaults, where there are no more cores than that: it is to take all of the machine. */
const THREADS = {
  'num.network.threads': Math.max(3, availableParallelism()),
  'num.io.threads': Math.max(8, availableParallelism()),
};

export const kafka: Peer = {
  name: 'kafka',
  title: 'Apache Kafka',
  driver: new URL('../kafka-driver.ts', import.meta.url),
  speaksKafka: true,
  settings: [
    'KRaft, broker and controller in one process, replication 1 (its internal topics as well)',
    `JVM: ${JVM.join(' ')}, as its own start script`,
    'the page cache holds what is acknowledged, its default; with flushBeforeAck log.flush.interval.messages=1',
    'log.segment.delete.delay.ms=0: what a run wrote leaves the page cache when its topic goes, not a minute later',
    `${Object.entries(THREADS)
      .map(([key, value]) => `${key}=${value}`)
      .join(', ')}: its defaults, or a thread for each core where there are more cores`,
    'everything else as it comes',
  ],
  async find() {
    const at = kafkaClasspath();
    return 'missing' in at ? { isThere: false, why: at.missing } : { isThere: true, version: at.version };
  },
  async start({ dataDir, flushBeforeAck }) {
    const properties = join(dataDir, 'server.properties');
    const logs = join(dataDir, 'logs');
    const isFormatted = existsSync(join(logs, 'meta.properties'));
    // The controller's port is part of what is stored: a second start keeps it.
    const kept = isFormatted ? /@127\.0\.0\.1:(\d+)/.exec(readFileSync(properties, 'utf8'))?.[1] : undefined;
    const [port, free] = await freePorts(2);
    const node = { id: 1, port: port!, controllerPort: Number(kept ?? free) };
    const settings = {
      ...nodeSettings(node, [node], logs),
      'offsets.topic.replication.factor': 1,
      'transaction.state.log.replication.factor': 1,
      'transaction.state.log.min.isr': 1,
      'log.segment.delete.delay.ms': 0,
      ...THREADS,
      ...(flushBeforeAck ? { 'log.flush.interval.messages': 1 } : {}),
    };
    const server = await startKafkaNode(properties, settings, JVM);
    return { address: `127.0.0.1:${port}`, pids: [server.pid], startMs: server.startMs, stop: server.stop };
  },
};
