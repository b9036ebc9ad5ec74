// The clients in test/traffic.json are real. The server at revision 54412 is ClickHouse 18.16, and the one at 54460 a
// mock with the encoders of ch-go. The HTTP bodies are from clickhouse-connect, and the block is from ClickHouse 25.5.
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Request, Response } from '../../protocols/protocol.ts';
import { Decoder } from '../detect.ts';
import { newLens } from '../test/lens.ts';
import { api } from './api.ts';
import { readBlock } from './block.ts';
import { encode, Input, int32 } from './bytes.ts';
import { ERRORS } from './errors.ts';
import { exceptionPacket } from './packets.ts';
import traffic from './test/traffic.json' with { type: 'json' };

type Chunk = readonly [side: string, bytes: Buffer];

const { find } = newLens();
const chunksOf = (lines: readonly string[]): Chunk[] =>
  lines.map((line) => [line.split(' ')[0]!, Buffer.from(line.split(' ')[1]!, 'base64')]);

function replay(chunks: readonly Chunk[]) {
  const [decoder, requests, responses] = [new Decoder(undefined, api), [] as Request[], [] as Response[]];
  for (const [side, bytes] of chunks) {
    if (side === 'client') requests.push(...decoder.fromClient(bytes));
    else responses.push(...decoder.fromServer(bytes));
  }
  return { decoder, requests, responses };
}

describe.for(Object.entries(traffic.native))('%s', ([, lines]) => {
  const chunks = chunksOf(lines);

  test('shows the ids in blocks, however the bytes are split, and no password', () => {
    const single = chunks.flatMap(([side, bytes]) => [...bytes].map((byte): Chunk => [side, Buffer.of(byte)]));
    for (const { decoder, requests, responses } of [replay(chunks), replay(single)]) {
      const insert = ["INSERT INTO g (id, amount) VALUES ('order-7', 5)", 'OK', ['order-7']];
      const work = responses.filter(({ request }) => request.targets.length > 0);
      expect(work.map(({ request, outcome, text }) => [request.label, outcome, find(request.text + text)])).toEqual([
        insert,
        insert,
        ['SELECT max(id) FROM g', '1 row', ['order-7']],
      ]);
      expect([decoder.protocol, requests.some((each) => decoder.awaits(each))]).toEqual(['clickhouse', false]);
      expect(String(requests.map(({ text, label }) => text + label))).not.toContain('s3cret');
    }
  });

  test('is forwarded unchanged if a byte is damaged', () => {
    const property = fc.property(fc.nat(chunks.length - 1), fc.nat(), fc.nat(255), (index, at, byte) => {
      const damaged = chunksOf(lines);
      damaged[index]![1][at % damaged[index]![1].length] = byte;
      const { decoder, requests } = replay(damaged);
      const sent = Buffer.concat(damaged.flatMap(([side, bytes]) => (side === 'client' ? [bytes] : [])));
      return Buffer.concat([...requests, ...decoder.flush()].map(({ bytes }) => bytes)).equals(sent);
    });
    fc.assert(property, { seed: 1, numRuns: 100 });
  });
});

describe('an INSERT whose columns the server has listed', () => {
  const chunks = chunksOf(traffic.native['clickhouse-go at revision 54460']);
  const start = () =>
    replay(
      chunks.slice(
        0,
        chunks.findIndex(([, bytes]) => bytes.includes('order-7')),
      ),
    ).decoder;
  const head = encode(2, '', 1, 0, 2, int32(-1), 0);
  const [block, end] = [encode(head, 1, 1, 'id', 'String', 0, 'order-1'), encode(head, 0, 0)];
  const error = ERRORS[0]!;

  test('fails without a row reaching the server', () => {
    const decoder = start();
    const requests = decoder.fromClient(encode(block, block));
    expect(decoder.fail(requests, error)).toBe(true);
    const received: Buffer[] = [];
    decoder.fromServer(Buffer.of(5), (bytes) => received.push(bytes));
    const sent = [...requests, ...decoder.fromClient(encode(block, end))].map((each) => decoder.toServer(each));
    expect([Buffer.concat(sent), received]).toEqual([end, [exceptionPacket(error.code, error.message)]]);
  });

  test('cannot be rejected after its first block', () => {
    const decoder = start();
    decoder.fromClient(block);
    expect(decoder.fail(decoder.fromClient(block), error)).toBe(false);
  });

  test.for([
    ['an unknown type', encode(head, 1, 1, 'v', 'Dynamic', 0, 1)],
    ['too many rows', encode(head, 1, 2 ** 40, 'v', 'UInt8', 0)],
  ] as const)('makes the connection opaque with %s', ([, bytes]) => {
    const decoder = start();
    expect([decoder.fromClient(bytes)[0]!.bytes, decoder.protocol]).toEqual([bytes, 'tcp']);
  });
});

test('an unknown revision makes the connection opaque', () => {
  const { decoder } = replay([
    ['client', encode(0, 'client', 25, 3, 54_476, '', 'default', '')],
    ['server', encode(0, 'ClickHouse', 25, 3, 54_476)],
  ]);
  expect(decoder.protocol).toBe('tcp');
});

test('a block with nested types is decoded to its end', () => {
  const input = new Input(Buffer.from(traffic.block, 'base64'));
  expect(readBlock(input).columns.flatMap(({ values }) => values)).toEqual([
    ...['00000000-0000-4000-8000-000000000007', 'order-1', '[(k, [order-2])]', '(x, NULL)', '-1.25', 'order-3'],
    ...['18446744073709551615', '?', '?', '1', '?', '[]', '-3', '{"id":"order-4"}', '0.1'],
  ]);
  expect(input.remaining).toBe(0);
});

test('a sparse column has its values in the right rows', () => {
  const input = new Input(encode(1, 4, 'id', 'String', 1, 1, 1, 1, 2 ** 62, 'a', 'b'));
  expect(readBlock(input, { hasKinds: true }).columns[0]!.values).toEqual(['', 'a', '', 'b']);
});

describe('over HTTP', () => {
  function post(query: string, body: Buffer | string, header = 'Accept: */*', response = '') {
    const head = `POST /?${query} HTTP/1.1\r\n${header}\r\nContent-Length: ${Buffer.byteLength(body)}\r\n\r\n`;
    return replay([
      ['client', Buffer.concat([Buffer.from(head), Buffer.from(body)])],
      ['server', Buffer.from(`HTTP/1.1 200 OK\r\n${response}Content-Length: 0\r\n\r\n`)],
    ]).responses[0]!;
  }

  test.for(Object.entries(traffic.bodies))('Native blocks with %s show their ids', ([encoding, body]) => {
    const { request } = post('', Buffer.from(body, 'base64'), `Content-Encoding: ${encoding}`);
    expect([find(request.text), request.targets]).toEqual([['order-7', 'order-8'], ['g']]);
  });

  test.for([
    ["INSERT INTO t (format, n.a) VALUES ('x; DELETE FROM u', [])", 'write', ['insert lab.t']],
    ['/* c */ INSERT INTO "a"."b" FORMAT CSV\nselect, update x', 'write', ['insert a.b']],
    ['INSERT INTO {table:Identifier} SELECT * FROM u', 'write', ['insert lab.named', 'read lab.u']],
    ['SELECT argMax(n, at) FROM a.b FINAL', 'read', ['read a.b']],
    ['SELECT name, timezone() FROM system.settings', 'session', []],
    ['DESCRIBE TABLE t', 'session', []],
    ['ALTER TABLE t UPDATE n = n + 1 WHERE id = 1', 'unknown', ['set lab.t']],
    ['ALTER TABLE t ON CLUSTER c DELETE WHERE id = 1', 'delete', ['delete lab.t', 'read lab.t']],
    ['\x01\x02\x03', 'unknown', ['insert undefined.(an undecodable request)']],
  ] as const)('%j has the role %s', ([sql, role, accesses]) => {
    const { request } = post('database=lab&param_table=named', sql);
    const found = request.accesses!.map(({ kind, database, name }) => `${kind} ${database}.${name}`);
    expect([request.role, found]).toEqual([role, accesses]);
  });

  test('an id in a parameter is found, and no secret is shown', () => {
    const { request } = post(
      'password=s3cret&param_id=order-1&query=INSERT+INTO+t+FORMAT+JSONEachRow',
      '{"token":"s3cret"}',
    );
    expect([find(request.text), request.label]).toEqual([['order-1'], 'INSERT INTO t VALUES']);
  });

  test('an exception is an error, although the status is 200', () => {
    const response = post('', 'INSERT INTO t VALUES (1)', undefined, 'X-ClickHouse-Exception-Code: 252\r\n');
    expect(response).toMatchObject({ isError: true, outcome: 'error 252' });
  });
});
