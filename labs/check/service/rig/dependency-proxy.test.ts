import { once } from 'node:events';
import { connect as connectHttp2, createServer as createHttp2 } from 'node:http2';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import type { Writable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { hasLease } from '../judge/holding.ts';
import { settingsOf } from '../setup/settings.ts';
import type { Action } from './action.ts';
import { type Call, Conversation } from './conversation.ts';
import { DependencyProxy } from './dependency-proxy.ts';
import type { Instance } from './instance.ts';
import { Messages } from './messages.ts';

const PATIENT = { timeout: 20_000, interval: 5 };

async function open(server: Server, action: Action = 'pass') {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const messages = await Messages.open(settingsOf({ command: 'x', topic: 'orders', effectsHttp: true }));
  const [conversation, message] = [new Conversation(messages, 1), messages.next(0)];
  const calls: string[] = [];
  conversation.batch.add(message);
  conversation.interceptors.add(() => action);
  conversation.onHttpCall = (_channel, _shape, text) => calls.push(text);
  const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const instance = { name: 'A', service: '', isAlive: true } as Instance;
  const proxy = await DependencyProxy.open({ name: 'API', address, conversation, instance });
  onTestFinished(() => {
    proxy.close();
    server.close();
  });
  const dial = () => connect({ host: '127.0.0.1', port: proxy.port, noDelay: true }).on('error', () => {});
  return { message, id: message.id, calls, dial, conversation };
}

async function writeApart(stream: Writable, parts: readonly (string | Buffer)[]): Promise<void> {
  for (const part of parts) {
    stream.write(part);
    await sleep(5);
  }
}

const responding = (...parts: string[]): Server =>
  createServer({ noDelay: true }, (socket) =>
    socket.on('error', () => {}).once('data', () => writeApart(socket, parts).then(() => socket.end())),
  );

test.for([
  ['HTTP/1.1 201 OK\r\ncontent-length: 2\r\n\r\n', '{}'],
  ['HTTP/1.1 2', '01 OK\r\ntransfer-encoding: chunked\r\n\r\n', '2\r\n{}\r\n', '0\r\n\r\n'],
  ['HTTP/1.1 103 Early Hints\r\n\r\n', 'HTTP/1.1 204 OK\r\n\r\n'],
  ['HTTP/1.0 200 OK\r\n\r\n', 'ends with the connection'],
  ['HTTP/1.1 200 OK\r\ncontent-length: 99\r\n\r\n', 'is cut short'],
])('an HTTP call counts once if its response is dropped and arrives as %j, %j', async (parts) => {
  const { id, calls, dial } = await open(responding(...parts), 'drop-response');
  const client = dial().resume();
  client.write(`POST /${id} HTTP/1.1\r\n\r\n`);
  await once(client, 'close');
  expect([client.bytesRead, calls]).toEqual([0, [expect.stringContaining(id)]]);
});

test.for([[['+OK\r\n-ERR no\r\n']], [['+O', 'K\r\n', '-ERR no\r\n']]])(
  'a Redis write counts although the next command of its pipeline fails, with the response %j',
  async ([parts]) => {
    const { id, message, dial } = await open(responding(...parts!), 'drop-response');
    const client = dial().resume();
    client.write(`*3\r\n$3\r\nSET\r\n$${id.length}\r\n${id}\r\n$1\r\nx\r\n`.repeat(2));
    await once(client, 'close');
    expect(message.writes).toHaveLength(1);
  },
);

test('a poll counts as activity only the first time that it returns a message', async () => {
  const server = createServer((socket) => socket.on('error', () => {}).on('data', () => socket.write(`+${id}\r\n`)));
  const { id, dial, conversation } = await open(server);
  const client = dial();
  const isActivity = async () => {
    conversation.activeAtMs = -1;
    client.write('*2\r\n$3\r\nGET\r\n$6\r\nclicks\r\n');
    await once(client, 'data');
    return conversation.activeAtMs !== -1;
  };
  expect([await isActivity(), await isActivity()]).toEqual([true, false]);
});

test('a PostgreSQL SSLRequest in two writes is declined', async () => {
  const client = (await open(responding('S'))).dial();
  await writeApart(client, [Buffer.from('00000008', 'hex'), Buffer.from('04d2162f', 'hex')]);
  expect(String(await once(client, 'data'))).toBe('N');
});

test.for(['text/plain', 'application/grpc'])(
  'an HTTP/2 body of type %s in three DATA frames is one call',
  async (type) => {
    const server = createHttp2((request, response) => request.resume().on('end', () => response.end()));
    const { id, calls, dial } = await open(server);
    const client = connectHttp2('http://127.0.0.1', { createConnection: dial }).on('error', () => {});
    const zipped = gzipSync(id);
    const body = type === 'text/plain' ? Buffer.from(id) : Buffer.from([1, 0, 0, 0, zipped.length, ...zipped]);
    const request = client.request({ ':method': 'POST', 'content-type': type, 'grpc-encoding': 'gzip' });
    await writeApart(
      request.on('error', () => {}),
      [body.subarray(0, 3), body.subarray(3, 8), body.subarray(8)],
    );
    request.end();
    await expect.poll(() => calls, PATIENT).toEqual([expect.stringContaining(id)]);
  },
);

test.for([
  ['NX EX 60', true],
  ['px 30000 nx', true],
  ['NX', false],
  ['EX 60', false],
] as const)('a Redis SET with %s takes a lock that expires: %s', async ([options, expected]) => {
  const { id, message, dial } = await open(responding('+OK\r\n'), 'drop-response');
  const client = dial().resume();
  const words = ['SET', `lock:${id}`, 'owner', ...options.split(' ')];
  client.write(`*${words.length}\r\n${words.map((each) => `$${each.length}\r\n${each}\r\n`).join('')}`);
  await once(client, 'close');
  expect([message.writes.length, hasLease(message.writes)]).toEqual([1, expected]);
});

test.for(['together with', 'after'])(
  'a statement that arrives %s an unacknowledged BEGIN is in the transaction, and has the same shape',
  async (timing) => {
    const { id, dial, conversation } = await open(createServer((socket) => socket.on('error', () => {}).resume()));
    const seen: Call[] = [];
    conversation.interceptors.clear();
    conversation.interceptors.add((call) => {
      seen.push(call);
      return 'pass';
    });
    const sized = (body: string) => Buffer.concat([Buffer.from([0, 0, 0, body.length + 4]), Buffer.from(body)]);
    const [begin, insert] = ['BEGIN', `INSERT INTO inbox VALUES ('${id}')`].map((sql) =>
      Buffer.concat([Buffer.from('Q'), sized(`${sql}\0`)]),
    );
    const client = dial();
    onTestFinished(() => void client.destroy());
    const startup = sized('\0\x03\0\0user\0app\0\0');
    client.write(Buffer.concat(timing === 'after' ? [startup, begin!] : [startup, begin!, insert!]));
    await expect.poll(() => conversation.traits.protocols.get('API'), PATIENT).toBe('postgresql');
    if (timing === 'after') client.write(insert!);
    await expect
      .poll(() => seen.at(-1), PATIENT)
      .toMatchObject({ role: 'write', isInTransaction: true, shape: 'INSERT INTO inbox VALUES (?)' });
  },
);

test("a held request does not get the server's response to its missing body", async () => {
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    socket.on('error', () => {}).once('data', () => socket.write('HTTP/1.1 100 Continue\r\n\r\n'));
    socket.on('end', () => socket.end('HTTP/1.1 500 Error\r\ncontent-length: 0\r\n\r\n'));
  });
  const { id, dial, conversation } = await open(server, new Promise(() => {}));
  const closed = once(server, 'connection').then(([socket]) => new Promise((resolve) => socket.on('close', resolve)));
  const client = dial();
  client.write(`PUT /a HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: ${id.length}\r\n\r\n`);
  await once(client, 'data');
  client.resume().end(id);
  await Promise.all([closed, once(client, 'close')]);
  expect(conversation.history.find(({ type }) => type === 'request')).not.toHaveProperty('outcome');
});

test.for([
  ['pass', true, /^PUT \/a HTTP\/1.1\r\nContent-Length: \d+\r\n\r\norder-\d+$/],
  ['pass', false, /^$/],
  ['error', true, /^$/],
  ['disconnect', true, /^$/],
] as const)(
  'after Expect: 100-continue, the server gets the whole request or nothing (%s, with a body: %s)',
  async ([action, hasBody, expected]) => {
    let received = '';
    const server = createServer((socket) => {
      socket.on('error', () => {}).on('data', (chunk) => (received += chunk));
      socket.once('data', () => socket.write('HTTP/1.1 204 No Content\r\n\r\n'));
    });
    const { id, dial } = await open(server, action);
    const closed = once(server, 'connection').then(([socket]) => new Promise((resolve) => socket.on('close', resolve)));
    const client = dial();
    client.write(`PUT /a HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: ${id.length}\r\n\r\n`);
    expect(String(await once(client, 'data'))).toBe('HTTP/1.1 100 Continue\r\n\r\n');
    client.resume().end(hasBody ? id : '');
    await closed;
    expect(received).toMatch(expected);
  },
);
