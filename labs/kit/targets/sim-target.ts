/**
 * The simulated target: a `core/sim-cluster` cluster, the clients and the application in one `SimWorld`.
 *
 * Invariant: the settings and the seed determine everything. The lab's code runs in the process `kit`, which no fault
 * affects. Each application process is a separate host, linked to the brokers but not to the controllers.
 */

import type { PartitionState } from '@mqlab/bench/common/broker-kill/cluster-view.ts';
import { ClusterView } from '@mqlab/bench/common/broker-kill/cluster-view.ts';
import type { Clock } from '@mqlab/core/ports/clock.ts';
import type { Ports } from '@mqlab/core/ports/ports.ts';
import type { SimProcess } from '@mqlab/core/ports/sim/process.ts';
import { runAs } from '@mqlab/core/ports/sim/run-as.ts';
import { SimWorld } from '@mqlab/core/ports/sim/world.ts';
import { BROKER_PORT, SimCluster } from '@mqlab/core/sim-cluster/sim-cluster.ts';
import type { SimNode } from '@mqlab/core/sim-cluster/sim-node.ts';
import type { StartNode } from '@mqlab/core/sim-cluster/start-node.ts';
import type { ClientDriver, ClientName } from '../drivers/driver.ts';
import { mqlabDriver } from '../drivers/mqlab-driver.ts';
import { clientVersion } from '../drivers/versions.ts';
import type {
  Ability,
  AppProcess,
  ClockChange,
  DiskPart,
  LinkSpeed,
  NodeDirection,
  Target,
  TargetSettings,
} from './target.ts';

const START_MS_MAX = 60_000;

export async function openSimTarget(settings: TargetSettings): Promise<Target> {
  if (settings.withoutBroker === true) return new SimTarget(settings, null);
  // Loading takes real time, so it is done before the world begins.
  const { startNode } = await import('@mqlab/core/sim-cluster/start-node.ts');
  const target = new SimTarget(settings, startNode);
  await target.run(() => target.cluster.startAll(), START_MS_MAX);
  return target;
}

class SimApp implements AppProcess {
  readonly name: string;
  readonly ports: Ports;
  readonly #process: SimProcess;
  readonly #life: SimProcess['life'];
  readonly bootstrap: string;

  constructor(process: SimProcess, bootstrap: string) {
    this.name = process.name;
    this.#process = process;
    this.#life = process.life;
    this.ports = process.ports;
    this.bootstrap = bootstrap;
  }

  get alive(): boolean {
    return this.#life.alive;
  }

  client(name: ClientName, network = this.ports.network): ClientDriver {
    if (name !== 'mqlab') throw new Error(`Client ${name} needs real sockets and cannot run on target sim`);
    return mqlabDriver({ ...this.ports, network }, this.bootstrap);
  }

  spawn(body: (ports: Ports) => void | Promise<void>): void {
    if (this.#life.alive) this.#process.spawn(body);
  }
}

export class SimTarget implements Target {
  readonly kind = 'sim';
  readonly version = `mqlab ${clientVersion('mqlab')}`;
  readonly clock: Clock;
  readonly world: SimWorld;
  readonly cluster: SimCluster;
  readonly #kit: SimProcess;
  readonly #view: ClusterView;
  readonly #apps = new Map<string, SimProcess>();
  readonly #interceptions = new Set<() => void>();

  /** `startNode` is null if no broker is started. */
  constructor(settings: TargetSettings, startNode: StartNode | null) {
    const { powerCutTakes, latencyMs, broker } = settings;
    this.world = new SimWorld({
      seed: settings.seed,
      ...(powerCutTakes === undefined ? {} : { powerCutTakes }),
      ...(latencyMs === undefined ? {} : { link: { latencyMs } }),
    });
    this.#kit = this.world.process('kit');
    this.clock = this.#kit.ports.clock;
    this.cluster = new SimCluster(
      this.world,
      broker === undefined ? settings : { ...settings, settings: broker },
      startNode,
    );
    this.#view = new ClusterView(
      this.#kit.ports,
      (id) => ({ host: this.cluster.node(id).host, port: BROKER_PORT }),
      () => this.nodes.filter((node) => node.isBroker && node.isReachable).map((node) => node.id),
    );
  }

  get nodes(): readonly SimNode[] {
    return this.cluster.nodes;
  }

  get bootstrap(): string {
    return this.cluster.bootstrap;
  }

  can(_ability: Ability): boolean {
    return true;
  }

  run<T>(body: () => Promise<T>, virtualMsMax?: number): Promise<T> {
    return runAs(this.world, this.#kit, body, virtualMsMax);
  }

  app(name: string): AppProcess {
    if (name === 'kit' || this.nodes.some((node) => node.host === name)) {
      throw new Error(`${name} is not an application process`);
    }
    const process = this.world.process(name);
    if (!process.alive) process.restart();
    this.#apps.set(name, process);
    return new SimApp(process, this.bootstrap);
  }

  crashApp(name: string): void {
    this.#app(name).crash();
  }

  pauseApp(name: string): void {
    this.#app(name).pause();
  }

  resumeApp(name: string): void {
    this.#app(name).resume();
  }

  async killBroker(id?: number): Promise<void> {
    this.cluster.kill(id);
  }

  stopBroker(id?: number): Promise<void> {
    return this.cluster.stop(id);
  }

  async powerCutBroker(ids?: number | readonly number[]): Promise<void> {
    this.cluster.powerCut(ids);
  }

  startBroker(id?: number): Promise<void> {
    return this.cluster.start(id);
  }

  pauseBroker(id?: number): void {
    this.cluster.pause(id);
  }

  resumeBroker(id?: number): void {
    this.cluster.resume(id);
  }

  cutNodes(a: number, b: number, direction?: NodeDirection): void {
    this.cluster.cut(a, b, direction);
  }

  healNodes(a: number, b: number): void {
    this.cluster.mend(a, b);
  }

  slowLink(a: number, b: number, speed: LinkSpeed): void {
    this.cluster.slow(a, b, speed);
  }

  setClock(id: number, change: ClockChange): void {
    this.cluster.setClock(id, change);
  }

  fillDisk(id: number): void {
    this.cluster.fillDisk(id);
  }

  freeDisk(id: number): void {
    this.cluster.freeDisk(id);
  }

  failDisk(id: number, part: DiskPart): void {
    this.cluster.failDisk(id, part);
  }

  limitHandles(id: number, max: number | null): void {
    this.cluster.limitHandles(id, max);
  }

  cutLink(app: string, direction: 'both' | 'to-broker' | 'to-app' = 'both', id?: number): void {
    const { network } = this.world;
    for (const host of this.#brokerHosts(id)) {
      if (direction === 'both') network.cut(app, host);
      else if (direction === 'to-broker') network.cut(app, host, { oneWay: true });
      else network.cut(host, app, { oneWay: true });
    }
  }

  healLink(app: string, id?: number): void {
    for (const host of this.#brokerHosts(id)) this.world.network.heal(app, host);
  }

  dropNextResponse(app: string): void {
    const hosts = this.#brokerHosts(undefined);
    const stop = this.world.network.intercept((event) => {
      if (event.kind !== 'send' || event.to !== app || !hosts.includes(event.from)) return 'deliver';
      stop();
      this.#interceptions.delete(stop);
      return 'drop-connection-before';
    });
    this.#interceptions.add(stop);
  }

  breakLink(app: string): void {
    for (const host of this.#brokerHosts(undefined)) this.world.network.break(app, host);
  }

  partitionOf(topic: string, partition: number): Promise<PartitionState | null> {
    return this.#view.partition(topic, partition);
  }

  controller(): Promise<number | null> {
    return this.#view.controller();
  }

  heal(): Promise<void> {
    for (const stop of this.#interceptions) stop();
    this.#interceptions.clear();
    return this.cluster.heal();
  }

  async close(): Promise<void> {
    this.#view.close();
    for (const process of this.world.processes) process.crash();
  }

  #brokerHosts(id: number | undefined): string[] {
    const meant = id === undefined ? this.nodes.filter((node) => node.isBroker) : [this.cluster.node(id)];
    return meant.map((node) => node.host);
  }

  #app(name: string): SimProcess {
    const process = this.#apps.get(name);
    if (process === undefined) throw new Error(`Unknown application process ${name}`);
    return process;
  }
}
