import { expect, test } from 'vitest';
import { headline } from '../../../service/report/wording.ts';
import { charge, consuming, type Handler } from '../parts.ts';
import { simulate } from '../simulate.ts';

const count: Handler = (service, { amount }) => service.db.add('totals', 'all', 'amount', amount);
const check = (handle: Handler) => simulate(consuming(handle), { ordered: true, faults: ['downtime'] });

test('a pass claims the order only of first effects', async () => {
  expect(headline(await check(charge))).toContain("exactly once, with each message's first effect in order, under");
});

test('it names the effects that show an order, if others do not', async () => {
  const result = await check((service, order) => charge(service, order).then(() => count(service, order, undefined)));
  expect(result.unordered).toEqual(['totals.amount']);
  expect(headline(result)).toContain('in order (in charges, charges.amount),');
});

test('it claims no order if the only effect is a sum, and says so', async () => {
  const result = await check(count);
  expect(headline(result)).toMatch(/exactly once under/);
  expect(result.gaps).toEqual([expect.stringContaining('The order was not judged')]);
});
