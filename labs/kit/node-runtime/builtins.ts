/**
 * Node's built-in modules for one incarnation.
 *
 * Invariant: this is an allowlist. A function of a built-in module only computes, or is simulated, or is refused.
 */
import type { AsyncLocalStorage } from 'node:async_hooks';
import type { Channel } from 'node:diagnostics_channel';
import type http from 'node:http';
import { createRequire } from 'node:module';
import { type Host, notSimulated, type Refuse } from './host.ts';
import { Socket, type SocketOwner } from './socket.ts';

const real = createRequire(import.meta.url);

/** The modules that only compute. All incarnations share them. */
const PURE =
  /^(assert|buffer|constants|events|path|punycode|querystring|stream|string_decoder|sys|url|util|_stream_\w+)(\/|$)/;
/** The functions of the other modules that only compute, or whose result does not change. */
const COMPUTES: Readonly<Record<string, RegExp>> = {
  async_hooks: /^AsyncResource$|^execution|^trigger/,
  crypto: /^(create(?!Diffie|ECDH)|get|private|public)|^(hash|sign|verify|timingSafeEqual|\w+Sync|[A-Z]\w+)$/,
  diagnostics_channel: /^Channel$/,
  http: /^validateHeader/,
  module: /^isBuiltin$/,
  net: /^(isIP|getDefault|BlockList$|SocketAddress$)/,
  os: /^(arch|availableParallelism|cpus|endianness|homedir|machine|platform|release|tmpdir|totalmem|type|userInfo)$/,
  tls: /^createSecureContext$/,
  v8: /^(de)?serialize$/,
  worker_threads: /^(markAs|isMarkedAs)/,
  zlib: /Sync$|^crc32$/,
};
/** While a file loads, it may read others, such as its records or its WebAssembly. */
const READS = /^(access|exists|lstat|readdir|readFile|readlink|realpath|stat)Sync$/;
const OUTPUTS: readonly unknown[] = [1, 2];
/** The modules that act outside the process. Even a package that is loading cannot catch their refusals. */
const PURPOSES: Readonly<Record<string, string>> = {
  child_process: 'A child process',
  dgram: 'UDP',
  dns: 'DNS',
  fs: 'File I/O',
  http: 'HTTP',
  http2: 'HTTP',
  https: 'HTTP',
  net: 'A server',
  sqlite: 'A database',
  tls: 'TLS',
  worker_threads: 'A worker thread',
};

export interface BuiltinParts {
  readonly host: Host;
  /** A package that is loading may catch this one. */
  readonly refuse: Refuse;
  readonly isLoading: () => boolean;
  readonly later: (callback: () => void) => void;
  readonly sockets: SocketOwner;
  readonly storages: Set<AsyncLocalStorage<unknown>>;
  readonly crypto: object;
  readonly createRequire: (from: string | URL) => unknown;
}

/** @param name Without `node:`. */
export function builtinOf(name: string, parts: BuiltinParts): object {
  const exported = real(`node:${name}`);
  return PURE.test(name) ? exported : guarded(name, exported, SIMULATED[name]?.(parts, exported) ?? {}, parts);
}

/** It resolves a member at its use, because a module has hundreds and a program uses few. */
function guarded(name: string, exported: object, own: object, parts: BuiltinParts): object {
  const { host, refuse, isLoading, later } = parts;
  const memberOf = (key: string): unknown => {
    const value: unknown = Reflect.get(exported, key);
    if (typeof value === 'object' && /^(promises|subtle)$/.test(key))
      return guarded(`${name}/${key}`, value!, {}, parts);
    if (typeof value !== 'function' || key in Object.prototype || COMPUTES[name]?.test(key)) return value;
    // The thread pool would finish in real time.
    const atOnce: unknown = COMPUTES[name]?.test(`${key}Sync`) && Reflect.get(exported, `${key}Sync`);
    if (typeof atOnce === 'function') return withCallback(atOnce as () => unknown, later);
    const purpose = PURPOSES[name.split('/')[0]!];
    const call = `${key} of node:${name}`;
    const advice =
      purpose === PURPOSES.fs && key.startsWith('read') ? '. A file can call readFileSync while it loads' : '';
    const reason = notSimulated(purpose === undefined ? call : `${purpose} (${call})`) + advice;
    function stub(...given: unknown[]): unknown {
      const isRead = name === 'fs' && (key === 'openSync' ? (given[1] ?? 'r') : (Object(given[1]).flag ?? 'r')) === 'r';
      if (isRead && READS.test(key) && isLoading()) return (value as typeof stub)(...given);
      if (name === 'fs' && /^(write(File)?|appendFile)(Sync)?$/.test(key) && OUTPUTS.includes(given[0]))
        return print(given, parts);
      return purpose === undefined || (isRead && key === 'openSync') ? refuse(reason) : host.refuse(reason);
    }
    // A proxy would expose the real function, as `promisify(exec)` finds it.
    return Object.assign(stub, { prototype: value.prototype }, 'native' in value && { native: stub });
  };
  const resolved = (key: string | symbol): object => {
    if (typeof key === 'string' && !Object.hasOwn(own, key) && key in exported && !(key in Object.prototype))
      Reflect.set(own, key, memberOf(key));
    return own;
  };
  return new Proxy(own, {
    get: (_, key) => Reflect.get(resolved(key), key),
    has: (_, key) => key in own || key in exported,
    getOwnPropertyDescriptor: (_, key) => Reflect.getOwnPropertyDescriptor(resolved(key), key),
    ownKeys: () => [...new Set([...Reflect.ownKeys(own), ...Object.keys(exported)])],
  });
}

/** Loggers write to the file descriptors of stdout and stderr. */
function print(given: unknown[], { host, later }: BuiltinParts): number {
  const data = Buffer.from(given[1] as string);
  const done = given.at(-1);
  host.log(String(data).trimEnd());
  if (typeof done === 'function') later(() => done(null, data.length, given[1]));
  return data.length;
}

/** An SDK creates its agent when it loads, whether or not the lab calls it. */
function agentOf({ host }: BuiltinParts, exported: typeof http): object {
  class Agent extends exported.Agent {
    override createConnection(): never {
      return host.refuse(notSimulated('HTTP'));
    }
  }
  return { Agent, globalAgent: new Agent() };
}

function withCallback(compute: (...given: unknown[]) => unknown, later: BuiltinParts['later']) {
  return (...given: unknown[]): void => {
    const done = given.pop() as (error: unknown, result?: unknown) => void;
    try {
      later(done.bind(undefined, null, compute(...given)));
    } catch (error) {
      later(() => done(error));
    }
  };
}

// biome-ignore lint/suspicious/noExplicitAny: each entry knows its module
const SIMULATED: Readonly<Record<string, (parts: BuiltinParts, exported: any) => object>> = {
  net({ sockets }) {
    const Own = class extends Socket {
      constructor() {
        super(sockets);
      }
    };
    const connect = (...given: unknown[]): Socket => new Own().connect(...given);
    return { Socket: Own, Stream: Own, connect, createConnection: connect };
  },
  crypto: ({ crypto }) => ({ ...crypto, webcrypto: crypto }),
  fs: ({ host, later }) => {
    const fsync = (fd: number, done?: (error: null) => void): void =>
      OUTPUTS.includes(fd) ? later(() => done?.(null)) : host.refuse(notSimulated('File I/O (fsync of node:fs)'));
    return { fsync, fsyncSync: fsync };
  },
  http: agentOf,
  https: agentOf,
  module: ({ createRequire }) => ({ createRequire, Module: undefined, _cache: {}, _extensions: {} }),
  os: ({ host }) => ({ hostname: () => host.name, networkInterfaces: () => ({}), loadavg: () => [0, 0, 0] }),
  tty: () => ({ isatty: () => false }),
  cluster: () => ({ isPrimary: true, isMaster: true, isWorker: false }),
  worker_threads: () => ({ isMainThread: true, threadId: 0, parentPort: null, workerData: null }),
  // Node.js 20 keeps every storage that was used until it is disabled.
  async_hooks: ({ storages }, exported) => ({
    AsyncLocalStorage: class extends (exported.AsyncLocalStorage as typeof AsyncLocalStorage<unknown>) {
      constructor() {
        super();
        storages.add(this);
      }
    },
  }),
  // A subscriber must not hear other processes.
  diagnostics_channel(_, exported) {
    const channels = new Map<string, Channel>();
    // Node.js would keep the subscribers of a channel that it knows by name.
    const created = (name: string): Channel => Object.assign(new exported.Channel('mqlab'), { name });
    const channel = (name: string): Channel => channels.get(name) ?? channels.set(name, created(name)).get(name)!;
    const traced = (name: string): object =>
      Object.fromEntries(
        ['start', 'end', 'asyncStart', 'asyncEnd', 'error'].map((event) => [
          event,
          channel(`tracing:${name}:${event}`),
        ]),
      );
    return {
      channel,
      hasSubscribers: (name: string) => channel(name).hasSubscribers,
      subscribe: (name: string, listener: () => void) => channel(name).subscribe(listener),
      unsubscribe: (name: string, listener: () => void) => channel(name).unsubscribe(listener),
      tracingChannel: (given: string | object) =>
        exported.tracingChannel(typeof given === 'string' ? traced(given) : given),
    };
  },
};
