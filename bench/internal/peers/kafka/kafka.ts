/**
 * Apache Kafka for benchmarks, with the heap and GC settings of kafka-server-start.sh.
 *
 * It logs at WARN, except for its startup message. That is less work than its default log level.
 */
import { existsSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import { BENCHMARK_SETTINGS, BENCHMARK_SETTINGS_TEXT } from '../cluster.ts';
import type { Peer } from '../peer.ts';
import { kafkaClasspath } from './classpath.ts';
import { nodeSettings, startKafkaNode } from './node.ts';

/** The options of kafka-run-class.sh and kafka-server-start.sh. */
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

/** Kafka's defaults or one thread per core, whichever is more, so that it can use the whole machine. */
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
    'KRaft, broker and controller in one process',
    `JVM: ${JVM.join(' ')}, as in kafka-server-start.sh`,
    'acknowledges from the page cache (the default); flushBeforeAck sets log.flush.interval.messages=1',
    BENCHMARK_SETTINGS_TEXT,
    `${Object.entries(THREADS)
      .map(([key, value]) => `${key}=${value}`)
      .join(', ')} (the default or one thread per core, whichever is more)`,
    'all other settings at their defaults',
  ],
  async find() {
    const at = kafkaClasspath();
    return 'missing' in at ? { isThere: false, why: at.missing } : { isThere: true, version: at.version };
  },
  async start({ dataDir, flushBeforeAck }) {
    const properties = join(dataDir, 'server.properties');
    const logs = join(dataDir, 'logs');
    const isFormatted = existsSync(join(logs, 'meta.properties'));
    // A restart on the same data directory must keep the controller's port.
    const kept = isFormatted ? /@127\.0\.0\.1:(\d+)/.exec(readFileSync(properties, 'utf8'))?.[1] : undefined;
    const [port, free] = await freePorts(2);
    const node = { id: 1, port: port!, controllerPort: Number(kept ?? free) };
    const settings = {
      ...nodeSettings(node, [node], logs),
      'offsets.topic.replication.factor': 1,
      'transaction.state.log.replication.factor': 1,
      'transaction.state.log.min.isr': 1,
      ...BENCHMARK_SETTINGS,
      ...THREADS,
      ...(flushBeforeAck ? { 'log.flush.interval.messages': 1 } : {}),
    };
    const server = await startKafkaNode(properties, settings, JVM);
    const { pid, startMs, stop, kill } = server;
    return { address: `127.0.0.1:${port}`, pids: [pid], startMs, stop, kill };
  },
  startNode: (settings) => startKafkaNode(`${settings['log.dirs']}.properties`, { ...settings, ...THREADS }, JVM),
};
