/** A simulated cluster with fault rules, applied either in its brokers or by a proxy, and a client for raw requests. */
import { Broker } from '../../broker/broker.ts';
import { brokerConfig } from '../../broker/config/testing.ts';
import { Admin } from '../../client/admin/admin.ts';
import { addressText } from '../../ports/address.ts';
import { sleep } from '../../ports/clock.ts';
import type { Address } from '../../ports/network.ts';
import type { Ports } from '../../ports/ports.ts';
import { runAs } from '../../ports/sim/run-as.ts';
import { SimWorld } from '../../ports/sim/world.ts';
import { RpcClient, type RpcClientOptions } from '../../rpc/rpc-client.ts';
import { SimCluster } from '../../sim-cluster/sim-cluster.ts';
import { FaultEngine } from '../fault-engine.ts';
import { KafkaProxy } from '../proxy/kafka-proxy.ts';

export const PLACES = ['broker', 'proxy'] as const;
type Place = (typeof PLACES)[number];

export interface FaultyCluster {
  readonly ports: Ports;
  readonly cluster: SimCluster;
  readonly engine: FaultEngine;
  /** Null if the rules apply in the brokers. */
  readonly proxy: KafkaProxy | null;
  readonly bootstrap: string;
  connect(options?: Partial<RpcClientOptions>): Promise<RpcClient>;
  wait(ms: number): Promise<void>;
}

/** The cluster has the topic `orders` with two partitions, replicated on every broker. Returns the world's hash. */
export async function withFaultyCluster(
  topicPartition: Place,
  use: (faulty: FaultyCluster) => Promise<void>,
  brokers = 1,
): Promise<string> {
  const world = new SimWorld({ seed: 1 });
  const process = world.process('client');
  const { ports } = process;
  const engine = new FaultEngine(ports.clock, { logSize: 100 });
  const faults = topicPartition === 'broker' ? engine : undefined;
  const cluster = new SimCluster(world, { brokers }, async (nodePorts, properties, events) => {
    const broker = new Broker({ ports: nodePorts, config: brokerConfig(properties), faults, ...events });
    await broker.start();
    return broker;
  });
  await runAs(world, process, async () => {
    await cluster.startAll();
    const direct: Address[] = cluster.nodes.map(({ host, port }) => ({ host, port }));
    const proxy = topicPartition === 'proxy' ? await KafkaProxy.start({ ports, bootstrap: direct, engine }) : null;
    const address = proxy?.address ?? direct[0]!;
    const bootstrap = addressText(address);
    const admin = new Admin(ports, { 'bootstrap.servers': bootstrap });
    await admin.createTopics([{ name: 'orders', partitions: 2, replicationFactor: brokers }]);
    await admin.close();
    const wait = (ms: number): Promise<void> => sleep(ports.clock, ms);
    await wait(1000);
    const connect = (options?: Partial<RpcClientOptions>) => RpcClient.connect(ports, address, options);
    await use({ ports, cluster, engine, proxy, bootstrap, connect, wait });
  });
  return world.hash();
}
