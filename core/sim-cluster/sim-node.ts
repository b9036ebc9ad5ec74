/**
 * A node of a simulated cluster: a process, its persistent disk, and the broker that runs in each incarnation.
 *
 * Invariant: one start runs at a time. It resolves when the node is ready, or when it is killed first.
 */
import type { Broker } from '../broker/broker.ts';
import type { ClusterNode } from '../local-cluster/cluster-layout.ts';
import type { Ports } from '../ports/ports.ts';
import type { SimProcess } from '../ports/sim/process.ts';
import type { SimWorld } from '../ports/sim/world.ts';

export class SimNode {
  readonly id: number;
  readonly isBroker: boolean;
  readonly isController: boolean;
  readonly host: string;
  readonly port: number;
  /** Settings of this node only. They apply from its next start. */
  settings: Readonly<Record<string, string>> = {};
  readonly #world: SimWorld;
  readonly #start: (node: SimNode, ports: Ports, onEnded: () => void) => Promise<Broker>;
  #running: Broker | null = null;
  #stopping: Promise<void> | null = null;
  #endStop: () => void = () => {};
  #starting: { readonly done: Promise<void>; readonly end: () => void } | null = null;

  constructor(
    world: SimWorld,
    { id, isBroker, isController, host, port, controllerPort }: ClusterNode,
    start: (node: SimNode, ports: Ports, onEnded: () => void) => Promise<Broker>,
  ) {
    this.id = id;
    this.isBroker = isBroker;
    this.isController = isController;
    this.host = host;
    this.port = port || controllerPort;
    this.#world = world;
    this.#start = start;
  }

  get process(): SimProcess {
    return this.#world.process(this.host);
  }

  /** The broker, if it is running and ready. */
  get running(): Broker | null {
    return this.#running;
  }

  /** Whether the node would respond to a request. */
  get isReachable(): boolean {
    return this.#running !== null && this.process.alive && !this.process.paused;
  }

  start(): Promise<void> {
    if (this.#stopping !== null) return this.#stopping.then(() => this.start());
    if (this.#running !== null && this.process.alive) return Promise.resolve();
    if (this.#starting === null || !this.process.alive) this.#starting = this.#startOnce();
    return this.#starting.done;
  }

  /** SIGKILL. */
  kill(): void {
    this.ended();
    this.process.crash();
  }

  /** Shuts down cleanly. Resolves immediately if the node is killed meanwhile. */
  async stop(): Promise<void> {
    if (this.#stopping !== null) return this.#stopping;
    const running = this.#running;
    const { process } = this;
    if (running === null || !process.alive) return this.kill();
    this.#running = null;
    const { life } = process;
    this.#stopping = new Promise<void>((resolve, reject) => {
      this.#endStop = resolve;
      process.spawn(() => running.shutdown().then(resolve, reject));
    }).then(() => {
      this.#stopping = null;
      if (process.life === life) this.kill();
    });
    return this.#stopping;
  }

  /** Runs `use` on the host of a node that is down, without starting the broker. */
  async whileDown<T>(use: (ports: Ports) => Promise<T>): Promise<T> {
    const { process } = this;
    if (process.alive) throw new Error(`node ${this.id} is running; stop it first`);
    process.restart();
    try {
      return await new Promise<T>((resolve, reject) => process.spawn((ports) => use(ports).then(resolve, reject)));
    } finally {
      process.crash();
    }
  }

  /** Called when the incarnation ends for any reason. Releases all waiters. */
  ended(): void {
    this.#running = null;
    this.#starting?.end();
    this.#starting = null;
    this.#endStop();
  }

  #startOnce(): { readonly done: Promise<void>; readonly end: () => void } {
    const { process } = this;
    const ports = process.alive ? process.ports : process.restart();
    const { life } = process;
    let end = (): void => {};
    const done = new Promise<void>((resolve, reject) => {
      end = resolve;
      const ready = (running: Broker): void => {
        if (process.life !== life || !life.alive) return;
        this.#running = running;
        this.#starting = null;
        resolve();
      };
      const failed = (error: unknown): void => {
        reject(error);
        if (process.life === life) this.kill();
      };
      const endedItself = (): void => {
        if (process.life === life) this.kill();
      };
      process.spawn(() => this.#start(this, ports, endedItself).then(ready, failed));
    });
    return { done, end };
  }
}
