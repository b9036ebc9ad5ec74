import { expect, test } from 'vitest';
import { settingsOf } from '../setup/settings.ts';
import { Accounts } from './accounts.ts';
import { HttpRoutes } from './http-routes.ts';
import { Messages } from './messages.ts';

const messages = { generalize: String, in: () => [], entities: new Set(['ann']) } as unknown as Messages;

test('requests that differ only in an identifier share a route, and those with one idempotency key count once', async () => {
  const routes = new HttpRoutes(messages);
  for (const customer of ['17', 'ann', 'user-3', 'cus_f3e5a4e55d5efe', 'cus_NffrFeUfNVxHib', 'ann'])
    routes.add(`POST /v1/2010-04-01/oauth2/${customer}/charges`, '', customer);
  expect([...routes.sources.keys()]).toEqual(['POST /v1/2010-04-01/oauth2/*/charges']);
  expect(await [...routes.sources.values()][0]!.read()).toHaveLength(5);
});

test('one idempotency key for different messages at one URL prevents a pass', async () => {
  const [own, accounts] = [await Messages.open(settingsOf({ command: 'x', topic: 'orders' })), new Accounts([])];
  const routes = new HttpRoutes(own, (route) => accounts.addSharedKey(route));
  const [first, second] = [own.next(0), own.next(0)];
  const post = (url: string, id: string) => routes.add(`API POST ${url}`, `POST ${url} ${id}`, 'customer-1');
  for (const id of [first.id, first.id]) post('/pay/1', id);
  post('/pay/2', second.id);
  expect(accounts.gap).toBeNull();
  post('/pay/1', own.next(0).id);
  expect(accounts.gap).toContain('API POST /pay/* (shared key)');
});
