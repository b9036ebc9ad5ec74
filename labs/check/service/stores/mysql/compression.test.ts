import { deflateSync, zstdCompressSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { MysqlCompression } from './compression.ts';
import { CLIENT } from './handshake.ts';

const packet = (sequence: number, payload: Buffer): Buffer => Buffer.of(payload.length, 0, 0, sequence, ...payload);
const frame = (sequence: number, payload: Buffer, size = 0): Buffer =>
  Buffer.of(payload.length, 0, 0, sequence, size, 0, 0, ...payload);
const login = (flags: number): Buffer => packet(1, Buffer.of(flags, 0, 0, flags >> 24, ...Buffer.alloc(37)));
const byteByByte = (bytes: Buffer, pass: (chunk: Buffer) => Buffer): Buffer =>
  Buffer.concat([...bytes].map((byte) => pass(Buffer.of(byte))));
const QUERY = packet(0, Buffer.from('\x03DELETE FROM orders'));
const OK = packet(1, Buffer.alloc(7));

function loggedIn(flags: number): MysqlCompression {
  const filter = new MysqlCompression();
  // It offers every capability. Without the offer, a client that requires compression fails with error 2066.
  const greeting = packet(0, Buffer.from(`\n8.4.2\0${'\xff'.repeat(40)}`, 'latin1'));
  expect(filter.toClient(Buffer.from(greeting))).toEqual(greeting);
  expect(byteByByte(login(flags), (chunk) => filter.fromClient(chunk))).toEqual(login(0));
  const accepted = Buffer.concat([packet(2, Buffer.of(1, 3)), packet(3, Buffer.alloc(7))]);
  expect(byteByByte(accepted, (chunk) => filter.toClient(chunk))).toEqual(accepted);
  return filter;
}

test.for([
  ['zlib', CLIENT.compress, deflateSync],
  ['zstd', CLIENT.zstd, zstdCompressSync],
  ['zlib and zstd', CLIENT.compress | CLIENT.zstd, deflateSync],
] as const)('a client with %s exchanges frames, and the server plain packets', ([, flags, compress]) => {
  const filter = loggedIn(flags);
  for (const sent of [frame(0, QUERY), frame(0, compress(QUERY), QUERY.length)]) {
    expect(byteByByte(sent, (chunk) => filter.fromClient(chunk))).toEqual(QUERY);
    expect(byteByByte(OK, (chunk) => filter.toClient(chunk))).toEqual(frame(1, OK));
  }
});

test('a frame that inflates beyond its stated size is rejected', () => {
  expect(() => loggedIn(CLIENT.compress).fromClient(frame(0, deflateSync(QUERY), 3))).toThrow(RangeError);
  expect(() => loggedIn(CLIENT.zstd).fromClient(frame(0, zstdCompressSync(QUERY), 3))).toThrow();
});

test('the packets of a client without compression pass unchanged', () => {
  const filter = loggedIn(0);
  expect([filter.fromClient(QUERY), filter.toClient(OK)]).toEqual([QUERY, OK]);
});

test('the file of LOAD DATA LOCAL gets the packet numbers that the server expects', () => {
  const filter = loggedIn(CLIENT.compress);
  const file = (first: number): Buffer =>
    Buffer.concat([packet(first, Buffer.from('a')), packet(first + 1, Buffer.of())]);
  filter.fromClient(frame(0, QUERY));
  filter.toClient(Buffer.concat([OK, packet(2, Buffer.of(0xfb))]));
  expect(byteByByte(file(2), (chunk) => filter.fromClient(frame(2, chunk)))).toEqual(file(3));
  filter.toClient(OK);
  expect(filter.fromClient(frame(0, QUERY))).toEqual(QUERY);
});
