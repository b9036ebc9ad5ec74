import fc from 'fast-check';
import { expect, test } from 'vitest';
import { checkOnRigs } from '../../../service/check-on-rigs.ts';
import { dataLines } from '../../../service/report/existing-data.ts';
import { Footprint } from '../../../service/rig/footprint.ts';
import { settingsOf } from '../../../service/setup/settings.ts';
import { cases, existingNames, optionsOf } from '../../../service/stores/existing/test/cases.ts';
import { NAMINGS } from '../../../service/stores/existing/test/namings.ts';
import { directoryFor } from '../../../service/test/checks.ts';
import type { ConsumerRecord } from '../kafka/consumer.ts';
import { charge, consuming, type Order, ordersIn } from '../parts.ts';
import type { Script, Service } from '../script.ts';
import { openSimulatedRig, optionsFor, simulate } from '../simulate.ts';
import { Database, type Row } from '../store/database.ts';
import { VirtualClock } from '../virtual-clock.ts';

const KILL = { faults: ['kill-after'] };

function databaseWith(tables: Record<string, Row[]>) {
  const database = new Database();
  for (const [name, rows] of Object.entries(tables))
    for (const row of rows) database.table(name).rows.set(row.id!, row);
  return { databaseOf: () => database, rowsOf: (name: string) => [...database.table(name).rows.values()] };
}

function sink(write: (service: Service, record: ConsumerRecord & Order) => Promise<unknown>): Script {
  return async (service) => {
    const consumer = service.consumer();
    for (;;) {
      const records = await consumer.poll();
      for (const record of records) for (const order of ordersIn(record)) await write(service, { ...record, ...order });
      if (records.length > 0) await consumer.commit();
    }
  };
}

const byOffset = sink(({ db }, record) => db.upsert('sink', { id: NAMINGS.offset(record), body: record.id }));
const credit = consuming(({ db }, order) =>
  db.transaction(async (tx) => (await tx.claim('inbox', order)) && tx.add('accounts', 'ann', 'balance', order.amount)),
);
const accounts = ['ann', 'bob'].map((id) => ({ id, balance: 100 }));

test('a sink that names its rows by id or by offset passes, and every earlier row is unchanged', (context) => {
  const directory = directoryFor(context);
  const faults = fc.constantFrom('kill-after', 'lost-response', 'add-partition');
  return fc.assert(
    fc.asyncProperty(cases, faults, fc.nat(), async (it, fault, seed) => {
      const store = databaseWith({ sink: existingNames(it).map((id) => ({ id, body: 'precious' })) });
      const script = sink(async (service, record) => {
        await service.db.upsert('sink', { id: NAMINGS[it.naming](record), body: String(record.id) });
        service.log(`stored ${record.id}`);
      });
      const options = optionsOf(it, directory, () => store.rowsOf('sink').map(({ body }) => String(body)));
      // With the same seed, the second check draws the numbers of the first, so only the census keeps them apart.
      const isRandom = 'format' in it.ids && /uuid|hex/.test(it.ids.format);
      for (const each of [seed, isRandom ? seed + 1 : seed]) {
        const before = store.rowsOf('sink');
        const result = await simulate(script, { ...options, faults: [fault] }, { ...store, seed: each });
        expect(store.rowsOf('sink').slice(0, before.length)).toEqual(before);
        expect(store.rowsOf('sink').length).toBeGreaterThan(before.length);
        expect(result).toMatchObject({ verdict: 'pass', existingData: { changes: [], unguarded: [] } });
      }
    }),
    { numRuns: 30, endOnFailure: true },
  );
});

test('offsets start at 0 on an empty store, and the result says nothing about existing data', async () => {
  const store = databaseWith({});
  expect(await simulate(byOffset, KILL, store)).not.toHaveProperty('existingData');
  expect(store.rowsOf('sink')[0]!.id).toBe('orders+0+0');
});

test('what an earlier start in the same check wrote to an empty store is not called existing data', async () => {
  const [store, clock] = [databaseWith({}), new VirtualClock()];
  const settings = { ...settingsOf(optionsFor(byOffset, KILL)), footprint: new Footprint() };
  const round = () =>
    checkOnRigs([settings], (its) => openSimulatedRig(its, byOffset, clock, store), { tokenFor: () => '' });
  expect(await clock.run(() => round().then(round), {})).not.toHaveProperty('existingData');
});

test('--first-offset 0 lets a sink replace rows, and the result counts them', async () => {
  const store = databaseWith({ sink: [0, 1].map((n) => ({ id: `orders+0+${n}`, body: 'precious' })) });
  expect(dataLines(await simulate(byOffset, { ...KILL, firstOffset: 0 }, store))).toEqual([
    'The check changed 2 existing rows of sink (DB): orders+0+0, orders+0+1. New values in body.',
  ]);
});

test('a story has the offsets that the service saw', async () => {
  const store = databaseWith({ accounts });
  const script = sink(({ db }, { id, offset }) => db.insert('sink', { body: id, offset }));
  const [violation] = (await simulate(script, KILL, store)).violations;
  const { offset } = store.rowsOf('sink').find(({ body }) => body === violation!.ids[0])!;
  expect(offset).toBeGreaterThan(1e9);
  expect(violation!.story.find(({ text }) => text.includes('fetched'))!.text).toContain(String(offset));
});

test.for(['found', 'listed'])(
  'a service that updates a balance passes with %s effects, which names it',
  async (how) => {
    const store = databaseWith({ accounts });
    const effects = how === 'listed' ? () => store.rowsOf('inbox').map(({ id }) => String(id)) : undefined;
    const result = await simulate(credit, { ...KILL, effects }, store);
    expect([result.verdict, ...dataLines(result)]).toEqual([
      'pass',
      'The check changed 1 existing row of accounts (DB): ann. New values in balance.',
    ]);
  },
);

test('a setup error says what the service has deleted', async () => {
  const script: Script = async ({ db }) => db.delete('accounts', 'bob');
  await expect(simulate(script, KILL, databaseWith({ accounts }))).rejects.toThrow(
    'Data: The check deleted 1 existing row of accounts (DB): bob.',
  );
});

test('the shared keys of --ordered are new to the store', async () => {
  const store = databaseWith({ latest: [{ id: 'customer-1', body: 'precious' }] });
  const script = sink(async (service, { id, amount, key }) => {
    await charge(service, { id, amount });
    await service.db.upsert('latest', { id: key!, body: id });
  });
  expect((await simulate(script, { ...KILL, ordered: true }, store)).verdict).toBe('pass');
  expect(store.rowsOf('latest').map(({ body }) => body === 'precious')).toEqual([true, false, false]);
});

test.for([57, 1_600_000_000, 9e9])('a service that skips records up to its stored offset %d passes', async (offset) => {
  const script = sink(({ db }, record) =>
    db.transaction(async (tx) => {
      const [row] = await tx.select('offsets', { where: { id: record.partition } });
      if (record.offset <= Number(row!.offset)) return;
      await tx.insert('charges', { order_id: record.id });
      await tx.update('offsets', record.partition, { offset: record.offset });
    }),
  );
  const store = databaseWith({ offsets: [0, 1].map((id) => ({ id, offset })) });
  for (const firstOffset of [undefined, 0])
    expect((await simulate(script, { ...KILL, firstOffset }, store)).verdict).toBe('pass');
});

test('a stored offset that is computed from its old value is set aside, although it jumps', async () => {
  const script = sink(({ db }, { id, partition, offset }) =>
    db.transaction(async (tx) => {
      const [row] = await tx.select('offsets', { where: { id: partition } });
      await tx.claim('charges', { id });
      await tx.add('offsets', partition, 'offset', offset - Number(row?.offset ?? 0));
    }),
  );
  expect((await simulate(script, { ...KILL, partitions: 4 }, databaseWith({ accounts }))).reason).toBeNull();
});

test('a service may drain its empty outbox before it connects to the broker, but gets no waiting task', async () => {
  const script: Script = async (service) => {
    for (const { id } of await service.db.select('jobs', { locks: true })) await service.db.delete('jobs', id!);
    await credit(service);
  };
  const store = databaseWith({ accounts });
  const jobs = store.databaseOf().table('jobs').rows;
  expect((await simulate(script, KILL, store)).verdict).toBe('pass');
  jobs.set(1, { id: 1 });
  await expect(simulate(script, KILL, store)).rejects.toThrow('asks DB for tasks');
  expect(jobs.size).toBe(1);
});
