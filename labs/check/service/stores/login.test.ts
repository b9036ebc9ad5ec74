import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { http } from '../protocols/http.ts';
import { parseDependency } from './address.ts';
import type { ServerStore } from './definition.ts';
import { SERVERS } from './list.ts';
import { serverOf } from './login.ts';

const overHttp = (name: string): ServerStore => ({
  ...SERVERS[0]!,
  ...{ name, protocol: http },
  probe: {
    request: Buffer.from('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n'),
    matches: (response) => response.includes(`Server: ${name}`),
  },
});

test.for([
  ['http://', 'search', 'search'],
  ['', 'search', 'search'],
  ['http://', 'nginx', undefined],
])(
  'the probe of a store that speaks HTTP decides whether %j with a server %s is that store',
  async ([scheme, header, name], context) => {
    const server = createServer((_, response) => response.setHeader('Server', header!).end());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    context.onTestFinished(() => void server.close());
    const dependency = parseDependency('URL', `${scheme}127.0.0.1:${(server.address() as AddressInfo).port}`);
    const found = await serverOf(dependency, dependency.address, [...SERVERS, overHttp('columns'), overHttp('search')]);
    expect(found?.name).toBe(name);
  },
);
