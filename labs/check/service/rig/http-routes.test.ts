import { expect, test } from 'vitest';
import { HttpRoutes } from './http-routes.ts';
import type { Messages } from './messages.ts';

const messages = { generalize: String, in: () => [], entities: new Set(['ann']) } as unknown as Messages;

test('requests that differ only in an identifier share a route, and those with one idempotency key count once', async () => {
  const routes = new HttpRoutes(messages);
  for (const customer of ['17', 'ann', 'user-3', 'cus_f3e5a4e55d5efe', 'cus_NffrFeUfNVxHib', 'ann'])
    routes.add(`POST /v1/2010-04-01/oauth2/${customer}/charges`, '', customer);
  expect([...routes.sources.keys()]).toEqual(['POST /v1/2010-04-01/oauth2/*/charges']);
  expect(await [...routes.sources.values()][0]!.read()).toHaveLength(5);
});
