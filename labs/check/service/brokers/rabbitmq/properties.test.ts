import { expect, test } from 'vitest';
import { Messages } from '../../rig/messages.ts';
import { settingsOf } from '../../setup/settings.ts';
import { propertiesOf } from './properties.ts';

const settingsWith = (properties: string) => settingsOf({ command: ['app'], broker: 'rabbitmq', properties });

test('--properties replaces the defaults, and a bad message is still recognized by its id', async () => {
  const settings = settingsWith('{"type":"{uuid}","app_id":"{uuid2}","headers":{"version":2,"message-id":"a"}}');
  const message = (await Messages.open(settings)).next(0);
  const record = message.records[0]!;
  const { type, appId, ...rest } = propertiesOf({ message, record }, settings);
  expect(rest).toEqual({ persistent: true, headers: { version: { '!': 'int', value: 2 }, 'message-id': 'a' } });
  expect(`${type} ${appId}`).toMatch(/^([\da-f-]{36}) (?!\1)[\da-f-]{36}$/);
  expect(propertiesOf({ message, record: { ...record, value: '' } }, settings).headers['mqlab-id']).toBe(message.id);
});

test.for([
  ['content_type=text/plain', /expected a JSON object/],
  ['{"expiration":"5"}', /expiration is not one of content_type/],
  ['{"priority":300}', /from 0 to 255/],
  ['{"type":5}', /must be a string/],
  ['{"headers":[]}', /must be an object/],
] as const)('--properties %s is rejected', ([properties, error]) => {
  expect(() => settingsWith(properties)).toThrow(error);
});
