/** Kafka as the broker of a check. */

import type { Socket } from 'node:net';
import { KafkaProxy } from '@mqlab/core/faults/proxy/kafka-proxy.ts';
import { addressText } from '@mqlab/core/ports/address.ts';
import type { Network as ProxyNetwork } from '@mqlab/core/ports/network.ts';
import { connectionOf } from '@mqlab/core/ports/real/network.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { NETWORK, type Network, ownUserOnly } from '../../network.ts';
import type { Warning } from '../../result.ts';
import type { Broker, BrokerProxy, Input, RigView } from '../../rig/broker.ts';
import type { Groups, Partitions } from '../../rig/capabilities.ts';
import type { Conversation } from '../../rig/conversation.ts';
import type { EffectSource } from '../../rig/effect-source.ts';
import { placeholdersOf } from '../../rig/environment.ts';
import type { Instance, Session } from '../../rig/instance.ts';
import type { Place } from '../../rig/place.ts';
import type { Settings } from '../../rig/setup.ts';
import { Cluster } from './cluster.ts';
import { topicEffects } from './effects.ts';
import { describe, whyNotConsuming } from './explain.ts';
import { KafkaFaults } from './faults.ts';
import { TopicInput } from './input.ts';
import { OldRequests } from './old-requests.ts';
import { KafkaTap } from './tap.ts';

export class KafkaBroker implements Broker {
  readonly cluster: Cluster;
  readonly describe = describe;
  readonly whyNotConsuming = whyNotConsuming;
  readonly partitions: Partitions = {
    count: (topic) => this.cluster.partitionCount(topic),
    grow: (topic, count) => this.cluster.grow(topic, count),
    truncate: async (starts) => void (await this.cluster.admin.deleteRecords(this.#named(starts))),
  };
  readonly groups: Groups = {
    deleteOffsets: async (partitions) => {
      const { cluster } = this;
      for (const group of this.#conversation.traits.groups)
        await cluster.admin.deleteConsumerGroupOffsetsEach(cluster.nameOf(group), this.#named(partitions));
    },
  };
  readonly #settings: Settings;
  readonly #conversation: Conversation;
  readonly #network: Network;
  readonly #oldRequests = new OldRequests();

  constructor(cluster: Cluster, settings: Settings, conversation: Conversation, network = NETWORK) {
    this.#network = network;
    this.cluster = cluster;
    this.#settings = settings;
    this.#conversation = conversation;
  }

  /** @throws CheckSetupError */
  static async open(settings: Settings, conversation: Conversation, network = NETWORK): Promise<KafkaBroker> {
    const cluster = await Cluster.open(settings);
    await createTopics(cluster, settings, conversation).catch(async (error: unknown) => {
      await cluster.close();
      throw error;
    });
    return new KafkaBroker(cluster, settings, conversation, network);
  }

  get hasCredentials(): boolean {
    return this.cluster.ports.hasCredentials === true;
  }

  get refusal(): string | null {
    const { rejection } = this.cluster;
    return rejection === null ? null : `cannot be checked with --bootstrap-server. ${rejection}`;
  }

  get incompatibility(): string | undefined {
    return this.#oldRequests.problemOf(this.#settings.service, this.#conversation.traits.apis);
  }

  get notes(): string[] {
    return [...this.cluster.notes];
  }

  get clues(): string[] {
    return this.#oldRequests.cluesOf(this.#settings.service, this.#conversation.traits.apis);
  }

  get warnings(): Warning[] {
    return this.#oldRequests.warningsOf(this.#settings.service, this.#conversation.traits.apis);
  }

  async openProxy(instance: Instance, conversation: Conversation): Promise<BrokerProxy> {
    const { cluster } = this;
    const { clock, network } = realPorts();
    const listeners = { listen: listenOn(this.#network), listenForOwnUser: listenOn(ownUserOnly(this.#network)) };
    const ports = { clock, network: { ...network, ...listeners } };
    const faults = new KafkaFaults(clock, instance, conversation);
    // The client of a `--seed` command is not the service's.
    const oldRequests = conversation === this.#conversation ? this.#oldRequests : undefined;
    const tap = new KafkaTap({ settings: this.#settings, cluster, conversation, instance, faults, oldRequests });
    const { bootstrap, ports: clusterPorts } = cluster;
    const proxy = await KafkaProxy.start({ ports, clusterPorts, bootstrap, engine: faults.engine, translator: tap });
    return {
      addresses: placeholdersOf('bootstrap', addressText(proxy.address)),
      ports: [proxy.address, ...proxy.brokers().map(({ address }) => address)].map(({ port }) => port),
      writes: tap.writes,
      disconnect: () => proxy.links.breakAll(),
      close: () => proxy.close(),
    };
  }

  sessionOf(instance: Instance): Session {
    return this.cluster.sessionOf(instance);
  }

  inputOf(rig: RigView): Input {
    return new TopicInput(rig, this.cluster);
  }

  effectsOf(topic: string): EffectSource {
    return topicEffects(this.cluster, topic, this.#conversation.decode);
  }

  close(): Promise<void> {
    return this.cluster.close();
  }

  #named(places: readonly Place[]): { topic: string; partition: number; beforeOffset: number }[] {
    return places.map(({ topic, partition, offset }) => ({
      topic: this.cluster.nameOf(topic),
      partition,
      beforeOffset: offset,
    }));
  }
}

function listenOn(network: Network): ProxyNetwork['listen'] {
  return async (address, onConnection) => {
    const options = { ...address, pauseOnConnect: true, allowHalfOpen: true };
    const { port, close } = await network.listen((socket) => onConnection(connectionOf(socket as Socket)), options);
    return { address: { ...address, port }, close: async () => close() };
  };
}

/** Creates the topics that the options name. */
export async function createTopics(
  cluster: Pick<Cluster, 'prepare'>,
  settings: Settings,
  conversation: Conversation,
): Promise<void> {
  const { topic, effectsTopic, partitions, topics: declared = [] } = settings;
  const topics = new Map([...conversation.offsets.inputs].map((each) => [each, partitions]));
  if (topic !== undefined) topics.set(topic, partitions);
  if (effectsTopic !== undefined)
    topics.set(effectsTopic, declared.find(({ name }) => name === effectsTopic)?.partitions ?? 1);
  await cluster.prepare(topics, declared);
  for (const each of declared) if (each.partitions) conversation.traits.createdTopics.set(each.name, each.partitions);
}
