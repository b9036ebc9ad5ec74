// test/traffic.json has one connection of each driver, recorded by a TCP tee in front of PostgreSQL 15, MariaDB 10.11,
// Redis 7.0, MongoDB 8.3 and Node.js. `>` marks a chunk from the client. Passwords and tokens are `hunter2`.
// Each database driver commits a row in a transaction, inserts it again, and reads it.
import { readFileSync } from 'node:fs';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { withHost } from '../protocols/http-framing.ts';
import { FRAME_BYTES_MAX, type Request, type Response } from '../protocols/protocol.ts';
import { Decoder } from './detect.ts';
import { protocolNamed } from './list.ts';

type Chunk = readonly [isFromClient: boolean, bytes: Buffer];

const recorded: Record<string, string[]> = JSON.parse(
  readFileSync(new URL('test/traffic.json', import.meta.url), 'utf8'),
);
const chunksOf = (driver: string): Chunk[] =>
  recorded[driver]!.map((line) => [line[0] === '>', Buffer.from(line.slice(1), 'base64')]);
const DRIVERS = Object.keys(recorded);
const UUID = '0a1b2c3d-0000-4000-8000-00000000abcd';
const seed = Number(process.env.MQLAB_SEED ?? 1);

function decode(chunks: readonly Chunk[]) {
  const decoder = new Decoder();
  const requests: Request[] = [];
  const responses: (Response & { inTransaction: boolean })[] = [];
  for (const [isFromClient, bytes] of chunks) {
    if (isFromClient) requests.push(...decoder.fromClient(bytes));
    else
      responses.push(...decoder.fromServer(bytes).map((each) => ({ ...each, inTransaction: decoder.inTransaction })));
  }
  const story = responses.map(({ request, outcome }) => `${request.label} → ${outcome}`);
  return { decoder, requests, responses, story };
}

function check<T>(name: string, property: fc.IProperty<T>): void {
  const result = fc.check(property, { seed, numRuns: 200 });
  const replay = `MQLAB_SEED=${seed} npm test -- stores/detect -t ${name}`;
  if (result.failed)
    throw new Error(`${fc.defaultReportMessage(result)}\nReplay: ${replay}`, { cause: result.errorInstance });
}

test.for(DRIVERS)(
  'decoding recorded %s traffic buffers no complete request, pairs each with its response, and shows no password',
  (driver) => {
    const decoder = new Decoder();
    for (const [isFromClient, bytes] of chunksOf(driver)) {
      if (isFromClient) decoder.fromClient(bytes);
      // The proxy sends the 100 Continue itself, and keeps the head until it has the body.
      else if (String(bytes).startsWith('HTTP/1.1 100')) expect(decoder.takeInterim()).toEqual(bytes);
      else expect([decoder.pendingBytes, decoder.fromServer(bytes)][0]).toBe(0);
    }
    const { requests, responses, story } = decode(chunksOf(driver));
    expect(decoder.protocol).not.toBe('tcp');
    expect(responses.map(({ request }) => request)).toEqual(requests.filter((each) => each.expectsResponse));
    expect(story.join()).not.toContain('hunter2');
  },
);

test.for(DRIVERS.filter((each) => !/redis|curl|http2/.test(each)))(
  'decoding recorded %s traffic yields the statement parameters, result rows, errors and transaction state',
  (driver) => {
    const { responses } = decode(chunksOf(driver));
    const [first, second] = responses.filter(({ request }) => request.role === 'write');
    const read = responses.findLast(({ request }) => request.role === 'read')!;
    for (const text of [first!.request.text, read.text])
      expect(text).toMatch(new RegExp(`order-12\\b[^]*${UUID}[^]*9007199254740993`));
    expect(first).toMatchObject({ request: { targets: ['pay'] }, isError: false, inTransaction: true });
    expect(second).toMatchObject({ outcome: expect.stringMatching(/^ERROR \d+ .*duplicate/i), isError: true });
    expect(second!.request.label).toContain('order-12');
    expect(responses.find(({ request }) => request.role === 'commit')).toMatchObject({
      isError: false,
      inTransaction: false,
    });
    expect(read.outcome).toMatch(/^1 (row|document)$/);
  },
);

test('the length byte of a MySQL parameter does not extend the id before it', () => {
  const { bytes, text, shape } = decode(chunksOf('mysql2')).requests.findLast(({ role }) => role === 'write')!;
  expect(bytes.toString()).toContain('order-132');
  expect([text.match(/order-\d+/g), shape]).toEqual([['order-13'], 'insert into pay values (?, ?, ?)']);
});

test.for(['psycopg', 'pgx'])('decoding recorded %s traffic exposes the rows of a PostgreSQL COPY as text', (driver) => {
  expect(decode(chunksOf(driver)).requests.find(({ label }) => label === 'COPY pay (data)')?.text).toMatch(
    /order-1[35]\s/,
  );
});

test.for(['ioredis', 'redis-py'])(
  'decoding recorded %s traffic yields each Redis command with its key and reply',
  (driver) => {
    const { story, requests } = decode(chunksOf(driver));
    expect(story).toEqual(
      expect.arrayContaining(['SADD paid order-12 → QUEUED', 'EXEC → 2 elements', 'GET missing → nil']),
    );
    expect(requests.find(({ targets }) => targets[0] === 'order:order-12')).toMatchObject({
      shape: 'HINCRBY order:?',
      role: 'write',
    });
  },
);

test.for(['curl', 'node-http2'])(
  'decoding recorded %s traffic yields HTTP requests and statuses, including compressed and chunked bodies',
  (driver) => {
    const { responses } = decode(chunksOf(driver));
    const calls = responses.filter(({ request }) => /POST|GET/.test(request.shape));
    expect(
      calls.map(({ request, outcome }) => `${request.shape} ${request.text.match(/order-\d+/)} ${outcome}`),
    ).toEqual(['POST /pay order-12 200', 'POST /fail order-13 503', 'GET /orders/? order-12 200']);
    expect(calls[2]!.text).toContain('order-12');
  },
);

const drivers = fc.constantFrom(...DRIVERS);
const cuts = fc.array(fc.integer({ min: 1, max: 40 }), { minLength: 1 });

function split(chunks: readonly Chunk[], sizes: readonly number[]): Chunk[] {
  const pieces: Chunk[] = [];
  for (const [side, bytes] of chunks) {
    for (let at = 0; at < bytes.length;)
      pieces.push([side, bytes.subarray(at, (at += sizes[pieces.length % sizes.length]!))]);
  }
  return pieces;
}

test('recorded traffic decodes to the same requests and responses when split into chunks of any size', () => {
  const summary = (chunks: Chunk[]) =>
    decode(chunks).responses.map(({ request, text, outcome }) => [request.label, request.text, text, outcome].join());
  check(
    'split',
    fc.property(drivers, cuts, (driver, sizes) => {
      expect(summary(split(chunksOf(driver), sizes))).toEqual(summary(chunksOf(driver)));
    }),
  );
});

test('pipelined requests are each paired with the right response', () => {
  // These drivers need no response to encode a later request.
  const independent = fc.constantFrom(
    'pg',
    'pgjdbc',
    'psycopg',
    'pymysql',
    'connector-j',
    'ioredis',
    'redis-py',
    'mongodb',
    'curl',
  );
  check(
    'pipelined',
    fc.property(independent, fc.integer({ min: 3, max: 12 }), (driver, from) => {
      const chunks = chunksOf(driver);
      const joined = [true, false].map(
        (side): Chunk => [
          side,
          Buffer.concat(chunks.slice(from).flatMap(([each, bytes]) => (each === side ? [bytes] : []))),
        ],
      );
      expect(decode([...chunks.slice(0, from), ...joined]).story).toEqual(decode(chunks).story);
    }),
  );
});

test('the decoder forwards every byte of damaged traffic unchanged', () => {
  const damage = fc.array(fc.tuple(fc.nat(), fc.nat(), fc.nat(255)), { minLength: 1, maxLength: 4 });
  check(
    'damaged',
    fc.property(drivers, damage, cuts, (driver, changes, sizes) => {
      const chunks = chunksOf(driver);
      for (const [chunk, at, byte] of changes) {
        const [, bytes] = chunks[chunk % chunks.length]!;
        bytes[at % bytes.length] = byte;
      }
      const sent = Buffer.concat(chunks.flatMap(([isFromClient, bytes]) => (isFromClient ? [bytes] : [])));
      const { decoder, requests } = decode(split(chunks, sizes));
      requests.push(...decoder.flush());
      expect(Buffer.concat(requests.map(({ bytes }) => bytes)).equals(sent)).toBe(true);
      expect(requests.every(({ label }) => label.length <= 120)).toBe(true);
    }),
  );
});

test('the decoder falls back to raw TCP for an unknown protocol or an oversized frame', () => {
  const unknown = decode([
    [true, Buffer.from('put order-1\n')],
    [false, Buffer.from('ok')],
  ]);
  expect([unknown.decoder.protocol, unknown.responses[0]?.request.text]).toEqual(['tcp', 'put order-1\n']);
  const large = decode([[true, Buffer.from(`*1\r\n$${FRAME_BYTES_MAX + 1}\r\n`)]]);
  expect([large.decoder.protocol, large.decoder.pendingBytes]).toEqual(['tcp', 0]);
});

test('TLS is recognized, also when PostgreSQL or MySQL negotiates it', () => {
  const hello: Chunk = [true, Buffer.from('160301000401000000', 'hex')];
  const sslRequest = chunksOf('pgjdbc')[0]!;
  const greeting = chunksOf('mysql2')[0]![1];
  const flagsAt = greeting.indexOf(0, 5) + 14;
  greeting.writeUInt16LE(greeting.readUInt16LE(flagsAt) | 0x800, flagsAt);
  const mysql: Chunk[] = [
    [false, greeting],
    [true, Buffer.from('20000001000a'.padEnd(72, '0'), 'hex')],
  ];
  expect(protocolNamed('postgresql')!.encryption!.matches(sslRequest[1])).toBe('yes');
  for (const start of [[], [sslRequest, [false, Buffer.from('S')] as const], mysql]) {
    expect(decode([...start, hello]).decoder.protocol).toBe('tls');
  }
});

test('withHost() replaces the Host header of an HTTP request, but not the same text in its body', () => {
  const request = (host: string): string => `POST / HTTP/1.1\r\nhost: ${host}\r\n\r\n\r\nHost: body`;
  expect(withHost(Buffer.from(request('127.0.0.1:1')), 'api:80').toString()).toBe(request('api:80'));
});
