import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, onTestFinished, test, vi } from 'vitest';
import { freePorts } from '../../local-cluster/free-ports.ts';
import { NodeProcess } from '../../local-cluster/node-process.ts';

const BROKER = [join(import.meta.dirname, '../mqlab.js'), 'broker'];
const WAIT = { timeout: 20_000, interval: 50 };

function accepts(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1', () => {
      socket.destroy();
      resolve(true);
    }).on('error', () => resolve(false));
  });
}

test('--temporary accepts --set listeners, ignores data on stdin, and exits when stdin closes', async () => {
  const [port] = await freePorts(1);
  const child = spawn(process.execPath, [...BROKER, '--temporary', '--set', `listeners=PLAINTEXT://127.0.0.1:${port}`]);
  onTestFinished(() => void child.kill('SIGKILL'));
  child.stdin.write('anything\n');
  expect(await once(createInterface({ input: child.stdout }), 'line')).toEqual([`ready 127.0.0.1:${port}`]);
  expect(await accepts(port!)).toBe(true);
  child.stdin.end();
  expect(await once(child, 'exit')).toEqual([0, null]);
});

test('--temporary with stdin at /dev/null runs until its parent exits', async () => {
  const script = `const { pid } = require('node:child_process').spawn(process.execPath,
    ${JSON.stringify([...BROKER, '--temporary'])}, { stdio: ['ignore', 'inherit', 'ignore'] }); console.log(pid)`;
  const parent = spawn(process.execPath, ['-e', script]);
  const lines: string[] = [];
  const output = createInterface({ input: parent.stdout }).on('line', (line) => lines.push(line));
  let hasExited = false;
  const exited = once(output, 'close').then(() => (hasExited = true));
  onTestFinished(() => {
    parent.kill('SIGKILL');
    if (!hasExited && lines.length > 0) process.kill(Number(lines[0]), 'SIGKILL');
  });
  await vi.waitFor(() => expect(lines[1]).toMatch(/^ready /), WAIT);
  expect(await accepts(Number(lines[1]!.split(':')[1]))).toBe(true);
  parent.kill('SIGKILL');
  await exited;
});

test('--temporary together with --set log.dirs exits with code 2 and names the flag to remove', () => {
  const { status, stderr } = spawnSync(process.execPath, [...BROKER, '--temporary', '--set', 'log.dirs=mine']);
  expect([status, String(stderr)]).toEqual([2, expect.stringContaining('remove --set log.dirs')]);
});

test('while a node waits for a quorum, its controller listener accepts connections and its client listener does not', async () => {
  const data = mkdtempSync(join(tmpdir(), 'mqlab-starting-'));
  const [first, second, ...controllers] = await freePorts(4);
  const nodes = [first, second].map(
    (port, at) =>
      new NodeProcess({
        'process.roles': 'broker,controller',
        'node.id': String(at + 1),
        'controller.quorum.voters': controllers.map((each, id) => `${id + 1}@127.0.0.1:${each}`).join(','),
        'controller.listener.names': 'CONTROLLER',
        listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllers[at]}`,
        'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
        'log.dirs': join(data, String(at)),
      }),
  );
  onTestFinished(async () => {
    await Promise.all(nodes.map((node) => node.kill()));
    rmSync(data, { recursive: true, force: true });
  });
  // One of two voters is not a majority, so the first node keeps starting.
  const starting = nodes[0]!.start();
  await vi.waitFor(async () => expect(await accepts(controllers[0]!)).toBe(true), WAIT);
  expect(await accepts(first!)).toBe(false);
  await Promise.all([starting, nodes[1]!.start()]);
  expect(await accepts(first!)).toBe(true);
});
