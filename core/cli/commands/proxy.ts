import type { Command } from 'commander';
import { addressOf } from '../../client/client-config.ts';
import { ADMIN_SETTINGS, REQUEST_LOG_SIZE } from '../../faults/control/fault-host.ts';
import type { KafkaProxy } from '../../faults/proxy/kafka-proxy.ts';
import { addressText } from '../../ports/address.ts';
import { SHUTDOWN_SIGNALS } from '../../ports/real/platform.ts';
import { wholeNumber } from '../../support/usage-error.ts';
import { bootstrapServers, type ClientFlags, clientSettings, serverFlags } from '../kit/client-options.ts';
import { controlPortFlag, controlPortOf, type FixtureFlags, sayReady } from '../kit/fixture-flags.ts';
import { command, flag } from '../kit/flags.ts';
import { onNpxEnd } from '../kit/npx-end.ts';
import { note } from '../kit/output.ts';

/**
 * `mqlab proxy`: runs the fault proxy in the foreground. It prints one line to stdout, `ready HOST:PORT`, and logs to
 * stderr. SIGTERM, SIGINT and SIGHUP stop it with exit code 0.
 */
interface Flags extends ClientFlags, FixtureFlags {
  readonly port?: string;
}

export function proxyCommand(): Command {
  return command({
    name: 'proxy',
    about: 'Run a proxy that injects faults in front of any Kafka cluster',
    examples: [
      'mqlab proxy --bootstrap-server localhost:9092 --port 19092 --control-port 9099',
      'mqlab proxy --bootstrap-server kafka.test:9093 --command-config client.properties',
    ],
    flags: [
      ...serverFlags(),
      flag('--port <n>', 'Listen on this port of 127.0.0.1 (default: a free port)'),
      controlPortFlag(),
    ],
  }).action(run);
}

async function run(flags: Flags): Promise<void> {
  const bootstrap = bootstrapServers(flags.bootstrapServer)
    .split(',')
    .map((server) => addressOf(server.trim()));
  const port = wholeNumber('--port', flags.port ?? '0', 0, 65_535);
  const controlPort = controlPortOf(flags);
  const { FaultEngine } = await import('../../faults/fault-engine.ts');
  const { checkedCommandConfig, commandPorts } = await import('../kit/command-ports.ts');
  const { KafkaProxy } = await import('../../faults/proxy/kafka-proxy.ts');
  const { realPorts } = await import('../../ports/real/ports.ts');
  const ports = realPorts();
  const { commandConfig } = flags;
  const clusterPorts = commandConfig === undefined ? ports : commandPorts(checkedCommandConfig(commandConfig));
  const log = (message: string): void => note(`${new Date().toISOString()} ${message}`);
  const engine = new FaultEngine(ports.clock, { logSize: controlPort === undefined ? 0 : REQUEST_LOG_SIZE });
  const proxy = await KafkaProxy.start({ ports, clusterPorts, bootstrap, port, engine, onLog: log });
  const controlUrl = controlPort === undefined ? undefined : await serve(proxy, flags, controlPort);
  const stop = (): void => void proxy.close().then(() => process.exit(0));
  for (const signal of SHUTDOWN_SIGNALS) process.on(signal, stop);
  onNpxEnd(stop);
  for (const { nodeId, address, upstream } of proxy.brokers()) {
    log(`broker ${nodeId}: ${addressText(address)} forwards to ${addressText(upstream)}`);
  }
  sayReady(addressText(proxy.address), controlUrl);
}

async function serve(proxy: KafkaProxy, flags: Flags, port: number): Promise<string> {
  const { Admin } = await import('../../client/admin/admin.ts');
  const { Control } = await import('../../faults/control/control.ts');
  const { serveControl } = await import('../../faults/control/control-server.ts');
  const { proxyHost } = await import('../../faults/control/proxy-host.ts');
  const { realPorts } = await import('../../ports/real/ports.ts');
  const settings = { ...clientSettings('admin', flags), ...ADMIN_SETTINGS };
  return (await serveControl(new Control(proxyHost(proxy, () => new Admin(realPorts(), settings))), port)).url;
}
