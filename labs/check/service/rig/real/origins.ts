/** Finds out who has opened a connection to mqlab. It needs Linux's /proc. */
import { readdirSync } from 'node:fs';
import type { Socket } from 'node:net';
import { attempt } from '@mqlab/core/support/errors.ts';
import { CLOCK } from '../../clock.ts';
import { procText, socketsOf, statOf } from '../../discovery/connections.ts';
import type { Origin } from '../child.ts';

/** A port scan opens many connections at once, and one table has them all. Later, their ports may be used again. */
const TABLE_AGE_MS_MAX = 200;

export class Origins {
  readonly #family: () => number[];
  /** The process group of every process. An orphan of the service stays in its group. */
  #groups = new Map<number, number>();
  #table = '';
  #ownInodes = new Set<string>();
  #readAtMs = Number.NEGATIVE_INFINITY;

  /** @param family The processes that mqlab has started, and their descendants. */
  constructor(family: () => number[]) {
    this.#family = family;
  }

  of({ remotePort, localPort = 0 }: Socket, insidePid?: number): Origin | undefined {
    if (remotePort === undefined) return 'closed';
    const [from, to] = [remotePort, localPort].map((port) => port.toString(16).toUpperCase().padStart(4, '0'));
    const row = new RegExp(String.raw`:${from} \w+:${to}(?: +\S+){6} +(\d+)`);
    if (CLOCK.now() - this.#readAtMs > TABLE_AGE_MS_MAX || !row.test(this.#table)) this.#read(row, insidePid);
    // The kernel can skip a row while the table changes.
    if (!row.test(this.#table)) this.#read(row, insidePid);
    if (this.#table === '') return undefined;
    const [, inode = '0'] = row.exec(this.#table) ?? [];
    return inode === '0' ? 'closed' : this.#ownInodes.has(inode) ? 'own' : 'other';
  }

  #read(row: RegExp, insidePid: number | undefined): void {
    // The service keeps opening and closing sockets.
    const before = this.#inodes();
    this.#table = '';
    for (const pid of insidePid === undefined ? [process.pid] : [insidePid, process.pid])
      for (const name of ['tcp', 'tcp6']) if (!row.test(this.#table)) this.#table += procText(`${pid}/net/${name}`);
    this.#ownInodes = new Set([...before, ...this.#inodes()]);
    this.#readAtMs = CLOCK.now();
  }

  #inodes(): string[] {
    const family = this.#family();
    const pids = (attempt(() => readdirSync('/proc')) ?? []).map(Number).filter(Boolean);
    this.#groups = new Map(pids.map((pid) => [pid, this.#groups.get(pid) ?? Number(statOf(pid)[2])]));
    return pids
      .filter((pid) => pid === process.pid || family.includes(pid) || family.includes(this.#groups.get(pid)!))
      .flatMap(socketsOf);
  }
}
