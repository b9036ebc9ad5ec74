import { appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { flushCompileCache } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Command } from 'commander';
import type { NewTopic } from '../../client/admin/admin.ts';
import { LIFELINE, onLifelineEnd, onShutdownRequest } from '../../local-cluster/lifeline.ts';
import { addressText } from '../../ports/address.ts';
import { SHUTDOWN_SIGNALS } from '../../ports/real/platform.ts';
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
import { checkSettingFiles } from '../kit/setting-files.ts';
import { onOwnerGone } from '../kit/temporary.ts';
import { readProperties } from '../kit/text-file.ts';
import { UsageError, wholeNumber } from '../kit/usage-error.ts';
import { metricsAddress } from '../metrics/metrics-address.ts';

/**
 * `mqlab broker`: runs a broker in the foreground. It prints one line to stdout, `ready HOST:PORT`, and logs to stderr.
 *
 * SIGTERM, SIGINT and SIGHUP shut it down cleanly with exit code 0. A second signal exits immediately. A broker started
 * by `local-cluster/node-process.ts` also exits when its parent does.
 */
interface Flags extends FixtureFlags {
  readonly config?: string;
  readonly set?: readonly string[];
  readonly data?: string;
  readonly port?: string;
  readonly temporary?: boolean;
  readonly metrics?: string;
}

export function brokerCommand(): Command {
  return command({
    name: 'broker',
    about: 'Run a broker in the foreground',
    examples: ['mqlab broker --port 9092 --data ./data', 'mqlab broker server.properties --set num.partitions=3'],
    flags: [
      flag('--config <file>', 'Read broker settings from a server.properties file'),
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
      flag('--set <key=value>', 'Set a broker setting, overriding the file (repeatable)').also('--override').many(),
    ],
  })
    .argument('[file]', 'Same as --config')
    .action(async (file: string | undefined, flags: Flags) => {
      const metrics = flags.metrics === undefined ? null : metricsAddress('--metrics', flags.metrics);
      const settings = settingsOf(file, flags);
      const controlPort = controlPortOf(flags);
      const registryPort = registryPortOf(flags);
      const topics = startTopicsOf(flags);
      const isTemporary = flags.temporary === true;
      if (isTemporary) makeTemporary(settings, flags);
      const fixture = () => import('./broker-fixture.ts');
      const registryUrl =
        registryPort === undefined ? undefined : await (await fixture()).startBrokerRegistry(settings, registryPort);
      if (controlPort === undefined) await run(settings, metrics, topics, isTemporary, registryUrl);
      else await (await fixture()).runSupervised(settings, controlPort, topics, isTemporary, registryUrl);
    });
}

/** Overrides the settings of the configuration file, so that a test never touches the ports or the data named there. */
function makeTemporary(settings: Map<string, string>, flags: Flags): void {
  const explicit = new Set((flags.set ?? []).map((each) => each.slice(0, each.indexOf('=')).trim()));
  for (const name of ['log.dirs', 'log.dir']) {
    if (explicit.has(name)) throw new UsageError(`--temporary creates its own data directory: remove --set ${name}`);
  }
  const data = mkdtempSync(join(tmpdir(), 'mqlab-temporary-'));
  process.once('exit', () => rmSync(data, { recursive: true, force: true, maxRetries: 3 }));
  settings.set('log.dirs', data);
  settings.delete('log.dir');
  if (!explicit.has('metadata.log.dir')) settings.delete('metadata.log.dir');
  if (flags.port === undefined && !explicit.has('listeners')) settings.set('listeners', 'PLAINTEXT://127.0.0.1:0');
  if (!explicit.has('group.initial.rebalance.delay.ms')) settings.set('group.initial.rebalance.delay.ms', '0');
}

function settingsOf(file: string | undefined, flags: Flags): Map<string, string> {
  if (file !== undefined && flags.config !== undefined)
    throw new UsageError(`only one configuration file is allowed, got ${file} and --config ${flags.config}`);
  const path = flags.config ?? file;
  const given = path === undefined ? new Map<string, string>() : readProperties('--config', path);
  const single = new Map<string, string>();
  for (const each of flags.set ?? []) {
    const at = each.indexOf('=');
    if (at <= 0) throw new UsageError(`--set ${each}: expected KEY=VALUE`);
    single.set(each.slice(0, at).trim(), each.slice(at + 1).trim());
  }
  checkSettingFiles(single);
  const short = (name: string, value: string, ...settings: string[]): void => {
    const same = settings.find((setting) => single.has(setting));
    if (same !== undefined) throw new UsageError(`${name} conflicts with --set ${same}=${single.get(same)}`);
    for (const setting of settings) given.delete(setting);
    single.set(settings[0]!, value);
  };
  if (flags.data !== undefined) short('--data', flags.data, 'log.dirs', 'log.dir');
  if (flags.port !== undefined)
    short('--port', `PLAINTEXT://127.0.0.1:${wholeNumber('--port', flags.port, 0, 65_535)}`, 'listeners');
  for (const [name, value] of single) given.set(name, value);
  return given;
}

/**
 * Shutdown time limit after the parent exits. The rest of the cluster is gone too, so no broker can take over
 * leadership.
 */
const ORPHAN_MS_MAX = 3_000;

async function run(
  given: ReadonlyMap<string, string>,
  metrics: ReturnType<typeof metricsAddress> | null,
  topics: readonly NewTopic[],
  isTemporary: boolean,
  registryUrl: string | undefined,
): Promise<void> {
  const { BrokerConfig } = await import('../../broker/config/broker-config.ts');
  const { Broker } = await import('../../broker/broker.ts');
  const { realPorts } = await import('../../ports/real/ports.ts');
  const system = realPorts();
  const parsed = BrokerConfig.parse(given, system.environment);
  if (!parsed.ok) throw new UsageError(parsed.errors.join('\nmqlab: '));
  const log = (message: string): void => note(`${new Date().toISOString()} ${message}`);
  for (const warning of parsed.warnings) log(`warning: ${warning}`);
  // For tests with real processes: the disk reports ENOSPC while this file exists.
  const fullDiskFile = process.env.MQLAB_DISK_FULL_FILE;
  const ports =
    fullDiskFile === undefined
      ? system
      : { ...system, files: (await import('../../ports/real/full-disk.ts')).fullWhile(system.files, fullDiskFile) };
  const broker = new Broker({ ports, config: parsed.config, onLog: log, onEnded: () => process.exit(1) });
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
    // The benchmarks parse this line, also from older releases.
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
  if (topics.length > 0) await (await import('./broker-fixture.ts')).createTopics(addressText(address), topics);
  sayReady(addressText(address), undefined, registryUrl);
  // Save the compile cache now, because a killed broker runs no exit handler.
  flushCompileCache();
  brokerReady.publish(address);
}
