// Isolation from the command line. Loopback mocks stand for the user's servers.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { shellWord } from '@mqlab/core/support/shell-word.ts';
import { beforeEach, expect, type TestContext, test } from 'vitest';
import { whyUnavailable } from '../check/service/isolation/availability.ts';
import { BARE_ENV, directoryFor, directoryWith, SERVICE } from '../check/service/test/checks.ts';
import { mockServer } from '../check/service/test/mock-server.ts';

/** A user without capabilities, who can still read this checkout. */
const UNPRIVILEGED = ['unshare', '--map-user=1234', '--map-group=1234'];
/** The limit applies only to this new user namespace. */
const REFUSING = ['unshare', '-r', 'sh', '-c', 'echo 0 >/proc/sys/user/max_net_namespaces && exec "$@"', 'sh'];
const CHECK = ['--topic', 'orders', '--faults', 'duplicate', '--json'];
const STUB = ['--effects-http', '--env', 'URL={http}'];
const MAIN = join(import.meta.dirname, 'main.ts');
const NODE = `"${process.execPath}"`;

beforeEach(({ skip }) => {
  const reason = whyUnavailable({ isolate: 'auto' });
  skip(reason !== undefined, reason);
});

function check(cwd: string, words: string[], prefix: string[] = []) {
  const [program, ...rest] = [...prefix, process.execPath, MAIN, 'check', ...words];
  const env = { ...BARE_ENV, PATH: process.env.PATH, XDG_CACHE_HOME: cwd, HOME: cwd };
  return new Promise<{ code: unknown; stdout: string; stderr: string }>((resolve) =>
    execFile(program!, rest, { cwd, env }, (error, stdout, stderr) =>
      resolve({ code: error?.code ?? 0, stdout, stderr }),
    ),
  );
}

/** A service that connects to a mail server, a database and a broker, and whose child does the same. */
async function leakingService(context: TestContext) {
  const mocks = await Promise.all([1, 2, 3].map(() => mockServer(context)));
  const cwd = directoryWith(context, {
    'leak.cjs': `for (const port of [${mocks.map(({ port }) => port)}])
        require('net').connect(port, '127.0.0.1').on('error', () => {}).end();
      require('fs').writeFileSync('uid', String(process.getuid()));
      if (require.main !== module) require('child_process').execFileSync(process.execPath, [__filename]);`,
  });
  const command = ['--', process.execPath, '-r', './leak.cjs', SERVICE, 'http', 'idempotent'];
  return { cwd, command, mocks, connections: () => mocks.map(({ seen }) => seen.connections) };
}

async function apiFor(context: TestContext): Promise<string> {
  const api = createServer((request, response) => request.resume().on('end', () => response.end()));
  context.onTestFinished(() => void api.close().closeAllConnections());
  await once(api.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${(api.address() as AddressInfo).port}`;
}

test.for([
  ['this user, with two jobs', [], ['--jobs', '2'], process.getuid?.()],
  ['an unprivileged user', UNPRIVILEGED, [], 1234],
] as const)(
  'by default and for %s, neither a service nor its child reaches a hard-coded address',
  async ([, prefix, flags, uid], context) => {
    const { cwd, command, mocks, connections } = await leakingService(context);
    const { stdout, stderr } = await check(cwd, [...flags, ...CHECK, ...STUB, ...command], [...prefix]);
    expect(JSON.parse(stdout || '{}'), stderr).toMatchObject({
      verdict: 'pass',
      network: { isIsolated: true, blocked: mocks.map(({ address }) => ({ address })) },
      warnings: [{ kind: 'bypass', fix: expect.stringContaining(`--allow ${mocks[0]!.address}`) }],
    });
    expect([connections(), readFileSync(join(cwd, 'uid'), 'utf8')]).toEqual([[0, 0, 0], String(uid)]);
  },
);

test('where namespaces are refused, the default starts nothing, and auto says so before it continues', async (context) => {
  const { cwd, command, connections } = await leakingService(context);
  const required = await check(cwd, [...CHECK, ...STUB, ...command], REFUSING);
  expect(required).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/cannot isolate it, because .*unshare.*--isolate auto/s),
  });
  expect(existsSync(join(cwd, 'uid'))).toBe(false);
  const { stdout, stderr } = await check(cwd, ['--isolate', 'auto', ...CHECK, ...STUB, ...command], REFUSING);
  expect(stderr).toMatch(/is not isolated.*starting the service/s);
  expect(JSON.parse(stdout).network).toEqual({ isIsolated: false, reason: expect.stringContaining('namespace') });
  expect(Math.min(...connections())).toBeGreaterThanOrEqual(2);
});

test.for([
  ['y', true],
  ['', false],
] as const)(
  'where namespaces are refused, the answer "%s" on a terminal starts the service: %s',
  async (row, context) => {
    const cwd = directoryFor(context);
    const words = [process.execPath, MAIN, 'check', ...CHECK, ...STUB, '--', 'touch', 'started'];
    const [program, ...rest] = [...REFUSING, 'script', '-qec', words.map(shellWord).join(' '), '/dev/null'];
    const child = spawn(program!, rest, { cwd, env: { ...BARE_ENV, PATH: process.env.PATH, HOME: cwd } });
    child.stdout.on('data', (bytes) => String(bytes).includes('[y/N]') && child.stdin.write(`${row[0]}\n`));
    expect([(await once(child, 'close'))[0], existsSync(join(cwd, 'started'))]).toEqual([2, row[1]]);
  },
);

test('a service that needs a blocked server gets its own error, and passes with the option in it', async (context) => {
  const address = await apiFor(context);
  const cwd = directoryWith(context, { 'login.mjs': `await fetch('http://${address}');` });
  const words = [
    '--isolate',
    ...CHECK,
    ...STUB,
    '--',
    process.execPath,
    '--import',
    './login.mjs',
    SERVICE,
    'http',
    'idempotent',
  ];
  const { code, stderr } = await check(cwd, words);
  expect([code, stderr]).toEqual([2, expect.stringMatching(/Isolation blocked connections to .*ECONNREFUSED/s)]);
  const { stdout } = await check(cwd, [.../(--allow) (\S+\d)/.exec(stderr)!.slice(1), ...words]);
  expect(JSON.parse(stdout)).toMatchObject({
    verdict: 'pass',
    warnings: [],
    network: { allowed: [address], blocked: [] },
    existingData: { unguarded: [expect.stringContaining(address)] },
  });
});

test("hard-coded ports lead to the proxies while the user's servers have them, unless a command is not isolated", async (context) => {
  const [broker, original, api] = [await mockServer(context), await mockServer(context), await apiFor(context)];
  const words = [
    ...['--isolate', '--topic', 'orders', '--faults', 'dependency-error,join', '--json'],
    ...['--port', `${broker.port}`, '--env', `KAFKA_PORT=${broker.port}`, '--env', `URL=http://${original.address}`],
    ...['--dependency', `API=http://${api}`, '--dependency-port', `API=${original.port}`],
    ...['--', process.execPath, SERVICE, 'http', 'hard-coded'],
  ];
  const cwd = directoryFor(context);
  expect(JSON.parse((await check(cwd, words)).stdout)).toMatchObject({ verdict: 'pass', warnings: [] });
  expect((await check(cwd, ['--reset', 'true', ...words])).stderr).toContain('cannot listen on it');
  expect([broker.seen.connections, original.seen.connections]).toEqual([0, 0]);
});

test('--init isolates the start that finds the topic and the --capture command, and saves the option', async (context) => {
  const { cwd, command, connections } = await leakingService(context);
  const words = ['--init', '--isolate', 'auto', ...STUB];
  const captured = await check(cwd, [
    ...words,
    '--capture',
    `${NODE} leak.cjs; exit 1`,
    '--',
    process.execPath,
    SERVICE,
    'http',
  ]);
  expect(captured.stderr).toMatch(/blocked connections.*--capture command exited.*Network: Isolated/s);
  expect((await check(cwd, [...words, ...command])).stdout).toMatch(/^Network Isolated/m);
  expect(readFileSync(join(cwd, 'mqlab.yaml'), 'utf8')).toMatch(/^isolate: auto$/m);
  expect(connections()).toEqual([0, 0, 0]);
});

test('a Redis in the environment that is not a dependency stays out of reach', async (context) => {
  const { seen, address } = await mockServer(context);
  const script = "net.connect(new URL(process.env.CACHE).port, '127.0.0.1').end('PING\\r\\n')";
  const { stderr } = await check(directoryFor(context), [
    '--isolate',
    ...CHECK,
    ...STUB,
    '--env',
    `CACHE=redis://${address}`,
    '--',
    process.execPath,
    '-e',
    script,
  ]);
  expect([seen.connections, stderr]).toEqual([0, expect.stringContaining(`blocked connections to ${address}`)]);
});

test('--init adds no server from .env to the dependencies that the user has named', async (context) => {
  const [{ seen, address }, api] = [await mockServer(context), await apiFor(context)];
  const cwd = directoryWith(context, { '.env': `REDIS_URL=redis://${address}` });
  const { stdout } = await check(cwd, [
    '--init',
    '--isolate',
    '--topic',
    'orders',
    '--dependency',
    `URL=http://${api}`,
    '--',
    'app',
  ]);
  expect([seen.connections, stdout]).toEqual([0, expect.stringContaining('add --dependency REDIS_URL=ADDRESS')]);
  expect(readFileSync(join(cwd, 'mqlab.yaml'), 'utf8')).not.toMatch(/^ +REDIS_URL/m);
});

test('a duplicate without a fault is an error while connections are blocked, and a FAIL once they are ignored', async (context) => {
  const { seen, port } = await mockServer(context);
  const cwd = directoryWith(context, {
    effects: '',
    'twice.cjs': `require('net').connect(${port}, '127.0.0.1').on('error', () => {});
      const fs = require('fs'), append = fs.appendFileSync;
      let count = 0;
      fs.appendFileSync = (file, line) => append(file, line.repeat(++count % 3 === 0 ? 2 : 1));`,
  });
  const words = [
    '--isolate',
    ...CHECK,
    '--effects',
    'cat effects',
    '--',
    process.execPath,
    '-r',
    './twice.cjs',
    SERVICE,
  ];
  const { code, stderr } = await check(cwd, words);
  expect([code, stderr]).toEqual([
    2,
    expect.stringMatching(/blocked connections.*duplicated.*--ignore blocked-connections/s),
  ]);
  const { stdout } = await check(cwd, ['--ignore', 'blocked-connections', ...words]);
  expect(JSON.parse(stdout)).toMatchObject({ verdict: 'fail', violations: [{ fault: 'none' }], warnings: [] });
  expect(seen.connections).toBe(0);
});
