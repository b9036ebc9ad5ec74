/**
 * Keeps a simulated run from the real network, also if its code has found Node's own globals, as through `eval`.
 *
 * Invariant: mqlab itself needs no real socket in a thread while that thread simulates.
 */
import childProcess from 'node:child_process';
import dgram from 'node:dgram';
import net from 'node:net';
import { notSimulated, type Refuse } from './host.ts';

export const REAL_SOCKET = 'A real socket';

/** Every connection of TCP, TLS and HTTP begins with the first. `fetch` and its kin would connect only after the run. */
const ENTRANCES: readonly (readonly [owner: object, name: string, what: string])[] = [
  [net.Socket.prototype, 'connect', REAL_SOCKET],
  [net.Server.prototype, 'listen', 'A server'],
  [dgram.Socket.prototype, 'bind', 'UDP'],
  [childProcess.ChildProcess.prototype, 'spawn', 'A child process'],
  [process, 'getBuiltinModule', "Node's own process.getBuiltinModule"],
  ...['fetch', 'WebSocket', 'EventSource'].map((name) => [globalThis, name, name] as const),
];

/** @returns What removes the fence. */
export function fence(refuse: Refuse): () => void {
  const before = ENTRANCES.map(([owner, name, what]) => {
    const original = Object.getOwnPropertyDescriptor(owner, name);
    // biome-ignore lint/complexity/useArrowFunction: some are constructors
    const value = function (): never {
      return refuse(notSimulated(what));
    };
    if (original !== undefined) Object.defineProperty(owner, name, { value, configurable: true, writable: true });
    return original;
  });
  return () => {
    for (const [at, [owner, name]] of ENTRANCES.entries())
      if (before[at] !== undefined) Object.defineProperty(owner, name, before[at]);
  };
}
