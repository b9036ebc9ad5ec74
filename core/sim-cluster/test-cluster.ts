/**
 * A simulated cluster for tests. The test's code runs in a process on the host `client`.
 *
 * Safety invariants are checked after every step, and a violation fails the test unless it is listed in `mayBreak`.
 * Liveness is checked afterwards: all faults are healed and the cluster must recover. One seed gives one history, whose
 * hash `withCluster` returns.
 */
import type { Broker } from '../broker/broker.ts';
import type { Ports } from '../ports/ports.ts';
import { runAs } from '../ports/sim/run-as.ts';
import { SimWorld } from '../ports/sim/world.ts';
import { RpcClient, type RpcClientOptions } from '../rpc/rpc-client.ts';
import type { InvariantName } from './cluster-invariants.ts';
import { hasOfflineLog, recoveryProblem } from './recovery.ts';
import { BROKER_PORT, SimCluster, type SimClusterOptions } from './sim-cluster.ts';
import { startNode } from './start-node.ts';

export interface TestOptions extends Pick<SimClusterOptions, 'controllers' | 'racks' | 'diskBytes'> {
  readonly seed?: number;
  /** Invariants that the test violates on purpose, for example with an unclean election. */
  readonly mayBreak?: readonly InvariantName[];
}

/** The address of the broker in a single-node cluster. */
export const BROKER_ADDRESS = { host: 'broker', port: BROKER_PORT };
const UNTIL_MS_MAX = 30_000;
const LINES_SHOWN = 30;

/** The members that tests destructure are fields. The rest are methods. */
export class SimTestCluster extends SimCluster {
  /** The ports of the test's process. */
  readonly ports: Ports;
  /** The nodes' log lines: time, node ID and message. */
  readonly logged: string[];
  readonly ids: readonly number[];

  constructor(world: SimWorld, options: SimClusterOptions) {
    const logged: string[] = [];
    const onLog: SimClusterOptions['onLog'] = ({ id }, message) =>
      void logged.push(`${world.timeMs.toFixed(0)} ${id}: ${message}`);
    super(world, { ...options, onLog }, startNode);
    this.logged = logged;
    this.ids = this.nodes.map(({ id }) => id);
    this.ports = world.process('client').ports;
  }

  readonly connect = (id?: number, options?: Partial<RpcClientOptions>): Promise<RpcClient> => {
    const { host, port } = this.node(id);
    return RpcClient.connect(this.ports, { host, port }, options);
  };

  /** Kills the node and starts it again on the same disk. */
  readonly restart = (id?: number): Promise<void> => {
    this.kill(id);
    return this.start(id);
  };

  readonly wait = (ms: number): Promise<void> => new Promise((resolve) => this.ports.clock.setTimer(ms, resolve));

  readonly until = async (holds: () => boolean | Promise<boolean>, msMax = UNTIL_MS_MAX): Promise<void> => {
    const deadlineMs = this.world.timeMs + msMax;
    while (!(await holds())) {
      if (this.world.timeMs > deadlineMs) throw new Error(`not within ${msMax} ms\n${this.lastLines()}`);
      await this.wait(50);
    }
  };

  /** Returns the running broker. Throws if the node is down. */
  broker(id?: number): Broker {
    const node = this.node(id);
    if (node.running === null) throw new Error(`node ${node.id} is down`);
    return node.running;
  }

  /** The active controller: the node that leads the metadata log. */
  get controller(): number {
    const active = this.nodes.find(({ running }) => running?.inspect().metadata?.isLeader === true);
    if (active === undefined) throw new Error('no controller is active');
    return active.id;
  }

  /** Heals all faults, then waits until every partition has a leader and identical, in-sync replicas. */
  async recover(msMax = UNTIL_MS_MAX): Promise<void> {
    for (const { process } of this.nodes) process.disk.intercept = null;
    await this.heal();
    for (const node of this.nodes) if (hasOfflineLog(node)) await this.restart(node.id);
    let missing: string | null = null;
    const isWhole = (): boolean => (missing = recoveryProblem(this.nodes)) === null;
    await this.until(isWhole, msMax).catch((error: Error) => {
      throw new Error(`the cluster does not recover: ${missing}: ${error.message}`);
    });
  }

  lastLines(): string {
    return this.logged.slice(-LINES_SHOWN).join('\n');
  }
}

/** Runs `use` with a ready cluster, then checks that the cluster recovers. `settings` apply to every node. */
export async function withCluster(
  brokers: number,
  settings: Readonly<Record<string, string>>,
  use: (cluster: SimTestCluster) => Promise<void>,
  { seed = 1, mayBreak = [], ...shape }: TestOptions = {},
): Promise<string> {
  const world = new SimWorld({ seed });
  let fail = (_: Error): void => {};
  const broken = new Promise<never>((_, reject) => {
    fail = reject;
  });
  const cluster = new SimTestCluster(world, {
    ...shape,
    brokers,
    settings,
    onInvariant: ({ name, text }) => {
      if (!mayBreak.includes(name)) fail(new Error(`${name}: ${text} (seed ${seed})\n${cluster.lastLines()}`));
    },
  });
  const used = async (): Promise<void> => {
    await cluster.startAll();
    await use(cluster);
    await cluster.recover();
  };
  await runAs(world, world.process('client'), () => Promise.race([used(), broken]));
  return world.hash();
}

/** Like `withCluster`, with a single broker. */
export function withBroker(
  settings: Readonly<Record<string, string>>,
  use: (cluster: SimTestCluster) => Promise<void>,
  options?: TestOptions,
): Promise<string> {
  return withCluster(1, settings, use, options);
}
