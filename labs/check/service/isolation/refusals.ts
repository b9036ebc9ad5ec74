/**
 * Lists the addresses at which a namespace has refused a TCP connection. It runs in the keeper, and reads the kernel's
 * responses to SYN from a packet socket. Only the wording of a result depends on it, never the isolation.
 */
import { readSync } from 'node:fs';
import { SocketAddress } from 'node:net';
import type { Address } from '@mqlab/core/ports/network.ts';
import { loadKoffi } from '@mqlab/core/ports/real/posix.ts';
import { attempt } from '@mqlab/core/support/errors.ts';

const ADDRESSES_MAX = 10_000;
const READ_INTERVAL_MS = 100;
const [AF_PACKET, SOCK_DGRAM, SOCK_NONBLOCK, ETH_P_ALL] = [17, 2, 0x800, 0x0300];
const [SOL_SOCKET, SO_RCVBUF, SO_ATTACH_FILTER] = [1, 8, 26];
const RECEIVE_BYTES = 4 << 20;
const [SYN, RST, ACK] = [0x02, 0x04, 0x10];
const TCP = 6;
const [SEQUENCE_AT, FLAGS_AT] = [4, 13];
const IPV4 = { protocolAt: 9, source: [12, 16], tcpAt: 20 } as const;
const IPV6 = { protocolAt: 6, source: [8, 24], tcpAt: 40 } as const;
const HEADER_BYTES = 60;
const [LOAD_BYTE, JUMP, JUMP_IF_ANY, RETURN] = [0x30, 0x05, 0x45, 0x06];
/** Classic BPF that passes the packets with SYN or RST: the code, the jumps if true and if false, and the operand. */
const FILTER = [
  [LOAD_BYTE, 0, 0, 0],
  [JUMP_IF_ANY, 2, 0, 0x20], // Version 6
  [LOAD_BYTE, 0, 0, IPV4.tcpAt + FLAGS_AT],
  [JUMP, 0, 0, 1],
  [LOAD_BYTE, 0, 0, IPV6.tcpAt + FLAGS_AT],
  [JUMP_IF_ANY, 0, 1, SYN | RST],
  [RETURN, 0, 0, HEADER_BYTES],
  [RETURN, 0, 0, 0],
] as const;

/**
 * Returns a function that lists them so far, or undefined without the native module.
 *
 * @param isOwn Whether a listener belongs at an address. Anywhere else, the service has answered for another host.
 */
export function watchRefusals(isOwn: (address: Address) => boolean): (() => Address[]) | undefined {
  const fd = attempt(openPacketSocket);
  if (fd === undefined) return undefined;
  const refused = new Map<string, Address>();
  /** A client may poll a server of the service's own until it is up. */
  const accepting = new Set<string>();
  const bytes = Buffer.alloc(HEADER_BYTES);
  const drain = (): void => {
    while (attempt(() => readSync(fd, bytes))) {
      const { protocolAt, source, tcpAt } = bytes[0]! >> 4 === 6 ? IPV6 : IPV4;
      const flags = bytes[tcpAt + FLAGS_AT]!;
      if (bytes[protocolAt] !== TCP || !(flags & ACK)) continue;
      const address = { host: hostOf(bytes.subarray(...source)), port: bytes.readUInt16BE(tcpAt) };
      // For `localhost`, a client tries both.
      const key = `${address.host === '::1' ? '127.0.0.1' : address.host} ${address.port}`;
      // The reset of an open connection has a sequence number.
      if (!(flags & SYN) && bytes.readUInt32BE(tcpAt + SEQUENCE_AT) !== 0) continue;
      if (flags & SYN && isOwn(address)) {
        if (accepting.size < ADDRESSES_MAX) accepting.add(key);
      } else if (refused.size < ADDRESSES_MAX && refused.get(key)?.host !== '127.0.0.1') refused.set(key, address);
    }
  };
  setInterval(drain, READ_INTERVAL_MS);
  return () => {
    drain();
    return [...refused].flatMap(([key, address]) => (accepting.has(key) ? [] : address));
  };
}

function hostOf(bytes: Buffer): string {
  if (bytes.length === 4) return bytes.join('.');
  return new SocketAddress({ address: bytes.toString('hex').match(/.{4}/g)!.join(':'), family: 'ipv6' }).address;
}

/** The constants and layouts are those of little-endian 64-bit Linux. */
function openPacketSocket(): number | undefined {
  const koffi = loadKoffi();
  const libc = koffi.load(null);
  const setOption = libc.func('int setsockopt(int fd, int level, int name, const void *value, uint32_t length)');
  const fd: number = libc.func('int socket(int, int, int)')(AF_PACKET, SOCK_DGRAM | SOCK_NONBLOCK, ETH_P_ALL);
  // V8 may move a small typed array, but not the content of an ArrayBuffer.
  const code = new Uint32Array(new ArrayBuffer(8 * FILTER.length));
  code.set(FILTER.flatMap(([name, ifTrue, ifFalse, operand]) => [name | (ifTrue << 16) | (ifFalse << 24), operand]));
  const program = BigUint64Array.of(BigInt(FILTER.length), koffi.address(code));
  setOption(fd, SOL_SOCKET, SO_RCVBUF, Int32Array.of(RECEIVE_BYTES), 4);
  return setOption(fd, SOL_SOCKET, SO_ATTACH_FILTER, program, program.byteLength) === 0 ? fd : undefined;
}
