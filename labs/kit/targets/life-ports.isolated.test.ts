import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { afterAll, expect, test } from 'vitest';
import { Life, portsOf } from './life-ports.ts';

const directory = mkdtempSync(join(tmpdir(), 'mqlab-life-'));
afterAll(() => rmSync(directory, { recursive: true }));

const system = realPorts();
const settle = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, 60));

test('timers, file writes and sockets work normally through the wrapped I/O of a live process incarnation', async () => {
  const life = new Life();
  const { clock, files, network } = portsOf(life, system);
  const seen: string[] = [];
  clock.setTimer(1, () => seen.push('timer'));
  clock.setTimer(1, () => seen.push('cancelled')).cancel();
  clock.defer(() => seen.push('defer'));
  const file = files.open(join(directory, 'a'), 'create');
  file.append([Buffer.from('a')]);
  await file.flush();
  const listener = await network.listen({ host: '127.0.0.1', port: 0 }, (accepted) => {
    accepted.start({ onData: (chunk) => seen.push(`server ${chunk}`), onClose: () => seen.push('server closed') });
    accepted.send([Buffer.from('hello')]);
  });
  const connection = await network.connect(listener.address, 1000);
  connection.start({
    onData: (chunk) => {
      seen.push(`client ${chunk}`);
      connection.send([Buffer.from('bye')]);
      connection.end();
    },
    onClose: () => seen.push('client closed'),
  });
  await expect.poll(() => seen.length).toBe(6);
  expect(seen.toSorted()).toEqual(['client closed', 'client hello', 'defer', 'server bye', 'server closed', 'timer']);
  life.end();
});

test('when a process incarnation ends, none of its pending callbacks run, and its sockets, files and locks are released', async () => {
  const life = new Life();
  const { clock, files, network } = portsOf(life, system);
  const seen: string[] = [];
  clock.setTimer(1, () => seen.push('timer'));
  clock.defer(() => seen.push('defer'));
  const path = join(directory, 'b');
  const file = files.open(path, 'create');
  file.append([Buffer.from('b')]);
  expect(files.lock(join(directory, '.lock'))).not.toBe(null);
  const listener = await network.listen({ host: '127.0.0.1', port: 0 }, (accepted) => {
    accepted.start({ onData: () => seen.push('server data'), onClose: () => seen.push('server closed') });
  });
  const peer = await system.network.connect(listener.address, 1000);
  const peerClosed = new Promise<void>((resolve) => peer.start({ onData: () => {}, onClose: () => resolve() }));
  const recordEvent = (what: string) => (): void => void seen.push(what);
  file.flush().then(recordEvent('flush'), recordEvent('flush failed'));
  files.flushDirectory(directory).then(recordEvent('folder'), recordEvent('folder failed'));
  network.connect(listener.address, 1000).then(recordEvent('connected'), recordEvent('not connected'));
  network.listen({ host: '127.0.0.1', port: 0 }, () => {}).then(recordEvent('listening'), recordEvent('not listening'));
  peer.send([Buffer.from('late')]);

  life.end();
  await peerClosed;
  await settle();
  expect(seen).toEqual([]);
  await expect(system.network.connect(listener.address, 1000)).rejects.toThrow('ECONNREFUSED');
  expect(() => file.append([Buffer.from('x')])).toThrow('EBADF');
  const lock = system.files.lock(join(directory, '.lock'));
  expect(lock).not.toBe(null);
  lock!.release();
  clock.setTimer(0, () => seen.push('timer after'));
  clock.defer(() => seen.push('defer after'));
  await settle();
  expect(seen).toEqual([]);
  expect(system.files.open(path, 'read').size).toBe(1);
});
