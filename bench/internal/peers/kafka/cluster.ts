/** An Apache Kafka cluster on loopback that exits with this process. Each node can be killed and restarted. */
import { join } from 'node:path';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import type { RunningServer } from '../../../common/programs/start-server.ts';
import { nodeAddresses, nodeSettings, startKafkaNode } from './node.ts';

interface KafkaCluster {
  readonly bootstrap: string;
  /** Sends SIGKILL. Node ids start at 1. */
  kill(id: number): Promise<void>;
  start(id: number): Promise<void>;
  /** Kills all nodes. The caller deletes the data directory. */
  stop(): Promise<void>;
}

const JVM = ['-Xms256m', '-Xmx512m', '-XX:+UseG1GC', '-Djava.awt.headless=true'];

/** Uses Kafka's default settings, including the timeouts that decide how long a failover takes. */
export async function startKafkaCluster(dataDir: string, size = 3): Promise<KafkaCluster> {
  const nodes = nodeAddresses(await freePorts(2 * size));
  const running = new Map<number, RunningServer>();
  const start = async (id: number): Promise<void> => {
    const settings = nodeSettings(nodes[id - 1]!, nodes, join(dataDir, `${id}`));
    running.set(id, await startKafkaNode(join(dataDir, `${id}.properties`), settings, JVM));
  };
  const kill = async (id: number): Promise<void> => {
    await running.get(id)?.kill();
    running.delete(id);
  };
  const stop = async (): Promise<void> => void (await Promise.all([...running.keys()].map(kill)));
  // No node becomes ready without a majority, so they start together.
  const starts = await Promise.allSettled(nodes.map(({ id }) => start(id)));
  const failed = starts.find((each) => each.status === 'rejected');
  if (failed !== undefined) {
    await stop();
    throw failed.reason;
  }
  return { bootstrap: nodes.map(({ port }) => `127.0.0.1:${port}`).join(','), start, kill, stop };
}
