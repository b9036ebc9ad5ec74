/**
 * One run of a script, as the script and its clients see it.
 *
 * Invariant: a script resumes only in events of its own process. So none of its code runs after SIGKILL, or between
 * SIGSTOP and SIGCONT.
 */
import { EventEmitter, once } from 'node:events';
import { PassThrough } from 'node:stream';
import type { Random } from '@mqlab/core/ports/random.ts';
import type { SimLife } from '@mqlab/core/ports/sim/process.ts';
import type { Socket } from '../../service/network.ts';
import type { Child } from '../../service/rig/child.ts';
import type { MemoryNetwork } from './network.ts';
import type { VirtualClock } from './virtual-clock.ts';

export interface Host {
  readonly clock: VirtualClock;
  readonly network: MemoryNetwork;
  readonly random: Random;
}

export type Program = (process: Process, args: readonly string[]) => Promise<unknown>;

export class Process extends EventEmitter implements Child {
  readonly stdout = new PassThrough();
  readonly stderr = new PassThrough();
  readonly env: NodeJS.ProcessEnv;
  readonly random: Random;
  /** Without one, SIGTERM and SIGINT end the process. */
  readonly signalHandlers = new Map<string, () => unknown>();
  exitCode: number | null = null;
  signalCode: NodeJS.Signals | null = null;
  readonly #host: Host;
  readonly #life: SimLife;
  #hasEnded = false;

  /** The process exits when the program returns, when it throws, and on an unhandled rejection. */
  constructor(host: Host, env: NodeJS.ProcessEnv, program: (process: Process) => Promise<unknown>) {
    super();
    this.#host = host;
    this.env = env;
    this.random = host.random;
    this.#life = host.clock.newProcess((error) => {
      this.log(String(error), this.stderr);
      this.#end(1, null);
    });
    this.after(0, () => program(this).then(() => this.exit(0)));
  }

  now(): number {
    return this.#host.clock.now();
  }

  wall(): number {
    return this.#host.clock.wall();
  }

  after(ms: number, callback: () => unknown): () => void {
    return this.#host.clock.schedule(ms, this.#life, callback);
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.after(ms, resolve));
  }

  log(line: string, stream = this.stdout): void {
    if (!this.#hasEnded) this.#host.clock.schedule(0, null, () => stream.write(`${line}\n`));
  }

  /** @param address Ends with the port, or is a URL. */
  connect(address: string, objectMode = false): Socket {
    const port = Number(/(?:^|:)(\d+)(\/[^:]*)?$/.exec(address)![1]);
    const socket = this.#host.network.connect({ port }, { owner: this.#life, objectMode });
    // Other microtasks of the event in which it has exited still run.
    if (this.#hasEnded) this.#host.network.release(this.#life);
    return socket.on('error', () => {});
  }

  async listen(port: number, onConnection: (socket: Socket) => void): Promise<void> {
    await this.#host.network.listen(onConnection, { port, owner: this.#life });
  }

  /** The promise never settles. */
  exit(code: number): Promise<never> {
    this.#end(code, null);
    return new Promise(() => {});
  }

  signal(signal: NodeJS.Signals): void {
    if (signal === 'SIGSTOP') this.#life.process.pause();
    else if (signal === 'SIGCONT') this.#life.process.resume();
    else if (signal === 'SIGKILL') this.#end(null, signal);
    else this.after(0, () => (this.signalHandlers.get(signal) ?? (() => this.#end(null, signal)))());
  }

  #end(code: number | null, signal: NodeJS.Signals | null): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#life.process.crash();
    this.#host.network.release(this.#life);
    this.#host.clock.schedule(0, null, () => {
      [this.exitCode, this.signalCode] = [code, signal];
      this.emit('exit', code, signal);
      const closed = [this.stdout, this.stderr].map((stream) => once(stream.end().resume(), 'close'));
      void Promise.all(closed).then(() => this.emit('close'));
    });
  }
}
