import { appendFileSync } from 'node:fs';
import { flushCompileCache } from 'node:module';
import type { Command } from 'commander';
import type { BrokerConfig } from '../../broker/config/broker-config.ts';
import type { NewTopic } from '../../client/admin/admin.ts';
import { LIFELINE, onLifelineEnd, onShutdownRequest } from '../../local-cluster/lifeline.ts';
import { addressText } from '../../ports/address.ts';
import { SHUTDOWN_SIGNALS } from '../../ports/real/platform.ts';
import { DAEMON } from '../broker/daemon-protocol.ts';
import { launchPlanOf, type SettingFlags } from '../broker/launch-plan.ts';
import { brokerReady } from '../broker-ready.ts';
import {
  controlPortFlag,
  controlPortOf,
  type FixtureFlags,
  registryPortFlag,
  registryPortOf,
  sayReady,
  startTopicsOf,
  topicFlag,
} from '../kit/fixture-flags.ts';
import { command, flag } from '../kit/flags.ts';
import { onNpxEnd } from '../kit/npx-end.ts';
import { note } from '../kit/output.ts';
import { onOwnerGone } from '../kit/temporary.ts';
import { metricsAddress } from '../metrics/metrics-address.ts';

/**
 * `mqlab broker`: runs a broker. It prints one line to stdout, `ready HOST:PORT`, and logs to stderr.
 *
 * SIGTERM, SIGINT and SIGHUP shut it down cleanly with exit code 0. A second signal exits immediately. A broker started
 * by `local-cluster/node-process.ts` also exits when its parent does.
 */
interface Flags extends FixtureFlags, SettingFlags {
  readonly daemon?: boolean;
  readonly metrics?: string;
}

export function brokerCommand(): Command {
  const broker = command({
    name: 'broker',
    about: 'Run a broker',
    examples: [
      'mqlab broker --port 9092 --data ./data',
      'mqlab broker server.properties --set num.partitions=3',
      'KAFKA_NUM_PARTITIONS=3 mqlab broker --from-env --daemon',
    ],
    flags: [
      flag('--config <file>', 'Read broker settings from a server.properties file'),
      flag('--from-env', 'Read the KAFKA_* variables of the Apache, Confluent, Bitnami and wurstmeister images'),
      flag('--keep-addresses', 'Do not move listeners and controllers to 127.0.0.1, as in a container')
        .with('--from-env')
        .not('--port', '--temporary'),
      flag('--daemon', 'Run in the background, and log to a file in $LOG_DIR (default: ./logs). Also -daemon').not(
        '--temporary',
      ),
      flag('--data <dir>', 'Data directory. Sets log.dirs (default: ./data)'),
      flag('--port <n>', 'Listen on this port of 127.0.0.1, or 0 for a free port. Sets listeners (default: 9092)'),
      flag('--metrics <[host:]port>', 'Serve Prometheus metrics at /metrics on this address (default host: 127.0.0.1)'),
      flag(
        '--temporary',
        'For tests: use a free port and a temporary directory, and exit when stdin closes ' +
          '(if stdin is /dev/null or a file: when the parent process exits)',
      ).not('--data'),
      topicFlag(),
      controlPortFlag().not('--metrics'),
      registryPortFlag(),
      flag('--set <key=value>', 'Set a broker setting, overriding the file and the variables (repeatable)')
        .also('--override')
        .many(),
    ],
  })
    .argument('[file]', 'Same as --config')
    .action(start);
  // kafka-server-start writes this flag with one hyphen, which commander would read as six short flags.
  const parseOptions = broker.parseOptions.bind(broker);
  broker.parseOptions = (args) => parseOptions(args.map((each) => (each === '-daemon' ? '--daemon' : each)));
  return broker;
}

const log = (message: string): void => note(`${new Date().toISOString()} ${message}`);

async function start(file: string | undefined, flags: Flags): Promise<void> {
  const metrics = flags.metrics === undefined ? null : metricsAddress('--metrics', flags.metrics);
  const controlPort = controlPortOf(flags);
  const registryPort = registryPortOf(flags);
  const flagTopics = startTopicsOf(flags);
  const isTemporary = flags.temporary === true;
  const isDetached = process.env[DAEMON] !== undefined;
  delete process.env[DAEMON];
  if (flags.daemon === true && !isDetached) return (await import('../broker/daemon.ts')).startDaemon();
  const plan = await launchPlanOf(file, flags);
  const { settings, container } = plan;
  const topics = [...flagTopics, ...(container?.topics ?? [])];
  const { preflight } = await import('../broker/preflight.ts');
  // A supervised broker logs the warnings of its own settings.
  const config = await preflight(plan, { isTemporary, isDetached, logsWarnings: controlPort === undefined, log });
  const fixture = () => import('./broker-fixture.ts');
  const registryUrl =
    registryPort === undefined ? undefined : await (await fixture()).startBrokerRegistry(settings, registryPort);
  if (controlPort === undefined) await run(config, metrics, topics, isTemporary, registryUrl);
  else await (await fixture()).runSupervised(settings, controlPort, topics, isTemporary, registryUrl);
}

/**
 * Shutdown time limit after the parent exits. The rest of the cluster is gone too, so no broker can take over
 * leadership.
 */
const ORPHAN_MS_MAX = 3_000;

async function run(
  config: BrokerConfig,
  metrics: ReturnType<typeof metricsAddress> | null,
  topics: readonly NewTopic[],
  isTemporary: boolean,
  registryUrl: string | undefined,
): Promise<void> {
  const { Broker } = await import('../../broker/broker.ts');
  const { realPorts } = await import('../../ports/real/ports.ts');
  const system = realPorts();
  // For tests with real processes: the disk reports ENOSPC while this file exists.
  const fullDiskFile = process.env.MQLAB_DISK_FULL_FILE;
  const ports =
    fullDiskFile === undefined
      ? system
      : { ...system, files: (await import('../../ports/real/full-disk.ts')).fullWhile(system.files, fullDiskFile) };
  const broker = new Broker({ ports, config, onLog: log, onEnded: () => process.exit(1) });
  // Logs a JSON line for each client's first request of each API version, for the third-party client tests. Writes are
  // synchronous because those tests kill brokers.
  const tallyFile = process.env.MQLAB_REQUEST_TALLY;
  if (tallyFile !== undefined) {
    const { RequestTally } = await import('../../broker/telemetry/request-tally.ts');
    broker.metrics.tally = new RequestTally((entry) => appendFileSync(tallyFile, `${JSON.stringify(entry)}\n`));
  }
  const { watchLoop } = await import('../../broker/telemetry/loop-watch.ts');
  const { loopUse } = await import('../../ports/real/loop-use.ts');
  watchLoop({ clock: ports.clock, use: loopUse, metrics: broker.metrics, onLog: log });
  let isStopping = false;
  const stop = (signal: string): void => {
    if (isStopping) process.exit(1);
    isStopping = true;
    const { bytesReceived, bytesSentFromMemory, bytesSentBySendfile, bytesSentByCopy } = ports.network.metrics;
    // The benchmarks parse this line.
    log(
      `${signal}: shutting down; received ${bytesReceived} bytes, sent ${bytesSentFromMemory} from memory, ${bytesSentBySendfile} by sendfile, ${bytesSentByCopy} by copying from disk`,
    );
    broker.shutdown().then(
      () => process.exit(0),
      (error: unknown) => {
        log(`shutdown failed: ${String(error)}`);
        process.exit(1);
      },
    );
  };
  for (const signal of SHUTDOWN_SIGNALS) process.on(signal, () => stop(signal));
  onNpxEnd(() => {
    if (!isStopping) stop('npx exited');
  });
  const orphaned = (why: string): void => {
    setTimeout(() => process.exit(1), ORPHAN_MS_MAX).unref();
    if (!isStopping) stop(why);
  };
  if (isTemporary) {
    onOwnerGone('broker', log, orphaned);
  } else if (process.env[LIFELINE] !== undefined) {
    onLifelineEnd(() => orphaned('stdin closed'));
    onShutdownRequest(() => {
      if (!isStopping) stop('requested by the parent process');
    });
  }
  const address = await broker.start();
  if (metrics !== null) {
    const { serveMetrics } = await import('../metrics/metrics-server.ts');
    log(`metrics at ${await serveMetrics(broker, system, metrics)}`);
  }
  if (topics.length > 0) await (await import('../broker/start-topics.ts')).createTopicsIn(broker, config, topics);
  sayReady(addressText(address), undefined, registryUrl);
  // Save the compile cache now, because a killed broker runs no exit handler.
  flushCompileCache();
  brokerReady.publish(address);
}
