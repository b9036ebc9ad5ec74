import { expect, test } from 'vitest';
import { SHORT_WAITS } from '../pairs.ts';
import { charge, consuming, type Handler, type Order, retry, subscribing } from '../parts.ts';
import type { Script, Service } from '../script.ts';
import { simulate } from '../simulate.ts';
import { SqlError } from '../store/database.ts';

const CHECK = { ...SHORT_WAITS, faults: ['server-error', 'lasting-error'] };
const FAULT = 'lasting-error@DB#1/no-destination';
const LOSS = [{ kind: 'lost', causeId: 'missing-destination', fault: FAULT }];

const isPermanent = (error: unknown): boolean => error instanceof SqlError && error.code.startsWith('42');

/** Retries every other error without limit. */
function onPermanent(handle: (service: Service, order: Order) => unknown): Handler {
  return (service, order) =>
    retry(service, () =>
      charge(service, order).catch((error) => (isPermanent(error) ? handle(service, order) : Promise.reject(error))),
    );
}

const dropping = onPermanent(() => {});
const droppingLater: Handler = (service, order) =>
  retry(
    service,
    () => charge(service, order),
    (error, attempts) => isPermanent(error) && attempts >= 3,
  );
const droppingFirstWrite: Handler = (service, order) =>
  dropping(service, order, undefined).then(() => retry(service, () => service.db.claim('receipts', order)));

test.for<[string, Script, object?]>([
  ['at once', consuming(dropping)],
  ['from a queue', subscribing(dropping), { broker: 'rabbitmq' }],
  ['after three attempts', consuming(droppingLater)],
  ['at the first of two writes', consuming(droppingFirstWrite)],
])('a message is lost if a missing table makes the service drop it %s', async ([, script, options]) => {
  const { violations } = await simulate(script, { ...CHECK, ...options });
  expect(violations).toMatchObject(LOSS);
  const replayed = await simulate(script, { ...CHECK, ...options, replay: violations[0]!.replay });
  expect(replayed.violations).toMatchObject(LOSS);
});

test.for<[string, Handler]>([
  ['exits', charge],
  ['retries', (service, order) => retry(service, () => charge(service, order))],
  ['uses a dead-letter topic', onPermanent((s, order) => s.producer().send('orders-dlq', JSON.stringify(order)))],
  ['uses a table of dead letters', onPermanent((service, order) => service.db.claim('dead_letters', order))],
])('a service passes if it %s while its table is missing', async ([, handle]) => {
  const result = await simulate(consuming(handle), CHECK);
  expect(result).toMatchObject({ verdict: 'pass', warnings: [] });
  expect(result.runs).toContainEqual(expect.objectContaining({ fault: FAULT, outcome: 'pass' }));
});

test('the quick profile has no missing table', async () => {
  expect(await simulate(consuming(dropping), { ...CHECK, profile: 'quick' })).toMatchObject({ verdict: 'pass' });
});

test('a sum is right if the service processes its table of failures later', async () => {
  const apply = (service: Service, order: Order) =>
    service.db.transaction(async (tx) => {
      if (await tx.claim('charges', order)) await tx.add('accounts', 'shop', 'balance', order.amount);
    });
  const script: Script = (service) => {
    void service.every(7000, async () => {
      for (const row of await service.db.select('failures')) {
        await apply(service, { id: String(row.id), amount: Number(row.amount) });
        await service.db.delete('failures', row.id!);
      }
    });
    return consuming((_, order) => apply(service, order).catch(() => service.db.claim('failures', order)))(service);
  };
  const faults = ['lasting-error', 'duplicate', 'poison', 'hold-then-kill'];
  expect(await simulate(script, { ...CHECK, faults })).toMatchObject({ verdict: 'pass', violations: [] });
});
