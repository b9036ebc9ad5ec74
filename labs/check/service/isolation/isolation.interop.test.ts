// Other hosts than loopback are named only inside a namespace, which has no route to them.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import { beforeEach, expect, type TestContext, test } from 'vitest';
import { directoryFor } from '../test/checks.ts';
import { mockServer } from '../test/mock-server.ts';
import { recipeFor, whyUnavailable } from './availability.ts';
import { Isolation } from './isolation.ts';

beforeEach(({ skip }) => {
  const reason = whyUnavailable({ isolate: 'auto' });
  skip(reason !== undefined, reason);
});

async function open(context: TestContext, allow: string[] = []) {
  const isolation = await Isolation.open(recipeFor({ isolate: true })!, { allow });
  context.onTestFinished(async () => void (await isolation.close()));
  return isolation;
}

/** What each address sends to a process inside, or the code of the error. */
async function greetings(isolation: Isolation, ...addresses: [string, number][]): Promise<string[]> {
  const script = `for (const [host, port] of ${JSON.stringify(addresses)})
    console.log(await net.connect(port, host).toArray().then(String, ({ code }) => code))`;
  const [program, ...words] = isolation.enter([process.execPath, '-e', `(async () => { ${script} })()`]);
  return (await promisify(execFile)(program!, words)).stdout.trim().split('\n');
}

test("a process inside reaches the check's listeners and the allowed addresses, and the others are named", async (context) => {
  const [allowed, real] = [await mockServer(context), await mockServer(context)];
  allowed.server.on('connection', (socket) => socket.end('allowed'));
  const isolation = await open(context, [`localhost:${allowed.port}`]);
  const [proxy, closed] = [
    await isolation.network.listen((each) => each.end('proxy')),
    await isolation.network.listen(() => {}),
  ];
  context.onTestFinished(proxy.close);
  closed.close();
  const blocked: [string, number][] = [
    ['127.0.0.1', real.port],
    ['smtp.provider.test', 587],
    ['203.0.113.7', allowed.port],
  ];
  expect(
    await greetings(
      isolation,
      ['127.0.0.1', proxy.port],
      ['localhost', allowed.port],
      ['127.0.0.1', closed.port],
      ...blocked,
    ),
  ).toEqual(['proxy', 'allowed', ...Array(4).fill('ECONNREFUSED')]);
  expect(await text(connect(proxy.port, '127.0.0.1'))).toBe('proxy');
  expect(await isolation.close()).toEqual(blocked.map(([host, port]) => ({ host, port })));
  expect([real.seen.connections, ...isolation.reached]).toEqual([0, `localhost:${allowed.port}`]);
});

test('an allowed host other than localhost is relayed on its port only', async (context) => {
  const real = createServer((socket) => socket.end('allowed')).listen(0, '127.0.0.2');
  context.onTestFinished(() => void real.close());
  await once(real, 'listening');
  const { port } = real.address() as AddressInfo;
  const isolation = await open(context, [`127.0.0.2:${port}`]);
  expect(await greetings(isolation, ['127.0.0.2', port], ['127.0.0.2', 1])).toEqual(['allowed', 'ECONNREFUSED']);
  expect(await isolation.close()).toEqual([{ host: '127.0.0.2', port: 1 }]);
});

test("one job's namespace does not have another job's listeners", async (context) => {
  const [first, second] = await Promise.all([open(context), open(context)]);
  const { port, close } = await first.network.listen((each) => each.end('first'));
  context.onTestFinished(close);
  expect(await greetings(second, ['127.0.0.1', port])).toEqual(['ECONNREFUSED']);
});

test("the service's port can be published, and the attempts before it listens are not blocked connections", async (context) => {
  const isolation = await open(context);
  const port = (await freePorts(1))[0]!;
  expect(await isolation.isListening(port)).toBe(false);
  const echo = `net.createServer({ allowHalfOpen: true }, (each) => each.on('error', () => {}).pipe(each)).listen(${port}, () => console.log(process.pid))`;
  const [program, ...words] = isolation.enter([process.execPath, '-e', echo]);
  const child = spawn(program!, words, { env: {} });
  context.onTestFinished(() => void child.kill());
  expect(Number(await once(child.stdout, 'data'))).toBe(child.pid);
  expect(await isolation.isListening(port)).toBe(true);
  await isolation.publishPorts();
  expect(await text(connect(port, '127.0.0.1').end('order'))).toBe('order');
  expect(await isolation.close()).toEqual([]);
});

test('a service on 0.0.0.0 answers for its own addresses, and a call to another host on that port is blocked', async (context) => {
  const isolation = await open(context, ['api.provider.test:443']);
  const port = isolation.assign((await freePorts(1))[0]!);
  const serve = `net.createServer((each) => each.end('service')).listen(${port}, '0.0.0.0', () => console.log())`;
  const [program, ...words] = isolation.enter([process.execPath, '-e', serve]);
  const child = spawn(program!, words, { env: {} });
  context.onTestFinished(() => void child.kill());
  await once(child.stdout, 'data');
  const own = ['127.0.0.1', 'localhost', '0.0.0.0', hostname()];
  const others = ['127.0.0.2', '203.0.113.7', 'billing.provider.test', 'api.provider.test'];
  expect(await greetings(isolation, ...[...own, ...others].map((host): [string, number] => [host, port]))).toEqual([
    ...own.map(() => 'service'),
    ...others.map(() => 'ECONNREFUSED'),
  ]);
  expect(await isolation.close()).toEqual(others.map((host) => ({ host, port })));
});

test('no command starts after the process that holds the namespace has exited', async (context) => {
  const isolation = await open(context);
  process.kill(isolation.pid, 'SIGKILL');
  await expect(isolation.network.listen(() => {})).rejects.toThrow('has exited');
  expect(() => isolation.enter('true')).toThrow('has exited');
});

test("a server's Unix socket is blocked and named unless it is allowed, and a command keeps its directory", async (context) => {
  const cwd = directoryFor(context);
  const [real, allowed] = [join(cwd, 'my db.sock'), join(cwd, 'allowed.sock')];
  for (const path of [real, allowed]) {
    const server = createServer((socket) => socket.end('real')).listen(path);
    context.onTestFinished(() => void server.close());
    await once(server, 'listening');
  }
  const isolation = await open(context, [allowed]);
  const script = `const greeting = (path) => net.connect(path).toArray().then(String, () => '');
    Promise.all(['my db.sock', 'allowed.sock'].map(greeting)).then((all) => console.log(JSON.stringify(all)))`;
  const [program, ...words] = isolation.enter([process.execPath, '-e', script], cwd);
  expect(JSON.parse((await promisify(execFile)(program!, words)).stdout)).toEqual(['', 'real']);
  expect(await text(connect(real))).toBe('real');
  await isolation.close();
  expect(isolation.blockedSockets).toEqual([real]);
});
