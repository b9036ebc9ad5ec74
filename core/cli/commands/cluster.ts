import { existsSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { availableParallelism, hostname } from 'node:os';
import { join, resolve } from 'node:path';
import type { Command } from 'commander';
import {
  BROKERS_MAX,
  type ClusterLayout,
  CONTROLLERS_MAX,
  LAYOUT_SETTINGS,
  layoutDefaults,
  layoutProperties,
  planCluster,
  portCount,
  readLayout,
  shapeOf,
  writeLayout,
} from '../../local-cluster/cluster-layout.ts';
import { freePorts } from '../../local-cluster/free-ports.ts';
import { LocalCluster } from '../../local-cluster/local-cluster.ts';
import { addressText } from '../../ports/address.ts';
import { realEnvironment } from '../../ports/real/environment.ts';
import { SHUTDOWN_SIGNALS } from '../../ports/real/platform.ts';
import { properties } from '../kit/client-options.ts';
import { command, flag } from '../kit/flags.ts';
import { onNpxEnd } from '../kit/npx-end.ts';
import { readProperties } from '../kit/text-file.ts';
import { UsageError, wholeNumber } from '../kit/usage-error.ts';
import { clusterTools } from './cluster-tools.ts';

/**
 * `mqlab cluster`: runs each broker and controller as a separate process on the loopback address. It prints one line
 * per node to stdout, then `ready HOST:PORT,…`. Node logs go to stderr, prefixed with the node's name.
 *
 * SIGTERM, SIGINT and SIGHUP shut the cluster down cleanly with exit code 0. A second signal exits immediately and
 * kills the nodes. A node that dies is reported and not restarted.
 */
interface ClusterFlags {
  readonly brokers?: string;
  readonly controllers?: string;
  readonly data: string;
  readonly port?: string;
  readonly config?: string;
  readonly set?: readonly string[];
  readonly secure?: boolean;
}

const BROKERS_DEFAULT = 3;
/** The value of `--brokers` that starts one broker per CPU core. */
const CORES = 'cores';

export function clusterCommand(): Command {
  const cluster = command({
    name: 'cluster',
    about: 'Run a local cluster, one process per node',
    examples: [
      'mqlab cluster --brokers 3 --port 9092',
      'mqlab cluster --brokers 3 --controllers 3 --secure --data ./secure',
    ],
    flags: [
      flag(
        '--brokers <n>',
        `Number of brokers: 1 to ${BROKERS_MAX}, or "${CORES}" for one per CPU core (default: ${BROKERS_DEFAULT}, or that of the cluster in --data)`,
      ),
      flag(
        '--controllers <n>',
        `Number of dedicated controllers: 0 to ${CONTROLLERS_MAX} (default: 0, brokers also act as controllers)`,
      ),
      flag('--data <dir>', 'Data directory. Reuse it to restart the same cluster').default('./data-cluster'),
      flag(
        '--port <n>',
        'Port of the first broker. Other listeners use the following ports (default: free ports, saved in --data)',
      ),
      flag('--secure', 'Enable TLS and SASL, and generate certificates, users and client configs in DATA/security'),
      flag('--config <file>', 'Read settings for all nodes from a server.properties file'),
      flag('--set <key=value>', 'Set a setting on all nodes, overriding the file (repeatable)')
        .also('--override')
        .many(),
    ],
  }).action(async (flags: ClusterFlags) => {
    const given = await settingsOf(flags);
    const data = resolve(flags.data);
    const layout = await layoutOf(data, flags);
    const settings = await withSuperUsers(layout, given);
    await checkSettings(layout, settings);
    await run(data, layout, settings);
  });
  for (const each of clusterTools()) cluster.addCommand(each);
  return cluster;
}

async function settingsOf(flags: ClusterFlags): Promise<Record<string, string>> {
  const fromFile = flags.config === undefined ? {} : Object.fromEntries(readProperties('--config', flags.config));
  const settings = { ...fromFile, ...properties('--set', flags.set ?? []) };
  const taken = Object.keys(settings).filter((name) => LAYOUT_SETTINGS.includes(name));
  if (taken.length > 0) {
    throw new UsageError(
      `cannot set ${taken.join(', ')}: mqlab cluster sets these per node: ${LAYOUT_SETTINGS.join(', ')}`,
    );
  }
  return settings;
}

function keptLayout(data: string): ClusterLayout | null {
  try {
    return readLayout(data);
  } catch (error) {
    throw new UsageError((error as Error).message);
  }
}

/** Loads the layout from the data directory, or creates a new one. */
async function layoutOf(data: string, flags: ClusterFlags): Promise<ClusterLayout> {
  const isForCores = flags.brokers === CORES;
  const brokers =
    flags.brokers === undefined || isForCores ? undefined : wholeNumber('--brokers', flags.brokers, 1, BROKERS_MAX);
  const controllers =
    flags.controllers === undefined ? undefined : wholeNumber('--controllers', flags.controllers, 0, CONTROLLERS_MAX);
  const port = flags.port === undefined ? undefined : wholeNumber('--port', flags.port, 1, 65_535);
  const kept = keptLayout(data);
  if (kept !== null) {
    const shape = shapeOf(kept);
    const isOther = (wanted: number | undefined, has: number): boolean => wanted !== undefined && wanted !== has;
    const isMissingCores = isForCores && shape.rack === undefined;
    if (isMissingCores || isOther(brokers, shape.brokers) || isOther(controllers, shape.controllers)) {
      const has = shape.rack === undefined ? shape.brokers : CORES;
      throw new UsageError(
        `${data} holds a cluster with --brokers ${has} --controllers ${shape.controllers}; use these values or another --data`,
      );
    }
    if (flags.secure === true && kept.isSecure !== true) {
      throw new UsageError(`${data} holds a cluster without --secure; omit --secure or use another --data`);
    }
    const first = kept.nodes[0]!.port;
    if (isOther(port, first)) throw new UsageError(`--port ${port}: the cluster in ${data} has --port ${first}`);
    return kept;
  }
  if (existsSync(join(data, 'meta.properties'))) {
    throw new UsageError(
      `--data ${data} is the data directory of a single broker; use a new directory or that of a cluster`,
    );
  }
  const shape = isForCores
    ? { brokers: availableParallelism(), controllers: controllers ?? 0, rack: hostname() }
    : { brokers: brokers ?? BROKERS_DEFAULT, controllers: controllers ?? 0 };
  const count = portCount(shape);
  if (port !== undefined && port + count > 65_536) {
    throw new UsageError(
      `--port ${port}: the cluster needs ${count} consecutive ports, so expected 1 to ${65_536 - count}`,
    );
  }
  const ports = port === undefined ? await freePorts(count) : Array.from({ length: count }, (_, at) => port + at);
  const { newId } = await import('../../controller/controller.ts');
  const { realRandom } = await import('../../ports/real/random.ts');
  const planned = planCluster(shape, newId(realRandom()), ports);
  const layout = flags.secure === true ? { ...planned, isSecure: true } : planned;
  // A new cluster writes into these, and would replace keys and checkpoints of the same names.
  const own = [...layout.nodes.map(({ id }) => `node-${id}`), ...(flags.secure === true ? ['security'] : [])];
  for (const path of own.map((name) => join(data, name))) {
    if (!existsSync(path) || (statSync(path).isDirectory() && readdirSync(path).length === 0)) continue;
    throw new UsageError(`--data ${data}: ${path} already exists. Move it away, or use another directory.`);
  }
  try {
    mkdirSync(data, { recursive: true });
    writeLayout(data, layout);
  } catch (error) {
    throw new UsageError(`--data ${data}: ${(error as Error).message}`);
  }
  return layout;
}

/** Validates every node's settings before any node starts. */
async function checkSettings(layout: ClusterLayout, settings: Readonly<Record<string, string>>): Promise<void> {
  const { BrokerConfig } = await import('../../broker/config/broker-config.ts');
  const security = layout.isSecure === true ? await import('../../local-cluster/cluster-security.ts') : null;
  for (const node of layout.nodes) {
    const parsed = BrokerConfig.parse(
      new Map(
        Object.entries({
          ...security?.nodeSettings('any'),
          ...layoutDefaults(layout),
          ...settings,
          ...layoutProperties(layout, node, 'data'),
          ...security?.securityProperties('data', node),
        }),
      ),
      realEnvironment(),
    );
    if (!parsed.ok) throw new UsageError(parsed.errors.join('\nmqlab: '));
  }
}

/** With an authorizer, a secure cluster still needs an administrator. A `super.users` set by the user is kept. */
async function withSuperUsers(
  layout: ClusterLayout,
  settings: Record<string, string>,
): Promise<Record<string, string>> {
  const hasRules = (settings['authorizer.class.name'] ?? '') !== '';
  if (layout.isSecure !== true || !hasRules || settings['super.users'] !== undefined) return settings;
  return { ...settings, 'super.users': (await import('../../local-cluster/cluster-security.ts')).superUsers(layout) };
}

async function run(data: string, layout: ClusterLayout, settings: Readonly<Record<string, string>>): Promise<void> {
  const { realPorts } = await import('../../ports/real/ports.ts');
  const log = (text: string): void => void process.stderr.write(`${text}\n`);
  const note = (text: string): void => log(`mqlab: ${text}`);
  const cluster = await LocalCluster.open({
    data,
    layout,
    settings,
    ports: realPorts(),
    onLog: (node, line) => log(`${node} | ${line}`),
    onNote: note,
    onNoneLeft: () => {
      note('all nodes have exited');
      process.exit(1);
    },
  });
  let isEnding = false;
  const stop = (signal: string): void => {
    if (isEnding) process.exit(1);
    isEnding = true;
    note(`${signal}: shutting down the cluster`);
    void cluster.end().then((isClean) => process.exit(isClean ? 0 : 1));
  };
  for (const signal of SHUTDOWN_SIGNALS) process.on(signal, () => stop(signal));
  onNpxEnd(() => {
    if (!isEnding) stop('npx exited');
  });
  const started = cluster.start();
  for (const { node, name, folder, process: child } of cluster.nodes) {
    const port = node.isBroker ? node.port : node.controllerPort;
    process.stdout.write(`${name} ${addressText({ host: node.host, port })} pid ${child.pid} ${folder}\n`);
  }
  try {
    await started;
  } catch (error) {
    if (isEnding) return;
    await cluster.end();
    throw error;
  }
  if (isEnding) return;
  process.stdout.write(`ready ${cluster.brokers.map(({ node }) => addressText(node)).join(',')}\n`);
  if (layout.rack !== undefined) note(wordsOfCores(cluster.brokers.length, layout.rack));
  if (cluster.clientFile !== undefined) note(`connect with --command-config ${cluster.clientFile}`);
}

/** Warns that `--brokers cores` does not replicate: a second replica would fail together with the first. */
function wordsOfCores(brokers: number, rack: string): string {
  const cores = availableParallelism();
  const others =
    cores === brokers ? '' : `. This machine has ${cores} cores, but the cluster was created with ${brokers}`;
  return `one broker per core (${brokers} in rack ${rack}). The default replication factor is 1, because all replicas would be on this machine${others}`;
}
