/** Kafka for tests: each broker is a child process with a free port and a temporary data directory. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Admin, type NewTopic } from '../client/admin/admin.ts';
import type { ClientError } from '../client/client-error.ts';
import { newId } from '../controller/controller.ts';
import {
  formatLogDir,
  layoutDefaults,
  layoutProperties,
  planCluster,
  portCount,
} from '../local-cluster/cluster-layout.ts';
import { freePorts } from '../local-cluster/free-ports.ts';
import { realPorts } from '../ports/real/ports.ts';
import { type BrokerPlace, TestBroker } from './test-broker.ts';
import { createTestDirectory } from './test-directory.ts';
import { type BrokerOptions, type ClusterOptions, checkOptions, settingsOf, topicsOf } from './test-options.ts';

const BROKERS_MAX = 9;
const BROKERS_DEFAULT = 3;
/** Another process can take a port between the check and the broker's bind. */
const TRIES = 3;
const LEADER_STEP_MS = 20;
const LEADER_MS_MAX = 30_000;

/**
 * Starts a broker for tests, on a free loopback port and with a temporary data directory. It exits with this process.
 *
 * @param options Topics to create, and broker settings.
 * @returns The broker, ready for clients. Call `stop()` or declare it with `await using`.
 * @throws TypeError for an unknown option, or Error if the broker rejects a setting.
 * @example
 * const kafka = await startBroker({ topics: ['orders'] });
 * const producer = new Producer({ 'bootstrap.servers': kafka.bootstrapServers });
 * await producer.send({ topic: 'orders', value: 'order-1' });
 * await producer.close();
 * await kafka.stop();
 */
export async function startBroker(options: BrokerOptions = {}): Promise<TestKafka> {
  checkOptions('startBroker', options);
  const [kafka] = await open(1, options, (place) => new TestKafka(place));
  return kafka!;
}

/**
 * Starts a cluster for tests, with one process per broker. The brokers exit with this process.
 *
 * @param options The number of brokers, topics to create, and settings for every broker.
 * @returns The cluster, ready for clients. Call `stop()` or declare it with `await using`.
 * @throws RangeError if `brokers` is not from 1 to 9, TypeError for an unknown option, or Error for a rejected setting.
 * @example
 * const cluster = await startCluster({ brokers: 3, topics: [{ name: 'orders', replicationFactor: 3 }] });
 * await (await cluster.leaderOf('orders', 0)).kill();
 * await cluster.stop();
 */
export async function startCluster(options: ClusterOptions = {}): Promise<TestCluster> {
  checkOptions('startCluster', options, ['brokers']);
  const { brokers = BROKERS_DEFAULT } = options;
  if (!Number.isInteger(brokers) || brokers < 1 || brokers > BROKERS_MAX) {
    throw new RangeError(`brokers: expected an integer from 1 to ${BROKERS_MAX}, got ${brokers}`);
  }
  return new TestCluster(await open(brokers, options, (place) => new TestBroker(place)));
}

/** The single broker that {@link startBroker} returns. */
export class TestKafka extends TestBroker implements AsyncDisposable {
  /** The value for a client's `bootstrap.servers`. */
  get bootstrapServers(): string {
    return this.address;
  }

  /** Kills the broker and deletes its data. */
  stop(): Promise<void> {
    return endAll([this]);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}

/** The cluster that {@link startCluster} returns. */
export class TestCluster implements AsyncDisposable {
  /** The brokers in order of their IDs, which start at 1. */
  readonly brokers: readonly TestBroker[];
  /** The value for a client's `bootstrap.servers`. */
  readonly bootstrapServers: string;

  /** Use {@link startCluster} instead. */
  constructor(brokers: readonly TestBroker[]) {
    this.brokers = brokers;
    this.bootstrapServers = bootstrapOf(brokers);
  }

  /**
   * @param id A broker ID.
   * @returns The broker, whether or not it is running.
   * @throws RangeError if there is no such broker.
   */
  broker(id: number): TestBroker {
    const found = this.brokers.find((each) => each.id === id);
    if (found === undefined)
      throw new RangeError(`unknown broker ${id}; the brokers are ${this.brokers.map((each) => each.id).join(', ')}`);
    return found;
  }

  /**
   * Finds the leader of a partition, waiting up to 30 seconds for an election.
   *
   * @param topic The topic name.
   * @param partition The partition number. Default: 0.
   * @returns The leader according to the cluster's metadata, which can briefly name a broker that was just killed.
   * @throws Error if the topic does not exist or no leader is elected in time.
   */
  async leaderOf(topic: string, partition = 0): Promise<TestBroker> {
    const admin = new Admin(realPorts(), { 'bootstrap.servers': this.bootstrapServers });
    try {
      return this.broker(await leaderOf(admin, topic, partition));
    } finally {
      await admin.close();
    }
  }

  /**
   * Stalls all traffic between two brokers until `heal`. Clients can still reach both.
   *
   * @param a A broker ID.
   * @param b Another broker ID.
   */
  async partitionNetwork(a: number, b: number): Promise<void> {
    const [one, other] = [this.broker(a), this.broker(b)];
    await Promise.all([one.cutFrom(other.ports), other.cutFrom(one.ports)]);
  }

  /** @deprecated Use {@link TestCluster.partitionNetwork}. */
  cut(a: number, b: number): Promise<void> {
    return this.partitionNetwork(a, b);
  }

  /** Removes all network faults, resumes paused brokers and restarts stopped ones. */
  async heal(): Promise<void> {
    const running = this.brokers.filter(({ isRunning }) => isRunning);
    await Promise.all(running.map((broker) => broker.heal()));
    await Promise.all(this.brokers.map((broker) => broker.start()));
  }

  /** Kills all brokers and deletes their data. */
  stop(): Promise<void> {
    return endAll(this.brokers);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}

async function open<Kind extends TestBroker>(
  count: number,
  options: BrokerOptions,
  make: (place: BrokerPlace) => Kind,
): Promise<readonly Kind[]> {
  const topics = topicsOf(options);
  const settings = settingsOf(options, count > 1);
  for (let tried = 1; ; tried++) {
    const brokers = (await plan(count, settings)).map(make);
    try {
      // Start them together, because none becomes ready without a majority of the controllers.
      await Promise.all(brokers.map((broker) => broker.start()));
      if (topics.length > 0) await makeTopics(bootstrapOf(brokers), topics);
      return brokers;
    } catch (error) {
      await endAll(brokers);
      if (tried === TRIES || !/EADDRINUSE|in use/.test(String(error))) throw error;
    }
  }
}

async function plan(brokers: number, settings: Readonly<Record<string, string>>): Promise<readonly BrokerPlace[]> {
  const shape = { brokers, controllers: 0 };
  const { files, random } = realPorts();
  const layout = planCluster(shape, newId(random), await freePorts(portCount(shape)));
  const scratch = createTestDirectory();
  return layout.nodes.map((node) => {
    const folder = join(scratch, `node-${node.id}`);
    formatLogDir(files, folder, layout.clusterId, node.id);
    const properties = { ...layoutDefaults(layout), ...settings, ...layoutProperties(layout, node, folder) };
    return { id: node.id, host: node.host, port: node.port, folder, scratch, properties };
  });
}

async function endAll(brokers: readonly TestBroker[]): Promise<void> {
  await Promise.all(brokers.map((broker) => broker.kill()));
  for (const broker of brokers) await rm(broker.scratch, { recursive: true, force: true });
}

function bootstrapOf(brokers: readonly TestBroker[]): string {
  return brokers.map(({ address }) => address).join(',');
}

async function makeTopics(bootstrapServers: string, topics: readonly NewTopic[]): Promise<void> {
  const admin = new Admin(realPorts(), { 'bootstrap.servers': bootstrapServers });
  try {
    await admin.createTopics(topics);
    for (const { name } of topics) await leaderOf(admin, name, 0, true);
  } finally {
    await admin.close();
  }
}

/** With `isNew`, tolerates a broker that does not know the topic yet. */
async function leaderOf(admin: Admin, topic: string, partition: number, isNew = false): Promise<number> {
  const deadline = performance.now() + LEADER_MS_MAX;
  for (;;) {
    const [found] = await admin.describeTopics([topic]).catch((error: ClientError) => {
      if (isNew && error.kind === 'UNKNOWN_TOPIC_OR_PARTITION') return [];
      throw error;
    });
    const leader = found?.partitions.find((each) => each.index === partition)?.leader ?? -1;
    if (leader > 0) return leader;
    if (performance.now() > deadline) throw new Error(`${topic}-${partition} has no leader`);
    await new Promise((resolve) => setTimeout(resolve, LEADER_STEP_MS));
  }
}
