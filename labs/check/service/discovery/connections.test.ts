import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { Connections } from './connections.ts';

test.runIf(process.platform === 'linux')(
  'bypassing() lists the outgoing TCP connections of a process’s descendants, except to allowed ports',
  async () => {
    const servers = [createServer(), createServer()].map((server) => server.listen(0, '127.0.0.1'));
    await Promise.all(servers.map((server) => once(server, 'listening')));
    const [allowed, other] = servers.map((server) => (server.address() as AddressInfo).port);
    const script = `const net = require('node:net');
    for (const port of [${allowed}, ${other}]) net.connect(port, '127.0.0.1');
    net.createServer().listen(0, '127.0.0.1', function () { console.log(this.address().port); });
    process.stdin.resume().on('end', process.exit);`;
    const shell = spawn('sh', ['-c', '"$0" -e "$1"; true', process.execPath, script]);
    const incoming = connect(Number.parseInt(String(await once(shell.stdout, 'data')), 10), '127.0.0.1').on(
      'error',
      () => {},
    );
    onTestFinished(() => {
      shell.stdin.end();
      for (const server of servers) server.close();
    });
    await once(incoming, 'connect');
    await expect.poll(() => new Connections(shell.pid!).bypassing(new Set([allowed!]))).toEqual([`127.0.0.1:${other}`]);
  },
);

test.runIf(process.platform === 'linux')('a complete look finds the connection of a new child process', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const script = `require('node:net').connect(${port}, '127.0.0.1'); process.stdin.resume().on('end', process.exit);`;
  const shell = spawn('sh', ['-c', 'read line; "$0" -e "$1"; true', process.execPath, script]);
  onTestFinished(() => {
    shell.stdin.end();
    server.close();
  });
  const connections = new Connections(shell.pid!);
  const remotes = (): string[] => {
    connections.look(true);
    return [...connections.remotes];
  };
  expect(remotes()).toEqual([]);
  shell.stdin.write('\n');
  await expect.poll(remotes).toEqual([`127.0.0.1:${port}`]);
});

test('bypassing() returns nothing for a process that does not exist', () => {
  expect(new Connections(2 ** 30).bypassing(new Set())).toEqual([]);
});

/** By inode: the local port, the remote port and the state. */
const SOCKETS = { listener: ['1388', '0000', '0A'], client: ['9C40', '1388', '01'], accepted: ['1388', '9C40', '01'] };

// Each row has the service's sockets, the kernel's table, and the service's sockets after the table was read.
test.for([
  ['a socket pair whose listener was never seen', 'client accepted', 'client accepted', 'client accepted', 0],
  [
    'a socket pair that is accepted during the look',
    'listener client',
    'listener client accepted',
    'client accepted',
    0,
  ],
  ['a socket pair whose listener closes during the look', 'listener client', 'client accepted', 'client accepted', 0],
  ['a socket pair that closes after the table is read', 'client', 'client accepted', '', 0],
  ['a socket pair that closes while the table is read', 'client', 'client', '', 0],
  ['a connection to a new child process', 'client', 'listener client', 'client listener', 0],
  ['an incoming connection whose listener has closed', 'accepted', 'client accepted', 'accepted', 0],
  ['a brief connection to another server', 'client', 'listener client accepted', '', 1],
  ['a connection to a forwarded port', 'client', 'client', 'client', 1],
] as const)('only a connection that leaves the service is a bypass: %s', ([, before, table, after, count]) => {
  const rows = Object.entries(SOCKETS)
    .filter(([inode]) => table.includes(inode))
    .map(([inode, [local, remote, state]]) => `0: 0100007F:${local} 0100007F:${remote} ${state} 0 0 0 0 0 ${inode}`);
  let open: string = before;
  const connections = new Connections(1, {
    familyOf: () => [1],
    socketsOf: () => open.match(/\w+/g) ?? [],
    text(path) {
      open = after;
      return path.endsWith('tcp') ? rows.join('\n') : '';
    },
  });
  expect(connections.bypassing(new Set())).toHaveLength(count);
});
