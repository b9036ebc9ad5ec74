/** The way to Kafka for `--seed`, `--reset` and `--effects`. Their traffic gets no faults, and is not the service's. */
import { KafkaProxy } from '@mqlab/core/faults/proxy/kafka-proxy.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { KafkaFaults } from '../brokers/kafka/faults.ts';
import { KafkaTap } from '../brokers/kafka/tap.ts';
import { Conversation } from './conversation.ts';
import { Instance } from './instance.ts';
import type { Surroundings } from './launch.ts';
import { Messages } from './messages.ts';

/** It translates names and creates topics as an instance's proxy does, but reports to a separate conversation. */
export async function openCommandProxy({ settings, cluster, processes }: Surroundings): Promise<KafkaProxy> {
  const ports = realPorts();
  const conversation = new Conversation(await Messages.open(settings), settings.partitions, []);
  const instance = new Instance('Command', cluster, processes);
  const faults = new KafkaFaults(ports.clock, instance, conversation);
  const translator = new KafkaTap({ settings, cluster, conversation, instance, faults });
  const { bootstrap, ports: clusterPorts } = cluster;
  return KafkaProxy.start({ ports, clusterPorts, bootstrap, engine: faults.engine, translator });
}
