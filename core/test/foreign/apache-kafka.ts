// One Apache Kafka node in a temporary directory, for tests that compare mqlab with it. `bench/internal/peers/kafka`
// starts it.
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import {
  type KafkaSettings,
  nodeSettings,
  SMALL_CLEANER,
  startKafkaNode,
} from '@mqlab/bench/internal/peers/kafka/node.ts';
import { freePorts } from '../../local-cluster/free-ports.ts';
import { removeScratch, scratchDirectory } from '../../ports/real/scratch-directory.ts';

export interface ApacheKafka {
  readonly bootstrap: string;
  readonly dataDir: string;
  /** Shuts the node down cleanly. */
  stop(): Promise<void>;
  /** Sends SIGKILL. */
  kill(): Promise<void>;
  /** Starts it again after `stop` or `kill`. A data directory that was deleted is formatted first. */
  restart(): Promise<void>;
  dispose(): Promise<void>;
}

/** @param template A formatted data directory. The node runs on a copy of it. */
export async function startApacheKafka(
  overrides: KafkaSettings,
  template?: string,
  ports?: { readonly port: number; readonly controllerPort: number },
): Promise<ApacheKafka> {
  const dir = scratchDirectory('kafka');
  const dataDir = join(dir, 'data');
  if (template !== undefined) cpSync(template, dataDir, { recursive: true });
  const [port, controllerPort] = ports === undefined ? await freePorts(2) : [ports.port, ports.controllerPort];
  const node = { id: Number(overrides['node.id'] ?? 1), port: port!, controllerPort: controllerPort! };
  const settings = { ...nodeSettings(node, [node], dataDir), ...SMALL_CLEANER, ...overrides };
  const start = () => startKafkaNode(join(dir, 'server.properties'), settings);
  let server = await start();
  return {
    bootstrap: `127.0.0.1:${port}`,
    dataDir,
    stop: () => server.stop(),
    kill: () => server.kill(),
    restart: async () => {
      server = await start();
    },
    dispose: () => server.kill().finally(() => removeScratch(dir)),
  };
}
