import { expect, test } from 'vitest';
import { LOG_DAMAGES } from './disk-damage.ts';
import { searchStorage, storagePlanOf } from './storage-search.ts';

const SEED = process.env.MQLAB_SEED;
const PLANS = Number(process.env.MQLAB_PLANS ?? 24);
const seeds = Array.from({ length: PLANS }, (_, at) => at + 1);

test('acknowledged records survive replaced disks, damaged logs and full restarts', async () => {
  for (const seed of SEED === undefined ? seeds : [Number(SEED)]) {
    const violation = await searchStorage(seed);
    const replay = `MQLAB_SEED=${seed} npm test -- core/sim-cluster/storage-search`;
    expect(violation?.text, `${JSON.stringify(storagePlanOf(seed))}\nreplay: ${replay}\n`).toBeUndefined();
  }
}, 3_600_000);

test('the default seeds of the storage fault simulation cover every kind of outage and log damage', () => {
  const episodes = seeds.flatMap((seed) => storagePlanOf(seed).episodes);
  expect(new Set(episodes.map(({ damage }) => damage))).toEqual(new Set([...LOG_DAMAGES, 'empty-disk', 'none']));
  expect(new Set(episodes.map(({ outage }) => outage)).size).toBe(7);
});
