import { expect, test } from 'vitest';
import { settingsOf } from '../setup/settings.ts';
import { Entities } from './entities.ts';
import { Messages } from './messages.ts';

test.for([
  ['wallets/c-42', true],
  ['accounts/7', true],
  ['stock/item-9', true],
  ['wallets/c-421', false],
  ['events/1', false],
  ['events/doc-7', false],
] as const)('the document %s is named after an entity of the message: %s', async ([name, expected]) => {
  const message = '{"id":"{id}","customer":"c-42","account":7,"productId":9,"amount":1}';
  const messages = await Messages.open(settingsOf({ command: 'x', topic: 'orders', message }));
  expect(new Entities().add([messages.next(0)]).occurIn(name)).toBe(expected);
});
