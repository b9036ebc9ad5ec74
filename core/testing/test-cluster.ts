/** Kafka for tests: each broker is a child process with a free port and a temporary data directory. */

import { join } from 'node:path';
import { unknownNameErrors } from '../broker/config/broker-config.ts';
import { Admin } from '../client/admin/admin.ts';
import { newId } from '../controller/controller.ts';
import { type BrokerOrId, brokerIdOf, type Control } from '../faults/control/control.ts';
import type { ControlServer } from '../faults/control/control-server.ts';
import { ADMIN_SETTINGS, REQUEST_LOG_SIZE } from '../faults/control/fault-host.ts';
import {
  formatLogDir,
  layoutDefaults,
  layoutProperties,
  planCluster,
  portCount,
} from '../local-cluster/cluster-layout.ts';
import { freePorts } from '../local-cluster/free-ports.ts';
import { realPorts } from '../ports/real/ports.ts';
import { removeScratch, scratchDirectory } from '../ports/real/scratch-directory.ts';
import { type Registry, startRegistry } from '../registry/registry.ts';
import { ProcessHost } from './process-host.ts';
import { createStartTopics, leaderOf } from './start-topics.ts';
import { type BrokerPlace, TestBroker } from './test-broker.ts';
import { type BrokerOptions, type ClusterOptions, checkOptions, settingsOf, topicsOf } from './test-options.ts';

const BROKERS_MAX = 9;
const BROKERS_DEFAULT = 3;
/** Another process can take a port between the check and the broker's bind. */
const TRIES = 3;

/** The control API of each broker or cluster that has one, by the `control` of its first broker. */
const servers = new WeakMap<Control, ControlServer>();
const registries = new WeakMap<Control, Registry>();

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
  const [kafka] = await open(1, options, (place, host) => new TestKafka(place, host));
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
  return new TestCluster(await open(brokers, options, (place, host) => new TestBroker(place, host)));
}

/** The single broker that {@link startBroker} returns. */
export class TestKafka extends TestBroker implements AsyncDisposable {
  /** The value for a client's `bootstrap.servers`. */
  get bootstrapServers(): string {
    return this.address;
  }

  /** The URL of the HTTP control API, if `controlPort` was given. */
  get controlUrl(): string | undefined {
    return servers.get(this.control)?.url;
  }

  /** The URL of the Schema Registry, if `registryPort` was given. */
  get registryUrl(): string | undefined {
    return registries.get(this.control)?.url;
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
  /** Fault rules, leader moves and evictions. */
  readonly control: Control;

  /** Use {@link startCluster} instead. */
  constructor(brokers: readonly TestBroker[]) {
    this.brokers = brokers;
    this.bootstrapServers = bootstrapOf(brokers);
    this.control = brokers[0]!.control;
  }

  /** The URL of the HTTP control API, if `controlPort` was given. */
  get controlUrl(): string | undefined {
    return servers.get(this.control)?.url;
  }

  /** The URL of the Schema Registry, if `registryPort` was given. */
  get registryUrl(): string | undefined {
    return registries.get(this.control)?.url;
  }

  /**
   * @param broker A broker or its ID.
   * @returns The broker, whether or not it is running.
   * @throws RangeError if there is no such broker.
   */
  broker(broker: BrokerOrId): TestBroker {
    const id = brokerIdOf(broker);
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
    const admin = new Admin(realPorts(), { ...ADMIN_SETTINGS, 'bootstrap.servers': this.bootstrapServers });
    try {
      return this.broker(await leaderOf(admin, topic, partition));
    } finally {
      await admin.close();
    }
  }

  /**
   * Stalls all traffic between two brokers until `heal`. Clients can still reach both.
   *
   * @param a A broker or its ID.
   * @param b Another broker or its ID.
   */
  async partitionNetwork(a: BrokerOrId, b: BrokerOrId): Promise<void> {
    await this.control.cut(this.broker(a).id, this.broker(b).id);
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
  make: (place: BrokerPlace, host: ProcessHost) => Kind,
): Promise<readonly Kind[]> {
  const topics = topicsOf(options);
  const settings = settingsOf(options, count > 1);
  // A broker would only log a warning, which no one reads in a test.
  const unknown = unknownNameErrors(Object.keys(settings));
  if (unknown.length > 0) throw new Error(unknown.join('; '));
  for (let tried = 1; ; tried++) {
    const host = new ProcessHost(options.controlPort === undefined ? 0 : REQUEST_LOG_SIZE);
    const brokers = (await plan(count, settings)).map((place) => make(place, host));
    try {
      // Start them together, because none becomes ready without a majority of the controllers.
      await Promise.all(brokers.map((broker) => broker.start()));
      if (topics.length > 0) await createStartTopics(host.admin(), topics);
      if (options.controlPort !== undefined) {
        const { serveControl } = await import('../faults/control/control-server.ts');
        const { control } = brokers[0]!;
        servers.set(control, await serveControl(control, options.controlPort, false));
      }
      if (options.registryPort !== undefined) {
        registries.set(brokers[0]!.control, await startRegistry({ port: options.registryPort }));
      }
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
  const scratch = scratchDirectory('test');
  return layout.nodes.map((node) => {
    const folder = join(scratch, `node-${node.id}`);
    formatLogDir(files, folder, layout.clusterId, node.id);
    const properties = { ...layoutDefaults(layout), ...settings, ...layoutProperties(layout, node, folder) };
    return { id: node.id, host: node.host, port: node.port, folder, scratch, properties };
  });
}

async function endAll(brokers: readonly TestBroker[]): Promise<void> {
  await Promise.all(brokers.map((broker) => broker.kill()));
  const { control } = brokers[0]!;
  servers.get(control)?.close();
  await registries.get(control)?.stop();
  // The timer of a delayed request would keep this process alive.
  await control.deleteRules();
  for (const broker of brokers) removeScratch(broker.scratch);
}

function bootstrapOf(brokers: readonly TestBroker[]): string {
  return brokers.map(({ address }) => address).join(',');
}
