/** The generated tests of one store. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { directoryFor } from '../../../test/checks.ts';
import { cases } from '../../existing/test/cases.ts';
import { checkFilledStore } from '../../existing/test/real-check.ts';
import { campaign } from './campaign.ts';
import { STORES, type StoreKind } from './cases.ts';
import { type Servers, whyNo } from './servers.ts';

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

const seed = Number(process.env.MQLAB_SEED ?? 1);

/** @param servers Gives the address of an empty server. */
export function testGeneratedCases(store: StoreKind, servers: Pick<Servers, 'addressOf'>): void {
  test('generated handlers get no false PASS and no false FAIL, and most get a verdict', async ({ skip }) => {
    skip(whyNo(store) !== null, whyNo(store) ?? '');
    const results = await Array.fromAsync(campaign(servers, [store], seed, CASES, 0, SIZE_MAX[store]));
    expect(results.filter(({ isWrong }) => isWrong).map(({ text }) => text)).toEqual([]);
    const inconclusive = results.filter(({ verdict }) => verdict === 'inconclusive').map(({ text }) => text);
    expect(inconclusive.length, inconclusive.join('\n')).toBeLessThan(results.length / 2);
  });

  test('a sink that names its entries by id or by offset passes, and every earlier entry is unchanged', (context) => {
    context.skip(whyNo(store) !== null, whyNo(store) ?? '');
    return fc.assert(
      fc.asyncProperty(cases, async (it) => {
        const { result, before, after } = await checkFilledStore(
          it,
          store,
          await servers.addressOf(store),
          directoryFor(context),
        );
        expect(after).toEqual(expect.arrayContaining(before));
        expect([before.length >= 20, after.length > before.length]).toEqual([true, true]);
        expect(result).toMatchObject({ verdict: 'pass', reason: null, existingData: { changes: [], unguarded: [] } });
      }),
      { seed: 100 * seed + STORES.indexOf(store), numRuns: 1, unbiased: true, endOnFailure: true },
    );
  });
}
