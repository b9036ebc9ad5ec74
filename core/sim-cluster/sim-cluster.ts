/**
 * A cluster of whole brokers and controllers in a simulated world: started, broken on purpose, healed, and looked at after every step. Labs and the tests of broker and client
 * have the same one.
 *
 * Invariant: everything that happens follows from the options and the world's seed. Each node is a host of its own: a sole one `broker`, of several `broker-1`, `broker-2`…,
 * controllers of their own `controller-101`…. `onInvariant` is told in the very step in which a node breaks one (`cluster-invariants.ts`).
 * A node without an id is the only one; of several, leaving the id out is an error.
 */
import {
  type ClusterLayout,
  type ClusterNode,
  formatLogDir,
  layoutDefaults,
  layoutProperties,
  planCluster,
  portCount,
} from '../local-cluster/cluster-layout.ts';
import { nodeMeant } from '../local-cluster/node-meant.ts';
import type { Ports } from '../ports/ports.ts';
import type { ClockSettings } from '../ports/sim/process.ts';
import type { SimWorld } from '../ports/sim/world.ts';
import { ClusterInvariants, type InvariantViolation } from './cluster-invariants.ts';
import { damageLog, eraseDisk, type LogDamage, type OffsetRange } from './disk-damage.ts';
import { SimNode } from './sim-node.ts';
import type { StartNode } from './start-node.ts';

export interface SimClusterOptions {
  /** Default: 1. */
  readonly brokers?: number;
  /** Controllers of their own; 0, the default: the brokers are the controllers. */
  readonly controllers?: number;
  /** Of the brokers in order, from the first again when there are fewer. */
  readonly racks?: readonly string[];
  /** The size of each node's disk. */
  readonly diskBytes?: number;
  /** Of every node: Kafka's property names; the broker's defaults otherwise. */
  readonly settings?: Readonly<Record<string, string>>;
  readonly onInvariant?: (violation: InvariantViolation) => void;
  /** What a node tells people. */
  readonly onLog?: (node: SimNode, message: string) => void;
}

export type DiskPart = 'logs' | 'metadata' | 'all';

export type NodeDirection = 'both' | 'a-to-b' | 'b-to-a';

export interface LinkSpeed {
  /** Added on each way. */
  readonly latencyMs?: number;
  readonly bytesPerMs?: number;
}

export const BROKER_PORT = 9092;
const CONTROLLER_PORT = 9093;
const LOG_DIR = '/data';
/** For clusters whose metadata lies on another device. */
export const METADATA_LOG_DIR = '/meta';
/** The metadata lies in the one place or in the other. */
const FOLDERS: Readonly<Record<DiskPart, readonly string[]>> = {
  all: ['/'],
  logs: [LOG_DIR],
  metadata: [METADATA_LOG_DIR, `${LOG_DIR}/__cluster_metadata-0`],
};
const CLUSTER_ID = 'c2ltdWxhdGVkLWNsdXN0ZQ';
/** What a slowed link needs besides: as fast as others are at best. */
const LATENCY_SPREAD = 1.5;

export class SimCluster {
  readonly world: SimWorld;
  readonly layout: ClusterLayout;
  readonly nodes: readonly SimNode[];
  /** `HOST:PORT` of the brokers, for clients. */
  readonly bootstrap: string;
  readonly #options: SimClusterOptions;
  readonly #diskBytes: number | null;
  readonly #skewed = new Set<SimNode>();
  readonly #filled = new Set<SimNode>();
  readonly #failed = new Map<SimNode, readonly (() => void)[]>();

  /** `startNode`: null where nobody is at home, and only the names are needed. */
  constructor(world: SimWorld, options: SimClusterOptions, startNode: StartNode | null) {
    this.world = world;
    this.#options = options;
    this.#diskBytes = options.diskBytes ?? null;
    this.layout = layoutOf(options);
    const { nodes } = this.layout;
    this.bootstrap = nodes
      .filter(({ isBroker }) => isBroker)
      .map(({ host, port }) => `${host}:${port}`)
      .join(',');
    this.nodes = startNode === null ? [] : nodes.map((place) => this.#nodeAt(place, startNode));
    for (const node of this.nodes) node.process.disk.capacityBytes = this.#diskBytes;
    if (options.onInvariant !== undefined && this.nodes.length > 0) this.#watch(options.onInvariant);
  }

  node(id?: number): SimNode {
    return nodeMeant(this.nodes, id);
  }

  /** Resolves when clients can connect, or when the node was ended meanwhile; at once when it runs. */
  start(id?: number): Promise<void> {
    return this.node(id).start();
  }

  /** Together: none is ready before a majority of the controllers is there. */
  async startAll(): Promise<void> {
    if (this.nodes.length === 1) return this.nodes[0]!.start();
    await Promise.all(this.nodes.map((node) => node.start()));
  }

  /** SIGKILL: what was written stays, what was in memory is gone. */
  kill(id?: number): void {
    this.node(id).kill();
  }

  /** A clean shutdown: the node hands over and ends. */
  stop(id?: number): Promise<void> {
    return this.node(id).stop();
  }

  /** Everything not flushed is gone too; for several at one moment. */
  powerCut(ids?: number | readonly number[]): void {
    const meant = typeof ids === 'object' ? ids.map((id) => this.node(id)) : [this.node(ids)];
    for (const node of meant) node.ended();
    this.world.powerCut(meant.map(({ host }) => host));
  }

  pause(id?: number): void {
    this.node(id).process.pause();
  }

  resume(id?: number): void {
    this.node(id).process.resume();
  }

  /** Bytes between two nodes stop, without either being told. `a-to-b`: only those on that way. */
  cut(a: number, b: number, direction: NodeDirection = 'both'): void {
    const [one, other] = [this.node(a).host, this.node(b).host];
    if (direction !== 'b-to-a') this.world.network.cut(one, other, { oneWay: true });
    if (direction !== 'a-to-b') this.world.network.cut(other, one, { oneWay: true });
  }

  /** Both ways between two nodes, until `mend` or `heal`. */
  slow(a: number, b: number, { latencyMs, bytesPerMs }: LinkSpeed): void {
    this.world.network.link(this.node(a).host, this.node(b).host, {
      ...(latencyMs === undefined ? {} : { latencyMs: [latencyMs, latencyMs * LATENCY_SPREAD] as const }),
      ...(bytesPerMs === undefined ? {} : { bytesPerMs }),
    });
  }

  /** Ends what `cut` and `slow` did between two nodes. */
  mend(a: number, b: number): void {
    const [one, other] = [this.node(a).host, this.node(b).host];
    this.world.network.heal(one, other);
    this.world.network.reset(one, other);
  }

  setClock(id: number, change: ClockSettings): void {
    const node = this.node(id);
    this.#skewed.add(node);
    node.process.setClock(change);
  }

  /** Nothing more fits on the node's disk. */
  fillDisk(id?: number): void {
    const node = this.node(id);
    const { disk } = node.process;
    this.#filled.add(node);
    disk.capacityBytes = disk.usedBytes;
  }

  /** A device of the node takes nothing more: that of its logs, that of its metadata (`metadata.log.dir`), or both. */
  failDisk(id: number, part: DiskPart): void {
    const node = this.node(id);
    const { disk } = node.process;
    const mends = FOLDERS[part].map((folder) => disk.fail(folder, 'ENOSPC'));
    this.#failed.set(node, [...(this.#failed.get(node) ?? []), ...mends]);
    this.#filled.add(node);
  }

  /** Ends what `fillDisk` and `failDisk` did. */
  freeDisk(id?: number): void {
    const node = this.node(id);
    this.#filled.delete(node);
    node.process.disk.capacityBytes = this.#diskBytes;
    for (const mend of this.#failed.get(node) ?? []) mend();
    this.#failed.delete(node);
  }

  /** The node must be down. It returns with an empty disk, and so with new directory ids. */
  replaceDisk(id?: number): Promise<void> {
    return this.node(id).whileDown(({ files }) => eraseDisk(files));
  }

  /** The node must be down. `partition` is named as its directory, `orders-0`. Returns the offsets that may be gone. */
  damageLog(id: number, partition: string, damage: LogDamage): Promise<OffsetRange> {
    return this.node(id).whileDown(({ files, random }) => damageLog(files, random, LOG_DIR, partition, damage));
  }

  /** A clean shutdown of all nodes at once. The last ones have no quorum to hand over to. */
  async stopAll(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.stop()));
  }

  /** How many files the node may have open; null: as many as it wants. */
  limitHandles(id: number, max: number | null): void {
    this.node(id).process.handlesMax = max;
  }

  /** All links whole, clocks right, disks with room, all nodes running, nothing paused. */
  async heal(): Promise<void> {
    this.world.network.healAll();
    for (const node of this.#skewed) node.process.setClock({ skewMs: 0, driftPpm: 0 });
    this.#skewed.clear();
    for (const node of this.#filled) {
      this.freeDisk(node.id);
      // A log dir that met a full disk is offline until its broker starts again.
      node.kill();
    }
    for (const process of this.world.processes) {
      process.handlesMax = null;
      process.resume();
    }
    // A start that was under way may have met a fault.
    if (this.nodes.length > 0) await this.startAll().catch(() => this.startAll());
  }

  #nodeAt(place: ClusterNode, startNode: StartNode): SimNode {
    const { layout } = this;
    const { racks, settings, onLog } = this.#options;
    const rack = racks?.[(place.id - 1) % racks.length];
    const properties: Readonly<Record<string, string>> = {
      ...layoutDefaults(layout),
      ...layoutProperties(layout, place, LOG_DIR),
      ...(rack === undefined || !place.isBroker ? {} : { 'broker.rack': rack }),
      ...settings,
    };
    return new SimNode(this.world, place, (node, ports, onEnded) => {
      const own = { ...properties, ...node.settings };
      if (layout.nodes.length > 1) this.#format(ports, own, node.id);
      const events = onLog === undefined ? { onEnded } : { onEnded, onLog: (message: string) => onLog(node, message) };
      return startNode(ports, own, events);
    });
  }

  /** A node of several says whose it is before it meets the others. */
  #format({ files }: Ports, properties: Readonly<Record<string, string>>, id: number): void {
    const logDirs = properties['log.dirs']!.split(',');
    const dirs = new Set([...logDirs, properties['metadata.log.dir'] ?? logDirs[0]!]);
    for (const dir of dirs) formatLogDir(files, dir, this.layout.clusterId, id);
  }

  #watch(onInvariant: (violation: InvariantViolation) => void): void {
    const invariants = new ClusterInvariants(onInvariant);
    const byProcess = new Map(this.nodes.map((node) => [node.process, node]));
    this.world.observer = (life) => {
      const view = life === null ? undefined : byProcess.get(life.process)?.running?.inspect();
      if (view !== undefined && life!.alive) invariants.observe(view, life!.id);
    };
  }
}

function layoutOf({ brokers = 1, controllers = 0 }: SimClusterOptions): ClusterLayout {
  const isSole = brokers === 1 && controllers === 0;
  const shape = { brokers, controllers };
  const ports = Array.from({ length: portCount(shape) }, (_, at) => (at < brokers ? BROKER_PORT : CONTROLLER_PORT));
  const hostOf = (id: number): string => (isSole ? 'broker' : id > brokers ? `controller-${id}` : `broker-${id}`);
  return planCluster(shape, CLUSTER_ID, ports, hostOf);
}
