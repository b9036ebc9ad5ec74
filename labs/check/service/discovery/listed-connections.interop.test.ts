/** What a check does on macOS, with the lsof and ps of this machine. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { findProgram } from '@mqlab/bench/common/programs/start.ts';
import { expect, onTestFinished, test } from 'vitest';
import { ListedConnections, Listings } from './listed-connections.ts';

test("the listings show the outgoing connections of a process's descendants, and no others", async ({ skip }) => {
  if (process.platform !== 'win32' && findProgram('lsof') === undefined) skip('lsof is not installed');
  const servers = [createServer(), createServer()].map((server) => server.listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const [used, unused] = servers.map((server) => (server.address() as AddressInfo).port);
  const service = `net.connect(${used}, '127.0.0.1');
    net.createServer().listen(0, '127.0.0.1', function () {
      net.connect(this.address().port, '127.0.0.1', () => console.log(String(this.address().port)));
    });
    process.stdin.resume().on('end', process.exit);`;
  const script = `child_process.spawn(process.execPath, ['-e', process.argv[1]], { stdio: 'inherit' })`;
  const wrapper = spawn(process.execPath, ['-e', script, service]);
  const port = Number(String(await once(wrapper.stdout, 'data')));
  const own = [port, unused!].map((each) => connect(each, '127.0.0.1').on('error', () => {}));
  onTestFinished(() => {
    wrapper.stdin.end();
    for (const socket of own) socket.destroy();
    for (const server of servers) server.close();
  });
  await Promise.all(own.map((socket) => once(socket, 'connect')));

  const connections = new ListedConnections(wrapper.pid!, new Listings());
  await expect.poll(() => connections.look() ?? [...connections.remotes]).toEqual([`127.0.0.1:${used}`]);
  expect(connections.catchUp()).toBe(true);
  expect([[...connections.listening], connections.bypassing(new Set([used!]))]).toEqual([[port], []]);
});

test('a system whose tools show nothing is reported', () => {
  const empty = { list: async () => [], listSync: () => [] };
  expect(new ListedConnections(1, new Listings({ sockets: empty, processes: empty })).catchUp()).toBe(false);
});
