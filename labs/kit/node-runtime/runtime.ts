/**
 * One incarnation of an unmodified Node.js program, over the ports of its host.
 *
 * Invariant: its modules, globals, timers and sockets are its own, and none of them acts after `end`.
 */
import { type AsyncLocalStorage, AsyncResource } from 'node:async_hooks';
import { EventEmitter } from 'node:events';
import { type BuiltinParts, builtinOf } from './builtins.ts';
import { completed, GLOBAL_NAMES, type Globals, sharedGlobals, timeGlobals } from './globals.ts';
import { type Host, lazily, overlay, refusedAll } from './host.ts';
import { Loader, type LoaderParts } from './loader.ts';
import { consoleOf, copyOfEnvironment, outputOf, processOf } from './process.ts';
import { randomFunctions } from './random.ts';
import type { Socket } from './socket.ts';
import type { SourceFile, Sources } from './sources.ts';
import { Timers } from './timers.ts';

/** What differs between the application and a Kafka client. */
interface Scope {
  readonly timers: Timers;
  readonly globals: Globals;
  readonly values: readonly unknown[];
}

export class Runtime {
  readonly loader: Loader;
  /** The events of the global `process`. */
  readonly events = new EventEmitter();
  /** Counts the steps of the user's code, and the writes to sockets. */
  progress = 0;
  readonly #host: Host;
  readonly #sockets = new Set<Socket>();
  readonly #storages = new Set<AsyncLocalStorage<unknown>>();
  readonly #builtins = new Map<string, object>();
  readonly #builtinParts: BuiltinParts;
  readonly #shared: Globals;
  readonly #output;
  readonly #env = lazily(copyOfEnvironment);
  readonly #startedMs: number;
  readonly #application: Scope;
  #client: Scope | undefined;

  constructor(sources: Sources, host: Host, parts: Pick<LoaderParts, 'hooksOf' | 'provided'>) {
    this.#host = host;
    this.#startedMs = host.clock.monotonic();
    this.#output = lazily(() => outputOf(host));
    this.loader = new Loader(sources, {
      ...parts,
      refuse: host.refuse,
      globalsOf: (file) => this.#scopeOf(file).values,
      builtinOf: (name, file) => this.#builtin(name, this.#scopeOf(file)),
    });
    const { refuse } = this.loader;
    const later = (callback: () => void): void => void this.#application.timers.module.setImmediate(callback);
    const crypto = { ...randomFunctions(host.random, later), subtle: refusedAll('crypto.subtle', refuse) };
    this.#shared = { ...sharedGlobals(host, refuse), crypto, console: consoleOf(this.#output) };
    this.#application = this.#newScope(false);
    this.#builtinParts = {
      ...{ host, refuse, later, crypto, storages: this.#storages },
      isLoading: () => this.loader.isLoading,
      createRequire: (from) => this.loader.createRequire(from),
      sockets: {
        host,
        open: this.#sockets,
        setTimeout: (callback, ms) => this.#clientScope.timers.module.setTimeout(callback, ms),
        onWrite: () => this.progress++,
      },
    };
  }

  /** A socket, or a timer of the application, would keep Node.js from exiting. */
  get isBusy(): boolean {
    return this.#sockets.size > 0 || this.#application.timers.isWaiting;
  }

  end(): void {
    this.#application.timers.end();
    this.#client?.timers.end();
    for (const socket of this.#sockets) socket.kill();
    for (const storage of this.#storages) storage.disable();
  }

  #scopeOf(file: SourceFile): Scope {
    return file.package?.isClient ? this.#clientScope : this.#application;
  }

  get #clientScope(): Scope {
    return (this.#client ??= this.#newScope(true));
  }

  #newScope(isClient: boolean): Scope {
    const host = this.#host;
    const watched = (read: () => number) => (): number => {
      if (!isClient && !this.loader.isLoadingPackage) host.onTime();
      return read();
    };
    const timers = new Timers(host, {
      isClient,
      progress: () => this.progress,
      bind: (callback) => (this.#storages.size === 0 ? callback : AsyncResource.bind(callback)),
    });
    const process = processOf(host, {
      ...{ events: this.events, output: this.#output, env: this.#env },
      uptimeMs: watched(() => host.clock.monotonic() - this.#startedMs),
      builtin: (name) => this.#builtin(name.replace(/^node:/, ''), scope),
    });
    const now = watched(() => host.clock.now());
    const everything = isClient ? (this.#application.globals.globalThis as object) : undefined;
    const globals = completed({ ...this.#shared, ...timeGlobals(timers, now), process }, everything);
    const scope: Scope = { timers, globals, values: GLOBAL_NAMES.map((name) => globals[name]) };
    return scope;
  }

  #builtin(name: string, { timers, globals }: Scope): unknown {
    if (name === 'timers') return { ...timers.module, promises: timers.promises };
    if (name === 'timers/promises') return timers.promises;
    if (name === 'process' || name === 'console') return globals[name];
    if (!this.#builtins.has(name)) this.#builtins.set(name, builtinOf(name, this.#builtinParts));
    const builtin = this.#builtins.get(name)!;
    return name === 'perf_hooks' ? overlay(builtin, { performance: globals.performance }) : builtin;
  }
}
