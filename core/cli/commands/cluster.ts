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
 * `mqlab cluster`: brokers (and controllers) as processes of their own on the loopback address. stdout gets a line for each node and then
 * `ready HOST:PORT,…`; what the nodes log goes to stderr, each line with its node's name.
 *
 * SIGTERM, SIGINT and SIGHUP end all of it cleanly with exit 0; a second one ends it at once, and kill −9 its nodes too. A node that dies is told and not started again.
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
/** In place of a number: a broker for each core of this machine. */
const CORES = 'cores';

export function clusterCommand(): Command {
  const cluster = command({
    name: 'cluster',
    about: 'run a cluster on this machine: each node a process of its own',
    flags: [
      flag(
        '--brokers <n>',
        `how many brokers, 1 to ${BROKERS_MAX}, or ${CORES}: one for each core of this machine (default: ${BROKERS_DEFAULT}, or as the data has it)`,
      ),
      flag(
        '--controllers <n>',
        `controllers of their own, 0 to ${CONTROLLERS_MAX} (default: 0, the brokers are controllers too)`,
      ),
      flag('--data <dir>', 'where the nodes keep their data: the same folder again is the same cluster').default(
        './data-cluster',
      ),
      flag('--port <n>', "the first broker's port; the others' follow (default: free ones, kept with the data)"),
      flag('--secure', 'TLS and logins, with certificates, users and files for clients, all made in DATA/security'),
      flag('--config <file>', 'a server.properties for all nodes'),
      flag('--set <key=value>', 'one setting for all nodes, over those of the file; may be repeated')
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
      `${taken.join(', ')}: each node of a cluster has its own; leave out ${LAYOUT_SETTINGS.join(', ')}`,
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

/** The cluster that the data folder holds, or a new one. */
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
        `${data} holds a cluster with --brokers ${has} --controllers ${shape.controllers}: allowed is that, or another --data`,
      );
    }
    if (flags.secure === true && kept.isSecure !== true) {
      throw new UsageError(`${data} holds a cluster without --secure: allowed is that, or another --data`);
    }
    const first = kept.nodes[0]!.port;
    if (isOther(port, first)) throw new UsageError(`--port ${port}: the cluster in ${data} has --port ${first}`);
    return kept;
  }
  if (existsSync(join(data, 'meta.properties'))) {
    throw new UsageError(
      `--data ${data}: that is the folder of a single broker; allowed is a new one, or one of a cluster`,
    );
  }
  const shape = isForCores
    ? { brokers: availableParallelism(), controllers: controllers ?? 0, rack: hostname() }
    : { brokers: brokers ?? BROKERS_DEFAULT, controllers: controllers ?? 0 };
  const count = portCount(shape);
  if (port !== undefined && port + count > 65_536) {
    throw new UsageError(`--port ${port}: ${count} ports from there are needed; allowed are 1 to ${65_536 - count}`);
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

/** What a node would refuse is refused before any is started. */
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

/** Users' rules are theirs; with access rules switched on, a secure cluster still has an administrator. */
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
      note('no node is left');
      process.exit(1);
    },
  });
  let isEnding = false;
  const stop = (signal: string): void => {
    if (isEnding) process.exit(1);
    isEnding = true;
    note(`${signal}: ending the cluster`);
    void cluster.end().then((isClean) => process.exit(isClean ? 0 : 1));
  };
  for (const signal of SHUTDOWN_SIGNALS) process.on(signal, () => stop(signal));
  onNpxEnd(() => {
    if (!isEnding) stop('npx is gone');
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
  if (cluster.clientFile !== undefined) note(`clients log in with --command-config ${cluster.clientFile}`);
}

/** What who starts it must know: a second copy here would fall with the first. */
function wordsOfCores(brokers: number, rack: string): string {
  const cores = availableParallelism();
  const others = cores === brokers ? '' : `; this machine has ${cores} cores, its data were begun with ${brokers}`;
  return `a broker for each core, ${brokers} in all, in one rack (${rack}): each record is kept once, since a second copy would be on the same machine${others}`;
}
