import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { addressText } from '../ports/address.ts';
import type { Files } from '../ports/files.ts';

/**
 * The layout of a local cluster: its nodes, their ports and the settings derived from them. It is saved as
 * `cluster.json` in the data directory, so that a restart finds the same cluster.
 *
 * Invariant: broker IDs start at 1, and dedicated controller IDs at 101. Without dedicated controllers, every broker is
 * also a controller. With one broker per core, the first three are (or only the first, if there are fewer). A single
 * node has no controller listener.
 */
export interface ClusterNode {
  readonly id: number;
  readonly isBroker: boolean;
  readonly isController: boolean;
  readonly host: string;
  /** The port for clients and other brokers, or 0 on a dedicated controller. */
  readonly port: number;
  /** The port of the controller listener, or 0 if the node has none. */
  readonly controllerPort: number;
}

export interface ClusterLayout {
  readonly clusterId: string;
  readonly nodes: readonly ClusterNode[];
  /** Whether the cluster uses TLS and SASL. See `cluster-security.ts`. */
  readonly isSecure?: boolean;
  /** Set if there is one broker per core: the host name, which is the rack of all brokers. */
  readonly rack?: string;
}

export interface ClusterShape {
  readonly brokers: number;
  /** The number of dedicated controllers. With 0, brokers also act as controllers. */
  readonly controllers: number;
  /** The host name, if there is one broker per core. */
  readonly rack?: string;
}

export const BROKERS_MAX = 20;
export const CONTROLLERS_MAX = 9;
const FIRST_CONTROLLER_ID = 101;
const LAYOUT_VERSION = 1;
const LAYOUT_FILE = 'cluster.json';

/** The listener for clients and brokers is named after its security protocol. */
const PLAIN_LISTENER = 'PLAINTEXT';
export const SECURE_LISTENER = 'SASL_SSL';

/** Settings that the layout determines. Users cannot override them. */
export const LAYOUT_SETTINGS: readonly string[] = [
  'node.id',
  'broker.id',
  'process.roles',
  'listeners',
  'advertised.listeners',
  'listener.security.protocol.map',
  'inter.broker.listener.name',
  'controller.listener.names',
  'controller.quorum.voters',
  'controller.quorum.bootstrap.servers',
  'log.dir',
  'log.dirs',
  'metadata.log.dir',
];

/** On one machine, more voters add no fault tolerance, and each adds a write to every metadata change. */
const VOTERS_OF_CORES = 3;

/** Returns how many brokers are also controllers. Two voters are worse than one, because both must be up. */
function votersAmongBrokers({ brokers, controllers, rack }: ClusterShape): number {
  if (controllers > 0) return 0;
  if (rack === undefined) return brokers;
  return brokers < VOTERS_OF_CORES ? 1 : VOTERS_OF_CORES;
}

/** Returns the number of ports that the cluster needs. */
export function portCount(shape: ClusterShape): number {
  const { brokers, controllers } = shape;
  if (controllers > 0) return brokers + controllers;
  return brokers === 1 ? 1 : brokers + votersAmongBrokers(shape);
}

/** Brokers take the first of `ports`. `hostOf` defaults to the loopback address. */
export function planCluster(
  shape: ClusterShape,
  clusterId: string,
  ports: readonly number[],
  hostOf: (id: number) => string = () => '127.0.0.1',
): ClusterLayout {
  const { brokers, controllers, rack } = shape;
  if (ports.length < portCount(shape)) throw new Error(`expected ${portCount(shape)} ports, got ${ports.length}`);
  const voters = votersAmongBrokers(shape);
  const nodes: ClusterNode[] = [];
  for (let at = 0; at < brokers; at++) {
    const id = at + 1;
    const isController = at < voters;
    const controllerPort = isController && brokers > 1 ? ports[brokers + at]! : 0;
    nodes.push({ id, isBroker: true, isController, host: hostOf(id), port: ports[at]!, controllerPort });
  }
  for (let at = 0; at < controllers; at++) {
    const id = FIRST_CONTROLLER_ID + at;
    const controllerPort = ports[brokers + at]!;
    nodes.push({ id, isBroker: false, isController: true, host: hostOf(id), port: 0, controllerPort });
  }
  return { clusterId, nodes, ...(rack === undefined ? {} : { rack }) };
}

/** Formats `controller.quorum.voters` as `id@host:port,…`. By default, voters are addressed directly. */
export function votersText(
  layout: ClusterLayout,
  addressOf: (voter: ClusterNode) => { readonly host: string; readonly port: number } = (voter) => ({
    host: voter.host,
    port: voter.controllerPort,
  }),
): string {
  const voters = layout.nodes.filter(({ isController, controllerPort }) => isController && controllerPort !== 0);
  return voters
    .map((voter) => {
      return `${voter.id}@${addressText(addressOf(voter))}`;
    })
    .join(',');
}

const REPLICAS_OF_INTERNAL_TOPICS = 3;

/**
 * Returns defaults that users can override. Internal topics get no more replicas than there are brokers, so that groups
 * work in a small cluster.
 *
 * With one broker per core, topics default to one replica and one partition per core. Controlled shutdown is off,
 * because all brokers stop together.
 */
export function layoutDefaults(layout: ClusterLayout): Record<string, string> {
  const { brokers, rack } = shapeOf(layout);
  if (rack !== undefined) {
    return {
      'broker.rack': rack,
      'num.partitions': String(brokers),
      'controlled.shutdown.enable': 'false',
      ...replicasOfInternalTopics(1),
    };
  }
  if (brokers >= REPLICAS_OF_INTERNAL_TOPICS || layout.nodes.length === 1) return {};
  return replicasOfInternalTopics(brokers);
}

function replicasOfInternalTopics(count: number): Record<string, string> {
  return {
    'offsets.topic.replication.factor': String(count),
    'transaction.state.log.replication.factor': String(count),
    'transaction.state.log.min.isr': '1',
    'share.coordinator.state.topic.replication.factor': String(count),
    'share.coordinator.state.topic.min.isr': '1',
  };
}

/** Returns the settings that the layout determines for a node. */
export function layoutProperties(layout: ClusterLayout, node: ClusterNode, logDir: string): Record<string, string> {
  const voters = votersText(layout);
  const isSecure = layout.isSecure === true;
  const ofBrokers = isSecure ? SECURE_LISTENER : PLAIN_LISTENER;
  const listeners = [
    ...(node.isBroker ? [`${ofBrokers}://${addressText(node)}`] : []),
    ...(node.controllerPort === 0
      ? []
      : [`CONTROLLER://${addressText({ host: node.host, port: node.controllerPort })}`]),
  ];
  const own = { 'node.id': String(node.id), 'log.dirs': logDir, listeners: listeners.join(',') };
  if (voters === '') return own;
  const roles = [...(node.isBroker ? ['broker'] : []), ...(node.isController ? ['controller'] : [])];
  return {
    ...own,
    'process.roles': roles.join(','),
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': voters,
    'listener.security.protocol.map': `${ofBrokers}:${ofBrokers},CONTROLLER:${isSecure ? 'SSL' : PLAIN_LISTENER}`,
    ...(node.isBroker ? { 'inter.broker.listener.name': ofBrokers } : {}),
  };
}

/** Formats a new log directory, like `kafka-storage format`. The node adds the directory ID when it first opens it. */
export function formatLogDir(
  files: Files,
  path: string,
  clusterId: string,
  nodeId: number,
  directoryId?: string,
): void {
  files.makeDirectory(path);
  const name = `${path}/meta.properties`;
  if (files.exists(name)) return;
  const file = files.open(name, 'createNew');
  const idLine = directoryId === undefined ? '' : `directory.id=${directoryId}\n`;
  file.append([Buffer.from(`version=1\ncluster.id=${clusterId}\nnode.id=${nodeId}\n${idLine}`)]);
  file.close();
}

/** Returns the layout saved in `folder`, or null if there is none. Throws if it is invalid. */
export function readLayout(folder: string): ClusterLayout | null {
  const path = join(folder, LAYOUT_FILE);
  if (!existsSync(path)) return null;
  try {
    const layout = JSON.parse(readFileSync(path, 'utf8')) as ClusterLayout & { readonly version: number };
    if (layout.version !== LAYOUT_VERSION)
      throw new Error(`unsupported version ${layout.version}, expected ${LAYOUT_VERSION}`);
    if (typeof layout.clusterId !== 'string' || !layout.nodes.every(isNode))
      throw new Error('required fields are missing');
    const { clusterId, nodes, isSecure, rack } = layout;
    if (rack !== undefined && typeof rack !== 'string') throw new Error('"rack" must be a string');
    return { clusterId, nodes, ...(isSecure === true ? { isSecure } : {}), ...(rack === undefined ? {} : { rack }) };
  } catch (error) {
    throw new Error(`${path} does not describe a cluster: ${(error as Error).message}`);
  }
}

export function writeLayout(folder: string, layout: ClusterLayout): void {
  writeFileSync(join(folder, LAYOUT_FILE), `${JSON.stringify({ version: LAYOUT_VERSION, ...layout }, null, 2)}\n`);
}

export function shapeOf({ nodes, rack }: ClusterLayout): ClusterShape {
  return {
    brokers: nodes.filter((node) => node.isBroker).length,
    controllers: nodes.filter((node) => !node.isBroker).length,
    ...(rack === undefined ? {} : { rack }),
  };
}

function isNode(node: ClusterNode): boolean {
  const isPort = (port: number): boolean => Number.isInteger(port) && port >= 0 && port < 65_536;
  return Number.isInteger(node.id) && typeof node.host === 'string' && isPort(node.port) && isPort(node.controllerPort);
}
