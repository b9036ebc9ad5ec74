import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { addressOf } from '../../client/client-config.ts';
import { realPorts } from '../../ports/real/ports.ts';
import { ListGroups } from '../../protocol/messages/16-list-groups.ts';
import { RpcClient } from '../../rpc/rpc-client.ts';
import { runHere } from '../test/run-program.ts';

const LAUNCHER = fileURLToPath(new URL('../mqlab.js', import.meta.url));
const SESSION_MS = 1500;
const data = mkdtempSync(join(tmpdir(), 'mqlab-proxy-'));
const children: ChildProcess[] = [];
let bootstrap: string;

/** Resolves with the address in the ready line. */
async function start(...args: string[]): Promise<string> {
  const child = spawn(process.execPath, [LAUNCHER, ...args], { stdio: ['ignore', 'pipe', 'pipe'] });
  children.push(child);
  let log = '';
  child.stderr.on('data', (text) => (log += text));
  for await (const line of createInterface({ input: child.stdout })) {
    if (line.startsWith('ready ')) return line.slice('ready '.length);
  }
  throw new Error(`mqlab ${args[0]} did not start:\n${log}`);
}

async function stop(child: ChildProcess): Promise<number | null> {
  if (child.exitCode === null && child.kill()) await once(child, 'exit');
  return child.exitCode;
}

beforeAll(async () => {
  const reauthentication = `connections.max.reauth.ms=${SESSION_MS}`;
  bootstrap = await start('cluster', '--secure', '--brokers', '1', '--data', data, '--set', reauthentication);
});
afterAll(async () => {
  await Promise.all(children.map(stop));
  rmSync(data, { recursive: true });
});

test('a plaintext client reaches a TLS and SASL cluster through mqlab proxy, even after connections.max.reauth.ms has passed', async () => {
  const config = join(data, 'security', 'client.properties');
  const address = await start('proxy', '--bootstrap-server', bootstrap, '--command-config', config);
  expect(address).toMatch(/^127\.0\.0\.1:\d+$/);
  const client = await RpcClient.connect(realPorts(), addressOf(address));
  expect((await runHere('topics', '--bootstrap-server', address, '--create', '--topic', 'orders')).error).toBeNull();
  await sleep(SESSION_MS + 200);
  const responses = await Promise.all([1, 2, 3].map(() => client.send(ListGroups, {})));
  expect(responses.map(({ errorCode }) => errorCode)).toEqual([0, 0, 0]);
  expect(await stop(children.at(-1)!)).toBe(0);
  await expect.poll(() => client.isClosed).toBe(true);
});

test('mqlab proxy fails without --bootstrap-server, with an invalid port, or without credentials for a secured cluster', async () => {
  expect((await runHere('proxy')).error?.message).toContain('--bootstrap-server is required');
  expect((await runHere('proxy', '--bootstrap-server', bootstrap, '--port', '70000')).error?.message).toContain(
    '--port',
  );
  expect((await runHere('proxy', '--bootstrap-server', bootstrap)).error?.message).toContain('security.protocol');
});
