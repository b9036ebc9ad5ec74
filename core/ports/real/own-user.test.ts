import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { forOwnUser, ownSocketsIn } from './own-user.ts';

const client = { host: '127.0.0.1', port: 0xc001 };
const server = { host: '127.0.0.1', port: 0x2384 };
const row = (local: string, remote: string, uid: number, inode = 77): string =>
  `   3: ${local} ${remote} 01 00000000:00000000 00:00000000 00000000  ${uid}        0 ${inode} 1 0000 20 4 30 10 -1\n`;
const [CLIENT, SERVER, MAPPED] = ['0100007F:C001', '0100007F:2384', '0000000000000000FFFF0000'];

test.each([
  ['an IPv4 socket of the user', row(CLIENT, SERVER, 0), true],
  ['a dual-stack socket of the user, as Java opens it', row(MAPPED + CLIENT, MAPPED + SERVER, 0), true],
  ["another user's socket, beside the server's own end", row(CLIENT, SERVER, 1000) + row(SERVER, CLIENT, 0), false],
  ['a closed socket, which is listed under root', row(CLIENT, SERVER, 0, 0), false],
  ['the same port on another loopback address', row('0200007F:C001', SERVER, 0), false],
  ['an unreadable table', '', false],
])('the owner lookup judges %s', (_, table, isOwn) => {
  expect(ownSocketsIn(table, 0)(client, server)).toBe(isOwn);
});

test('200 simultaneous connections of the same user are admitted, and lose no data', async () => {
  const echo = createServer(forOwnUser((socket) => void socket.pipe(socket)));
  onTestFinished(() => void echo.close());
  await once(echo.listen(0, '127.0.0.1'), 'listening');
  const texts = Array.from({ length: 200 }, (_, at) => `client ${at}`);
  const echoed = texts.map(async (text) => {
    const socket = connect((echo.address() as AddressInfo).port, '127.0.0.1');
    socket.write(text);
    const [data] = await once(socket, 'data');
    socket.end();
    return String(data);
  });
  expect(await Promise.all(echoed)).toEqual(texts);
});
