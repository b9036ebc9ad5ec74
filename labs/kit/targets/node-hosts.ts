/**
 * A pool of idle processes that can run a broker. Starting the process is most of the cost of starting a broker.
 *
 * Invariant: a host is idle or has one owner, who kills it or returns it without a broker. Idle hosts do not keep this
 * process alive, and all hosts exit with it.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, extname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { killOnExit } from '@mqlab/bench/common/programs/kill-on-exit.ts';
import { runtimePath } from '@mqlab/bench/common/programs/package-folder.ts';
import { platformHas } from '@mqlab/core/ports/real/platform.ts';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import type { HostAnswer, HostOrder, HostTask } from './host-lines.ts';

const IDLE_MAX = 8;
const LOG_LINES_KEPT = 30;
const HOST = fileURLToPath(new URL('./node-host.ts', import.meta.url));
/** The installed package is already bundled, and needs no start image. */
const PROGRAM = extname(HOST) === '.ts' ? join(dirname(HOST), 'node-host-start.ts') : HOST;

class NodeHosts {
  readonly #idle: NodeHost[] = [];

  /** Returns a host without a broker. It may still be starting. */
  take(): NodeHost {
    const host = this.#idle.shift() ?? new NodeHost();
    host.hold(true);
    return host;
  }

  /** The host must have no broker. */
  giveBack(host: NodeHost): void {
    if (!host.isAlive) return;
    if (this.#idle.length < IDLE_MAX) this.#keep(host);
    else void host.kill();
  }

  /** Starts a replacement for a killed host. */
  replace(): void {
    if (this.#idle.length === 0) this.#keep(new NodeHost());
  }

  #keep(host: NodeHost): void {
    host.hold(false);
    this.#idle.push(host);
    host.onEnd = () => {
      const at = this.#idle.indexOf(host);
      if (at >= 0) this.#idle.splice(at, 1);
    };
  }
}

/** Shared by all targets in this process. */
export const nodeHosts = new NodeHosts();

export class NodeHost {
  /** The owner's callback for the exit of the process. */
  onEnd: () => void = () => {};
  readonly #child: ChildProcess;
  readonly #ended: Promise<void>;
  readonly #log: string[] = [];
  readonly #pending = new Map<number, { resolve(): void; reject(error: Error): void }>();
  #orders = 0;
  #pauseFile: string | null = null;
  #isAlive = true;

  constructor() {
    const child = spawn(runtimePath(), [PROGRAM], {
      stdio: ['pipe', 'pipe', 'pipe'],
      env: { NODE_COMPILE_CACHE: join(tmpdir(), 'mqlab-compile-cache'), ...process.env },
    });
    this.#child = child;
    // A paused host cannot see that its stdin has closed.
    killOnExit(child);
    this.#ended = new Promise((resolve) => {
      const end = (how: string): void => {
        this.#end(how);
        resolve();
      };
      child.once('error', (error) => end(`did not start: ${error.message}`));
      child.once('close', (code, signal) => end(`ended (${signal ?? code})`));
    });
    // Ignore writes to a host that has just exited.
    child.stdin!.on('error', () => {});
    createInterface({ input: child.stderr! }).on('line', (line) => {
      this.#log.push(line);
      if (this.#log.length > LOG_LINES_KEPT) this.#log.shift();
    });
    createInterface({ input: child.stdout! }).on('line', (line) => {
      const { done } = JSON.parse(line) as HostAnswer;
      // Earlier orders have completed or were superseded.
      for (const [number, { resolve }] of [...this.#pending]) {
        if (number > done) break;
        this.#pending.delete(number);
        resolve();
      }
    });
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  /** Resolves when this order or a later one completes. Rejects with the last log lines if the host exits first. */
  order(task: HostTask): Promise<void> {
    if (!this.#isAlive) return Promise.reject(new Error(`The node process has exited\n${this.#log.join('\n')}`));
    const order: HostOrder = { number: ++this.#orders, ...task };
    return new Promise((resolve, reject) => {
      this.#pending.set(order.number, { resolve, reject });
      this.#child.stdin!.write(`${JSON.stringify(order)}\n`);
    });
  }

  /** Sends SIGSTOP. On a system without it, the process blocks itself while a marker file exists. */
  pause(): void {
    if (platformHas('pause-signals')) {
      this.#child.kill('SIGSTOP');
    } else if (this.#isAlive && this.#pauseFile === null) {
      this.#pauseFile = join(scratchDirectory('paused'), 'paused');
      writeFileSync(this.#pauseFile, '', { flag: 'wx' });
      // Number 0, so that its completion does not complete a pending start.
      const order: HostOrder = { number: 0, task: 'pause', file: this.#pauseFile };
      this.#child.stdin!.write(`${JSON.stringify(order)}\n`);
    }
  }

  resume(): void {
    if (platformHas('pause-signals')) this.#child.kill('SIGCONT');
    else this.#removePauseFile();
  }

  #removePauseFile(): void {
    if (this.#pauseFile !== null) removeScratch(dirname(this.#pauseFile));
    this.#pauseFile = null;
  }

  /** Sends SIGKILL, and resolves when the process has exited. */
  async kill(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#ended;
  }

  /** Sets whether the host keeps this process alive. */
  hold(isHeld: boolean): void {
    this.onEnd = () => {};
    const { stdin, stdout, stderr } = this.#child;
    for (const each of [this.#child, stdin, stdout, stderr]) {
      const holder = each as unknown as { ref(): void; unref(): void };
      if (isHeld) holder.ref();
      else holder.unref();
    }
  }

  #end(how: string): void {
    if (!this.#isAlive) return;
    this.#isAlive = false;
    this.#removePauseFile();
    const error = new Error(`The node process ${how}\n${this.#log.join('\n')}`);
    for (const { reject } of this.#pending.values()) reject(error);
    this.#pending.clear();
    this.onEnd();
  }
}
