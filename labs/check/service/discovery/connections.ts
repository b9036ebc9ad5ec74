/** Finds the connections of a service that do not go through mqlab. It needs Linux's /proc. */

import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { type Socket, SocketAddress } from 'node:net';
import { endianness } from 'node:os';
import type { Address } from '@mqlab/core/ports/network.ts';
import { platformHas } from '@mqlab/core/ports/real/platform.ts';
import { attempt } from '@mqlab/core/support/errors.ts';
import { SERVERS } from '../stores/list.ts';

const STATE = { established: '01', connecting: '02', listening: '0A' } as const;
const COMMAND_MS_MAX = 5000;

interface TcpSocket {
  readonly local: Address;
  readonly remote: Address;
  readonly state: string;
  readonly inode: string;
}

/** What /proc shows. The service keeps running between any two reads. */
const PROC = { familyOf, socketsOf, text: procText };

export function portOf(address: string): number {
  return Number(address.slice(address.lastIndexOf(':') + 1));
}

/** What repeated looks at a process and its descendants have shown. */
export interface Watched {
  /** The `HOST:PORT` of each outgoing TCP connection. */
  readonly remotes: ReadonlySet<string>;
  readonly listening: ReadonlySet<number>;
  /** @param isComplete Also finds new child processes, and sockets that were not yet connected at an earlier look. */
  look(isComplete: boolean): void;
  /** Only where a look lags behind. It shows the present, and returns false if the system hides the connections. */
  catchUp?(): boolean;
  /** Whether the system denies a look at one of its processes. */
  isHidden?(): boolean;
  /** Takes a look, and returns the remotes that have none of these ports. */
  bypassing(allowedPorts: ReadonlySet<number>): string[];
  /**
   * The paths of the databases that it reaches by a Unix socket.
   * @param enter Turns a command line into one for its network namespace.
   */
  databaseSockets(enter?: (words: string[]) => string[]): string[];
}

/** A look is cheap unless there is a new socket. */
export class Connections implements Watched {
  readonly remotes = new Set<string>();
  readonly listening = new Set<number>();
  readonly #pid: number;
  readonly #proc: typeof PROC;
  /** The `HOST:PORT` of its own end of each connection. */
  readonly #locals = new Set<string>();
  #family: number[];
  readonly #parents = new Map<number, number>();
  #known = new Set<string>();
  /** The sockets about which a further look shows nothing new: they are connected, listening or Unix sockets. */
  #settled = new Set<string>();

  constructor(pid: number, proc = PROC) {
    this.#pid = pid;
    this.#proc = proc;
    this.#family = proc.familyOf(pid, this.#parents);
  }

  isHidden(): boolean {
    // The descriptors of a process that is exiting are unreadable too. It has no command line.
    const isDenied = (pid: number): boolean => attempt(() => readdirSync(`/proc/${pid}/fd`)) === undefined;
    return this.#family.some((pid) => isDenied(pid) && procText(`${pid}/cmdline`) !== '');
  }

  bypassing(allowedPorts: ReadonlySet<number>): string[] {
    this.look(false);
    return [...this.remotes].filter((each) => !allowedPorts.has(portOf(each))).sort();
  }

  look(isComplete: boolean): void {
    const inodes = this.#inodes(isComplete);
    if (!isComplete && [...inodes].every((each) => this.#known.has(each))) return;
    this.#settled = new Set([...this.#settled].filter((each) => inodes.has(each)));
    const tables = new Map<string, string[][]>();
    const rowsOf = (table: string): string[][] => {
      if (!tables.has(table)) tables.set(table, rowsIn(this.#proc.text(`${this.#pid}/net/${table}`)));
      return tables.get(table)!;
    };
    const sockets = this.#tcpSockets(new Set([...inodes].filter((each) => !this.#settled.has(each))), rowsOf);
    this.#known = inodes;
    for (const { state, inode } of sockets) {
      if (state === STATE.connecting) this.#known.delete(inode);
      if (state === STATE.established || state === STATE.listening) this.#settled.add(inode);
    }
    this.#noteOwn(sockets);
    const fresh = sockets.filter((each) => this.#mayLeave(each) && !this.remotes.has(textOf(each.remote)));
    if (fresh.length > 0) this.#addRemotes(fresh, [...rowsOf('tcp'), ...rowsOf('tcp6')]);
  }

  #inodes(findsChildren: boolean): Set<string> {
    if (findsChildren) this.#family = this.#proc.familyOf(this.#pid, this.#parents);
    return new Set(this.#family.flatMap(this.#proc.socketsOf));
  }

  #noteOwn(sockets: readonly TcpSocket[]): void {
    for (const { state, local } of sockets) {
      if (state === STATE.listening) this.listening.add(local.port);
      else this.#locals.add(textOf(local));
      this.remotes.delete(textOf(local));
    }
  }

  /** False if the connection is known to be incoming, or to have both ends in the service. */
  #mayLeave({ state, local, remote }: TcpSocket): boolean {
    if (state !== STATE.established || this.listening.has(local.port) || this.#locals.has(textOf(remote))) return false;
    return !(this.listening.has(remote.port) && remote.host === local.host);
  }

  /**
   * An event loop may wake itself through a TCP socket pair, whose listener exists only for a moment. The other end can
   * also be newer than the list of sockets, or belong to a new child process. So the list is read again.
   */
  #addRemotes(sockets: readonly TcpSocket[], rows: readonly string[][]): void {
    const ports = new Set(sockets.map(({ remote }) => remote.port));
    const others = rows.filter(([, local = '']) => ports.has(Number.parseInt(local.slice(-4), 16))).map(socketOf);
    const inodes = this.#inodes(true);
    this.#noteOwn(others.filter(({ inode }) => inodes.has(inode)));
    for (const { local, remote, inode } of sockets.filter((each) => this.#mayLeave(each))) {
      const peers = others.filter((each) => each.local.port === remote.port);
      const hasServer = remote.host !== local.host || peers.some(({ state }) => state === STATE.listening);
      // A port that the kernel forwards to a container has no socket here.
      const isForwarded = inodes.has(inode) && peers.every((each) => each.remote.port !== local.port);
      if (hasServer || isForwarded) this.remotes.add(textOf(remote));
    }
  }

  /** Reads only until all are found, because the kernel takes milliseconds to list even an empty TCP table. */
  #tcpSockets(wanted: Set<string>, rowsOf: (table: string) => string[][]): TcpSocket[] {
    const take = (table: string, inodeAt: number): string[][] =>
      wanted.size === 0 ? [] : rowsOf(table).filter((fields) => wanted.delete(fields[inodeAt] ?? ''));
    const rows = [...take('tcp', 9), ...take('tcp6', 9)];
    for (const fields of take('unix', 6)) this.#settled.add(fields[6]!);
    return rows.map(socketOf);
  }

  /** /proc does not show a peer, so this needs `ss`. */
  databaseSockets(enter = (words: string[]): string[] => words): string[] {
    const inodes = this.#inodes(false);
    if (inodes.size === 0) return [];
    const options = { encoding: 'utf8', stdio: 'pipe', timeout: COMMAND_MS_MAX } as const;
    const run = ([program, ...words]: string[]): string => execFileSync(program!, words, options);
    const table = attempt(() => run(enter(['ss', '-xnH']))) ?? '';
    return table.split('\n').flatMap((line) => {
      const [, , , , path = '', , , peer = ''] = line.trim().split(/\s+/);
      return inodes.has(peer) && SERVERS.some(({ mentions }) => mentions.test(path)) ? path : [];
    });
  }
}

/** The TCP ports with a listener in the network namespace of a process. */
export function listeningPorts(pid: number): number[] {
  const rows = ['tcp', 'tcp6'].flatMap((table) => rowsIn(procText(`${pid}/net/${table}`)));
  return [...new Set(rows.filter((row) => row[3] === STATE.listening).map((row) => socketOf(row).local.port))];
}

/**
 * The inode of the client's end of an accepted loopback connection, while the client has it open.
 * @param pids A process in each network namespace in which the client may be.
 */
export function peerInode({ remotePort = 0, localPort = 0 }: Socket, pids: readonly number[]): string | undefined {
  const [from, to] = [remotePort, localPort].map((port) => port.toString(16).toUpperCase().padStart(4, '0'));
  const line = new RegExp(String.raw`:${from} \w+:${to}(?: +\S+){6} +([1-9]\d*)`);
  for (const table of pids.flatMap((pid) => [`${pid}/net/tcp`, `${pid}/net/tcp6`])) {
    const inode = line.exec(procText(table))?.[1];
    if (inode !== undefined) return inode;
  }
  return undefined;
}

/** Whether a process or one of its descendants has the socket open. */
export function holdsSocket(pid: number, inode: string): boolean {
  return socketsOf(pid).includes(inode) || familyOf(pid).some((each) => socketsOf(each).includes(inode));
}

/** The fields of /proc/PID/stat that follow the name: the state, the parent, the process group and so on. */
export function statOf(pid: number): string[] {
  return procText(`${pid}/stat`)
    .replace(/^.*\) /s, '')
    .split(' ');
}

/** @param parents The parent of each process at the previous call, which saves reading it again. It is updated. */
function familyOf(pid: number, parents = new Map<number, number>()): number[] {
  const pids = new Set((attempt(() => readdirSync('/proc')) ?? []).filter((name) => /^\d+$/.test(name)).map(Number));
  // An orphan has a new parent.
  for (const [each, parent] of parents) if (!pids.has(each) || !pids.has(parent)) parents.delete(each);
  for (const each of pids) if (!parents.has(each)) parents.set(each, Number(statOf(each)[1]));
  const family = new Set([pid]);
  for (const member of family) for (const [each, parent] of parents) if (parent === member) family.add(each);
  return [...family];
}

export function socketsOf(pid: number): string[] {
  const descriptors = attempt(() => readdirSync(`/proc/${pid}/fd`)) ?? [];
  const links = descriptors.map((fd) => attempt(() => readlinkSync(`/proc/${pid}/fd/${fd}`)) ?? '');
  return links.flatMap((link) => /^socket:\[(\d+)\]$/.exec(link)?.[1] ?? []);
}

function rowsIn(table: string): string[][] {
  return table.split('\n').map((line) => line.trim().split(/\s+/));
}

function socketOf(row: readonly string[]): TcpSocket {
  return { local: addressOf(row[1]!), remote: addressOf(row[2]!), state: row[3]!, inode: row[9]! };
}

function textOf({ host, port }: Address): string {
  return `${host}:${port}`;
}

/** The kernel prints an address as 32-bit words in the machine's byte order. */
function addressOf(text: string): Address {
  const [hex, port] = text.split(':');
  const bytes = Buffer.from(hex!, 'hex');
  if (endianness() === 'LE') bytes.swap32();
  const isIpv4 = bytes.length === 4 || bytes.toString('hex').startsWith(`${'0'.repeat(20)}ffff`);
  const ipv6 = (): string =>
    new SocketAddress({ address: bytes.toString('hex').match(/.{4}/g)!.join(':'), family: 'ipv6' }).address;
  return { host: isIpv4 ? bytes.subarray(-4).join('.') : `[${ipv6()}]`, port: Number.parseInt(port!, 16) };
}

/** Empty if it cannot be read. A process can exit at any moment, and other systems have no /proc. */
export function procText(path: string): string {
  return (platformHas('proc') && attempt(() => readFileSync(`/proc/${path}`, 'latin1'))) || '';
}
