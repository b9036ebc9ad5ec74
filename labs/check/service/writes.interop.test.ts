import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'vitest';
import { checkService } from './check-service.ts';
import type { ServiceCheck } from './options.ts';
import { directoryFor } from './test/checks.ts';

function check(context: TestContext, behavior: string, more: Partial<ServiceCheck> = { env: { URL: '{http}' } }) {
  const command = [process.execPath, join(import.meta.dirname, 'test/ledger.ts'), behavior];
  const message = '{"id":"{id}","amount":5}';
  return checkService({
    command,
    cwd: directoryFor(context),
    topic: 'orders',
    sqlite: 'shop.db',
    message,
    faults: ['duplicate'],
    ...more,
  });
}

test.concurrent('--expect applies to the requests without an id that a real HTTP dependency gets', async (context) => {
  const api = createServer((request, response) => request.resume().on('end', () => response.end()));
  await once(api.listen(0, '127.0.0.1'), 'listening');
  context.onTestFinished(() => void api.close());
  const dependencies = { URL: `http://127.0.0.1:${(api.address() as AddressInfo).port}` };
  const { violations } = await check(context, 'charge-without-id', { dependencies, expect: 'exactly-once' });
  context.expect(violations).toMatchObject([{ kind: 'duplicated', effect: 'URL POST /charges' }]);
});

test.concurrent('a route that is written only after a redelivery fails, unless --ignore accepts it', async (context) => {
  context.expect(await check(context, 'refund-on-repeat')).toMatchObject({
    verdict: 'fail',
    violations: [{ effect: 'POST /refunds', control: { reproduced: 0 } }],
  });
  const accepted = await check(context, 'refund-on-repeat', { env: { URL: '{http}' }, ignore: ['POST /refunds'] });
  context.expect(accepted).toMatchObject({ verdict: 'pass', unjudged: [{ status: 'set-aside' }] });
});

test.concurrent('an upsert whose keys recur only after learning passes, and its sum is still judged', async (context) => {
  context.expect(await check(context, 'recurring-accounts', { stuckTimeout: 8 })).toMatchObject({
    verdict: 'pass',
    effects: [{ name: 'orders' }, { name: 'accounts.balance' }],
    unjudged: [{ name: 'accounts', status: 'set-aside' }],
  });
});

test.concurrent('a loss that only a sum shows is found under the very first fault', async (context) => {
  const { violations } = await check(context, 'swallow', {
    env: { URL: '{http}' },
    faults: ['dependency-error'],
    stuckTimeout: 8,
  });
  context
    .expect(violations)
    .toMatchObject([{ kind: 'lost', effect: 'accounts.balance', fault: 'dependency-error@downstream#1' }]);
});
