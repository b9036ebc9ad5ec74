import fc from 'fast-check';
import { expect, test } from 'vitest';
import { suggestTemplates } from '../codecs/suggest.ts';
import type { ServiceCheck } from '../options.ts';
import { extractSecrets } from './extract.ts';
import { secretTextsOf } from './in-message.ts';
import { Masker } from './masker.ts';
import { resolveSecrets } from './resolve.ts';
import { maskerOf } from './sources.ts';

const UUID = '7c9e6679-7425-40de-944b-e07fc1f90ae7';
const TOKEN = 'zQ8xK2mW9pL4vB7nR3tYc5HdJ1fGs6Ue0AoXi';
const captured = new Masker();
const json = JSON.stringify;

/** Also checks that the variables restore the same bytes. */
function save(given: ServiceCheck) {
  const { options, variables } = extractSecrets(given, {}, { outsideValues: [], captured });
  const env = Object.fromEntries(variables.map(({ name, value }) => [name, value]));
  expect(resolveSecrets(options, env)).toMatchObject(given);
  return { options, values: Object.values(env) };
}

test.for([
  '{"id":{id},"header":{"X-Api-Key":["«one»","«two»"],"Accept":["text/plain"]}}',
  '{"credentials":{"type":"basic","db":{"a":"«one»"},"valid":true,"expires_in":3600}}',
  '[{"Value":"«one»","Name":"DB_PASSWORD"},{"Value":"eu","Name":"REGION"}]',
  '{"key":{"string":"api_key"},"value":{"string":"«one»"}}',
  '{"op":"replace","path":"/password","value":"«one»"}',
  '[["Authorization","Bearer «one»"],["Accept","json"]]',
  '["Host","shop","Cookie","«a=1; b=2»","--password","«one»"]',
  '{"columnnames":["id","password","city"],"columnvalues":[7,"«one»","Bonn"]}',
  '{"after":{"password_hash":"«one»","secret_answer":"«two»","pin":«4821»,"secret":{"data":[«1, 22, 3»]}}}',
  String.raw`{"pass\u0077ord":"«a\"b\\c»","url":"amqp:\/\/ann:«p\u0021w»@mq\/"}`,
  `{"tokens":{"«${TOKEN}»":true}}`,
  '{"password":"«open-sesame-now»","text":"Use «open-sesame-now»."}',
  'id={id}&user%5Bpassword%5D=«a%26b»&token_type=bearer',
  '{"url":"https://shop.test/a?next=%2Fb%3Ftoken%3D«one»&page=2"}',
  '<a><w:Password Type="text">«a&amp;b»</w:Password><tokens><i><![CDATA[«<one>»]]></i></tokens><n>7</n></a>',
  '<a><h value="«one»" name="Cookie"/><h name="token">«two»</h><h><name>pwd</name><value>«six»</value></h><h>x</h></a>',
  'Id: {id}\r\nX-Api-Key: «one two»\r\nsecrets:\r\n  - «six»\r\nCity: Bonn',
  '--b\r\nContent-Disposition: form-data; name="password"\r\n\r\n«one»\r\n--b--',
  `{"kwargsrepr":"{'n': 7, 'auth': ('«ann»', '«one»')}"}`,
  `[[7,"«eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJhIn0.c2ln»","«${TOKEN}»","Basic «YW5uOnNlc2FtZQ==»"],{}]`,
  String.raw`["«-----BEGIN PRIVATE KEY-----\nMIIE\n-----END PRIVATE KEY-----»\n"]`,
  `{"data":"«${btoa('{"password":"one"}')}»"}`,
  '{"link":"https://shop.test/reset/«9f86d081884c7d659a2f»"}',
  String.raw`\0202\0245token\0247«hunter2»\0242id\0331\0044{id}`,
  `{"token_count":7,"max_tokens":4096,"tokens":{"input":1200},"author":"ann","idempotency_key":"${TOKEN}"}`,
  `{"key":"${UUID}","commit":"279484c09fbe69ededfced8c1bb6e6d24616b468","data":"${btoa('{"total":12,"city":"Bonn"}')}"}`,
  '{"authorization":{"id":"A-17","amount":1250,"currency":"EUR"},"password":null,"changed":["password","email","city"]}',
  '{"type":"reset_password","data":{"city":"Bonn"},"fields":[{"type":"string","optional":true,"field":"password"}]}',
])('exactly the marked values become references in %s', (marked) => {
  const { options } = save({ message: marked.replace(/[«»]/g, '') });
  expect(String(options.message).replace(/\$\{\w+\}/g, '…')).toBe(marked.replace(/«.*?»/g, '…'));
});

test('the key, the headers and the AMQP properties are searched too', () => {
  const { values } = save({
    key: '{"token":["one"]}',
    headers: { context: '[["cookie","two"]]', 'Idempotency-Key': UUID, 'token-count': '7' },
    properties: '{"message_id":"{id}","headers":{"x-pin":4821}}',
  });
  expect(values).toEqual(['one', 'two', '4821']);
});

test('a secret is neither saved nor quoted, in any nesting of layouts and encodings', () => {
  const layout = fc.constantFrom<(name: string, value: string) => unknown>(
    (name, value) => ({ [name]: [{ a: value }] }),
    (name, value) => ({ value: [value], name }),
    (name, value) => [[name, { string: value }]],
  );
  const layer = fc.constantFrom<(text: string) => string>(
    (body) => json({ body }),
    (text) => `n=1&body=${encodeURIComponent(text)}`,
    (text) => `<body>${text.replaceAll('&', '&amp;').replaceAll('<', '&lt;')}</body>`,
  );
  const name = fc.constantFrom('password', 'X-API-KEY', 'refreshTokens', 'client_secret');
  const property = fc.property(
    layout,
    fc.array(layer, { maxLength: 3 }),
    name,
    fc.string(),
    (put, layers, key, text) => {
      const secret = `Xq7${text}Zk9`;
      const message = layers.reduce((inner, wrap) => wrap(inner), json(put(key, secret)));
      expect(save({ message }).options.message).not.toMatch(/Xq7|Zk9/);
      expect(maskerOf({ message }, {}).text(`${message} has ${secret}`)).not.toMatch(/Xq7|Zk9/);
    },
  );
  fc.assert(property, { seed: 1, numRuns: 60 });
});

test('a variable with quotes or line breaks leaves the message valid JSON', () => {
  const messageWith = (password: string) => json({ password, body: json({ password }) });
  const { options } = save({ message: messageWith('one') });
  expect(resolveSecrets(options, { MESSAGE_SECRET: 'a"b\n' }).message).toBe(messageWith('a"b\n'));
});

test("a sampled record's secret is not in the id format, the key or a note", () => {
  const record = { key: Buffer.from(TOKEN), value: Buffer.from(json({ api_key: TOKEN })), headers: [] };
  expect(json(suggestTemplates('orders', [record], secretTextsOf))).not.toContain(TOKEN.slice(0, 8));
});
