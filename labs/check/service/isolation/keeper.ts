/**
 * The process that holds a namespace, and creates sockets in it for `namespace.ts`.
 *
 * Invariant: it exits when its channel closes, so it does not outlive mqlab.
 * Every rig starts one, so it must not import the stores or the brokers, which take long to load.
 */
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, Server, type Socket } from 'node:net';
import { hostname } from 'node:os';
import type { Address } from '@mqlab/core/ports/network.ts';
import { splice } from '../network.ts';
import { watchRefusals } from './refusals.ts';
import { Resolver } from './resolver.ts';
import { keepInside, OWN_ADDRESSES } from './routes.ts';
import { hideSockets } from './unix-sockets.ts';

export type Operations = typeof operations;

export interface Request {
  readonly id: number;
  readonly name: keyof Operations;
  readonly argument: unknown;
}

export interface Response {
  readonly id: number;
  readonly value?: unknown;
  readonly error?: { readonly message: string; readonly code: string | undefined };
}

const resolver = new Resolver();
/** The addresses of this machine, and as `HOST PORT` those on which mqlab listens. */
const own = new Set(OWN_ADDRESSES);
const started = resolver.start().then(async () => {
  for (const host of await operations.addressesOf(hostname())) await keepInside(host).then(() => own.add(host));
});
const refusals = watchRefusals(({ host, port }) => own.has(host) || own.has(`${host} ${port}`));
const triedSockets = new Set<string>();

const operations = {
  hide: (paths: readonly string[]): Promise<void> => hideSockets(paths, (path) => triedSockets.add(path)),
  triedSockets: async (_: null): Promise<string[]> => [...triedSockets],
  async listen({ host, port }: Address): Promise<Server> {
    const server = createServer();
    await once(server.listen(port, host), 'listening');
    if (!own.has(host))
      await keepInside(host, port).then(() => own.add(`${(server.address() as AddressInfo).address} ${port}`));
    return server;
  },
  /** The addresses that a program in the namespace may get for a host, from the system or from DNS alone. */
  async addressesOf(host: string): Promise<string[]> {
    const found = await lookup(host, { all: true }).catch(() => []);
    return [...found.map(({ address }) => address), resolver.addressOf(host)];
  },
  /** Returns whether a port of localhost accepts a connection, and relays a client from outside to it. */
  async connect(port: number, client?: Socket): Promise<boolean> {
    const socket = connect({ host: 'localhost', port, autoSelectFamily: true, noDelay: true, allowHalfOpen: true });
    if (client !== undefined) splice(Object.assign(client, { allowHalfOpen: true }), socket, new Set());
    const isOpen = await once(socket, 'connect').then(Boolean, () => false);
    if (client === undefined) socket.destroy();
    return isOpen;
  },
  /** Null if mqlab cannot see them. */
  async refused(_: null): Promise<Address[] | null> {
    return refusals?.().map(({ host, port }) => ({ host: resolver.nameOf(host) ?? host, port })) ?? null;
  },
};

process.on('disconnect', () => process.exit());
process.on('message', async ({ id, name, argument }: Request, client?: unknown) => {
  try {
    await started;
    const value = await operations[name](argument as never, client as Socket | undefined);
    if (value instanceof Server) process.send!({ id }, value, () => value.close());
    else process.send!({ id, value } satisfies Response);
  } catch (error) {
    const { message, code } = error as NodeJS.ErrnoException;
    process.send!({ id, error: { message, code } } satisfies Response);
  }
});
