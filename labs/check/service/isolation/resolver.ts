/**
 * The DNS server of a namespace. It gives each name its own address, so the address of a connection shows which host
 * the service wanted. It listens at the addresses in `/etc/resolv.conf`, and forwards no query.
 */
import { createSocket } from 'node:dgram';
import { getServers } from 'node:dns';
import { once } from 'node:events';
import { isIP } from 'node:net';
import { attempt } from '@mqlab/core/support/errors.ts';
import packet from 'dns-packet';
import { readHeadIfAny } from '../discovery/text-file.ts';

const DNS_PORT = 53;
/** Reserved for tests by RFC 2544. */
const NETWORK = '198.18';
const HOSTS_PER_BLOCK = 250;
const NAMES_MAX = 10_000;
/** Any further name gets this one. */
const SHARED_ADDRESS = '198.19.0.1';

export class Resolver {
  readonly #addresses = new Map<string, string>();
  readonly #searchDomains: readonly string[];

  constructor(configuration = readHeadIfAny('/etc/resolv.conf') ?? '') {
    const lists = [...configuration.matchAll(/^(?:search|domain)\s+(.*)/gm)];
    this.#searchDomains = lists.flatMap(([, list]) => list!.trim().split(/\s+/).map(canonical));
  }

  async start(): Promise<void> {
    for (const host of new Set(['127.0.0.1', ...getServers().filter(isIP)])) {
      const socket = createSocket(isIP(host) === 4 ? 'udp4' : 'udp6', (query, { address, port }) =>
        attempt(() => socket.send(this.#respond(query), port, address)),
      ).on('error', () => {});
      // The machine may have no IPv6. A client then tries its next server.
      await once(socket.bind(DNS_PORT, host), 'listening').catch(() => {});
    }
  }

  /** A client may append a search domain, or not. Both are the same host. */
  addressOf(host: string): string {
    if (isIP(host)) return host;
    const full = canonical(host);
    if (/(^|\.)localhost$/.test(full)) return '127.0.0.1';
    const domain = this.#searchDomains.find((each) => full.endsWith(`.${each}`));
    const name = domain === undefined ? full : full.slice(0, -domain.length - 1);
    const { size } = this.#addresses;
    if (!this.#addresses.has(name) && size < NAMES_MAX)
      this.#addresses.set(name, `${NETWORK}.${Math.floor(size / HOSTS_PER_BLOCK)}.${1 + (size % HOSTS_PER_BLOCK)}`);
    return this.#addresses.get(name) ?? SHARED_ADDRESS;
  }

  nameOf(address: string): string | undefined {
    return [...this.#addresses].find(([, each]) => each === address)?.[0];
  }

  #respond(query: Buffer): Buffer {
    const { id, questions = [] } = packet.decode(query);
    const answers = questions
      .filter(({ type, name }) => type === 'A' && /^[\w.-]+$/.test(name))
      .map(({ name }) => ({ type: 'A' as const, name, data: this.addressOf(name) }));
    const flags = packet.RECURSION_DESIRED | packet.RECURSION_AVAILABLE;
    return packet.encode({ type: 'response', id, flags, questions, answers });
  }
}

function canonical(name: string): string {
  return name.toLowerCase().replace(/\.$/, '');
}
