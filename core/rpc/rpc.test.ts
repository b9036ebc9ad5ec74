import { expect, test } from 'vitest';
import type { Connection } from '../ports/network.ts';
import type { Ports } from '../ports/ports.ts';
import { SimWorld } from '../ports/sim/world.ts';
import { readRequestHeader, requestHeaderVersion } from '../protocol/header.ts';
import { Heartbeat } from '../protocol/messages/12-heartbeat.ts';
import { SyncGroup } from '../protocol/messages/14-sync-group.ts';
import { ApiVersions } from '../protocol/messages/18-api-versions.ts';
import { Reader } from '../protocol/reader.ts';
import { type AnyApi, encodeResponse } from './request-codec.ts';
import { RpcClient } from './rpc-client.ts';
import { RpcError } from './rpc-error.ts';
import { type Reply, ServerConnection } from './server-connection.ts';

const PORT = 9092;
const SERVER = { host: 'server', port: PORT };
const LIMITS = { frameBytesMax: 1000, idleMsMax: 60_000, sendQueueBytesMax: 1000 };
const APIS: readonly AnyApi[] = [Heartbeat, SyncGroup, ApiVersions];

interface Request {
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly correlationId: number;
  readonly body: Record<string, unknown>;
}

type Serve = (request: Request, ports: Ports) => Reply | Promise<Reply>;

function read(frame: Buffer): Request {
  const reader = new Reader(frame);
  const header = readRequestHeader(reader, (key, version) => requestHeaderVersion(api(key), version));
  return { ...header, body: api(header.apiKey).request.read(reader, header.apiVersion) };
}

function api(key: number): AnyApi {
  return APIS.find((each) => each.key === key)!;
}

function versions({ apiVersion, correlationId }: Request): Reply {
  const apiKeys = APIS.map((each) => ({ apiKey: each.key, minVersion: 0, maxVersion: each.request.versionMax }));
  return { kind: 'send', parts: encodeResponse(ApiVersions, apiVersion, correlationId, { errorCode: 0, apiKeys }) };
}

function heartbeat({ apiVersion, correlationId }: Request, errorCode: number): Reply {
  return { kind: 'send', parts: encodeResponse(Heartbeat, apiVersion, correlationId, { errorCode }) };
}

/** A world with a server that responds through `serve`, and a client process that runs `use`. */
async function inWorld(serve: Serve, use: (ports: Ports, world: SimWorld) => Promise<void>): Promise<string[]> {
  const world = new SimWorld({ seed: 1 });
  const closed: string[] = [];
  const server = world.process('server');
  server.spawn(async (ports) => {
    let id = 0;
    await ports.network.listen(SERVER, (connection) => {
      new ServerConnection(
        id++,
        connection,
        ports.clock,
        LIMITS,
        (frame) => {
          const request = read(frame);
          return request.apiKey === ApiVersions.key ? versions(request) : serve(request, ports);
        },
        { onClose: (_, reason) => closed.push(reason) },
      );
    });
  });
  let isDone = false;
  world.process('client').spawn(async (ports) => {
    await new Promise<void>((resolve) => ports.clock.setTimer(10, resolve));
    await use(ports, world);
    isDone = true;
  });
  await world.run({ until: () => isDone, untilTimeMs: 3_600_000 });
  expect(isDone).toBe(true);
  return closed;
}

const member = (memberId: string) => ({ groupId: 'g', generationId: 1, memberId });
const wait = (ports: Ports, ms: number) => new Promise<void>((resolve) => ports.clock.setTimer(ms, resolve));

test('responses keep the request order, even when the first request is delayed', async () => {
  let inFlight = 0;
  await inWorld(
    async (request, ports) => {
      expect(++inFlight).toBe(1);
      if (request.body.memberId === '1') await wait(ports, 100);
      inFlight--;
      return heartbeat(request, Number(request.body.memberId));
    },
    async (ports) => {
      const client = await RpcClient.connect(ports, SERVER);
      const responses = await Promise.all(['1', '2', '3'].map((id) => client.send(Heartbeat, member(id))));
      expect(responses.map((each) => each.errorCode)).toEqual([1, 2, 3]);
      client.close();
    },
  );
});

test('send() fails with "busy" once the limits on in-flight and queued requests are reached', async () => {
  await inWorld(
    async (request, ports) => {
      await wait(ports, 10);
      return heartbeat(request, 0);
    },
    async (ports) => {
      const client = await RpcClient.connect(ports, SERVER, { inFlightMax: 2, pendingMax: 1 });
      const calls = ['1', '2', '3', '4'].map((id) => client.send(Heartbeat, member(id)));
      await expect(calls[3]).rejects.toMatchObject({ kind: 'busy', outcome: 'not-sent' });
      await Promise.all(calls.slice(0, 3));
      expect(client.openCount).toBe(0);
    },
  );
});

test('a request timeout closes the connection, and in-flight requests have an unknown outcome', async () => {
  await inWorld(
    () => new Promise(() => {}),
    async (ports) => {
      const client = await RpcClient.connect(ports, SERVER);
      const late = client.send(Heartbeat, member('1'), { timeoutMs: 500 });
      const other = client.send(Heartbeat, member('2'));
      const settled = await Promise.allSettled([late, other]);
      expect(settled.map((each) => each.status === 'rejected' && each.reason)).toMatchObject([
        { kind: 'timeout', outcome: 'unknown' },
        { kind: 'connection-lost', outcome: 'unknown' },
      ]);
      expect(client.isClosed).toBe(true);
      await expect(client.send(Heartbeat, member('3'))).rejects.toMatchObject({ outcome: 'not-sent' });
    },
  );
});

test('a request with a short timeout expires on time behind one with a longer timeout', async () => {
  await inWorld(
    () => new Promise(() => {}),
    async (ports) => {
      const client = await RpcClient.connect(ports, SERVER);
      const longTimeout = client.send(Heartbeat, member('1'), { timeoutMs: 30_000 });
      const late = client.send(Heartbeat, member('2'), { timeoutMs: 500 });
      const sentMs = ports.clock.monotonic();
      await expect(late).rejects.toMatchObject({ kind: 'timeout' });
      expect(ports.clock.monotonic() - sentMs).toBe(500);
      await expect(longTimeout).rejects.toMatchObject({ kind: 'connection-lost' });
    },
  );
});

test('a broken connection fails in-flight requests, and an unreachable address fails at connect', async () => {
  await inWorld(
    () => new Promise(() => {}),
    async (ports, world) => {
      const client = await RpcClient.connect(ports, SERVER);
      const call = client.send(Heartbeat, member('1'));
      world.process('server').crash();
      await expect(call).rejects.toBeInstanceOf(RpcError);
      await expect(call).rejects.toMatchObject({ kind: 'connection-lost', outcome: 'unknown' });
      await expect(RpcClient.connect(ports, SERVER, { connectTimeoutMs: 100 })).rejects.toMatchObject({
        kind: 'connect-failed',
        outcome: 'not-sent',
      });
    },
  );
});

test('the client downgrades ApiVersions after an older broker responds with UNSUPPORTED_VERSION', async () => {
  const requestedVersions: number[] = [];
  const world = new SimWorld({ seed: 2 });
  world.process('server').spawn(async (ports) => {
    await ports.network.listen(SERVER, (connection) => {
      new ServerConnection(
        0,
        connection,
        ports.clock,
        LIMITS,
        (frame) => {
          const { apiVersion, correlationId } = read(frame);
          requestedVersions.push(apiVersion);
          const apiKeys = [{ apiKey: ApiVersions.key, minVersion: 0, maxVersion: 2 }];
          const isOk = apiVersion <= 2;
          const version = isOk ? apiVersion : 0;
          const body = { errorCode: isOk ? 0 : 35, apiKeys };
          return { kind: 'send', parts: encodeResponse(ApiVersions, version, correlationId, body) };
        },
        { onClose: () => {} },
      );
    });
  });
  let client: RpcClient | null = null;
  world.process('client').spawn(async (ports) => {
    await wait(ports, 5);
    client = await RpcClient.connect(ports, SERVER);
  });
  await world.run({ until: () => client !== null, untilTimeMs: 10_000 });
  expect(requestedVersions).toEqual([4, 2]);
  expect(client!.versionOf(ApiVersions as AnyApi)).toBe(2);
  await expect(client!.send(Heartbeat, member('1'))).rejects.toMatchObject({ kind: 'unsupported-version' });
});

/** A raw connection for writing arbitrary bytes. */
async function raw(ports: Ports): Promise<{ connection: Connection; closed: Promise<void>; received: () => number }> {
  const connection = await ports.network.connect(SERVER, 1000);
  let received = 0;
  const closed = new Promise<void>((resolve) => {
    connection.start({
      onData: (chunk) => {
        received += chunk.length;
      },
      onClose: () => resolve(),
    });
  });
  return { connection, closed, received: () => received };
}

test.each([
  ['a frame that is too large', Buffer.from('7fffffff', 'hex')],
  ['a negative size', Buffer.from('ffffffff', 'hex')],
  ['a frame too small for a request', Buffer.from('0000000412345678', 'hex')],
  ['a malformed request body', Buffer.from('0000000c000c0000000000010000ffff', 'hex')],
])('%s closes the connection', async (_, bytes) => {
  const closed = await inWorld(
    (request) => heartbeat(request, 0),
    async (ports) => {
      const { connection, closed: ended } = await raw(ports);
      connection.send([bytes]);
      await ended;
    },
  );
  expect(closed).toHaveLength(1);
});

test('an idle client is disconnected after the idle timeout, but one with a delayed request is not', async () => {
  let parked: ((reply: Reply) => void) | undefined;
  const closed = await inWorld(
    () =>
      new Promise((resolve) => {
        parked = resolve;
      }),
    async (ports) => {
      const client = await RpcClient.connect(ports, SERVER, { requestTimeoutMs: 1_000_000 });
      void client.send(Heartbeat, member('1')).catch(() => {});
      const { closed: ended } = await raw(ports);
      const startMs = ports.clock.monotonic();
      await ended;
      expect(ports.clock.monotonic() - startMs).toBeGreaterThanOrEqual(LIMITS.idleMsMax - 1);
      expect(client.isClosed).toBe(false);
    },
  );
  expect(parked).toBeTypeOf('function');
  expect(closed).toEqual([expect.stringContaining('idle')]);
});

test('a muted connection is not read until its throttle time ends', async () => {
  await inWorld(
    (request) => ({ ...(heartbeat(request, 0) as Extract<Reply, { kind: 'send' }>), muteMs: 500 }),
    async (ports) => {
      const client = await RpcClient.connect(ports, SERVER);
      const startMs = ports.clock.monotonic();
      await client.send(Heartbeat, member('1'));
      expect(ports.clock.monotonic() - startMs).toBeLessThan(100);
      await client.send(Heartbeat, member('2'));
      expect(ports.clock.monotonic() - startMs).toBeGreaterThanOrEqual(500);
    },
  );
});

test('a response requested with isResponseLeased is overwritten by the next leased one, and an ordinary response is not', async () => {
  await inWorld(
    ({ apiVersion, correlationId, body }) => {
      const response = { errorCode: 0, assignment: Buffer.from(body.memberId as string) };
      return { kind: 'send', parts: encodeResponse(SyncGroup, apiVersion, correlationId, response) };
    },
    async (ports) => {
      const client = await RpcClient.connect(ports, SERVER);
      const bytesOf = async (id: string, isResponseLeased: boolean): Promise<Buffer> =>
        (await client.send(SyncGroup, { ...member(id), assignments: [] }, { isResponseLeased })).assignment;
      const [owned, leased] = await Promise.all([bytesOf('owned', false), bytesOf('first', true)]);
      expect(String(leased)).toBe('first');
      expect((await bytesOf('later', true)).buffer).toBe(leased.buffer);
      expect([String(owned), String(leased)]).toEqual(['owned', 'later']);
      client.close();
    },
  );
});

test('onResponse gets the response before the request resolves, and its error fails only that request', async () => {
  await inWorld(
    ({ apiVersion, correlationId, body }) => {
      const response = { errorCode: 0, assignment: Buffer.from(body.memberId as string) };
      return { kind: 'send', parts: encodeResponse(SyncGroup, apiVersion, correlationId, response) };
    },
    async (ports) => {
      const client = await RpcClient.connect(ports, SERVER);
      const seen: string[] = [];
      const onResponse = ({ assignment }: { assignment: Buffer }): void => {
        if (seen.push(String(assignment)) === 1) throw new Error('the append failed');
      };
      const send = (id: string) => client.send(SyncGroup, { ...member(id), assignments: [] }, { onResponse });
      await expect(send('first')).rejects.toThrow('the append failed');
      await send('second');
      expect(seen).toEqual(['first', 'second']);
      client.close();
    },
  );
});
