import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { proxied } from '../../rig/test/proxied.ts';

const SSL_REQUEST = Buffer.from('0000000804d2162f', 'hex');
const STARTUP = Buffer.from('\0\0\0\x12\0\x03\0\0user\0app\0\0');

test.for([
  ['the request for a password, like pg_isready', false, 'R', '\0\0\0\nSCRAM-SHA-256\0\0'],
  ['a rejection by pg_hba.conf', true, 'E', 'C28000\0RClientAuthentication\0\0'],
  ['an unknown database', false, 'E', 'C3D000\0RInitPostgres\0\0'],
] as const)('if a client leaves after %s, TLS passes through from then on: %s', async ([, isEncrypted, type, body]) => {
  const response = `${type}\0\0\0${String.fromCharCode(4 + body.length)}${body}`;
  const server = createServer((socket) => socket.on('data', () => socket.write(response)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const { proxy, conversation } = await proxied(`postgres://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const client = connect(proxy.port, '127.0.0.1');
  for (const request of [SSL_REQUEST, STARTUP]) {
    client.write(request);
    await once(client, 'data');
  }
  await once(client.end(), 'close');
  expect(conversation.traits.encryptedDependencies.has('DB')).toBe(isEncrypted);
});
