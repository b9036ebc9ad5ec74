import { expect, test } from 'vitest';
import { admit } from './guard.ts';

const TOKEN = 'a-token-of-enough-letters';

function ask(
  headers: Record<string, string>,
  { path = '/api/topics', method = 'GET', token = null as string | null } = {},
) {
  const admission = admit(
    { method, url: new URL(path, 'http://console'), headers: { host: 'localhost:8090', ...headers } },
    token,
  );
  return admission.kind === 'refused' ? admission.status : admission.kind;
}

test('answers to names of this machine, at any port', () => {
  for (const host of ['localhost:8090', 'LOCALHOST', '127.0.0.1:1', '[::1]:8090'])
    expect(ask({ host }), host).toBe('in');
  for (const host of ['evil.example', 'localhost.evil.example:8090', '127.0.0.1.evil.example', '10.0.0.1:8090', ''])
    expect(ask({ host }), host).toBe(403);
});

test('another page may link to it, and neither ask nor send', () => {
  const cross = { 'sec-fetch-site': 'cross-site' };
  expect(ask({ ...cross, 'sec-fetch-mode': 'navigate' }, { path: '/' })).toBe('in');
  expect(ask({ ...cross, 'sec-fetch-mode': 'navigate' })).toBe(403);
  expect(ask({ ...cross, 'sec-fetch-mode': 'no-cors' })).toBe(403);
  expect(ask({ 'sec-fetch-site': 'same-site' })).toBe(403);
  expect(ask({ origin: 'http://localhost:9999' })).toBe(403);
  expect(ask({ origin: 'null' }, { method: 'POST' })).toBe(403);
  expect(ask({ 'content-type': 'text/plain' }, { method: 'POST' })).toBe(415);
  const own = { origin: 'http://localhost:8090', 'content-type': 'application/json', 'sec-fetch-site': 'same-origin' };
  expect(ask(own, { method: 'POST' })).toBe('in');
});

test('with a token nothing goes without it, by whatever name', () => {
  const token = TOKEN;
  expect(ask({}, { token })).toBe(401);
  expect(ask({ authorization: `Bearer ${TOKEN}x` }, { token })).toBe(401);
  expect(ask({ authorization: `Bearer ${TOKEN}`, host: 'console.example' }, { token })).toBe('in');
  expect(ask({ cookie: `a=b; mqlab-console=${TOKEN}` }, { token })).toBe('in');
  expect(ask({}, { token, path: `/?token=${TOKEN}` })).toBe('enter');
  expect(ask({}, { token, path: `/api/topics?token=${TOKEN}` })).toBe(401);
  expect(ask({ cookie: `mqlab-console=${TOKEN}`, origin: 'http://evil.example' }, { token })).toBe(403);
});

test('the page can post through a TLS proxy, and other origins still cannot', () => {
  const post = (headers: Record<string, string>, token: string | null = TOKEN) =>
    ask(
      { 'content-type': 'application/json', cookie: `mqlab-console=${TOKEN}`, ...headers },
      { method: 'POST', token },
    );
  const origin = 'https://console.example';
  expect(post({ origin, host: 'console.example' })).toBe('in');
  expect(post({ origin, 'x-forwarded-host': 'console.example, inner.example' })).toBe('in');
  expect(post({ origin, 'sec-fetch-site': 'same-origin' }, null)).toBe('in');
  expect(post({ origin })).toBe(403);
  expect(post({ origin: 'https://other.example', host: 'console.example' })).toBe(403);
  expect(post({ origin, host: 'console.example', 'sec-fetch-site': 'cross-site' })).toBe(403);
  expect(post({ origin, host: 'console.example', 'sec-fetch-site': 'same-origin' }, null)).toBe(403);
  expect(post({ origin, 'x-forwarded-host': 'console.example' }, null)).toBe(403);
});
