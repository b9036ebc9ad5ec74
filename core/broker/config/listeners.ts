import type { Address } from '../../ports/network.ts';

/** `NAME://host:port` in `listeners` and `advertised.listeners`. */
export interface EndPoint extends Address {
  readonly name: string;
}

const FORM = /^([A-Za-z0-9_-]+):\/\/(?:\[([^\]]*)\]|([^:/[\]]*)):(\d+)$/;
const PORT_MAX = 65535;

/** Returns null unless the text has the form NAME://HOST:PORT. */
export function parseEndPoint(text: string): EndPoint | null {
  const match = FORM.exec(text.trim());
  if (match === null) return null;
  const port = Number(match[4]);
  if (port > PORT_MAX) return null;
  return { name: match[1]!.toUpperCase(), host: match[2] ?? match[3] ?? '', port };
}

/** Whether the host means all interfaces. Clients cannot connect to such an address. */
export function isWildcard(host: string): boolean {
  return host === '' || host === '0.0.0.0' || host === '::';
}

/** The normal form of an address: `::ffff:1.2.3.4` is 1.2.3.4, `0:0::1` is `::1`. */
export function ipText(address: string): string {
  if (address === 'localhost') return '127.0.0.1';
  if (!address.includes(':') && !address.startsWith('[')) return address;
  const host = address.replace(/^\[(.*)\]$/, '$1').replace(/^::ffff:(?=\d+\.)/i, '');
  if (!host.includes(':')) return host;
  const url = URL.parse(`http://[${host}]/`);
  return url === null ? host : url.hostname.slice(1, -1);
}

/** `NAME:PROTOCOL,…` */
export function parseProtocolMap(text: string): Map<string, string> {
  const protocols = new Map<string, string>();
  for (const pair of text.split(',')) {
    const [name, protocol] = pair.split(':');
    if (name !== undefined && protocol !== undefined) protocols.set(name.trim().toUpperCase(), protocol.trim());
  }
  return protocols;
}
