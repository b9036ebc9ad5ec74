/**
 * A loopback port whose connections reach Redis as one ACL user, in one database.
 *
 * A password in the service's URL would not do: a client that ignores it becomes the default user, who may do anything.
 *
 * Invariant: no command is forwarded before the authentication has succeeded, and none that changes the user.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { forOwnUser } from '@mqlab/core/ports/real/own-user.ts';
import { protocol } from '../../../check/service/stores/redis/decoder.ts';

interface Account {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string;
  readonly database: string;
}

const ACCEPTED = '+OK\r\n+OK\r\n';
const COMMAND_BYTES_MAX = 1024 * 1024;

export async function openGateway(account: Account): Promise<{ readonly port: number; close(): void }> {
  const sockets = new Set<Socket>();
  const accept = forOwnUser((client) => {
    const server = connect({ host: account.host, port: account.port, noDelay: true });
    for (const socket of [client, server])
      sockets.add(socket.on('error', () => {}).on('close', () => sockets.delete(socket)));
    client.on('close', () => server.destroy());
    server.on('close', () => client.destroySoon());
    const select = encoded('SELECT', account.database);
    server.write(encoded('AUTH', account.user, account.password) + select);
    let replies = '';
    server.on('data', function onReply(chunk: Buffer) {
      replies += chunk;
      if (!ACCEPTED.startsWith(replies)) server.destroy();
      else if (replies === ACCEPTED) forward(client, server.off('data', onReply), select);
    });
  });
  const listener = createServer({ allowHalfOpen: true, noDelay: true }, accept);
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  return {
    port: (listener.address() as AddressInfo).port,
    close() {
      listener.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

function forward(client: Socket, server: Socket, select: string): void {
  let pending = Buffer.alloc(0);
  // A session would keep each request until it has read the response.
  const next = () => (pending.length === 0 ? null : protocol.open().readRequest(pending));
  server.on('drain', () => client.resume()).pipe(client);
  client.on('end', () => server.end());
  client.on('data', (chunk: Buffer) => {
    pending = Buffer.concat([pending, chunk]);
    try {
      for (let request = next(); request !== null; request = next()) {
        const { shape, bytes } = request;
        pending = pending.subarray(bytes.length);
        // No ACL can deny these. An unknown command gets an error, and keeps the order of the replies.
        const changesUser = /^(AUTH|RESET)$/.test(shape) || (shape === 'HELLO' && /\nAUTH/i.test(String(bytes)));
        const command = changesUser ? encoded('MQLAB-NEEDS-NO-PASSWORD') : shape === 'SELECT' ? select : bytes;
        if (!server.write(command)) client.pause();
      }
      if (pending.length > COMMAND_BYTES_MAX) client.destroy();
    } catch {
      client.destroy();
    }
  });
}

function encoded(...words: readonly string[]): string {
  return `*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join('')}`;
}
