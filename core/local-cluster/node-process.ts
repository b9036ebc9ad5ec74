import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { platformHas, platformLacks } from '../ports/real/platform.ts';
import { LIFELINE, requestShutdown } from './lifeline.ts';

/**
 * Runs `mqlab broker` as a child process that can be started, stopped, killed, paused and resumed.
 *
 * Invariant: at most one process runs at a time, and `start` resolves once it prints `ready`. The data directory
 * outlives the process. A startup error includes the last log lines.
 */
const READY_MS_MAX = 60_000;
const LOG_LINES_KEPT = 30;

/** Killed when this process exits. If this process is killed first, the nodes notice through their lifeline. */
const living = new Set<ChildProcess>();
process.once('exit', () => {
  for (const child of living) child.kill('SIGKILL');
});

export interface NodeProcessOptions {
  /** Added to the environment of this process. */
  readonly environment?: Readonly<Record<string, string>>;
  /** A file for secret settings, which other users could read from the command line. */
  readonly configFile?: string | undefined;
  /** Runs the node in its own process group, so that terminal signals reach only the parent. */
  readonly ownGroup?: boolean;
  readonly onLog?: (line: string) => void;
  /** Called if the node exits unexpectedly after it became ready. */
  readonly onDeath?: (how: string) => void;
}

export class NodeProcess {
  readonly #properties: Readonly<Record<string, string>>;
  readonly #options: NodeProcessOptions;
  #child: ChildProcess | null = null;
  #starting: Promise<boolean> | null = null;

  /** `properties` are Kafka broker settings. */
  constructor(properties: Readonly<Record<string, string>>, options: NodeProcessOptions = {}) {
    this.#properties = properties;
    this.#options = options;
  }

  /** True from `start` on, even before the node is ready. */
  get isRunning(): boolean {
    return this.#child !== null;
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  /**
   * Resolves to true when the node is ready, or to false if it was killed or stopped first. Rejects if it fails to
   * start.
   */
  start(): Promise<boolean> {
    if (this.#starting === null && this.#child !== null) return Promise.resolve(true);
    if (this.#starting !== null) return this.#starting;
    const starting = this.#start().finally(() => {
      if (this.#starting === starting) this.#starting = null;
    });
    this.#starting = starting;
    return starting;
  }

  #start(): Promise<boolean> {
    const launcher = fileURLToPath(new URL('../cli/mqlab.js', import.meta.url));
    const settings = Object.entries(this.#properties).flatMap(([key, value]) => ['--set', `${key}=${value}`]);
    const { environment, configFile, ownGroup = false, onLog, onDeath } = this.#options;
    const file = configFile === undefined ? [] : ['--config', configFile];
    const child = spawn(process.execPath, [launcher, 'broker', ...file, ...settings], {
      stdio: ['pipe', 'pipe', 'pipe'],
      env: { ...process.env, ...environment, [LIFELINE]: 'stdin' },
      detached: ownGroup,
      windowsHide: true,
    });
    this.#child = child;
    living.add(child);
    const log: string[] = [];
    createInterface({ input: child.stderr! }).on('line', (line) => {
      onLog?.(line);
      log.push(line);
      if (log.length > LOG_LINES_KEPT) log.shift();
    });
    return new Promise<boolean>((resolve, reject) => {
      let isReady = false;
      const fail = (why: string): void => {
        clearTimeout(timer);
        const wasOurs = this.#child === child;
        if (wasOurs) this.#child = null;
        child.kill('SIGKILL');
        if (wasOurs) reject(new Error(`the broker ${why}\n${log.join('\n')}`));
        else resolve(false);
      };
      const timer = setTimeout(() => fail(`was not ready in ${READY_MS_MAX} ms`), READY_MS_MAX);
      child.once('error', (error) => fail(`did not start: ${error.message}`));
      child.once('exit', (code, signal) => {
        living.delete(child);
        if (!isReady) {
          fail(`ended (${signal ?? code})`);
          return;
        }
        if (this.#child !== child) return;
        this.#child = null;
        onDeath?.(signal ?? `exit code ${code}`);
      });
      createInterface({ input: child.stdout! }).on('line', (line) => {
        if (isReady || !line.startsWith('ready')) return;
        isReady = true;
        clearTimeout(timer);
        resolve(true);
      });
    });
  }

  /** Sends SIGKILL. Also works on a paused process. */
  async kill(): Promise<void> {
    await this.#end((child) => child.kill('SIGKILL'));
  }

  /** Shuts down cleanly, or kills the node after `msMax`. Returns true if it exited cleanly or was not running. */
  async stop(msMax?: number): Promise<boolean> {
    return this.#end((child) => requestShutdown(child.stdin!), msMax);
  }

  /** Sends SIGSTOP. Throws on a system without that signal. */
  pause(): void {
    const reason = platformLacks('pause-signals');
    if (reason !== null) throw new Error(`Cannot pause the node: ${reason}`);
    this.#child?.kill('SIGSTOP');
  }

  /** Sends SIGCONT. */
  resume(): void {
    if (platformHas('pause-signals')) this.#child?.kill('SIGCONT');
  }

  async #end(request: (child: ChildProcess) => void, msMax?: number): Promise<boolean> {
    const child = this.#child;
    if (child === null) return true;
    this.#child = null;
    this.#starting = null;
    const exited = new Promise<number | null>((resolve) => {
      if (child.exitCode !== null || child.signalCode !== null) resolve(child.exitCode);
      else child.once('exit', resolve);
    });
    request(child);
    const timer = msMax === undefined ? null : setTimeout(() => child.kill('SIGKILL'), msMax);
    const code = await exited;
    if (timer !== null) clearTimeout(timer);
    return code === 0;
  }
}
