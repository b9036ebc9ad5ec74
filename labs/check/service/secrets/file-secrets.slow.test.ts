import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { ServiceCheck } from '../options.ts';
import { directoryWith } from '../test/checks.ts';
import { Masker } from './masker.ts';
import { maskerOf } from './sources.ts';

const TOKEN = 'Zk81qLmX0vB7tRw3Yp5NcD2h';
const LINE = `rejected marmalade and ${TOKEN}`;
const MASKED = 'rejected *** and ***';

test.for([
  ['app.json', `{"db":{"password":"marmalade"},"partners":["${TOKEN}"]}`],
  ['app.json', `// Local\n{"dbPass": "marmalade", "partner": "${TOKEN}",}`],
  ['app.yaml', `env:\n  - name: DB_PASSWORD\n    value: marmalade\npartner: >-\n  ${TOKEN}\n`],
  ['app.toml', `[db]\nlogin = { user = "app", password = 'marmalade' }\npartners = [\n  "${TOKEN}",\n]`],
  ['app.ini', `[db]\npassword  =  marmalade ; local\npartner: ${TOKEN}`],
  ['app.properties', `db.password marma\\\n  lade\nhook=https://hooks.invalid/${TOKEN}`],
  ['app.conf', `url = "postgres://app:marmalade@localhost/shop"\npartner ${TOKEN};`],
  ['app.xml', `<app><add key="password" value="marmalade"/><partner>${TOKEN}</partner></app>`],
  ['apprc', `export DB_PASSWORD='marmalade'\nPARTNER=${TOKEN}`],
] as const)('the secrets of --config %s are masked, however it is saved', ([name, text], context) => {
  const cwd = directoryWith(context, {});
  const windows = `\ufeff${text.replaceAll('\n', '\r\n')}`;
  for (const saved of [text, windows, Buffer.from(windows, 'utf16le')]) {
    writeFileSync(join(cwd, name), saved);
    expect(maskerOf({ cwd, command: ['app', '--config', name] }, {}).text(LINE)).toBe(MASKED);
    expect(maskerOf({ cwd, template: [name] }, {}).text(LINE)).toBe(MASKED);
  }
});

test.for<ServiceCheck>([
  { env: { DB_PASSWORD_FILE: 'run/a', PARTNER_FILE: 'run/b' } },
  { env: { API_KEYS_FILE: 'run/both' } },
  { env: { APP_CONFIG: 'export.json' } },
  { env: { APP_CONFIG: 'run/app.yaml' } },
  { command: 'CONFIG=export.json app' },
  { command: 'app --password-file run/a --token-file=run/b' },
  { command: 'app --env-file files.env' },
  { command: 'app run/app.yaml' },
  { send: 'send --config export.json' },
  { definitions: 'export.json' },
])('the secrets in the files behind %j are masked', (options, context) => {
  const cwd = directoryWith(context, {
    'run/a': 'marmalade\r\n',
    'run/b': `${TOKEN}\n`,
    'run/both': `marmalade\n${TOKEN}\n`,
    'run/app.yaml': 'passwordFile: a\ntoken_path: run/b',
    'files.env': 'DB_PASSWORD_FILE=run/a\nAPI_KEY_FILE=run/b',
    'export.json': JSON.stringify({ users: [{ password_hash: TOKEN }], uri: 'amqp://app:marmalade@mq.invalid' }),
  });
  expect(maskerOf({ cwd, ...options }, {}).text(LINE)).toBe(MASKED);
});

test('the names, statements and sentences of a config file, and the lines of a log, stay readable', (context) => {
  const settings = {
    description: 'the service lost a message',
    title: '订单服务丢失了一条消息',
    auth: 'basic',
    token_type: 'bearer',
    secret_name: 'orders',
    password_prompt: 'Enter it again',
    bucket: 'invoices-7f3a9c2e1b44',
    dlq: 'billing.orders.dead.letter.v2',
    cache_key: 'orders:{id}:processed',
    dedupe_key: 'processed-orders-by-customer-id',
    sql: 'INSERT INTO charges (id) VALUES ($1)',
    format: '%(asctime)s %(message)s',
    route: '/v1/charges/{id}/capture',
  };
  const cwd = directoryWith(context, {
    'app.json': JSON.stringify(settings),
    'app.ini': ['# token: committed offsets', ...Object.entries(settings).map((each) => each.join(' = '))].join('\n'),
    'app.log': `charged ${TOKEN}\ncharged again\n`,
  });
  const text = [...Object.values(settings), 'committed offsets', `charged ${TOKEN}`].join(', ');
  for (const name of ['app.json', 'app.ini'])
    expect(maskerOf({ cwd, command: ['app', name], env: { LOG_FILE: 'app.log' } }, {}).known(text)).toBe(text);
});

test('each of thousands of tokens in a file is masked', (context) => {
  const tokens = Array.from({ length: 2500 }, (_, at) => createHash('sha256').update(`${at}`).digest('base64url'));
  const cwd = directoryWith(context, { 'app.json': JSON.stringify({ tokens }) });
  const masker = maskerOf({ cwd, command: 'app app.json' }, {});
  expect(new Set(tokens.map((each) => masker.text(each)))).toEqual(new Set(['***']));
});

test.for([
  `{'Authorization': 'ApiKey §'}`,
  `[(b'authorization', b'SSWS §')]`,
  'map[Authorization:[Splunk §] Accept:[text]]',
  String.raw`"{\"Proxy-Authorization\":\"apikey §\"}"`,
  '{"Authorization"=>"§", "Accept"=>"text"}',
  'Authorization: Negotiate § failed',
  'GET /a?X-Amz-Credential=§&X-Amz-Expires=60&X-Amz-Signature=§ failed',
  'GET /a?GoogleAccessId=§&amp;Signature=§',
  String.raw`"/a?X-Goog-Date=1\u0026X-Goog-Signature=§"`,
  'GET /a?sv=2024-11-04&sig=§&sp=r',
  'authorization: declined by the bank',
  '{"authorization": "approved", "signature": "missing"}',
])('without a source, %s loses only its credentials', (line) => {
  const masked = line.replaceAll('§', '***');
  for (const text of [TOKEN, `${TOKEN}=`, `${TOKEN}==`, '***'])
    expect(new Masker().text(line.replaceAll('§', text))).toBe(masked);
});

test.for([
  ['Digest', `username="app", nonce="a b", response="${TOKEN}"`],
  ['Token', `token="${TOKEN}"`],
  ['AWS4-HMAC-SHA256', `Credential=A/s3/aws4_request, SignedHeaders=host;x-amz-date, Signature=${TOKEN}`],
])('the parameters of the authorization scheme %s are masked', ([scheme, parameters]) => {
  expect(new Masker().text(`Authorization: ${scheme} ${parameters} failed`)).toBe(
    `Authorization: ${scheme} *** failed`,
  );
});
