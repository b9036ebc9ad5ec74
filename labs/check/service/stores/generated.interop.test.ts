import { afterAll, describe } from 'vitest';
import { STORES } from './test/generated/cases.ts';
import { Servers } from './test/generated/servers.ts';
import { testGeneratedCases } from './test/generated/suite.ts';

// OpenSearch is expensive to start, so its cases share the server of `elasticsearch/store.interop.test.ts`.
describe.for(STORES.filter((store) => store !== 'elasticsearch'))('%s', { timeout: 600_000 }, (store) => {
  const servers = new Servers();
  afterAll(() => servers[Symbol.asyncDispose]());

  testGeneratedCases(store, servers);
});
