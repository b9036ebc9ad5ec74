/** What one incarnation of a Node.js program needs from the process that it runs in. */
import type { Clock } from '@mqlab/core/ports/clock.ts';
import type { Network } from '@mqlab/core/ports/network.ts';

export interface Host {
  /** Its host name. */
  readonly name: string;
  readonly clock: Clock;
  /** The clock of everything but the Kafka clients, if it can skip ahead of `clock`. */
  readonly applicationClock?: Clock;
  readonly connect: Network['connect'];
  /** A float from 0 to 1. All other random values are made of these. */
  readonly random: () => number;
  /** Receives the output of `console`, `process.stdout` and `process.stderr`. */
  readonly log: (text: string) => void;
  /** Runs a callback of the program, in order, unless the process has ended. A pause delays it. */
  readonly enter: (action: () => void) => void;
  /** The program has called `process.exit`, or has got a signal that it does not handle. */
  readonly exit: () => never;
  /** The program has used something that is not simulated. It must not be able to catch that. */
  readonly refuse: Refuse;
  /** The application has a timer, which is `loose` if it repeats or has no ref. The result is called at its end. */
  readonly onTimer: (ms: number, isLoose: boolean) => () => void;
}

export type Refuse = (reason: string) => never;

export const notSimulated = (what: string): string =>
  `${what} is not simulated. A lab has the brokers, timers and its store. To run a whole service, use "mqlab check"`;

/** An object of which every method is refused. */
export function refusedAll(name: string, refuse: Refuse): object {
  return new Proxy({}, { get: (_, key) => () => refuse(notSimulated(`${name}.${String(key)}`)) });
}

/** Reads fall through to `base`. Writes stay in `own`, so they end with the incarnation. */
export function overlay<Own extends object>(base: object, own: Own): Own {
  // Under `Symbol.for`, undici would find Node's own dispatcher, with its real sockets.
  const isInBase = (name: string | symbol): boolean =>
    name in base && !(typeof name === 'symbol' && Symbol.keyFor(name));
  return new Proxy(own, {
    get: (_, name) => Reflect.get(Object.hasOwn(own, name) || !isInBase(name) ? own : base, name),
    has: (_, name) => name in own || isInBase(name),
  });
}

/** Most incarnations use few of Node's modules, so each is created at its first use. */
export function lazily<Value>(create: () => Value): () => Value {
  let value: Value | undefined;
  return () => (value ??= create());
}
