import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import { afterAll, expect, test } from 'vitest';
import {
  type ReadyCondition,
  type RunningServer,
  type ServerCommand,
  startServer,
  startServers,
} from './start-server.ts';

const KEEP_ALIVE = 'setInterval(() => {}, 1e6);';
const ANY_LINE: ReadyCondition = { line: /./ };
const running: RunningServer[] = [];
const leftOver: number[] = [];
afterAll(async () => {
  for (const server of running) await server.kill();
  for (const pid of leftOver) if (isAlive(pid)) process.kill(pid, 'SIGKILL');
});

/** Runs this program in a Node.js process. */
function nodeCommand(program: string, ready: ReadyCondition, limits: Partial<ServerCommand> = {}): ServerCommand {
  return {
    name: 'the tiny server',
    command: process.execPath,
    args: ['-e', program],
    ready,
    startMsMax: 20_000,
    stopMsMax: 20_000,
    ...limits,
  };
}

async function start(program: string, ready: ReadyCondition, limits: Partial<ServerCommand> = {}) {
  const server = await startServer(nodeCommand(program, ready, limits));
  running.push(server);
  return server;
}

async function failureOf(program: string, ready: ReadyCondition, limits: Partial<ServerCommand> = {}): Promise<string> {
  return start(program, ready, limits).then(
    () => expect.unreachable('it started'),
    (error: Error) => error.message,
  );
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

async function msOf(action: () => Promise<void>): Promise<number> {
  const beganMs = performance.now();
  await action();
  return performance.now() - beganMs;
}

test('startServer() resolves when the ready line appears, even split across writes, and returns its match groups and startup time', async () => {
  const program = `
    process.stdout.write('not this one\\n');
    setTimeout(() => process.stderr.write('listening on '), 200);
    setTimeout(() => process.stderr.write('somewhere:17\\r\\nand more\\n'), 300);${KEEP_ALIVE}`;
  const server = await start(program, { line: /^listening on (\w+):(\d+)$/ });
  expect(server.ready).toEqual(['listening on somewhere:17', 'somewhere', '17']);
  expect(server.startMs).toBeGreaterThan(300);
  expect(server.startMs).toBeLessThanOrEqual(performance.now() - server.startedAtMs);
  expect(server.output()).toEqual(['not this one', 'listening on somewhere:17', 'and more']);
  await server.stop();
  expect(isAlive(server.pid)).toBe(false);
});

test('a server is ready when all of its ports accept connections', async () => {
  const [first, second] = (await freePorts(2)) as [number, number];
  const listen = (port: number, ms: number): string =>
    `setTimeout(() => require('node:net').createServer().listen(${port}, '127.0.0.1'), ${ms});`;
  const server = await start(`${listen(first, 0)}${listen(second, 400)}`, { ports: [first, second] });
  expect(server.ready).toEqual([]);
  expect(server.startMs).toBeGreaterThan(400);
  await server.stop();
});

test('startServer() waits for both the ready line and the port when both are specified', async () => {
  const [port] = (await freePorts(1)) as [number];
  const program = `
    const server = require('node:net').createServer();
    console.log('almost');
    setTimeout(() => server.listen(${port}, '127.0.0.1', () => setTimeout(() => console.log('now'), 200)), 200);`;
  const server = await start(program, { line: /now/, ports: [port] });
  expect(server.startMs).toBeGreaterThan(400);
  await server.stop();
});

test('startServer() rejects with the exit code or signal, the ready condition and the output if the server exits before it is ready', async () => {
  const program = `console.log('first'); process.stderr.write('no end of line'); process.exitCode = 3;`;
  expect(await failureOf(program, { line: /serving/, ports: [1, 2] })).toBe(
    'the tiny server exited with code 3 before it was ready; expected: a line matching /serving/ and connections on port 1, 2\nfirst\nno end of line',
  );
  expect(await failureOf(`process.kill(process.pid, 'SIGTERM');${KEEP_ALIVE}`, { ports: [1] })).toBe(
    'the tiny server exited with SIGTERM before it was ready; expected: connections on port 1',
  );
  expect(await failureOf('', ANY_LINE, { command: 'no-such-command-of-mqlab' })).toContain(
    'the tiny server did not start: spawn no-such-command-of-mqlab ENOENT',
  );
});

test('a server that is not ready in time is stopped before the error is thrown', async () => {
  const program = `process.on('SIGTERM', () => {}); console.log(process.pid);${KEEP_ALIVE}`;
  const message = await failureOf(program, { line: /ready/ }, { startMsMax: 3_000 });
  expect(message).toContain('the tiny server was not ready within 3000 ms; expected: a line matching /ready/\n');
  expect(isAlive(Number(message.split('\n')[1]))).toBe(false);
});

test('stopping waits for a clean exit, keeps the last output lines, and is idempotent', async () => {
  const program = `
    process.on('SIGTERM', () => setTimeout(() => { console.log('flushed'); process.exit(); }, 300));
    console.log('ready');${KEEP_ALIVE}`;
  const server = await start(program, { line: /ready/ });
  await Promise.all([server.stop(), server.stop()]);
  expect(isAlive(server.pid)).toBe(false);
  expect(server.output()).toEqual(['ready', 'flushed']);
  await server.stop();
  await server.kill();
});

test('a server that ignores SIGTERM is killed after the grace period, or immediately on request', async () => {
  const program = `process.on('SIGTERM', () => {}); console.log('ready');${KEEP_ALIVE}`;
  const limited = await start(program, { line: /ready/ }, { stopMsMax: 500 });
  expect(await msOf(limited.stop)).toBeGreaterThanOrEqual(499);
  expect(isAlive(limited.pid)).toBe(false);
  const longGracePeriod = await start(program, { line: /ready/ });
  const stopped = longGracePeriod.stop();
  await longGracePeriod.kill();
  await stopped;
  expect(isAlive(longGracePeriod.pid)).toBe(false);
});

const WITH_GRANDCHILD = `
  const { spawn } = require('node:child_process');
  const grandchild = spawn(process.execPath, ['-e', '${KEEP_ALIVE}'], { stdio: 'inherit', detached: true });
  console.log('grandchild ' + grandchild.pid);`;

test('a grandchild process that keeps the output open delays neither shutdown nor an error', async () => {
  const server = await start(WITH_GRANDCHILD, { line: /grandchild (\d+)/ });
  leftOver.push(Number(server.ready[1]));
  expect(await msOf(server.stop)).toBeLessThan(15_000);
  expect(isAlive(server.pid)).toBe(false);
  expect(isAlive(leftOver[0]!)).toBe(true);
  const message = await failureOf(`${WITH_GRANDCHILD}process.exit(1);`, { line: /ready/ });
  leftOver.push(Number(/grandchild (\d+)/.exec(message)?.[1]));
  expect(message).toContain('exited with code 1');
});

test('output() keeps only the last 400 lines of a server, and truncates each to 2,000 characters', async () => {
  const program = `
    for (let i = 0; i < 50_000; i++) process.stdout.write('line ' + i + '\\n');
    process.stdout.write('long ' + 'x'.repeat(10_000_000), () => process.stdout.write('\\nready\\n'));${KEEP_ALIVE}`;
  const server = await start(program, { line: /ready/ });
  const lines = server.output();
  expect(lines).toHaveLength(400);
  expect(lines.slice(-3, -2)).toEqual(['line 49999']);
  expect(lines.at(-2)).toMatch(/^long x{1995}$/);
  await server.stop();
});

test('started servers exit when their parent process gets SIGKILL or SIGTERM', async () => {
  const module = new URL('./start-server.ts', import.meta.url).href;
  const program = `
    const { startServer } = await import(${JSON.stringify(module)});
    const server = { name: 'a', command: process.execPath, args: ['-e', 'console.log(1);${KEEP_ALIVE}'] };
    const limits = { ready: { line: /1/ }, startMsMax: 20_000, stopMsMax: 20_000 };
    const pids = [];
    for (let i = 0; i < 2; i++) pids.push((await startServer({ ...server, ...limits })).pid);
    console.log(pids.join(' '));`;
  for (const signal of ['SIGKILL', 'SIGTERM'] as const) {
    const parent = spawn(process.execPath, ['--input-type=module', '-e', program], {
      cwd: fileURLToPath(new URL('../..', import.meta.url)),
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const [text] = (await once(parent.stdout, 'data')) as [Buffer];
    const pids = String(text).split(' ').map(Number);
    leftOver.push(...pids);
    expect(pids.map(isAlive)).toEqual([true, true]);
    parent.kill(signal);
    await expect.poll(() => pids.some(isAlive), { timeout: 20_000 }).toBe(false);
  }
});

test('startServers() waits for all of its processes, and stops the others if one fails to start', async () => {
  const ready = nodeCommand(`console.log('ready ' + process.pid);${KEEP_ALIVE}`, { line: /ready/ });
  const late = nodeCommand(`setTimeout(() => console.log('ready'), 500);${KEEP_ALIVE}`, { line: /ready/ });
  const servers = await startServers([ready, late]);
  expect(servers.pids.map(isAlive)).toEqual([true, true]);
  expect(servers.startMs).toBeGreaterThan(500);
  await servers.stop();
  expect(servers.pids.map(isAlive)).toEqual([false, false]);

  const [port] = (await freePorts(1)) as [number];
  const listens = nodeCommand(`require('node:net').createServer().listen(${port}, '127.0.0.1')`, { ports: [port] });
  const ends = nodeCommand('process.exit(2)', ANY_LINE, { name: 'the other one' });
  await expect(startServers([listens, ends])).rejects.toThrow('the other one exited with code 2');
  const again = await startServers([listens]);
  await again.stop();
});
