import { expect, test } from 'vitest';
import { parseAmqpUrl } from './address.ts';

test.each([
  ['', 'guest', 'guest'],
  ['app:secret@', 'app', 'secret'],
  ['app@', 'app', ''],
  [':secret@', 'guest', 'secret'],
  ['guest:secret@', 'guest', 'secret'],
])('amqp://%shost logs in as %s with the password "%s"', (login, username, password) => {
  expect(parseAmqpUrl(`amqp://${login}host`)).toMatchObject({ username, password });
});
