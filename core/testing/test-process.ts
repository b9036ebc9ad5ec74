/**
 * The parent's handle on a supervised broker's process (`test-node.ts`).
 *
 * Invariant: at most one process runs at a time, and it exits with this one. It keeps this process alive only while a
 * command is pending.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { type BrokerStatus, ControlError } from '../faults/control/fault-host.ts';
import type { FaultEngine } from '../faults/fault-engine.ts';
import type { Reply, Task } from './control-protocol.ts';

const READY_MS_MAX = 60_000;
const STOP_MS_MAX = 30_000;
const LOG_LINES_KEPT = 20;
const IS_CHECKOUT = import.meta.url.endsWith('.ts');
/** Runs `test-node.ts` from a start image. */
const STARTER = IS_CHECKOUT ? '../cli/test-node-start.ts' : '../cli/test-node-start.cjs';
const PROGRAM = fileURLToPath(new URL(STARTER, import.meta.url));

interface Waiting {
  resolve(): void;
  reject(error: Error): void;
}

export interface TestProcessOptions {
  readonly id: number;
  /** Kafka broker settings. */
  readonly properties: Readonly<Record<string, string>>;
  /** `host:port`, if it is known before the first start. */
  readonly address?: string;
  /** A result of `scratchDirectory`, which the process deletes if this one exits first. */
  readonly scratch?: string | undefined;
  /** Runs the node in its own process group, so that terminal signals reach only the parent. */
  readonly ownGroup?: boolean | undefined;
  readonly onLog?: ((line: string) => void) | undefined;
  /** Called if the node exits unexpectedly after it became ready. */
  readonly onDeath?: ((how: string) => void) | undefined;
}

export class TestProcess {
  address: string;
  state: BrokerStatus['state'] = 'stopped';
  isIsolated = false;
  /** The ports to which outgoing connections are blocked. */
  cutPorts: readonly number[] = [];
  droppedResponses = 0;
  readonly #name: string;
  readonly #options: TestProcessOptions;
  readonly #engine: FaultEngine;
  readonly #log: string[] = [];
  readonly #waiting = new Map<number, Waiting>();
  /** For each held request, by decision: the listener to call when its connection closes. */
  readonly #held = new Map<number, () => void>();
  #child: ChildProcess | null = null;
  #started: Promise<void> = Promise.resolve();
  #ended: Promise<void> = Promise.resolve();
  #isEnding = false;
  #orders = 0;

  constructor(options: TestProcessOptions, engine: FaultEngine) {
    this.address = options.address ?? '';
    this.#options = options;
    this.#name = `${this.isBroker ? 'broker' : 'controller'} ${options.id}`;
    this.#engine = engine;
  }

  get isBroker(): boolean {
    return this.#options.properties['process.roles'] !== 'controller';
  }

  get isRunning(): boolean {
    return this.#child !== null;
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  /** The ports of the node's listeners. */
  get ports(): number[] {
    return [...(this.#options.properties.listeners ?? '').matchAll(/:(\d+)(?:,|$)/g)].map((match) => Number(match[1]));
  }

  /** Spawns the process unless it is running. Resolves when clients can connect, or rejects with its last log lines. */
  async start(): Promise<void> {
    if (this.#isEnding) await this.#ended;
    if (this.#child === null) this.#started = this.#start();
    await this.#started;
  }

  async #start(): Promise<void> {
    this.#spawn();
    const { properties, scratch = null } = this.#options;
    const timer = setTimeout(() => {
      this.#log.push(`It was not ready in ${READY_MS_MAX} ms. A majority of the controllers must be running.`);
      void this.kill();
    }, READY_MS_MAX);
    try {
      await this.order({ task: 'start', properties, scratch, interest: this.#engine.interest });
    } finally {
      clearTimeout(timer);
    }
  }

  checkRunning(): ChildProcess {
    if (this.#child === null) throw new ControlError(409, `${this.#name} is not running; start it first`);
    return this.#child;
  }

  /** Sends a command and waits for its reply. Rejects if the process exits first. */
  async order(task: Task): Promise<void> {
    const child = this.checkRunning();
    this.#track(task);
    const number = ++this.#orders;
    hold(child, true);
    try {
      await new Promise<void>((resolve, reject) => {
        this.#waiting.set(number, { resolve, reject });
        child.stdin!.write(`${JSON.stringify({ number, ...task })}\n`);
      });
    } finally {
      this.#waiting.delete(number);
      if (this.#waiting.size === 0) hold(child, false);
    }
  }

  /** Sends SIGKILL and waits for the exit. */
  async kill(): Promise<void> {
    if (this.#child !== null) {
      this.#isEnding = true;
      hold(this.#child, true);
      this.#child.kill('SIGKILL');
    }
    await this.#ended;
  }

  /** Shuts down cleanly, or kills the node after `msMax`. Returns true if it shut down cleanly or was not running. */
  async stop(msMax = STOP_MS_MAX): Promise<boolean> {
    if (this.#child === null) return true;
    this.#isEnding = true;
    const timer = setTimeout(() => void this.kill(), msMax);
    const [stopped] = await Promise.allSettled([this.order({ task: 'stop' })]);
    clearTimeout(timer);
    await this.kill();
    return stopped.status === 'fulfilled';
  }

  async powerOff(): Promise<void> {
    if (this.#child === null) return;
    this.#isEnding = true;
    await this.order({ task: 'power-off' }).catch(() => {});
    await this.kill();
  }

  #track(task: Task): void {
    if (task.task === 'pause') this.state = 'paused';
    else if (task.task === 'resume' && this.state === 'paused') this.state = 'running';
    else if (task.task === 'heal') [this.isIsolated, this.cutPorts] = [false, []];
    else if (task.task === 'cut' && task.ports === 'all') this.isIsolated = true;
    else if (task.task === 'cut') this.cutPorts = [...new Set([...this.cutPorts, ...(task.ports as number[])])];
  }

  async #receive(reply: Reply, child: ChildProcess): Promise<void> {
    if ('done' in reply) this.#waiting.get(reply.done)?.resolve();
    else if ('record' in reply) this.#engine.record(reply.record);
    else if ('closed' in reply) this.#held.get(reply.closed)?.();
    else if ('address' in reply) {
      this.address ||= reply.address;
      if (this.state === 'starting') this.state = 'running';
    } else {
      const decision = reply.decide;
      const outcome = await this.#engine.decide(reply.request, {
        whenClosed: (listener) => {
          this.#held.set(decision, listener);
          return () => this.#held.delete(decision);
        },
      });
      if (outcome.action === 'drop-response') this.droppedResponses++;
      // A delay can outlast the process.
      if (this.#child === child) await this.order({ task: 'outcome', decision, outcome }).catch(() => {});
    }
  }

  #spawn(): void {
    const child = spawn(runtime(), [PROGRAM], {
      stdio: ['pipe', 'pipe', 'pipe'],
      detached: this.#options.ownGroup === true,
      windowsHide: true,
      // Do not pass the test's debugger flags on to the broker.
      env: {
        ...process.env,
        NODE_OPTIONS: (process.env.NODE_OPTIONS ?? '').replace(/--inspect\S*/g, ''),
        NODE_COMPILE_CACHE: join(tmpdir(), 'mqlab-compile-cache'),
      },
    });
    this.#child = child;
    this.state = 'starting';
    this.#log.length = 0;
    this.#ended = new Promise((resolve) => {
      const end = (how: string): void => {
        if (this.#child !== child) return;
        const isDeath = !this.#isEnding && this.state !== 'starting';
        this.#child = null;
        this.#isEnding = false;
        this.state = 'stopped';
        this.#track({ task: 'heal' });
        for (const onClosed of [...this.#held.values()]) onClosed();
        const error = new Error([`${this.#name} ${how}`, ...this.#log].join('\n'));
        for (const { reject } of this.#waiting.values()) reject(error);
        this.#waiting.clear();
        resolve();
        if (isDeath) this.#options.onDeath?.(how);
      };
      child.once('error', (error) => end(`did not start: ${error.message}`));
      child.once('close', (code, signal) => end(`ended (${signal ?? `exit code ${code}`})`));
    });
    // A command may be written just after the process has exited.
    child.stdin!.on('error', () => {});
    createInterface({ input: child.stderr! }).on('line', (line) => {
      this.#options.onLog?.(line);
      this.#log.push(line);
      if (this.#log.length > LOG_LINES_KEPT) this.#log.shift();
    });
    createInterface({ input: child.stdout! }).on('line', (line) => void this.#receive(JSON.parse(line), child));
  }
}

/** Returns the pinned Node in a checkout, which runs TypeScript, or the current Node in an installed package. */
function runtime(): string {
  if (!IS_CHECKOUT) return process.execPath;
  const manifest = createRequire(import.meta.url).resolve('node/package.json');
  return join(dirname(manifest), 'bin', process.platform === 'win32' ? 'node.exe' : 'node');
}

/** Sets whether the child keeps this process alive. */
function hold(child: ChildProcess, isHeld: boolean): void {
  for (const each of [child, child.stdin, child.stdout, child.stderr]) {
    const holder = each as unknown as { ref(): void; unref(): void };
    if (isHeld) holder.ref();
    else holder.unref();
  }
}
