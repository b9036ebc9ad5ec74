/**
 * The parent's handle on a test broker's process (`test-node.ts`).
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
import type { Reply, Task } from './control-protocol.ts';

const READY_MS_MAX = 60_000;
const LOG_LINES_KEPT = 20;

interface Waiting {
  resolve(): void;
  reject(error: Error): void;
}

export class TestProcess {
  readonly #name: string;
  readonly #onDrop: () => void;
  readonly #log: string[] = [];
  readonly #waiting = new Map<number, Waiting>();
  #child: ChildProcess | null = null;
  #ended: Promise<void> = Promise.resolve();
  #orders = 0;

  /** `onDrop` is called when the broker has dropped a response. */
  constructor(name: string, onDrop: () => void) {
    this.#name = name;
    this.#onDrop = onDrop;
  }

  get isRunning(): boolean {
    return this.#child !== null;
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  /** Resolves when clients can connect. Rejects with the broker's last log lines. */
  async start(properties: Readonly<Record<string, string>>, scratch: string): Promise<void> {
    await this.#ended;
    this.#spawn();
    const timer = setTimeout(() => void this.kill(), READY_MS_MAX);
    try {
      await this.order({ task: 'start', properties, scratch });
    } finally {
      clearTimeout(timer);
    }
  }

  /** Sends a command and waits for its reply. Rejects if the process exits first. */
  async order(task: Task): Promise<void> {
    const child = this.#child;
    if (child === null) throw new Error(`${this.#name} is not running; call start() first`);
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
      hold(this.#child, true);
      this.#child.kill('SIGKILL');
    }
    await this.#ended;
  }

  async powerOff(): Promise<void> {
    await this.order({ task: 'power-off' }).catch(() => {});
    await this.kill();
  }

  #spawn(): void {
    const child = spawn(runtime(), [fileURLToPath(new URL('./test-node.ts', import.meta.url))], {
      stdio: ['pipe', 'pipe', 'pipe'],
      // Do not pass the test's debugger flags on to the broker.
      env: {
        ...process.env,
        NODE_OPTIONS: (process.env.NODE_OPTIONS ?? '').replace(/--inspect\S*/g, ''),
        NODE_COMPILE_CACHE: join(tmpdir(), 'mqlab-compile-cache'),
      },
    });
    this.#child = child;
    this.#log.length = 0;
    this.#ended = new Promise((resolve) => {
      const end = (how: string): void => {
        if (this.#child === child) this.#child = null;
        const error = new Error([`${this.#name} ${how}`, ...this.#log].join('\n'));
        for (const { reject } of this.#waiting.values()) reject(error);
        this.#waiting.clear();
        resolve();
      };
      child.once('error', (error) => end(`did not start: ${error.message}`));
      child.once('close', (code, signal) => end(`ended (${signal ?? `exit code ${code}`})`));
    });
    // A command may be written just after the process has exited.
    child.stdin!.on('error', () => {});
    createInterface({ input: child.stderr! }).on('line', (line) => {
      this.#log.push(line);
      if (this.#log.length > LOG_LINES_KEPT) this.#log.shift();
    });
    createInterface({ input: child.stdout! }).on('line', (line) => {
      const reply = JSON.parse(line) as Reply;
      if ('dropped' in reply) this.#onDrop();
      else this.#waiting.get(reply.done)?.resolve();
    });
  }
}

/** Returns the pinned Node in a checkout, which runs TypeScript, or the current Node in an installed package. */
function runtime(): string {
  if (!import.meta.url.endsWith('.ts')) return process.execPath;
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
