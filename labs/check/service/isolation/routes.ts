/**
 * The routes of a namespace. Every address is local, so a listener can have any address.
 *
 * A service that listens on 0.0.0.0 would then also answer its own calls to other hosts. So TCP to another IPv4 address
 * goes over a veth pair to a second namespace, where nothing listens and the kernel refuses it. A system without veth or
 * routing rules skips that step, and `refusals.ts` still reports such a call.
 */
import { execFile } from 'node:child_process';
import { isIPv4 } from 'node:net';

/** Without a second address, `getaddrinfo` with AI_ADDRCONFIG finds no host, and id generators find no private IP. */
const OWN_ADDRESS = '10.254.0.1';
export const OWN_ADDRESSES = ['127.0.0.1', OWN_ADDRESS, '::1'];
/** With one address at both ends, the pair needs no ARP. */
const LINK = 'address 02:00:00:00:00:01 arp off';
const STAYS_INSIDE = 'lookup local pref 10';
const batch = (...commands: string[]): string => `printf '%s\\n' '${commands.join("' '")}' | ip -batch -`;
const ACCEPT_ANY_SOURCE =
  'for name in route_localnet accept_local; do echo 1 >/proc/sys/net/ipv4/conf/veth/$name; done';

const REFUSING_SIDE = `set -e
${batch(
  'link set lo up',
  'link set peer name veth',
  `link set veth ${LINK} up`,
  'route add local 0.0.0.0/0 dev lo',
  'route add default dev veth',
  `rule add iif veth ${STAYS_INSIDE}`,
  'rule del pref 0',
)}
${ACCEPT_ANY_SOURCE}`;

/** Nothing is diverted before the last command. */
const DIVERT = `set -e
ip link add name veth type veth peer name peer netns /proc/self/fd/9
nsenter --net=/proc/self/fd/9 /bin/sh -c "$1"
${ACCEPT_ANY_SOURCE}
ip link set veth addrgenmode none || true
${batch(
  `link set veth ${LINK} up`,
  `route add default dev veth src ${OWN_ADDRESS} table 100`,
  ...OWN_ADDRESSES.filter(isIPv4).map((each) => `rule add to ${each} ${STAYS_INSIDE}`),
  'rule add ipproto tcp lookup 100 pref 20',
  'rule add lookup local pref 30',
  'rule del pref 0',
)}`;

const SERVICE_SIDE = `set -e
ip link set lo up
ip address add ${OWN_ADDRESS}/32 dev lo
ip route add local 0.0.0.0/0 dev lo src ${OWN_ADDRESS}
{ ip -6 route add local ::/0 dev lo && echo 1 >/proc/sys/net/ipv6/ip_nonlocal_bind; } 2>/dev/null || true
/bin/sh -c "$1" sh "$2" 2>/dev/null || true
shift 2
exec "$@"`;

/**
 * Gives the service's namespace a separate table of TCP connections, on Linux 6.1 and later. Otherwise each read of its
 * /proc/net/tcp scans the machine's table, which takes milliseconds.
 */
const OWN_TCP_TABLE = '{ echo 16384 >/proc/sys/net/ipv4/tcp_child_ehash_entries; } 2>/dev/null';

/**
 * Run it in a new namespace, which becomes the refusing one. It runs the command that follows in the service's
 * namespace. That process keeps the first one alive through descriptor 9.
 */
export const SETUP = [
  ...['/bin/sh', '-c', `${OWN_TCP_TABLE}; exec unshare --net "$@" 9</proc/self/ns/net`, 'sh'],
  ...['/bin/sh', '-c', SERVICE_SIDE, 'sh', DIVERT, REFUSING_SIDE],
];

/** Keeps the connections to a host, or to one of its ports, in the namespace of this process. */
export function keepInside(host: string, port?: number): Promise<void> {
  if (!isIPv4(host) || OWN_ADDRESSES.includes(host)) return Promise.resolve();
  const rule = `rule add to ${host}${port === undefined ? '' : ` ipproto tcp dport ${port}`} ${STAYS_INSIDE}`;
  // It fails if the rule exists, or where nothing is diverted.
  return new Promise((resolve) => execFile('ip', rule.split(' '), () => resolve()));
}
