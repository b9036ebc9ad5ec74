import type { Address } from './network.ts';

/** Converts the IPv4-mapped address of a dual-stack socket (`::ffff:1.2.3.4`) to plain IPv4. */
export function unmapped({ host, port }: Address): Address {
  return { host: host.replace(/^::ffff:(?=\d+\.)/i, ''), port };
}

/** Formats HOST:PORT, with an IPv6 host in brackets. */
export function addressText({ host, port }: Address): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}
