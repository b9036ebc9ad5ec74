/** Relays connections without reading them. */
import { addressOf } from '@mqlab/core/client/client-config.ts';
import { type Listener, type Network, type Socket, splice } from '../network.ts';

export interface Relay extends Listener {
  /** Closes the connections. New ones are accepted. */
  disconnect(): void;
}

/** Relays each connection to the address that `target` returns at that time, or resets it if there is none. */
export async function openRelay(network: Network, target: () => string | undefined, port = 0): Promise<Relay> {
  const sockets = new Set<Socket>();
  const onConnection = (client: Socket): void => {
    const address = target();
    if (address === undefined) client.on('error', () => {}).resetAndDestroy();
    else splice(client, network.connect(addressOf(address)), sockets);
  };
  const listener = await network.listen(onConnection, { port });
  const disconnect = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  const close = (): void => {
    listener.close();
    disconnect();
  };
  return { port: listener.port, disconnect, close };
}
