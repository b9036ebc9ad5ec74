import { expect, test } from 'vitest';
import { allowedIn } from './allowed.ts';
import { Resolver } from './resolver.ts';

test('--allow accepts names, IPv6 addresses and lists', () => {
  expect(allowedIn({ allow: ['a.test:443, [::1]:8200', 'a.test:443', '/run/docker.sock'] })).toEqual([
    { host: 'a.test', port: 443 },
    { host: '::1', port: 8200 },
  ]);
});

test.for([
  'a.test',
  '8200',
  'a.test:0',
  'a.test:65536',
  '*.test:443',
  '0.0.0.0:80',
  '[::]:80',
  '',
  'redis://:hunter2@a.test:1',
])('--allow rejects "%s", and quotes no password', (allow) => {
  expect(() => allowedIn({ allow })).toThrow(/^(?!.*hunter2)--allow.*expected one HOST:PORT/);
});

test('a host has one address, with or without a search domain', () => {
  const resolver = new Resolver('search shop.svc.test svc.test\noptions ndots:5\n');
  const [first, second, other] = ['api.test.shop.svc.test', 'API.test.', 'db'].map((each) => resolver.addressOf(each));
  expect([second, resolver.nameOf(first!), resolver.nameOf(other!)]).toEqual([first, 'api.test', 'db']);
});
