import { expect, test } from 'vitest';
import { settingsOf } from '../setup/settings.ts';
import { Decoder } from '../stores/detect.ts';
import { effectTextOf } from './http-effect.ts';
import { Messages } from './messages.ts';

const open = (idFormat: string) =>
  Messages.open(settingsOf({ command: 'x', topic: 'orders', effectsHttp: true, reset: 'x', idFormat }));

function request({
  path = '',
  header = 'a: b',
  body = '',
}: {
  path?: string;
  header?: string;
  body?: string | Buffer;
}) {
  const head = `POST /pay/${path} HTTP/1.1\r\nx-shop: hunter2\r\n${header}\r\ncontent-length: ${Buffer.byteLength(body)}`;
  return new Decoder().fromClient(Buffer.concat([Buffer.from(`${head}\r\n\r\n`), Buffer.from(body)]))[0]!;
}

const hex = (character: string): string => character.charCodeAt(0).toString(16).padStart(4, '0');
const json = (id: string): string => `{"id":"${id.replace(/\W/g, (each) => `\\u${hex(each)}`)}"}`;
const form = (orderId: string): string => String(new URLSearchParams({ orderId }));
const base64 = (text: string): string => Buffer.from(text).toString('base64');
const part = (encoding: string, text: string): string =>
  `--b\r\nContent-Transfer-Encoding: ${encoding}\r\n\r\n${text}\r\n--b--`;

test.for<[string, (id: string) => Parameters<typeof request>[0]]>([
  ['a repeated header', (id) => ({ header: `ce-id: ${id}\r\nce-id: x` })],
  ['a percent-encoded header', (id) => ({ header: `ce-id: ${encodeURIComponent(id)}` })],
  ['a path', (id) => ({ path: encodeURIComponent(id) })],
  ['a query', (id) => ({ path: `?${form(id)}` })],
  ['JSON', (id) => ({ body: json(id) })],
  ['JSON in JSON', (id) => ({ body: JSON.stringify(json(id)) })],
  ['JSON in a form', (id) => ({ body: form(json(id)) })],
  ['XML', (id) => ({ body: `<id>${id.replace(/\W/g, (each) => (each === '&' ? '&amp;' : `&#x${hex(each)};`))}</id>` })],
  ['XML in a form', (id) => ({ body: form(id.replace('&', '&amp;')) })],
  ['base64 in a form', (id) => ({ body: form(base64(json(id))) })],
  ['base64 in a path', (id) => ({ path: `${Buffer.from(id).toString('base64url')}/capture` })],
  ['binary base64', (id) => ({ body: `"${base64(`\n\x10${id}\x10\x01`)}"` })],
  ['a base64 part', (id) => ({ body: part('base64', base64('x'.repeat(54) + id).replace(/.{76}/, '$&\r\n')) })],
  [
    'a quoted-printable part',
    (id) => ({ body: part('quoted-printable', encodeURIComponent(id).replaceAll('%', '=')) }),
  ],
  ['UTF-16', (id) => ({ header: 'content-type: text/xml; charset=utf-16', body: Buffer.from(id, 'utf16le') })],
])('an id in %s is found, and no header value reaches the effect or the label', async ([, encode]) => {
  for (const format of ['order:{n}', 'INV#{n}', 'R&D a+b/{n}', '订单-{n}', '"a%20b"-{n}']) {
    const messages = await open(format);
    const message = Array.from({ length: 12 }, () => messages.next(0)).at(-1)!;
    const sent = request(encode(message.id));
    const text = effectTextOf(sent, messages);
    expect(messages.in(text).map(({ id }) => id)).toEqual([message.id]);
    expect(text + sent.label).not.toContain('hunter2');
  }
});

test('a correlation header that names another message does not count if the body has an id', async () => {
  const messages = await open('order-{n}');
  const [first, second] = [messages.next(0), messages.next(0)];
  const sent = request({ header: `x-correlation-id: ${first.id}`, body: second.id });
  expect(effectTextOf(sent, messages)).toBe(`POST /pay/ ${second.id}`);
});
