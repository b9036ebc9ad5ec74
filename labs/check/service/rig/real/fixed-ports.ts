/**
 * Serves the hard-coded port of a dependency or of RabbitMQ for the whole check, on both loopback addresses.
 *
 * Invariant: a connection goes to the proxy of the instance that opened it, so a fault reaches only that instance. This
 * needs Linux's /proc. Elsewhere, it goes to the newest instance.
 */

import type { Socket as TcpSocket } from 'node:net';
import type { Address } from '@mqlab/core/ports/network.ts';
import { holdsSocket, peerInode } from '../../discovery/connections.ts';
import { frameworkNamed, transportOf } from '../../frameworks/list.ts';
import { type Listener, NETWORK, type Network, ownUserOnly, type Socket, splice } from '../../network.ts';
import { CheckSetupError } from '../../result.ts';
import type { Dependency } from '../../stores/address.ts';
import type { Instance } from '../instance.ts';
import type { PortUsers } from '../machine.ts';
import { openRelay } from '../relay.ts';

const NO_IPV6 = ['EADDRNOTAVAIL', 'EAFNOSUPPORT'];

type Client = Pick<Instance, 'child' | 'accept'>;

export interface Clients {
  readonly running: readonly Client[];
  /** The number of the user's commands, such as `--seed`, that are running. They may have the same address built in. */
  readonly commandsRunning: number;
}

/** Where the ports are served, with a process in each of its network namespaces. */
interface Venue {
  readonly network: Network;
  readonly pids: readonly number[];
}

const LOCAL: Venue = { network: NETWORK, pids: [process.pid] };

export async function serveFixedPorts(
  rig: PortUsers,
  onClose: (close: () => void) => void,
  venue = LOCAL,
): Promise<void> {
  const { port, dependencies, dependencyPorts = {} } = rig.settings;
  if (port !== undefined)
    onClose(await serveBrokerPort(port, rig, venue).catch((error) => Promise.reject(withDefault(error, rig))));
  for (const each of dependencies.filter(({ name }) => Object.hasOwn(dependencyPorts, name)))
    onClose(await serveFixedPort(each, dependencyPorts[each.name]!, rig, venue));
}

/** A client that stays at this address needs the proxy of its own instance. */
async function serveBrokerPort(port: number, rig: PortUsers, { network, pids }: Venue): Promise<() => void> {
  // Its connections to the proxy are mqlab's own, so the proxy cannot tell who is behind them.
  const venue = { pids, network: ownUserOnly(network, () => rig.broker?.hasCredentials === true) };
  const { name, address } = rig.settings.brokerDefinition;
  const addressFor = (): Address | undefined => {
    const own = (rig.running.at(-1)?.addresses ?? rig.commandAddresses)[`${address.placeholder}.port`];
    return own === undefined ? undefined : { host: '127.0.0.1', port: Number(own) };
  };
  if (!address.isBootstrap) return servePort(`--port ${port}`, { name, port, addressFor }, rig, venue);
  const target = (): string | undefined => rig.running.at(-1)?.addresses[address.placeholder];
  const { close } = await openRelay(venue.network, target, port).catch((error: Error) => {
    throw new CheckSetupError(`--port ${port}: cannot listen on it (${error.message}). Stop the program that uses it.`);
  });
  return close;
}

/** Returns a function that stops it. */
export async function serveFixedPort(
  { name, address }: Dependency,
  port: number,
  clients: Clients,
  venue = LOCAL,
): Promise<() => void> {
  return servePort(`--dependency-port ${name}=${port}`, { name, port, addressFor: () => address }, clients, venue);
}

interface Served {
  readonly name: string;
  readonly port: number;
  /** Where the connection of one of the user's commands goes. */
  addressFor(): Address | undefined;
}

async function servePort(
  flag: string,
  { name, port, addressFor }: Served,
  clients: Clients,
  { network, pids }: Venue,
): Promise<() => void> {
  const servers: Listener[] = [];
  const direct = new Set<Socket>();
  const onConnection = (socket: Socket): void => {
    socket.on('error', () => {});
    const owner = ownerOf(socket as TcpSocket, clients, pids);
    const address = clients.commandsRunning === 0 ? undefined : addressFor();
    if (owner !== undefined) owner.accept(name, socket);
    else if (address === undefined) socket.resetAndDestroy();
    else splice(socket, NETWORK.connect(address), direct);
  };
  const close = (): void => {
    for (const server of servers) server.close();
    for (const socket of direct) socket.destroy();
  };
  for (const host of ['127.0.0.1', '::1']) {
    try {
      servers.push(await network.listen(onConnection, { host, port, allowHalfOpen: true }));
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

function ownerOf(
  socket: TcpSocket,
  { running, commandsRunning }: Clients,
  pids: readonly number[],
): Client | undefined {
  if (running.length <= 1 && commandsRunning === 0) return running[0];
  const inode = peerInode(socket, pids);
  if (inode === undefined) return running.at(-1);
  const owner = running.find(({ child }) => child.pid !== undefined && holdsSocket(child.pid, inode));
  return owner ?? (commandsRunning === 0 ? running.at(-1) : undefined);
}

/** The user may not have given `--port`. */
function withDefault(error: Error, { settings }: PortUsers): Error {
  const { name, address } = settings.brokerDefinition;
  const transport = transportOf(frameworkNamed(settings.framework), name);
  if (transport === undefined || transport.defaultAddress?.port !== settings.port) return error;
  return new CheckSetupError(
    `${error.message} ${transport.client} connects there by default. If your worker reads a variable instead, add --env NAME={${address.placeholder}}.`,
  );
}
