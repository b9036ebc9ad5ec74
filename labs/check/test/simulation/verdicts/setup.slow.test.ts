// A row that only the setup has written is not an effect of its message, although the service would complete it.
import { describe, expect, test } from 'vitest';
import type { ServiceCheck } from '../../../service/options.ts';
import { consuming } from '../parts.ts';
import { type Script, SEND, type Service } from '../script.ts';
import { simulate } from '../simulate.ts';
import type { Statements } from '../store/client.ts';
import { Database } from '../store/database.ts';

function check(script: Script, options: ServiceCheck) {
  const database = new Database();
  const create = async (_: unknown, [id]: readonly string[]) => {
    database.table('invoices').rows.set(id!, { id: id! });
    database.table('invoices').version++;
  };
  return simulate(script, { setup: 'create {id}', ...options }, { databaseOf: () => database, programs: { create } });
}

async function pay(sql: Statements, service: Service, id: string): Promise<void> {
  await sql.update('invoices', id, { paid_at: new Date(service.wall()).toISOString() });
  await sql.claim('outbox', { id });
}

const payAtomically = (service: Service, id: string) => service.db.transaction((sql) => pay(sql, service, id));

describe('a record of an aborted transaction', () => {
  test.for([
    ['passes if the consumer skips it', false, 'pass'],
    ['fails if the consumer processes it', true, 'fail'],
  ] as const)('%s', async ([, readsUncommitted, verdict]) => {
    const script = consuming((service, { id }) => payAtomically(service, id), { readsUncommitted });
    expect(await check(script, { faults: 'aborted' })).toMatchObject({ verdict, warnings: [] });
  });
});

describe('a request that the service has not acknowledged', () => {
  test.for([
    ['passes if it was rolled back', payAtomically, 'pass'],
    [
      'fails if it has only some of its effects',
      (service: Service, id: string) => pay(service.db, service, id),
      'fail',
    ],
  ] as const)('%s', async ([, handle, verdict]) => {
    const script: Script = (service) => {
      const producer = service.producer();
      const relay = async () => {
        for (const { id } of await service.db.select('outbox')) {
          await producer.send('payments', String(id));
          await service.db.delete('outbox', id!);
        }
      };
      void service.every(200, () => relay().catch(() => {}));
      return service.serve((id) => handle(service, id));
    };
    expect((await check(script, { send: SEND, faults: 'dependency-error' })).verdict).toBe(verdict);
  });
});
