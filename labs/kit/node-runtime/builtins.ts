/**
 * Node's built-in modules for one incarnation.
 *
 * Invariant: this is an allowlist. A function of a built-in module only computes, or is simulated, or is refused.
 */
import type { AsyncLocalStorage } from 'node:async_hooks';
import type { Channel } from 'node:diagnostics_channel';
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
  http: /^(Agent|validateHeader\w+)$/,
  https: /^Agent$/,
  module: /^isBuiltin$/,
  net: /^(isIP|getDefault|BlockList$|SocketAddress$)/,
  os: /^(arch|availableParallelism|cpus|endianness|homedir|machine|platform|release|tmpdir|totalmem|type|userInfo)$/,
  tls: /^createSecureContext$/,
  v8: /^(de)?serialize$/,
  zlib: /Sync$|^crc32$/,
};
/** While a file loads, it may read others, such as its records or its WebAssembly. */
const READS = /^(access|exists|lstat|readdir|readFile|realpath|stat)Sync$/;
/** What a module stands for, if its name does not say it. */
const PURPOSES: Readonly<Record<string, string>> = {
  child_process: 'A child process',
  fs: 'File I/O',
  http: 'HTTP',
  http2: 'HTTP',
  https: 'HTTP',
  tls: 'TLS',
  worker_threads: 'A worker thread',
};

export interface BuiltinParts {
  readonly host: Host;
  readonly refuse: Refuse;
  readonly isLoading: () => boolean;
  readonly later: (callback: () => void) => void;
  readonly sockets: SocketOwner;
  readonly storages: Set<AsyncLocalStorage<unknown>>;
  readonly crypto: () => object;
  readonly createRequire: (from: string | URL) => unknown;
}

/** @param name Without `node:`. */
export function builtinOf(name: string, parts: BuiltinParts): object {
  const exported = real(`node:${name}`);
  return PURE.test(name) ? exported : guarded(name, exported, SIMULATED[name]?.(parts, exported) ?? {}, parts);
}

/** It resolves a member at its use, because a module has hundreds and a program uses few. */
function guarded(name: string, exported: object, own: object, parts: BuiltinParts): object {
  const { refuse, isLoading, later } = parts;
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
    const refused = (): never => refuse(notSimulated(purpose === undefined ? call : `${purpose} (${call})`));
    const isRead = name === 'fs' && READS.test(key);
    return new Proxy(value, {
      construct: refused,
      apply: (...given) => (isRead && isLoading() ? Reflect.apply(...given) : refused()),
    });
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
  crypto: ({ crypto }) => ({ ...crypto(), webcrypto: crypto(), subtle: Reflect.get(crypto(), 'subtle') }),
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
    const channel = (name: string): Channel =>
      channels.get(name) ?? channels.set(name, new exported.Channel(name)).get(name)!;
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
