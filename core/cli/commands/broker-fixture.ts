/**
 * The parts of `mqlab broker` that only `--control-port` and `--registry-port` need. They are not in the
 * start image.
 *
 * With `--control-port`, the broker runs in a child process, so that the control API survives when it is killed.
 */
import { BrokerConfig } from '../../broker/config/broker-config.ts';
import { Admin, type NewTopic } from '../../client/admin/admin.ts';
import { Control } from '../../faults/control/control.ts';
import { serveControl } from '../../faults/control/control-server.ts';
import { ADMIN_SETTINGS, REQUEST_LOG_SIZE } from '../../faults/control/fault-host.ts';
import { freePorts } from '../../local-cluster/free-ports.ts';
import { SHUTDOWN_SIGNALS } from '../../ports/real/platform.ts';
import { realPorts } from '../../ports/real/ports.ts';
import { startRegistry } from '../../registry/registry.ts';
import { UsageError } from '../../support/usage-error.ts';
import { ProcessHost } from '../../testing/process-host.ts';
import { createStartTopics } from '../../testing/start-topics.ts';
import { sayReady } from '../kit/fixture-flags.ts';
import { onNpxEnd } from '../kit/npx-end.ts';
import { note } from '../kit/output.ts';
import { onOwnerGone } from '../kit/temporary.ts';

const ANY_PORT = /:0(?=\s*(?:,|$))/g;

export function createTopics(address: string, topics: readonly NewTopic[]): Promise<void> {
  return createStartTopics(new Admin(realPorts(), { ...ADMIN_SETTINGS, 'bootstrap.servers': address }), topics);
}

/** Starts a Schema Registry that saves its schemas in the broker's first log directory, and returns its URL. */
export async function startBrokerRegistry(given: ReadonlyMap<string, string>, port: number): Promise<string> {
  return (await startRegistry({ port, dataDirectory: configOf(given).logDirs[0]! })).url;
}

function configOf(given: ReadonlyMap<string, string>): BrokerConfig {
  const parsed = BrokerConfig.parse(given, realPorts().environment);
  if (!parsed.ok) throw new UsageError(parsed.errors.join('\nmqlab: '));
  return parsed.config;
}

export async function runSupervised(
  given: ReadonlyMap<string, string>,
  controlPort: number,
  topics: readonly NewTopic[],
  isTemporary: boolean,
  registryUrl?: string,
): Promise<void> {
  const { nodeId } = configOf(given);
  const log = (message: string): void => note(`${new Date().toISOString()} ${message}`);
  const host = new ProcessHost(REQUEST_LOG_SIZE);
  const broker = host.add({
    id: nodeId,
    properties: await withFixedPorts(Object.fromEntries(given)),
    scratch: isTemporary ? given.get('log.dirs') : undefined,
    ownGroup: true,
    onLog: log,
    onDeath: (how) => log(`the broker died (${how}); the control API can start it again`),
  });
  const { url } = await serveControl(new Control(host), controlPort);
  let isStopping = false;
  const stop = (why: string): void => {
    if (isStopping) return;
    isStopping = true;
    log(`${why}: shutting down`);
    const stopped = isTemporary ? broker.kill().then(() => true) : broker.stop();
    void stopped.then((isClean) => process.exit(isClean ? 0 : 1));
  };
  for (const signal of SHUTDOWN_SIGNALS) process.on(signal, () => (isStopping ? process.exit(1) : stop(signal)));
  onNpxEnd(() => stop('npx exited'));
  if (isTemporary) onOwnerGone('broker', log, stop);
  try {
    await broker.start();
    if (topics.length > 0) await createTopics(broker.address, topics);
  } catch (error) {
    if (isStopping) return;
    await broker.stop();
    throw error;
  }
  sayReady(broker.address, url, registryUrl);
}

/** Replaces port 0 with a free port, so that a restarted broker has the same address. */
async function withFixedPorts(properties: Record<string, string>): Promise<Record<string, string>> {
  const { listeners } = properties;
  if (listeners === undefined) return properties;
  const ports = await freePorts(listeners.match(ANY_PORT)?.length ?? 0);
  return { ...properties, listeners: listeners.replace(ANY_PORT, () => `:${ports.shift()}`) };
}
