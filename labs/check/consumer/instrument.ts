/**
 * Wraps a client in proxies that put a fault point before and after each call.
 *
 * Invariant: without a fault, the client behaves as it does unwrapped. Synchronous calls return their value, builders
 * stay chainable and lazy, data is returned as it is, and the client never receives a proxy as `this` or as an argument.
 */
import { types } from 'node:util';
import { canFail, sqlOf } from './connections.ts';
import { Crash, type Member, never, runningMember } from './member.ts';
import type { Point } from './plans.ts';

type Callable = (...args: unknown[]) => unknown;

/** Where a wrapped value came from. */
interface Origin {
  readonly member: Member;
  /** The object whose method this is. */
  readonly receiver?: object;
  /** The name of the method, or of the method that returned the value. */
  readonly name: string;
  /** Such as `multi().set`. */
  readonly path: string;
}

/** Methods that do no I/O. */
const LOCAL_METHODS = new Set([
  ...Object.getOwnPropertyNames(Object.prototype),
  ...['toJSON', 'on', 'once', 'off', 'emit', 'addListener', 'removeListener', 'removeAllListeners'],
]);
const PROMISE_METHODS = new Set(['then', 'catch', 'finally']);
/** How far `hasMethods` looks into plain objects and arrays. */
const SEARCH = { depth: 4, entries: 64 };
const SQL_CHARS_MAX = 48;

const originals = new WeakMap<object, object>();

/** Stands in for the result of a call that a dead member never made. It can be chained, and never settles. */
const inert: unknown = new Proxy(() => {}, {
  get: (_, name) => (name === Symbol.toPrimitive ? () => '' : typeof name === 'symbol' ? undefined : inert),
  apply: () => inert,
});

export function instrument<Store extends object>(store: Store, member: Member): Store {
  if (Object(store) !== store)
    throw new TypeError(`instrument: expected an object or a function, got ${String(store)}`);
  const client = unwrap(store) as object;
  member.connections.use(client);
  return wrap(client, { member, name: (typeof client === 'function' && client.name) || 'the call', path: '' }) as Store;
}

function wrap(client: object, origin: Origin): object {
  // The target is a placeholder, because a proxy of a frozen object may not replace its properties.
  const target = typeof client === 'function' ? () => {} : Array.isArray(client) ? [] : {};
  const proxy = new Proxy(target, {
    get: (_, name) => property(client, name, origin),
    apply: (_, __, args) => call(client as Callable, args, origin),
    set: (_, name, value) => Reflect.set(client, name, unwrap(value)),
    has: (_, name) => Reflect.has(client, name),
    deleteProperty: (_, name) => Reflect.deleteProperty(client, name),
    ownKeys: () => Reflect.ownKeys(client),
    getPrototypeOf: () => Reflect.getPrototypeOf(client),
    getOwnPropertyDescriptor: (_, name) => {
      const found = Reflect.getOwnPropertyDescriptor(client, name);
      return found && { ...found, configurable: !(Array.isArray(client) && name === 'length') };
    },
  });
  originals.set(proxy, client);
  return proxy;
}

function property(client: object, name: string | symbol, origin: Origin): unknown {
  const value: unknown = Reflect.get(client, name);
  if (typeof value === 'function') {
    // Array methods run on the proxy, so the clients in the array are wrapped.
    if (Array.isArray(client) || name === 'constructor') return value;
    if (typeof name === 'symbol' || LOCAL_METHODS.has(name)) return value.bind(client);
    if (PROMISE_METHODS.has(name) && 'then' in client) {
      // A query builder runs when it is awaited.
      const run = (): Promise<unknown> => new Promise((resolve, reject) => (client.then as Callable)(resolve, reject));
      return (...args: unknown[]) => {
        const result = call(run, [], { ...origin, receiver: client, path: `${origin.path}.then` }, true);
        return (result as Record<string, Callable>)[name]!(...args);
      };
    }
  }
  const isClient = hasMethods(value) || types.isMap(value) || types.isSet(value);
  if (typeof name === 'symbol' || !isClient) return value;
  origin.member.connections.use(value as object);
  return wrap(value as object, { member: origin.member, receiver: client, name, path: `${origin.path}.${name}` });
}

function call(method: Callable, given: readonly unknown[], origin: Origin, knownAsync?: true): unknown {
  // A handler may keep a wrapped client from an earlier member.
  const member = runningMember() ?? origin.member;
  const { name, path, receiver = method } = origin;
  const isAsync = knownAsync ?? member.styles.isAsync(method, path);
  const sql = sqlOf(given)?.trim().replace(/\s+/g, ' ');
  const label =
    sql === undefined ? name : `${name} "${sql.slice(0, SQL_CHARS_MAX)}${sql.length > SQL_CHARS_MAX ? '…' : ''}"`;
  const point = (side: 'before' | 'after', isSync: boolean): Point => ({
    where: `${side} ${label}`,
    call: label,
    side,
    isSync,
    canFail: canFail(name, given, side),
    args: given,
  });
  const resultOrigin = { member, name, path: `${path}()` };
  const finish = (result: unknown): unknown => {
    member.connections.called(receiver, name, given, result);
    return hasMethods(result) ? wrap(result as object, resultOrigin) : result;
  };

  const before = point('before', isAsync !== true);
  const invoke = (): unknown => {
    const args = given.map((arg) => (isCallback(arg) ? callback(arg, receiver, resultOrigin) : unwrap(arg)));
    const result = Reflect.apply(method, origin.receiver, args);
    before.isSync = !isPlainPromise(result);
    member.styles.learn(method, path, !before.isSync);
    if (before.isSync) {
      const value = finish(result);
      return member.passAfterSyncCall(point('after', true), value);
    }
    return member.track((result as Promise<unknown>).then(finish)).then(
      (value) => member.pass(point('after', false))?.then(() => value) ?? value,
      (error) => (member.isAlive ? Promise.reject(error) : never()),
    );
  };
  try {
    if (!member.isAlive && isAsync !== false) return isAsync ? never() : inert;
    return member.pass(before)?.then(invoke) ?? invoke();
  } catch (error) {
    if (error instanceof Crash && !member.shouldUnwind()) return inert;
    throw error;
  }
}

/** Wraps a callback such as that of `transaction(callback)`. A crash rejects it, so that the client rolls back. */
function callback(given: Callable, receiver: object, origin: Origin): Callable {
  const { member, name } = origin;
  return function (this: unknown, ...args: unknown[]) {
    if (!member.isAlive) return types.isAsyncFunction(given) ? member.untilExit(never()) : undefined;
    const wrapped = args.map((arg) => (hasMethods(arg) ? wrap(arg as object, origin) : arg));
    const result = member.run(() => Reflect.apply(given, this, wrapped));
    if (!isPlainPromise(result)) return unwrap(result);
    const done = member.untilExit(result.then(unwrap));
    member.connections.callback(receiver, name, args, done);
    return done;
  };
}

function isCallback(arg: unknown): arg is Callable {
  // A class, such as an ORM entity, is passed as it is.
  return typeof arg === 'function' && !originals.has(arg) && !/^class\b/.test(Function.prototype.toString.call(arg));
}

/** Replaces proxies with their clients, also in an array or an options object such as `{ transaction }`. */
function unwrap(value: unknown): unknown {
  const original = (each: unknown): unknown => originals.get(each as object) ?? each;
  if (originals.has(value as object) || !isContainer(value)) return original(value);
  if (!Object.values(value).some((each) => originals.has(each as object))) return value;
  if (Array.isArray(value)) return value.map(original);
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, original(each)]));
}

/** A subclass of Promise is usually a lazy query, and is treated as a builder. */
function isPlainPromise(value: unknown): value is Promise<unknown> {
  return types.isPromise(value) && value.constructor.name === 'Promise';
}

function isContainer(value: unknown): value is Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null) return false;
  return (
    Array.isArray(value) ||
    Object.getPrototypeOf(Object.getPrototypeOf(value) ?? {}) === null ||
    !Object.getPrototypeOf(value)
  );
}

/** Distinguishes clients from data. */
function hasMethods(value: unknown, depth = SEARCH.depth): boolean {
  if (typeof value === 'function') return true;
  if (typeof value !== 'object' || value === null || originals.has(value)) return false;
  if (types.isProxy(value)) return true;
  if (isContainer(value)) {
    const entries = (Array.isArray(value) ? value : Object.values(value)).slice(0, SEARCH.entries);
    return depth > 0 && entries.some((each) => hasMethods(each, depth - 1));
  }
  const builtIn = [types.isDate, types.isRegExp, types.isMap, types.isSet, types.isAnyArrayBuffer, ArrayBuffer.isView];
  return !(value instanceof Error || isPlainPromise(value) || builtIn.some((is) => is(value)));
}
