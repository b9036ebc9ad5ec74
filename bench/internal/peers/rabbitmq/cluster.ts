// A RabbitMQ cluster on loopback. Each node can be killed and restarted on its data directory.
import { join } from 'node:path';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import { type RunningServer, startServer } from '../../../common/programs/start-server.ts';
import { epmdCommand, nodeCommand } from './server.ts';

export interface RabbitmqCluster {
  /** `HOST:PORT` of each node. */
  readonly addresses: readonly string[];
  /** Sends SIGKILL. */
  kill(node: number): Promise<void>;
  start(node: number): Promise<void>;
  stop(): Promise<void>;
}

export async function startRabbitmqCluster(dataDir: string, size: number): Promise<RabbitmqCluster> {
  const [epmdPort, ...ports] = (await freePorts(1 + 2 * size)) as [number, ...number[]];
  const names = Array.from({ length: size }, (_, at) => `mqlab${at + 1}@localhost`);
  const settings = [
    'cluster_formation.peer_discovery_backend = classic_config',
    ...names.map((name, at) => `cluster_formation.classic_config.nodes.${at + 1} = ${name}`),
  ];
  const epmd = await startServer(epmdCommand(epmdPort));
  const nodes: (RunningServer | null)[] = names.map(() => null);
  const start = async (at: number): Promise<void> => {
    const [port, distPort] = [ports[2 * at]!, ports[2 * at + 1]!];
    const node = { name: names[at]!, dataDir: join(dataDir, `${at}`), homeDir: dataDir, port, distPort, epmdPort };
    nodes[at] = await startServer(nodeCommand({ ...node, settings }));
  };
  const stop = async (): Promise<void> => {
    // Kill them together. A clean shutdown only matters for a restart, and none follows.
    await Promise.all(nodes.map((node) => node?.kill()));
    await epmd.stop();
  };
  try {
    // The first node creates the cluster, and the others join it.
    for (const at of names.keys()) await start(at);
  } catch (error) {
    await stop();
    throw error;
  }
  return {
    addresses: names.map((_, at) => `127.0.0.1:${ports[2 * at]}`),
    kill: async (at) => {
      await nodes[at]?.kill();
      nodes[at] = null;
    },
    start,
    stop,
  };
}
