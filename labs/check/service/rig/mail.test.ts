import { once } from 'node:events';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import type { Duplex } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import { expect, onTestFinished, test } from 'vitest';
import { NETWORK } from '../network.ts';
import { settingsOf } from '../setup/settings.ts';
import { HttpRoutes } from './http-routes.ts';
import { openMail } from './mail.ts';
import { MailEffects } from './mail-effects.ts';
import { openMailStub } from './mail-stub.ts';
import { openMailPort } from './mail-tls.ts';
import type { Message } from './messages.ts';
import { REAL_MACHINE } from './real/machine.ts';
import { proxied } from './test/proxied.ts';
import { ownCertificate } from './tls-termination.ts';

/** `declared` is only what the settings say. The proxy always leads to the stub. */
async function open({ isImplicit = false, declared = '127.0.0.1:1' } = {}) {
  const { promise: problem, resolve: onProblem } = Promise.withResolvers<string>();
  const stub = await openMailStub(NETWORK, onProblem);
  const { conversation, proxy, ...rest } = await proxied(`smtp://127.0.0.1:${stub.port}`);
  const httpRoutes = new HttpRoutes(conversation.messages);
  const settings = settingsOf({ command: 'x', topic: 'orders', dependencies: { DB: declared } });
  await openMail({ settings, conversation, httpRoutes, machine: REAL_MACHINE }, () => {});
  const { port, close } = await openMailPort({ network: NETWORK, proxyPort: proxy.port, isImplicit, onProblem });
  onTestFinished(close);
  onTestFinished(stub.close);
  const mails = async () => ((await httpRoutes.sources.get('DB')?.read()) ?? []).map(({ text }) => text);
  return { ...rest, conversation, problem, mails, socket: connect(port, '127.0.0.1').on('error', () => {}) };
}

/** Returns a function that writes a text, and resolves with the codes of the next replies. */
function talkOn(socket: Duplex): (text: string, count?: number) => Promise<string> {
  const lines = createInterface(socket)[Symbol.asyncIterator]();
  return async (text, count = 1) => {
    const codes: string[] = [];
    socket.write(text);
    while (codes.length < count) {
      const { value = 'end' } = await lines.next();
      if (value[3] !== '-') codes.push(value.slice(0, 3));
    }
    return codes.join(' ');
  };
}

const envelope = (to = 'ann'): string => `MAIL FROM:<a@x>\r\nRCPT TO:<bob@x>\r\nRCPT TO:<${to}@x>\r\nDATA\r\n`;

test.for<[string, (id: string) => string]>([
  ['an encoded subject', (id) => `Subject: =?utf-8?B?${btoa(id.slice(0, 3))}?=\r\n =?utf-8?Q?${id.slice(3)}?=\r\n`],
  ['a base64 body', (id) => `Content-Transfer-Encoding: base64\r\n\r\n${btoa(id).replace(/.{4}/, '$&\r\n')}`],
  [
    'a quoted-printable body',
    (id) => `Content-Transfer-Encoding: quoted-printable\r\n\r\n${id.replace('-', '=\r\n=2D')}`,
  ],
  ['a header', (id) => `X-Order: ${id}\r\n\r\nThanks`],
  ['a text without headers', (id) => `Thanks for ${id}`],
])('a mail belongs to the message whose id is in %s', async ([, contentOf]) => {
  const { socket, id, mails, requests } = await open();
  const say = talkOn(socket);
  await say(`EHLO a\r\n${envelope()}`, 6);
  expect(await say(`${contentOf(id)}\r\n.\r\n`)).toBe('250');
  expect(await mails()).toEqual([expect.stringContaining(id)]);
  expect(requests()).toMatchObject([{ ids: [id], outcome: '250' }]);
});

test('a connection carries a login, a reset and pipelined mails, and no credential reaches the history', async () => {
  const { socket, id, mails, conversation } = await open();
  const say = talkOn(socket);
  expect(await say('EHLO a\r\nAUTH LOGIN\r\n', 3)).toBe('220 250 334');
  expect([await say('DATA\r\n'), await say(`${btoa('hunter2')}\r\n`)]).toEqual(['334', '235']);
  expect(await say('MAIL FROM:<>\r\nRCPT TO:<eve@x>\r\nRSET\r\nDATA\r\n', 4)).toBe('250 250 250 503');
  await say(envelope(id), 4);
  expect(await say(`Subject: One\r\n\r\n..\r\nQUIT\r\n.\r\n${envelope()}`, 5)).toBe('250 250 250 250 354');
  expect(await say('.\r\nQUIT\r\n', 3)).toBe('250 221 end');
  expect(await mails()).toEqual([`MAIL to bob@x, ${id}@x: One\n.\nQUIT\n`, 'MAIL to bob@x, ann@x']);
  expect(JSON.stringify(conversation.history)).not.toMatch(/hunter2|aHVudGVy/);
});

test.for([
  ['gets a 421', '421 end', 0],
  ['loses its response', 'end end', 1],
] as const)('a client that %s sees "%s", and %i mails count', async ([, replies, count]) => {
  const { socket, id, mails, conversation, failNext } = await open();
  const say = talkOn(socket);
  await say(`EHLO a\r\n${envelope(id)}`, 6);
  if (count === 0) failNext('smtp-421');
  else conversation.interceptors.add(() => 'drop-response');
  expect(await say('Hello\r\n.\r\n', 2)).toBe(replies);
  expect(await mails()).toHaveLength(count);
});

test.for([true, false])('a mail over TLS counts (implicit: %s)', async (isImplicit) => {
  const { socket, id, mails } = await open({ isImplicit });
  for (const line of isImplicit ? [] : ['', 'EHLO a\r\n', 'STARTTLS\r\n']) {
    socket.write(line);
    await once(socket, 'data');
  }
  const say = talkOn(connectTls({ socket, host: '127.0.0.1', ca: (await ownCertificate()).authority }));
  await say(`EHLO a\r\n${envelope(id)}`, isImplicit ? 6 : 5);
  expect(await say('.\r\nQUIT\r\n', 3)).toBe('250 221 end');
  expect(await mails()).toHaveLength(1);
});

test.for([
  [true, '{smtp.ca}'],
  [false, '{smtps.port}'],
] as const)('a failed handshake (implicit: %s) is explained with %s', async ([isImplicit, hint]) => {
  const { socket, problem } = await open({ isImplicit });
  connectTls({ socket }).on('error', () => {});
  expect(await problem).toContain(hint);
});

test('a declared server on another machine gets no command after it has greeted as a mail server', async () => {
  const { socket, conversation } = await open({ declared: 'relay.example.invalid:2525' });
  expect(await talkOn(socket)('EHLO a\r\n', 2)).toBe('220 end');
  expect(conversation.guards.refusal).toContain('could send real mail');
});

test('a second copy of one mail does not hide that the other mail of a message is missing', async () => {
  const source = Object.assign(new MailEffects('smtp'), { countPerMessage: 2 });
  const [first, second] = [{}, {}] as [Message, Message];
  const send = async (message: Message, ...headings: string[]): Promise<number> => {
    for (const heading of headings) source.addMail({ heading, text: '' }, [message]);
    return (await source.read()).length;
  };
  expect(await send(first, 'buyer', 'seller')).toBe(2);
  expect(await send(second, 'buyer', 'buyer')).toBe(3);
  expect(await send(second, 'seller')).toBe(5);
});

test.for([true, false])('the stub offers STARTTLS if its certificate is trusted: %s', async (isTrusted) => {
  const { port, close } = await openMailStub(NETWORK, () => {}, isTrusted);
  onTestFinished(close);
  const socket = connect(port, '127.0.0.1');
  socket.write('EHLO client\r\nQUIT\r\n');
  expect((await socket.toArray()).join('').includes('STARTTLS')).toBe(isTrusted);
});
