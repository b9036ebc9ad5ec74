import { describe, expect, test } from 'vitest';
import type { ServerSettings } from '../../protocols/protocol.ts';
import { Decoder } from '../detect.ts';
import { transientErrorsOf } from '../transient-errors.ts';
import { api } from './api.ts';
import { tableScope, userScope } from './async-insert.ts';
import { encode, int32 } from './bytes.ts';
import { ERRORS } from './errors.ts';
import { END_OF_STREAM, NO_PROFILE_EVENTS, SINCE } from './packets.ts';

const NO_WAIT: Record<string, string> = { async_insert: '1', wait_for_async_insert: '0' };
const [IN_URL, IN_SQL] = [String(new URLSearchParams(NO_WAIT)), "async_insert = true, `wait_for_async_insert` = '0'"];
const INSERT = 'INSERT INTO t VALUES (1)';
const newServer = (): ServerSettings =>
  new Map([
    [userScope('default'), {}],
    [userScope('ingest'), NO_WAIT],
    [tableScope('default', 'buffered'), { async_insert: '1' }],
  ]);

describe('over HTTP', () => {
  function post(query: string, sql: string, server = newServer(), status = 200) {
    const decoder = new Decoder(undefined, api, server);
    const [request] = decoder.fromClient(
      Buffer.from(`POST /?${query} HTTP/1.1\r\nContent-Length: ${sql.length}\r\n\r\n${sql}`),
    );
    decoder.fromServer(Buffer.from(`HTTP/1.1 ${status} X\r\nContent-Length: 0\r\n\r\n`));
    return { decoder, request: request!, status: decoder.rejectionOf(request!, ERRORS[0]!)?.status };
  }

  test.for([
    [IN_URL, INSERT, 200],
    ['', `INSERT INTO t (a) SETTINGS log_comment = 'a, (b', ${IN_SQL} FORMAT CSV\n1`, 200],
    ['user=ingest', INSERT, 200],
    ['wait_for_async_insert=False', 'INSERT INTO buffered VALUES (1)', 200],
    ['user=ingest&wait_for_async_insert=1', INSERT, 500],
    [IN_URL, 'INSERT INTO t SETTINGS wait_for_async_insert=1 VALUES (1)', 500],
    [IN_URL, 'INSERT INTO t SELECT 1', 500],
    ['async_insert=1', INSERT, 500],
    ['wait_for_async_insert=0', INSERT, 500],
    ['', `INSERT INTO t /* SETTINGS ${IN_SQL} */ FORMAT CSV\nSETTINGS ${IN_SQL}`, 500],
  ] as const)('with ?%s, a failed %j gets the status %i', ([query, sql, status]) => {
    expect(post(query, sql).status).toBe(status);
  });

  test('a successful SET applies to the other connections of its session', () => {
    const server = newServer();
    post('session_id=a', `SET ${IN_SQL}`, server);
    post('session_id=b', `SET ${IN_SQL}`, server, 500);
    post('', `SET ${IN_SQL}`, server);
    expect(['session_id=a', 'session_id=b', ''].map((each) => post(each, INSERT, server).status)).toEqual([
      200, 500, 500,
    ]);
  });

  test('a profile that was not read is a caveat, unless the request decides', () => {
    const queries = ['user=other', 'profile=fast', 'user=other&wait_for_async_insert=1', ''];
    expect(queries.map((each) => 'caveat' in post(each, INSERT).request)).toEqual([true, true, false, false]);
  });

  test("only a gateway's errors reach a client that does not wait", () => {
    const errors = transientErrorsOf({ ...post(IN_URL, INSERT).request, protocol: 'http', isUnacknowledged: true });
    expect(errors.flatMap(({ name, isSilent }) => (isSilent ? [] : name))).toEqual([
      'http-500',
      'http-429',
      'http-504',
    ]);
  });
});

describe('over the native protocol', () => {
  const head = encode('', 1, 0, 2, int32(-1), 0);
  const [block, end] = [encode(2, head, 1, 1, 'id', 'String', 0, 'order-1'), encode(2, head, 0, 0)];
  const query = (sql: string, settings: Record<string, string> = {}): Buffer =>
    encode(1, '', 0, ...Object.entries(settings).flatMap(([name, value]) => [name, 0, value]), '', '', 2, 0, sql, end);

  function logIn(user: string): Decoder {
    const decoder = new Decoder(undefined, undefined, newServer());
    decoder.fromClient(encode(0, 'ClickHouse python-driver', 1, 0, SINCE.eventsInInsert, '', user, ''));
    decoder.fromServer(encode(0, 'ClickHouse', 24, 3, SINCE.eventsInInsert, 'UTC', '', 0));
    return decoder;
  }

  function received(decoder: Decoder, bytes: Buffer): Buffer {
    const parts: Buffer[] = [];
    decoder.fromServer(bytes, (each) => parts.push(each));
    return Buffer.concat(parts);
  }

  test.for(['query', 'session', 'profile'])(
    'with the settings in the %s, a failed INSERT succeeds without its rows',
    (place) => {
      const decoder = logIn(place === 'profile' ? 'ingest' : 'default');
      decoder.fromClient(query(`SET ${place === 'session' ? IN_SQL : 'max_threads = 1'}`));
      decoder.fromServer(END_OF_STREAM);
      decoder.fromClient(query('INSERT INTO t VALUES', place === 'query' ? NO_WAIT : {}));
      decoder.fromServer(encode(1, head, 1, 0, 'id', 'String', 0));
      const first = decoder.fromClient(block);
      expect(decoder.fail(first, ERRORS[0]!)).toBe(true);
      const all = [...first, ...decoder.fromClient(encode(block, end))];
      expect(Buffer.concat(all.map((each) => decoder.toServer(each)))).toEqual(end);
      expect(all.map((each) => decoder.interimResponseTo(each))).toEqual([
        NO_PROFILE_EVENTS,
        NO_PROFILE_EVENTS,
        undefined,
      ]);
      const response = encode(NO_PROFILE_EVENTS, END_OF_STREAM);
      expect(received(decoder, response)).toEqual(response);
    },
  );

  test('a failed INSERT with inline data is a Ping for the server, and a success for the client', () => {
    const decoder = logIn('ingest');
    const requests = decoder.fromClient(query(INSERT));
    decoder.fail(requests, ERRORS[0]!);
    expect([decoder.toServer(requests[0]!), received(decoder, encode(4))]).toEqual([encode(4), END_OF_STREAM]);
  });
});
