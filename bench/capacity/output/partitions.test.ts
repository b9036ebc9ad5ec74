import { expect, test } from 'vitest';
import { capacity, file, flat, planOf } from '../test/command.ts';

const topOf = async (flags: string): Promise<string> => flat((await capacity(flags)).split('\n\n')[0]!);
const SLOW = '--messages-per-second 110 --peak 450msgs/s --consumer-ms-per-record 180';
const LARGE =
  '--brokers 3 --cores 64 --memory 256G --network 100G --disk-size 100TB --disk-throughput 4GB/s --retention 1h';

test.each([3, 9, 134])('%d partitions are too few for 450 records per second at 180 ms each', async (count) => {
  const top = await topOf(`${SLOW} --partitions ${count}`);
  expect(top).toMatch(/^\d+ partitions are not enough. You need 135 partitions and 3 brokers. Bottleneck: consumers/);
  expect(top).toContain('20 consumers on average, 81 at peak, and 135 to stay within 60 %');
  expect(await planOf(`${SLOW} --partitions ${count}`)).toMatchObject({
    unmet: ['consumers'],
    advisedPartitions: [{ partitions: 135 }],
    headroom: { factor: expect.closeTo(count / 135), limitedBy: 'consumers' },
  });
});

test.each([
  ['', '135 consumers, on 135'],
  [' --target-utilization 100%', '81 consumers, on 81'],
  [' --partitions 150', '150 consumers, on 150'],
  [' --partitions 300', '150 consumers, on 300'],
])('the headline sizes a group for its busiest consumer%s', async (flags, text) => {
  expect(await topOf(SLOW + flags)).toContain(`Each group needs ${text} partitions`);
});

test.each([`${SLOW} --partitions 9`, '--ingress 1MB/s --brokers 3 --partitions 2', `${LARGE} --partitions 6`])(
  'advice to add partitions says what that does to existing records: %s',
  async (flags) => {
    const [plain, limited] = [await capacity(flags), await capacity(`${flags} --retention-bytes 20GB`)].map(flat);
    expect(plain!.match(/can reorder|can delete records/g)).toEqual(['can reorder']);
    expect(limited!.match(/can reorder|can delete records/g)).toEqual(['can reorder', 'can delete records']);
  },
);

test('a topic without consumer groups needs no consumers', async () => {
  expect((await planOf(`${SLOW} --partitions 9 --consumer-groups 0`)).unmet).toEqual([]);
});

test('the headline of a workload names the topic that has too few partitions', async () => {
  const topics = file('few.csv', 'topic,ingress,partitions\na,1MB/s,12\nb,50MB/s,3');
  expect(await topOf(`--workload ${topics} ${LARGE}`)).toMatch(/^Topic b has too few.*more partitions \(b 9\)/);
});

test('the throughput of given partitions limits the maximum load, the headroom and the growth', async () => {
  const six = `${LARGE} --partitions 6`;
  expect(await topOf(six)).toMatch(/^3 brokers sustain 35.7 MB\/s.*--partitions 222, the brokers sustain 1.31 GB/);
  expect(await topOf(`${LARGE} --partitions 222`)).toMatch(/^3 brokers sustain 1.31 GB/);
  expect(await topOf(`${six} --partition-throughput 50MB/s`)).toMatch(/^3 brokers sustain 178 MB\/s on average\./);
  expect(await planOf(`${six} --ingress 10MB/s --growth 2x/year`)).toMatchObject({
    headroom: { factor: expect.closeTo(3.57) },
    growth: { exhaustion: { limitedBy: 'partition-throughput' } },
  });
});

test('the headline of --optimize names the cheapest design and its trade-off', async () => {
  expect(await topOf('--ingress 100MB/s --retention 7d --optimize')).toContain(
    'With tiered storage and follower fetching, 9 brokers cost $11,541 per month instead of $33,215. Trade-off: slower',
  );
});
