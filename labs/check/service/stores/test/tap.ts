/** A proxy without faults, which reports the requests to a store as those of the dependency `DB`. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { Decoder } from '../detect.ts';
import type { Wire } from '../wire.ts';

export async function tap(address: string, wire: Wire): Promise<Disposable & { readonly url: string }> {
  const { hostname: host, port } = new URL(address);
  const server = createServer({ noDelay: true }, (client) => {
    const decoder = new Decoder(undefined, wire.apis.get('DB'));
    const store = connect({ host, port: Number(port), noDelay: true });
    client.on('data', (chunk: Buffer) => decoder.fromClient(chunk)).on('error', () => store.destroy());
    store.on('error', () => client.destroy());
    store.on('data', (chunk: Buffer) => {
      for (const response of decoder.fromServer(chunk)) wire.noteResponse('DB', decoder, response);
    });
    client.pipe(store).pipe(client);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = address.replace(`:${port}`, `:${(server.address() as AddressInfo).port}`);
  return { url, [Symbol.dispose]: () => void server.close() };
}
