import { describe, expect, test } from 'vitest';
import { consuming } from '../parts.ts';
import { simulate } from '../simulate.ts';

const FAULTS = { faults: ['duplicate', 'dependency-error'] };
const numberOf = (id: string) => Number(id.slice(-3));

describe.for([
  ['domestic or foreign', 'pass', (id: string) => (numberOf(id) % 2 === 0 ? 'domestic' : 'foreign')],
  ['orders_{n}', 'pass', (id: string) => `orders_${numberOf(id) % 32}`],
  // With every second message declined, no control can show that an error does not decline one.
  ['approved or declined', 'inconclusive', (id: string) => (numberOf(id) % 2 === 0 ? 'approved' : 'declined')],
] as const)('a service that writes each message to one of the tables %s', ([name, verdict, tableOf]) => {
  test(`gets the verdict ${verdict} if the write is idempotent`, async () => {
    const result = await simulate(
      consuming(({ db }, order) => db.claim(tableOf(order.id), order)),
      FAULTS,
    );
    expect(result).toMatchObject({ verdict, effects: [{ name }], unjudged: [{ name: `${name} (columns)` }] });
  });

  test('fails if it is not', async () => {
    const result = await simulate(
      consuming(({ db }, { id }) => db.insert(tableOf(id), { order_id: id })),
      FAULTS,
    );
    expect(result.violations).toMatchObject([{ kind: 'duplicated' }]);
  });

  test('fails if it ignores an error', async () => {
    const result = await simulate(
      consuming(({ db }, order) => db.claim(tableOf(order.id), order).catch(() => {})),
      FAULTS,
    );
    expect(result.violations).toMatchObject([{ kind: 'lost' }]);
  });
});

test('a table of failures is no alternative to the work', async () => {
  const script = consuming(({ db }, order) =>
    db.claim(numberOf(order.id) % 3 === 0 ? 'failed_orders' : 'orders', order),
  );
  expect((await simulate(script, FAULTS)).verdict).not.toBe('pass');
});
