/** The loopback port behind which the namespace looks like an empty virtual host. It neither knows nor changes a login. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { addressText } from '@mqlab/core/ports/address.ts';
import type { Address } from '@mqlab/core/ports/network.ts';
import { type Command, CommandReader, PROTOCOL_HEADER } from '../frames.ts';
import { reasonOf } from '../refusal.ts';
import type { Translator } from './translator.ts';

export interface GatewayParts {
  readonly server: Address;
  newTranslator(): Translator;
  /** Gets the reason for which a connection was cut, as the rest of a sentence about the service. */
  onRefusal(reason: string): void;
}

export class Gateway {
  readonly #parts: GatewayParts;
  readonly #listener: Server;
  readonly #sockets = new Set<Socket>();

  private constructor(parts: GatewayParts) {
    this.#parts = parts;
    this.#listener = createServer({ noDelay: true }, (client) => this.#accept(client));
  }

  static async open(parts: GatewayParts): Promise<Gateway> {
    const gateway = new Gateway(parts);
    await once(gateway.#listener.listen(0, '127.0.0.1'), 'listening');
    return gateway;
  }

  get address(): Address {
    return { host: '127.0.0.1', port: (this.#listener.address() as AddressInfo).port };
  }

  close(): void {
    this.#listener.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #accept(client: Socket): void {
    const { host, port } = this.#parts.server;
    const server = connect({ host, port, noDelay: true, autoSelectFamily: true });
    const translator = this.#parts.newTranslator();
    // The service must not be blamed for an outage that mqlab has not injected.
    const onUnreachable = ({ code }: NodeJS.ErrnoException): void =>
      this.#parts.onRefusal(
        `cannot be checked further: RabbitMQ at ${addressText(this.#parts.server)} is no longer reachable (${code})`,
      );
    server.once('error', onUnreachable).once('connect', () => server.off('error', onUnreachable));
    // Whatever the client begins with, the server hears only of AMQP 0-9-1.
    server.write(PROTOCOL_HEADER);
    this.#relay(client, server, (command) => translator.toServer(command), PROTOCOL_HEADER.length);
    this.#relay(server, client, (command) => translator.toService(command), 0);
  }

  #relay(from: Socket, to: Socket, translate: (command: Command) => readonly Buffer[], headerBytes: number): void {
    const reader = new CommandReader();
    let skipped = 0;
    this.#sockets.add(from);
    from.on('data', (chunk: Buffer) => {
      const skip = Math.min(headerBytes - skipped, chunk.length);
      skipped += skip;
      try {
        const frames = [...reader.read(chunk.subarray(skip))].flatMap(translate);
        if (frames.length > 0 && to.writable && !to.write(Buffer.concat(frames))) from.pause();
      } catch (error) {
        this.#parts.onRefusal(reasonOf(error));
        from.destroy();
      }
    });
    to.on('drain', () => from.resume());
    from.on('error', () => {});
    from.on('close', () => {
      this.#sockets.delete(from);
      // What was forwarded still arrives.
      to.resume().end();
    });
  }
}
