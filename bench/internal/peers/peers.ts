/** All peers in report order, and their installers. */
import { artemis } from './artemis/peer.ts';
import { installKafka } from './kafka/classpath.ts';
import { kafka } from './kafka/kafka.ts';
import { kfake, kfakeOnDisk } from './kfake/peers.ts';
import { installKfake } from './kfake/program.ts';
import { installJars } from './maven.ts';
import { mqlab } from './mqlab/mqlab.ts';
import { nats } from './nats/peer.ts';
import type { Peer } from './peer.ts';
import { rabbitmqPeers } from './rabbitmq/peers.ts';
import { rocketmq } from './rocketmq/peer.ts';
import { installTrogdor } from './trogdor/install.ts';

/** The message queues that the `which-queue` lab compares. */
export const PEERS: readonly Peer[] = [mqlab, kafka, ...rabbitmqPeers, rocketmq, artemis, nats];

/** `mqlab bench` also measures test brokers. */
export const BENCH_PEERS: readonly Peer[] = [...PEERS, kfake, kfakeOnDisk];

/** The installers of `mqlab bench install NAME`. Each prints its progress and throws on failure. */
export const INSTALLS: Readonly<Record<string, (print: (line: string) => void) => Promise<void>>> = {
  kafka: async (print) => installKafka(print),
  rocketmq: (print) => installJars(new URL('rocketmq/pom.xml', import.meta.url), print),
  artemis: (print) => installJars(new URL('artemis/pom.xml', import.meta.url), print),
  kfake: installKfake,
  trogdor: installTrogdor,
};
