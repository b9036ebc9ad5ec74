import { expect, test } from 'vitest';
import { campaign } from './test/generated/campaign.ts';
import { STORES, type StoreKind } from './test/generated/cases.ts';
import { whyNo } from './test/generated/servers.ts';

const CASES = 10;
/** Large cases are slow in these stores. Their other tests have one each, and `npm run generated-verdicts` more. */
const SIZE_MAX: Partial<Record<StoreKind, number>> = {
  mysql: 100,
  redis: 100,
  mongodb: 100,
  clickhouse: 100,
  elasticsearch: 100,
  s3: 100,
};

test.for(STORES)(
  'generated handlers on %s get no false PASS and no false FAIL, and most get a verdict',
  // It includes the start of a server, which takes OpenSearch a minute on a busy machine.
  { timeout: 600_000 },
  async (store, { skip }) => {
    skip(whyNo(store) !== null, whyNo(store) ?? '');
    const seed = Number(process.env.MQLAB_SEED ?? 1);
    const results = await Array.fromAsync(campaign([store], seed, CASES, 0, SIZE_MAX[store]));
    expect(results.filter(({ isWrong }) => isWrong).map(({ text }) => text)).toEqual([]);
    const inconclusive = results.filter(({ verdict }) => verdict === 'inconclusive').map(({ text }) => text);
    expect(inconclusive.length, inconclusive.join('\n')).toBeLessThan(results.length / 2);
  },
);
