/**
 * A real node that runs in a pre-started process (`node-hosts.ts`), controlled by signals.
 *
 * Invariant: a node has at most one process. `kill` ends that process. After any other stop, the process is reused for
 * another node. The data directory outlives all of them.
 */
import { type NodeHost, nodeHosts } from './node-hosts.ts';

const READY_MS_MAX = 60_000;
/** A process that takes longer to release its broker is killed. */
const DROP_MS_MAX = 2_000;

export class HostedNode {
  readonly #properties: Readonly<Record<string, string>>;
  readonly #fullDiskFile: string | null;
  #host: NodeHost | null = null;
  #starting: Promise<boolean> | null = null;
  /** Settles when the previous process has exited and released its lock on the data directory. */
  #ending: Promise<unknown> = Promise.resolve();

  /** `properties` use Kafka's names. The disk is full while `fullDiskFile` exists. */
  constructor(properties: Readonly<Record<string, string>>, fullDiskFile: string | null = null) {
    this.#properties = properties;
    this.#fullDiskFile = fullDiskFile;
  }

  /** True from `start`, even before the node is ready. */
  get isRunning(): boolean {
    return this.#host !== null;
  }

  get pid(): number | undefined {
    return this.#host?.pid;
  }

  /**
   * Resolves with true when the node is ready, or false if it was killed or stopped first. Rejects if it fails to
   * start.
   */
  start(): Promise<boolean> {
    if (this.#starting === null && this.#host !== null) return Promise.resolve(true);
    if (this.#starting !== null) return this.#starting;
    const starting = this.#start().finally(() => {
      if (this.#starting === starting) this.#starting = null;
    });
    this.#starting = starting;
    return starting;
  }

  async #start(): Promise<boolean> {
    const host = nodeHosts.take();
    this.#host = host;
    await this.#ending;
    let isLate = false;
    const timer = setTimeout(() => {
      isLate = true;
      void host.kill();
    }, READY_MS_MAX);
    try {
      await host.order({ task: 'start', properties: this.#properties, fullDiskFile: this.#fullDiskFile });
      host.onEnd = () => {
        if (this.#host === host) this.#host = null;
      };
      return this.#host === host;
    } catch (error) {
      if (this.#host !== host) return false;
      this.#host = null;
      const why = isLate ? `was not ready in ${READY_MS_MAX} ms` : 'did not start';
      throw new Error(`the broker ${why}: ${(error as Error).message}`);
    } finally {
      clearTimeout(timer);
    }
  }

  /** Sends SIGKILL, which also ends a paused process. */
  async kill(): Promise<void> {
    const host = this.#leave();
    if (host === null) return;
    nodeHosts.replace();
    this.#ending = host.kill();
    await this.#ending;
  }

  /** Shuts down cleanly, or kills the node after `msMax`. Returns true if it stopped cleanly or was not running. */
  stop(msMax: number): Promise<boolean> {
    return this.#end('stop', msMax);
  }

  /**
   * Discards the broker without a flush or handover, and returns the process to the pool. A paused process is killed.
   */
  async drop(): Promise<void> {
    await this.#end('drop', DROP_MS_MAX);
  }

  pause(): void {
    this.#host?.pause();
  }

  resume(): void {
    this.#host?.resume();
  }

  #end(task: 'stop' | 'drop', msMax: number): Promise<boolean> {
    const host = this.#leave();
    if (host === null) return Promise.resolve(true);
    const ended = this.#let(host, task, msMax);
    this.#ending = ended;
    return ended;
  }

  /** Returns true if the process released its broker in time. */
  async #let(host: NodeHost, task: 'stop' | 'drop', msMax: number): Promise<boolean> {
    const timer = setTimeout(() => void host.kill(), msMax);
    try {
      await host.order({ task });
      nodeHosts.giveBack(host);
      return true;
    } catch {
      return false;
    } finally {
      clearTimeout(timer);
    }
  }

  #leave(): NodeHost | null {
    const host = this.#host;
    this.#host = null;
    this.#starting = null;
    return host;
  }
}
