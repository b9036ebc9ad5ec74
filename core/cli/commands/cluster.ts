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
import { realEnvironment } from '../../ports/real/environment.ts';
import { scratchDirectory } from '../../ports/real/scratch-directory.ts';
import { UsageError, wholeNumber } from '../../support/usage-error.ts';
import { settingsOf as withTestDefaults } from '../../testing/test-options.ts';
import { properties } from '../kit/client-options.ts';
import {
  controlPortFlag,
  controlPortOf,
  type FixtureFlags,
  registryPortFlag,
  registryPortOf,
  startTopicsOf,
  topicFlag,
} from '../kit/fixture-flags.ts';
import { command, flag } from '../kit/flags.ts';
import { readProperties } from '../kit/text-file.ts';
import { runCluster } from './cluster-run.ts';
import { clusterTools } from './cluster-tools.ts';

/**
 * `mqlab cluster`: runs each broker and controller as a separate process on the loopback address. It prints one line
 * per node to stdout, then `ready HOST:PORT,…`. Node logs go to stderr, prefixed with the node's name.
 *
 * SIGTERM, SIGINT and SIGHUP shut the cluster down cleanly with exit code 0. A second signal exits immediately and
 * kills the nodes. A node that dies is reported and not restarted.
 */
interface ClusterFlags extends FixtureFlags {
  readonly temporary?: boolean;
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
      'mqlab cluster --temporary --topic orders:6:3 --control-port 0',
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
      flag(
        '--temporary',
        'For tests: use a temporary directory and short timeouts, and exit when stdin closes ' +
          '(if stdin is /dev/null or a file: when the parent process exits)',
      ).not('--data'),
      topicFlag(),
      controlPortFlag(),
      registryPortFlag(),
      flag('--config <file>', 'Read settings for all nodes from a server.properties file'),
      flag('--set <key=value>', 'Set a setting on all nodes, overriding the file (repeatable)')
        .also('--override')
        .many(),
    ],
  }).action(async (flags: ClusterFlags) => {
    const given = await settingsOf(flags);
    const controlPort = controlPortOf(flags);
    const registryPort = registryPortOf(flags);
    // Reject a malformed topic before anything is written.
    startTopicsOf(flags);
    const isTemporary = flags.temporary === true;
    const data = isTemporary ? scratchDirectory('test') : resolve(flags.data);
    const layout = await layoutOf(data, flags);
    const topics = startTopicsOf(flags, shapeOf(layout).brokers);
    const settings = await withSuperUsers(
      layout,
      isTemporary ? withTestDefaults({ settings: given }, layout.nodes.length > 1) : given,
    );
    await checkSettings(layout, settings);
    await runCluster({ data, layout, settings, topics, controlPort, registryPort, isTemporary });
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
  if (flags.temporary === true) return layout;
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
