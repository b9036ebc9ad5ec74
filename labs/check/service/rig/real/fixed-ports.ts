/**
 * Serves the hard-coded port of a dependency or of RabbitMQ for the whole check, on both loopback addresses.
 *
 * Invariant: a connection goes to the proxy of the instance that opened it, so a fault reaches only that instance. This
 * needs Linux's /proc. Elsewhere, it goes to the newest instance.
 */

import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import type { Address } from '@mqlab/core/ports/network.ts';
import type { Dependency } from '../../dependency-address.ts';
import { holdsSocket, peerInode } from '../../discovery/connections.ts';
import { CheckSetupError } from '../../result.ts';
import type { Instance } from '../instance.ts';
import { splice } from './sockets.ts';

const NO_IPV6 = ['EADDRNOTAVAIL', 'EAFNOSUPPORT'];

type Client = Pick<Instance, 'child' | 'accept'>;

export interface Clients {
  readonly running: readonly Client[];
  /** The number of the user's commands, such as `--seed`, that are running. They may have the same address built in. */
  readonly commandsRunning: number;
}

/** Returns a function that stops it. */
export async function serveFixedPort(
  { name, address }: Dependency,
  port: number,
  clients: Clients,
): Promise<() => void> {
  return servePort(`--dependency-port ${name}=${port}`, { name, port, addressFor: () => address }, clients);
}

interface Served {
  readonly name: string;
  readonly port: number;
  /** Where the connection of one of the user's commands goes. */
  addressFor(): Address | undefined;
}

export async function servePort(
  flag: string,
  { name, port, addressFor }: Served,
  clients: Clients,
): Promise<() => void> {
  const servers: Server[] = [];
  const direct = new Set<Socket>();
  const onConnection = (socket: Socket): void => {
    const owner = ownerOf(
      socket.on('error', () => {}),
      clients,
    );
    const address = clients.commandsRunning === 0 ? undefined : addressFor();
    if (owner !== undefined) owner.accept(name, socket);
    else if (address === undefined) socket.resetAndDestroy();
    else splice(socket, connect({ ...address, noDelay: true, autoSelectFamily: true }), direct);
  };
  const close = (): void => {
    for (const server of servers) server.close();
    for (const socket of direct) socket.destroy();
  };
  for (const host of ['127.0.0.1', '::1']) {
    const server = createServer({ noDelay: true, allowHalfOpen: true }, onConnection);
    try {
      await once(server.listen(port, host), 'listening');
      servers.push(server);
    } catch (error) {
      const { code = '' } = error as NodeJS.ErrnoException;
      if (host === '::1' && NO_IPV6.includes(code)) continue;
      close();
      const fix = code === 'EADDRINUSE' ? ' Stop the program that uses that port, or move it to another one.' : '';
      throw new CheckSetupError(`${flag}: cannot listen on ${host} (${code}).${fix}`);
    }
  }
  return close;
}

function ownerOf(socket: Socket, { running, commandsRunning }: Clients): Client | undefined {
  if (running.length <= 1 && commandsRunning === 0) return running[0];
  const inode = peerInode(socket);
  if (inode === undefined) return running.at(-1);
  const owner = running.find(({ child }) => child.pid !== undefined && holdsSocket(child.pid, inode));
  return owner ?? (commandsRunning === 0 ? running.at(-1) : undefined);
}
