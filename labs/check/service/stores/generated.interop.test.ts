import { expect, test } from 'vitest';
import { campaign } from './test/generated/campaign.ts';
import { STORES } from './test/generated/cases.ts';
import { whyNo } from './test/generated/servers.ts';

const CASES = 10;

test.for(STORES)(
  'generated handlers on %s get no false PASS and no false FAIL, and most get a verdict',
  async (store, { skip }) => {
    skip(whyNo(store) !== null, whyNo(store) ?? '');
    const results = await Array.fromAsync(campaign([store], Number(process.env.MQLAB_SEED ?? 1), CASES));
    expect(results.filter(({ isWrong }) => isWrong).map(({ text }) => text)).toEqual([]);
    const inconclusive = results.filter(({ verdict }) => verdict === 'inconclusive').map(({ text }) => text);
    expect(inconclusive.length, inconclusive.join('\n')).toBeLessThan(CASES / 2);
  },
);
