import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import type { TestContext } from 'vitest';

/** Stands for one of the user's real servers, on loopback. It keeps each connection open. */
export async function mockServer({ onTestFinished }: TestContext) {
  const seen = { connections: 0, bytes: 0 };
  const server = createServer((socket) => {
    seen.connections++;
    socket.on('error', () => {}).on('data', ({ length }) => (seen.bytes += length));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return { seen, server, port, address: `127.0.0.1:${port}` };
}
