/** The loopback port behind which the namespace looks like an empty virtual host. It neither knows nor changes a login. */

import { addressText } from '@mqlab/core/ports/address.ts';
import type { Address } from '@mqlab/core/ports/network.ts';
import { type Listener, NETWORK, type Socket } from '../../../network.ts';
import { type Command, CommandReader, PROTOCOL_HEADER } from '../frames.ts';
import { reasonOf } from '../refusal.ts';
import type { Translator } from './translator.ts';

interface GatewayParts {
  readonly server: Address;
  newTranslator(): Translator;
  /** Gets the reason for which a connection was cut, as the rest of a sentence about the service. */
  onRefusal(reason: string): void;
}

export async function openGateway({ server: target, newTranslator, onRefusal }: GatewayParts): Promise<Listener> {
  const sockets = new Set<Socket>();
  const relay = (
    from: Socket,
    to: Socket,
    translate: (command: Command) => readonly Buffer[],
    headerBytes: number,
  ): void => {
    const reader = new CommandReader();
    let skipped = 0;
    sockets.add(from);
    from.on('data', (chunk: Buffer) => {
      const skip = Math.min(headerBytes - skipped, chunk.length);
      // The proxies send the right header, so this is another program.
      if (!chunk.subarray(0, skip).equals(PROTOCOL_HEADER.subarray(skipped, skipped + skip)))
        return void from.destroy();
      skipped += skip;
      try {
        const frames = [...reader.read(chunk.subarray(skip))].flatMap(translate);
        if (frames.length > 0 && to.writable && !to.write(Buffer.concat(frames))) from.pause();
      } catch (error) {
        onRefusal(reasonOf(error));
        from.destroy();
      }
    });
    to.on('drain', () => from.resume());
    from.on('error', () => {});
    from.on('close', () => {
      sockets.delete(from);
      // What was forwarded still arrives.
      to.resume().end();
    });
  };
  const listener = await NETWORK.listen((client) => {
    const server = NETWORK.connect(target);
    const translator = newTranslator();
    // The service must not be blamed for an outage that mqlab has not injected.
    const onUnreachable = ({ code }: NodeJS.ErrnoException): void =>
      onRefusal(`cannot be checked further: RabbitMQ at ${addressText(target)} is no longer reachable (${code})`);
    server.once('error', onUnreachable).once('connect', () => server.off('error', onUnreachable));
    server.write(PROTOCOL_HEADER);
    relay(client, server, (command) => translator.toServer(command), PROTOCOL_HEADER.length);
    relay(server, client, (command) => translator.toService(command), 0);
  });
  const close = (): void => {
    listener.close();
    for (const socket of sockets) socket.destroy();
  };
  return { port: listener.port, close };
}
