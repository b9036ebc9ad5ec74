/**
 * The Kafka cluster of a check, as mqlab itself uses it: the embedded broker, or the user's test cluster.
 *
 * Invariant: on the user's cluster every topic, group and transactional id has a prefix that is unique to the check.
 * The service sees its own names, because its proxies translate them. Methods here take the service's names.
 */

import { ClusterResources } from '@mqlab/bench/common/cleanup/cluster-resources.ts';
import { commandPorts } from '@mqlab/core/cli/kit/command-ports.ts';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { fenceProducer } from '@mqlab/core/client/admin/transactions.ts';
import { addressOf } from '@mqlab/core/client/client-config.ts';
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { removeMember } from '@mqlab/core/faults/control/members.ts';
import type { Translator } from '@mqlab/core/faults/proxy/translator.ts';
import type { Address } from '@mqlab/core/ports/network.ts';
import { type RealPorts, realPorts } from '@mqlab/core/ports/real/ports.ts';
import { startBroker } from '@mqlab/core/testing/test-cluster.ts';
import { namespaceTranslator } from '../../../../kit/targets/namespace.ts';
import type { TopicOptions } from '../../options.ts';
import { CheckSetupError } from '../../result.ts';
import type { Outgoing } from '../../rig/encoding.ts';
import type { Instance, Member } from '../../rig/instance.ts';
import type { Place } from '../../rig/place.ts';
import type { Settings } from '../../rig/setup.ts';
import { CALL_MS_MAX } from '../../timing.ts';
import { KafkaSession } from './session.ts';
import { missingConfigNotes } from './topic-configs.ts';

/** The cluster's default. */
const DEFAULT_REPLICATION = -1;
const EMBEDDED_SETTINGS = { 'offsets.topic.num.partitions': 1, 'transaction.state.log.num.partitions': 1 };

/** One batch holds a backlog, so that the service gets it in one Fetch response. */
const BATCH_BYTES = 900_000;

export class Cluster {
  readonly ports: ReturnType<typeof commandPorts>;
  readonly bootstrap: readonly Address[];
  readonly admin: Admin;
  readonly namespace: Translator | undefined;
  /** The last request that the namespace did not allow. */
  rejection: string | null = null;
  /** For the result: how the check's topics differ from the user's with the same names. */
  readonly notes = new Set<string>();
  readonly #servers: string;
  readonly #resources: ClusterResources | undefined;
  #producer: Producer;
  readonly #topics = new Set<string>();
  readonly #sessions = new WeakMap<Instance, KafkaSession>();
  readonly #stop: () => Promise<void>;

  private constructor(servers: string, ports: RealPorts, stop: () => Promise<void>, resources?: ClusterResources) {
    this.ports = ports;
    this.bootstrap = servers.split(',').map((each) => addressOf(each.trim()));
    this.#servers = servers;
    this.#stop = stop;
    this.#resources = resources;
    this.admin = new Admin(ports, { 'bootstrap.servers': servers, 'default.api.timeout.ms': CALL_MS_MAX });
    this.#producer = this.#newProducer();
    this.namespace =
      resources &&
      namespaceTranslator(resources, ({ message }) => {
        this.rejection = message;
      });
  }

  static async open({ bootstrapServer: bootstrap, commandConfig, topicPrefix }: Settings): Promise<Cluster> {
    if (bootstrap === undefined) {
      const broker = await startBroker({ settings: EMBEDDED_SETTINGS });
      return new Cluster(broker.bootstrapServers, realPorts(), () => broker.stop());
    }
    const ports = commandPorts(commandConfig);
    const resources = new ClusterResources({ bootstrap, commandConfig, topicPrefix });
    return new Cluster(bootstrap, ports, () => resources.remove(), resources);
  }

  /** Creates the topics, and the coordinator's topic, so that the service does not back off on its first attempt. */
  async prepare(topics: ReadonlyMap<string, number>, declared: readonly TopicOptions[] = []): Promise<void> {
    try {
      await this.#resources?.prepare();
      const counts = declared.map(({ name, partitions = 1 }) => [name, partitions] as const);
      await this.#create(new Map([...counts, ...topics]), declared);
      await this.admin.calls.atCoordinator('group', this.nameOf('mqlab-check'), async () => {});
    } catch (error) {
      throw new CheckSetupError(`Cannot create topics on ${this.#servers}: ${(error as Error).message}`);
    }
  }

  /** Creates a topic that the service expects to exist. Returns a promise unless it is known to. */
  createOnDemand(topic: string): Promise<void> | undefined {
    if (this.#topics.has(topic) || topic.startsWith('__')) return undefined;
    return this.#create(new Map([[topic, 1]])).catch(() => {});
  }

  async partitionCount(name: string): Promise<number> {
    const [described] = await this.admin.describeTopics([this.nameOf(name)]);
    return described!.partitions.length;
  }

  async grow(name: string, count: number): Promise<void> {
    await this.admin.createPartitions(this.nameOf(name), count);
    // The producer would notice only with its next metadata refresh.
    await this.#producer.close();
    this.#producer = this.#newProducer();
  }

  sessionOf(instance: Instance): KafkaSession {
    if (!this.#sessions.has(instance)) this.#sessions.set(instance, new KafkaSession(this, instance));
    return this.#sessions.get(instance)!;
  }

  nameOf(name: string): string {
    return (this.#resources?.prefix ?? '') + name;
  }

  /** Writes the messages together, so that a consumer fetches them as one batch. Returns their offsets. */
  async produce(name: string, messages: readonly Outgoing[], producer = this.#producer): Promise<number[]> {
    const topic = this.nameOf(name);
    await producer.partitionsFor(topic);
    const sends = messages.map(({ key, value, headers, partition }) =>
      producer.send({ topic, key, value, headers, partition }),
    );
    return (await Promise.all(sends)).map(({ offset }) => offset);
  }

  /** Writes the messages in a transaction, and aborts it. Returns their offsets. */
  async produceAborted(name: string, messages: readonly Outgoing[]): Promise<number[]> {
    const settings = { 'bootstrap.servers': this.#servers, 'transactional.id': this.nameOf('mqlab-check-aborted') };
    const producer = new Producer(this.ports, settings);
    try {
      await producer.initTransactions();
      producer.beginTransaction();
      const offsets = await this.produce(name, messages, producer);
      await producer.abortTransaction();
      return offsets;
    } finally {
      await producer.close({ timeoutMs: 0 });
    }
  }

  /** Has no effect on a group with members. */
  async setOffsets(group: string, places: readonly Place[]): Promise<void> {
    const named = places.map((each) => ({ ...each, topic: this.nameOf(each.topic) }));
    this.#resources?.trackGroup(this.nameOf(group));
    await this.admin.alterConsumerGroupOffsets(this.nameOf(group), named).catch(() => {});
  }

  newReader(): Consumer<Buffer, Buffer> {
    const settings = { 'isolation.level': 'read_committed', 'auto.offset.reset': 'earliest' } as const;
    return new Consumer(this.ports, { 'bootstrap.servers': this.#servers, 'fetch.max.wait.ms': 100, ...settings });
  }

  /** Does at once what the session timeout would do. An error means that the member has been replaced or has left. */
  async evict(member: Member): Promise<void> {
    await removeMember(this.admin, { groupId: this.nameOf(member.groupId), type: member.type }, member).catch(() => {});
  }

  /** Does at once what the transaction timeout would do. */
  async abortTransaction(transactionalId: string): Promise<void> {
    await fenceProducer(this.admin.calls, this.nameOf(transactionalId)).catch(() => {});
  }

  async close(): Promise<void> {
    await Promise.allSettled([this.#producer.close({ timeoutMs: 0 }), this.admin.close()]);
    await this.#stop();
  }

  #newProducer(): Producer {
    return new Producer(this.ports, { 'bootstrap.servers': this.#servers, 'linger.ms': 2, 'batch.size': BATCH_BYTES });
  }

  async #create(topics: ReadonlyMap<string, number>, declared: readonly TopicOptions[] = []): Promise<void> {
    const specs = [...topics].map(([topic, partitions]) => {
      this.#topics.add(topic);
      const configs = declared.find(({ name }) => name === topic)?.configs ?? {};
      return { name: this.nameOf(topic), partitions, configs, replicationFactor: DEFAULT_REPLICATION };
    });
    if (specs.length === 0) return;
    await (this.#resources ?? this.admin).createTopics(specs);
    if (this.#resources === undefined) return;
    for (const note of await missingConfigNotes(this.admin, [...topics.keys()], declared)) this.notes.add(note);
  }
}
