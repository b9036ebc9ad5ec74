/** Kafka as the broker of a check. */
import { KafkaProxy } from '@mqlab/core/faults/proxy/kafka-proxy.ts';
import { addressText } from '@mqlab/core/ports/address.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { KafkaFaults } from './faults.ts';
import { KafkaTap } from './tap.ts';
import type { Broker } from '../../rig/broker.ts';
import type { Cluster } from './cluster.ts';
import type { Conversation } from '../../rig/conversation.ts';
import { topicEffects } from '../../rig/given-effects.ts';
import { placeholdersOf } from '../../rig/environment.ts';
import type { Settings } from '../../rig/setup.ts';

export function kafkaBroker(cluster: Cluster, settings: Settings, { decode }: Pick<Conversation, 'decode'>): Broker {
  return {
    async openProxy(instance, conversation) {
      const ports = realPorts();
      const faults = new KafkaFaults(ports.clock, instance, conversation);
      const tap = new KafkaTap({ settings, cluster, conversation, instance, faults });
      const { bootstrap, ports: clusterPorts } = cluster;
      const proxy = await KafkaProxy.start({ ports, clusterPorts, bootstrap, engine: faults.engine, translator: tap });
      return {
        addresses: placeholdersOf('bootstrap', addressText(proxy.address)),
        ports: [proxy.address, ...proxy.brokers().map(({ address }) => address)].map(({ port }) => port),
        writes: tap.writes,
        disconnect: () => proxy.links.breakAll(),
        close: () => proxy.close(),
      };
    },
    effectsOf: (topic) => topicEffects(cluster, topic, decode),
    refresh: async () => {},
    close: () => cluster.close(),
  };
}

/** Creates the topics that the options name. */
export async function createTopics(cluster: Cluster, settings: Settings, conversation: Conversation): Promise<void> {
  const { topic, effectsTopic, partitions, topics: declared = [] } = settings;
  const topics = new Map([...conversation.offsets.inputs].map((each) => [each, partitions]));
  if (topic !== undefined) topics.set(topic, partitions);
  if (effectsTopic !== undefined)
    topics.set(effectsTopic, declared.find(({ name }) => name === effectsTopic)?.partitions ?? 1);
  await cluster.prepare(topics, declared);
  for (const each of declared) if (each.partitions) conversation.traits.createdTopics.set(each.name, each.partitions);
}
