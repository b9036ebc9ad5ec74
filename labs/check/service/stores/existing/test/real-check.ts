/** Runs a generated case with a real process, broker and store. */
import { fileURLToPath } from 'node:url';
import { checkService } from '../../../check-service.ts';
import type { ServiceCheck } from '../../../options.ts';
import type { StoreKind } from '../../test/generated/cases.ts';
import { type Case, existingNames, optionsOf } from './cases.ts';
import { CLIENTS } from './clients.ts';

const SINK = fileURLToPath(new URL('./sink.ts', import.meta.url));

export async function checkFilledStore(it: Case, store: StoreKind, address: string, cwd: string) {
  const client = await CLIENTS[store](address);
  try {
    await client.create?.();
    for (const name of existingNames(it)) await client.put(name, 'precious');
    const before = await client.entries();
    const [given, options] = connectionOf(it, store, address);
    const result = await checkService({
      ...optionsOf(it, cwd, async () => (await client.entries()).map(([, value]) => value!)),
      ...options,
      command: [process.execPath, SINK, store, it.naming, given],
      cwd,
      topic: 'orders',
      faults: 'retriable-error',
    });
    return { result, before, after: await client.entries() };
  } finally {
    await client.close?.();
  }
}

/** The address that the service gets, and the options that name the store. */
function connectionOf({ isHostAndPort }: Case, store: StoreKind, address: string): [string, ServiceCheck] {
  if (store === 'sqlite') return [address, { sqlite: address }];
  if (!isHostAndPort) return ['{DB}', { dependencies: { DB: address } }];
  const { host, username, password, pathname } = new URL(address);
  const env = { DB_USER: username, DB_PASSWORD: password, DB_NAME: pathname.slice(1) };
  return [address.replace(host, '{DB}'), { dependencies: { DB: host }, env }];
}
