/**
 * Tells whether a loopback connection comes from the user who runs this process.
 *
 * Loopback is open to every user of the machine. A server that acts with the user's credentials therefore looks up the
 * owner of the client's socket, which needs no change to the client. A server for browsers uses a token instead.
 *
 * Invariant: a connection whose owner cannot be found is rejected.
 */
import { readFile } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { userInfo } from 'node:os';
import { addressText } from '../address.ts';
import type { Address } from '../network.ts';
import { columnsOf, Lister } from './listing.ts';
import { platformHas } from './platform.ts';
import { socketTable } from './socket-table.ts';

export const OWN_USER_ONLY = 'it holds credentials, so it serves only the user who started it';

/** A table that changes while it is read may skip a row. */
const ATTEMPTS_MAX = 3;

/** Whether this user has an open socket from `client` to `server`. */
type OwnSockets = (client: Address, server: Address) => boolean;

const decisions = new WeakMap<Socket, Promise<boolean>>();
let hasWarned = false;
let running: Promise<unknown> = Promise.resolve();
let next: Promise<OwnSockets> | null = null;

/** Wraps the connection handler of a server. The connections of other users are closed unread. */
export function forOwnUser(onConnection: (socket: Socket) => void): (socket: Socket) => void {
  return (socket) => {
    const ignore = (): void => {};
    const port = socket.on('error', ignore).localPort;
    void isOwnUser(socket).then((isOwn) => {
      if (socket.destroyed) return;
      if (isOwn) return onConnection(socket.off('error', ignore));
      socket.destroy();
      if (hasWarned) return;
      hasWarned = true;
      process.stderr.write(
        `mqlab: port ${port} rejected a connection that is not known to be yours: ${OWN_USER_ONLY}. ` +
          'Run the client as that user, also in a container.\n',
      );
    });
  };
}

/** @param socket An accepted connection. */
export function isOwnUser(socket: Socket): Promise<boolean> {
  if (!decisions.has(socket)) decisions.set(socket, decide(socket));
  return decisions.get(socket)!;
}

async function decide({ remoteAddress, remotePort = 0, localAddress, localPort = 0 }: Socket): Promise<boolean> {
  if (remoteAddress === undefined || localAddress === undefined) return false;
  const client = { host: remoteAddress, port: remotePort };
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++)
    if ((await ownSockets())(client, { host: localAddress, port: localPort })) return true;
  return false;
}

/** One reading runs at a time. The connections that arrive meanwhile share the next one. */
function ownSockets(): Promise<OwnSockets> {
  next ??= running.then(() => {
    next = null;
    return (platformHas('proc') ? fromProc() : fromTools()).catch(() => () => false);
  });
  running = next;
  return next;
}

async function fromProc(): Promise<OwnSockets> {
  const tables = ['tcp', 'tcp6'].map((name) => readFile(`/proc/net/${name}`, 'latin1').catch(() => ''));
  return ownSocketsIn((await Promise.all(tables)).join(''), process.geteuid!());
}

/** Reads the format of /proc/net/tcp. A closed socket has no inode, and is listed under uid 0, not its owner. */
export function ownSocketsIn(table: string, uid: number): OwnSockets {
  const rows = columnsOf(table.replaceAll(' 0000000000000000FFFF0000', ' '));
  const own = new Set(rows.flatMap((row) => (row[7] === String(uid) && row[9] !== '0' ? `${row[1]} ${row[2]}` : [])));
  const hexOf = ({ host, port }: Address): string => {
    const bytes = host === '::1' ? [...Array(12).fill(0), 1, 0, 0, 0] : host.split('.').map(Number).reverse();
    return `${Buffer.from(bytes).toString('hex')}:${port.toString(16).padStart(4, '0')}`.toUpperCase();
  };
  return (client, server) => own.has(`${hexOf(client)} ${hexOf(server)}`);
}

/** For a system without /proc. */
export async function fromTools(): Promise<OwnSockets> {
  const { uid, username } = userInfo();
  const processes = new Lister<number>([
    process.platform === 'win32'
      ? {
          command: ['tasklist', '/nh', '/fo', 'csv', '/fi', `USERNAME eq ${username}`],
          parse: (text) => [...text.matchAll(/^"[^"]*","(\d+)"/gm)].map(([, pid]) => Number(pid)),
        }
      : { command: ['ps', '-A', '-o', 'uid=', '-o', 'pid='], parse: (text) => pidsOf(text, uid) },
  ]);
  const [sockets, pids] = await Promise.all([socketTable.list(), processes.list()]);
  return (client, server) =>
    sockets.some(
      ({ pid, local, remote }) => local === addressText(client) && remote === addressText(server) && pids.includes(pid),
    );
}

const pidsOf = (text: string, uid: number): number[] =>
  columnsOf(text).flatMap(([owner, pid]) => (owner === String(uid) ? Number(pid) : []));
