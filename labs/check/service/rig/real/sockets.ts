/** The two things that the rig does with plain sockets: it probes dependencies, and relays connections unread. */

import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { addressOf } from '@mqlab/core/client/client-config.ts';
import { addressText } from '@mqlab/core/ports/address.ts';
import type { Address } from '@mqlab/core/ports/network.ts';
import type { Dependency } from '../../dependency-address.ts';
import { CheckSetupError } from '../../result.ts';
import { CONNECT_MS_MAX } from '../../timing.ts';

/** One of several hosts is enough. */
export async function checkReachable({ name, addresses }: Dependency): Promise<void> {
  const reasons = await Promise.all(addresses.map(whyUnreachable));
  if (reasons.includes(null)) return;
  throw new CheckSetupError(
    `--dependency ${name}: cannot connect to ${addressText(addresses[0]!)} (${reasons[0]}). Start it first.`,
  );
}

async function whyUnreachable(address: Address): Promise<string | null> {
  const socket = connect({ ...address, autoSelectFamily: true });
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(CONNECT_MS_MAX) });
    return null;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code?.replace('ABORT_ERR', 'timed out') ?? String(error);
  } finally {
    socket.destroy();
  }
}

export interface Relay {
  readonly port: number;
  /** Closes the connections. New ones are accepted. */
  disconnect(): void;
  close(): void;
}

/** Serves a hard-coded port. Returns a function that stops it. */
export async function relayPort(port: number, target: () => string | undefined): Promise<() => void> {
  const { close } = await openRelay(port, target).catch((error: Error) => {
    throw new CheckSetupError(`--port ${port}: cannot listen on it (${error.message}). Stop the program that uses it.`);
  });
  return close;
}

/** Relays each connection to the address that `target` returns at that time, or resets it if there is none. */
export async function openRelay(port: number, target: () => string | undefined): Promise<Relay> {
  const sockets = new Set<Socket>();
  const server = createServer({ noDelay: true }, (client) => {
    const address = target();
    if (address === undefined) return void client.on('error', () => {}).resetAndDestroy();
    splice(client, connect({ ...addressOf(address), noDelay: true }), sockets);
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  const disconnect = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  const close = (): void => {
    server.close();
    disconnect();
  };
  return { port: (server.address() as AddressInfo).port, disconnect, close };
}

/** Copies the bytes in both directions. Each socket is in `open` until it closes. */
export function splice(client: Socket, server: Socket, open: Set<Socket>): void {
  for (const [from, to] of [[client, server] as const, [server, client] as const]) {
    open.add(from.on('error', () => to.destroy()).on('close', () => open.delete(from)));
    from.pipe(to);
  }
}
