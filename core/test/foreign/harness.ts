// Starts the broker under test as users do: a child process that prints one `ready HOST:PORT` line. Invariant: the
// child exits with the test's worker. It leads its own process group, so SIGKILL also reaches a broker behind the
// launcher. SIGTERM goes only to the launcher, as from a shell.
//
// `MQLAB_FOREIGN_BOOTSTRAP=host:port` runs every suite against an external broker, such as Apache Kafka. `owned` is
// then false, and tests that need a kill, a restart, a data directory or a setting are skipped. That broker needs
// auto.create.topics.enable=false and group.initial.rebalance.delay.ms=0. It may be one of a cluster.
// `MQLAB_FOREIGN_COMMAND=program` starts that program instead of mqlab, with the same arguments.
// `MQLAB_FOREIGN_PROXY=1` puts the fault proxy, without rules, in front of each broker with only a plaintext listener.
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

const launcher = fileURLToPath(new URL('../../cli/mqlab.js', import.meta.url));
const readyMsMax = 40_000;
const stopMsMax = 15_000;
const stderrCharsMax = 1 << 20;

const externalBootstrap: string | undefined = process.env.MQLAB_FOREIGN_BOOTSTRAP;
/** False for an external broker, which cannot be killed or restarted and has no accessible data directory. */
export const owned: boolean = externalBootstrap === undefined;

interface BrokerOptions {
  /** Kafka settings that override the defaults of these suites. */
  readonly set?: Readonly<Record<string, string | number | boolean>>;
  /** Listeners in addition to the plaintext one: `NAME://HOST:PORT`. */
  readonly listeners?: readonly string[];
  /** For a broker that is killed while clients keep reconnecting. See `steadyPort`. */
  readonly steady?: boolean;
  /** The file descriptor limit, set with `ulimit -n` if a shell is available. */
  readonly handlesMax?: number;
  /** Clients connect through the fault proxy, and `dispose` throws if one connected past it. */
  readonly proxied?: boolean;
}

export interface ForeignBroker {
  readonly bootstrap: string;
  readonly host: string;
  readonly port: number;
  /** Behind the proxy: the port that the broker itself advertises. */
  readonly trapPort?: number;
  /** The process id of the running broker. */
  readonly pid: number | undefined;
  /** `log.dirs` of the broker. */
  readonly dataDir: string;
  /** The last MiB of the broker's stderr, across restarts. */
  stderr(): string;
  /** kill −9: no handler of the broker runs. Resolves when the process is gone. */
  kill(): Promise<void>;
  /** Restarts the broker with the same directory and port. */
  restart(): Promise<void>;
  /** Sends SIGTERM and returns the exit code. The data directory is kept. */
  stop(): Promise<number | null>;
  /** Stops the broker and deletes the data directory. */
  dispose(): Promise<void>;
}

/**
 * Prints why a suite, or a part of a test, does not run.
 * @throws With MQLAB_NO_SKIPS=1, because the test runner cannot see that a part of a test was left out.
 */
export function skipped(suite: string, reason: string): true {
  if (process.env.MQLAB_NO_SKIPS === '1')
    throw new Error(`Skips are not allowed, but "${suite}" is skipped: ${reason}`);
  process.stderr.write(`skipped: ${suite}: ${reason}\n`);
  return true;
}

export async function startBroker(options: BrokerOptions = {}): Promise<ForeignBroker> {
  if (externalBootstrap !== undefined) return external(externalBootstrap);
  const isProxied = options.proxied ?? (process.env.MQLAB_FOREIGN_PROXY === '1' && options.listeners === undefined);
  return isProxied ? startProxied(options) : startOwned(options);
}

/** See `trapped-proxy.ts`. */
async function startProxied(options: BrokerOptions): Promise<ForeignBroker> {
  let trapped = 0;
  const trap = createServer((socket) => {
    trapped++;
    socket.destroy();
  }).unref();
  await new Promise<void>((resolve) => trap.listen(0, '127.0.0.1', resolve));
  const trapPort = (trap.address() as AddressInfo).port;
  const advertised = `PLAINTEXT://127.0.0.1:${trapPort}`;
  const listener = { ...options, steady: true, set: { ...options.set, 'advertised.listeners': advertised } };
  const broker = await startOwned(listener);
  const script = fileURLToPath(new URL('./trapped-proxy.ts', import.meta.url));
  const proxy = spawn(process.execPath, [script, String(broker.port)]);
  let log = '';
  proxy.stderr.setEncoding('utf8').on('data', (text: string) => {
    log = (log + text).slice(-stderrCharsMax);
  });
  const bootstrap = await readyLine(proxy, () => log);
  return {
    ...broker,
    trapPort,
    bootstrap,
    ...hostAndPort(bootstrap),
    get pid() {
      return broker.pid;
    },
    stderr: () => broker.stderr() + log,
    dispose: async () => {
      proxy.kill();
      trap.close();
      await broker.dispose();
      if (trapped > 0) throw new Error(`${trapped} connections went past the proxy, to ${advertised}`);
    },
  };
}

function external(bootstrap: string): ForeignBroker {
  const refuse = (): never => {
    throw new Error('this broker is not owned by the tests');
  };
  return {
    bootstrap,
    ...hostAndPort(bootstrap),
    pid: undefined,
    get dataDir(): string {
      return refuse();
    },
    stderr: () => '',
    kill: async () => refuse(),
    restart: async () => refuse(),
    stop: async () => refuse(),
    dispose: async () => {},
  };
}

async function startOwned(options: BrokerOptions): Promise<ForeignBroker> {
  const dataDir = mkdtempSync(join(tmpdir(), 'mqlab-foreign-'));
  const settings = {
    'log.dirs': dataDir,
    'auto.create.topics.enable': false,
    'group.initial.rebalance.delay.ms': 0,
    ...options.set,
  };
  let stderr = '';
  let child: ChildProcess | undefined;
  let bootstrap = `127.0.0.1:${options.steady === true ? await steadyPort() : 0}`;

  const killGroup = (): void => {
    if (child?.pid === undefined) return;
    try {
      process.kill(-child.pid, 'SIGKILL');
    } catch {
      // Already gone.
    }
  };
  process.once('exit', killGroup);

  const start = async (): Promise<void> => {
    const sets = Object.entries({
      ...settings,
      listeners: [`PLAINTEXT://${bootstrap}`, ...(options.listeners ?? [])].join(','),
    });
    const command = process.env.MQLAB_FOREIGN_COMMAND;
    const own = command === undefined ? [process.execPath, launcher] : [command];
    const limit = `ulimit -n ${options.handlesMax} && exec "$0" "$@"`;
    const program = options.handlesMax === undefined ? own : ['sh', '-c', limit, ...own];
    const args = [...program.slice(1), 'broker', ...sets.flatMap(([key, value]) => ['--set', `${key}=${value}`])];
    const started = spawn(program[0]!, args, { detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
    child = started;
    started.stderr.setEncoding('utf8').on('data', (text: string) => {
      stderr = (stderr + text).slice(-stderrCharsMax);
    });
    const ready = await readyLine(started, () => stderr);
    // The ready line has the advertised address, which may differ from that of the listener.
    if (bootstrap.endsWith(':0')) bootstrap = ready;
  };

  const signal = async (end: () => void): Promise<number | null> => {
    const ended = child;
    if (ended === undefined || ended.exitCode !== null || ended.signalCode !== null) return ended?.exitCode ?? null;
    const exit = exitOf(ended);
    end();
    return exit;
  };

  await start().catch((error: unknown) => {
    killGroup();
    rmSync(dataDir, { recursive: true, force: true });
    throw error;
  });
  return {
    bootstrap,
    ...hostAndPort(bootstrap),
    get pid() {
      return child?.pid;
    },
    dataDir,
    stderr: () => stderr,
    kill: async () => {
      await signal(killGroup);
    },
    restart: start,
    stop: async () => {
      const code = await Promise.race([
        signal(() => child?.kill('SIGTERM')),
        sleep(stopMsMax, 'late' as const, { ref: false }),
      ]);
      if (code !== 'late') return code;
      killGroup();
      throw new Error(`no exit within ${stopMsMax} ms of SIGTERM\n${stderr.slice(-4000)}`);
    },
    dispose: async () => {
      await signal(killGroup);
      process.off('exit', killGroup);
      rmSync(dataDir, { recursive: true, force: true });
    },
  };
}

/**
 * A free port below the ephemeral range. Within that range, a client that reconnects to a killed broker can get the
 * same port as its source port, connect to itself, and prevent the broker from restarting.
 */
async function steadyPort(): Promise<number> {
  for (let tries = 0; tries < 100; tries++) {
    const port = 15_000 + Math.floor(Math.random() * 17_000);
    const free = await new Promise<boolean>((resolve) => {
      const server = createServer();
      server.once('error', () => resolve(false));
      server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
    });
    if (free) return port;
  }
  throw new Error('no free port below the ephemeral range');
}

function readyLine(child: ChildProcess, stderr: () => string): Promise<string> {
  return new Promise((resolve, reject) => {
    let out = '';
    const fail = (why: string): void => {
      clearTimeout(timer);
      reject(new Error(`broker not ready: ${why}\nstdout: ${out.slice(-1000)}\nstderr: ${stderr().slice(-4000)}`));
    };
    const timer = setTimeout(() => fail(`nothing within ${readyMsMax} ms`), readyMsMax);
    child.once('error', (error) => fail(error.message));
    child.once('close', (code, signal) => fail(`exit ${code ?? signal}`));
    child.stdout!.setEncoding('utf8').on('data', (text: string) => {
      out = (out + text).slice(-stderrCharsMax);
      const match = /^ready (\S+:\d+)$/m.exec(out);
      if (match === null) return;
      clearTimeout(timer);
      resolve(match[1]!);
    });
  });
}

function exitOf(child: ChildProcess): Promise<number | null> {
  return new Promise((resolve) => child.once('close', (code) => resolve(code)));
}

function hostAndPort(bootstrap: string): { readonly host: string; readonly port: number } {
  const colon = bootstrap.lastIndexOf(':');
  return { host: bootstrap.slice(0, colon), port: Number(bootstrap.slice(colon + 1)) };
}

let names = 0;
/** A topic or group name that no other test, and no earlier run against the same broker, uses. */
export function freshName(stem: string): string {
  return `${stem}-${process.pid}-${Date.now().toString(36)}-${names++}`;
}

/** Polls until `probe` gives something other than undefined or false; throws with `what` after `msMax`. */
export async function eventually<T>(
  what: string,
  probe: () => T | undefined | false | Promise<T | undefined | false>,
  msMax = 20_000,
): Promise<T> {
  const deadline = Date.now() + msMax;
  for (;;) {
    const value = await probe();
    if (value !== undefined && value !== false) return value;
    if (Date.now() > deadline) throw new Error(`not within ${msMax} ms: ${what}`);
    await sleep(20);
  }
}
