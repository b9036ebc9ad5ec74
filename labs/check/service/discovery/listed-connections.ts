/**
 * Finds the connections of a service on a system without /proc, from `lsof` or `netstat`.
 *
 * A listing takes from 50 ms to a second, so it runs in the background, and all services share it. A look shows what
 * the listings have found until then.
 */
import { familyIn, type ProcessRow, processTable } from '@mqlab/bench/common/programs/process-table.ts';
import { type SocketRow, socketTable } from '@mqlab/core/ports/real/socket-table.ts';
import { CLOCK } from '../clock.ts';
import { portOf, type Watched } from './connections.ts';

/** The pause after a listing, as a multiple of the time that it took. */
const PAUSE_FACTOR = 2;

interface Tables {
  readonly sockets: Pick<typeof socketTable, 'list' | 'listSync'>;
  readonly processes: Pick<typeof processTable, 'list' | 'listSync'>;
}

export class Listings {
  readonly #tables: Tables;
  /** Those that have asked since the latest listing. */
  readonly #waiting = new Set<ListedConnections>();
  #processes: readonly ProcessRow[] = [];
  /** The processes that had a socket at the latest listing. */
  #owners = new Set<number>();
  #nextAtMs = 0;

  constructor(tables: Tables = { sockets: socketTable, processes: processTable }) {
    this.#tables = tables;
  }

  /** mqlab has listeners during a check, so a tool that works shows this process. */
  get works(): boolean {
    if (!this.#owners.has(process.pid)) this.takeNow([]);
    return this.#owners.has(process.pid) && this.#processes.length > 0;
  }

  request(reader: ListedConnections): void {
    this.#waiting.add(reader);
    if (CLOCK.now() >= this.#nextAtMs) void this.#take();
  }

  takeNow(readers: readonly ListedConnections[]): void {
    const sockets = this.#tables.sockets.listSync();
    if (this.#hasNewOwner(sockets)) this.#processes = this.#tables.processes.listSync();
    this.#deliver(sockets, readers);
  }

  async #take(): Promise<void> {
    const beganMs = CLOCK.now();
    this.#nextAtMs = Number.POSITIVE_INFINITY;
    const sockets = await this.#tables.sockets.list();
    if (this.#hasNewOwner(sockets)) this.#processes = await this.#tables.processes.list();
    this.#deliver(sockets, [...this.#waiting]);
    this.#waiting.clear();
    this.#nextAtMs = CLOCK.now() + PAUSE_FACTOR * (CLOCK.now() - beganMs);
  }

  /** Listing the processes takes longer than listing the sockets. */
  #hasNewOwner(sockets: readonly SocketRow[]): boolean {
    return sockets.some(({ pid }) => !this.#owners.has(pid));
  }

  #deliver(sockets: readonly SocketRow[], readers: readonly ListedConnections[]): void {
    this.#owners = new Set(sockets.map(({ pid }) => pid));
    for (const reader of readers) reader.note(sockets, this.#processes);
  }
}

export class ListedConnections implements Watched {
  readonly remotes = new Set<string>();
  readonly listening = new Set<number>();
  readonly #pid: number;
  readonly #listings: Listings;
  /** The `HOST:PORT` of its own end of each connection. */
  readonly #locals = new Set<string>();

  constructor(pid: number, listings: Listings) {
    this.#pid = pid;
    this.#listings = listings;
  }

  look(): void {
    this.#listings.request(this);
  }

  catchUp(): boolean {
    this.#listings.takeNow([this]);
    return this.#listings.works;
  }

  bypassing(allowedPorts: ReadonlySet<number>): string[] {
    this.#listings.takeNow([this]);
    return [...this.remotes].filter((each) => !allowedPorts.has(portOf(each))).sort();
  }

  databaseSockets(): string[] {
    return [];
  }

  note(sockets: readonly SocketRow[], processes: readonly ProcessRow[]): void {
    const family = familyIn(processes, this.#pid);
    const own = sockets.filter(({ pid }) => family.includes(pid));
    for (const { local, remote } of own) {
      if (remote === undefined) this.listening.add(portOf(local));
      else this.#locals.add(local);
    }
    for (const { local, remote } of own)
      if (remote !== undefined && !this.listening.has(portOf(local))) this.remotes.add(remote);
    // An event loop may wake itself through a connection with both ends in the service.
    for (const each of this.remotes) if (this.#locals.has(each)) this.remotes.delete(each);
  }
}
