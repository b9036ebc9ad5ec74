import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { answerOf, backlog } from './test/backlog.ts';

const INCIDENT = '--records 14.5M --messages-per-second 110 --consumer-ms-per-record 180 --partitions 3';
const SMALL = '--records 9M --messages-per-second 1000 --consumer-ms-per-record 4 --partitions 10 --consumers 5';

test('three consumers at 180 ms never catch up with 110 records per second, and keeping up takes 20 threads', async () => {
  expect(await answerOf(INCIDENT)).toMatchObject({
    status: 'never',
    drainSeconds: null,
    consumersToKeepUp: null,
    threadsToKeepUp: 20,
    recommended: 'queues',
  });
});

test.each([
  [SMALL, 36_000],
  ['--partition-lags 0,12M,12M,0,3M,10M --consumers 3 --consume-rate 15k', 2600],
  ['--partition-lags 0,9M,0 --messages-per-second 300 --consume-rate 1200', 10_000],
  ['--partition-lags 0,9M,0 --messages-per-second 300 --consume-rate 240', null],
  ['--outage 2.5h --messages-per-day 86.4M --consume-rate 1250 --partitions 5 --consumers 9', 36_000],
  ['--records 900万 --ingress 1MB/s --bytes 1KB --consumer-ms-per-record 4ms --partitions 5', 36_000],
  [`${SMALL} --downstream-limit 1100`, 90_000],
  [`${SMALL} --hot-key 5%`, 216_000],
  ['--partition-lags 900000,8,3,5 --messages-per-second 400 --consume-rate 500', 9000],
  ['--partition-lags 0,5.7M,0,0 --messages-per-second 400 --hot-key 70% --consumer-ms-per-record 2', 30_000],
  ['--records 5M --lag 60h --partitions 3 --consumer-ms-per-record 150', null],
  ['--records 5M --partitions 3 --consume-rate 0 --messages-per-second 5 --peak 3x', null],
  ['--records 1B --messages-per-second 0 --consumer-ms-per-record 1 --partitions 10', 100_000],
  ['--records 0 --messages-per-second 5 --consumer-ms-per-record 1 --partitions 1', 0],
  ['--records 0 --messages-per-second 5 --consumer-ms-per-record 1s --partitions 1', null],
  ['--records 5 --messages-per-second 30 --consumer-ms-per-record 100 --partitions 3', null],
  ['--records 5 --consumer-ms-per-record 1 --partitions 1 --consumers 0', null],
])('%s has a drain time of %s seconds, and a readable answer in both languages', async (flags, seconds) => {
  expect((await answerOf(flags)).drainSeconds).toBe(seconds);
  for (const lang of ['en', 'zh'])
    expect((await backlog(`${flags} --steps --lang ${lang}`)).stdout).not.toMatch(
      /NaN|Infinity|∞|undefined|(?<!!= )null/,
    );
});

test.each([
  ['--within 10h', 'wait', 5],
  ['--within 2h', 'consumers', 10],
  ['--within 1h', 'queues', 3],
  ['--within 1h --cpu-bound', 'fan-out', 20],
  ['--within 1h --downstream-limit 3000', null, undefined],
  ['--within 1h --dispatcher-rate 300', null, undefined],
  ['--lag 1h --retention 90m --within 1d', 'consumers', 10],
])('with %s, the simplest remedy is %s', async (flags, name, size) => {
  const { recommended, remedies } = await answerOf(`${SMALL} ${flags}`);
  expect([recommended, remedies.find((each: { name: string }) => each.name === name)?.size]).toEqual([name, size]);
});

test.each([
  [
    '--records 5M --lag 60h --consumer-ms-per-record 150',
    /never.*23.1 records.s keep arriving.*stopped, it takes 2.89 days/,
  ],
  ['--records 5M --consumer-ms-per-record 150', /2.89 days.*no new records.*If 20 or more arrive/],
  ['--records 5M --consume-rate 20 --messages-per-second 10', /assumes even traffic/],
  ['--partition-lags 0,5M,0 --messages-per-second 200 --consumer-ms-per-record 10', /assumes even traffic/],
  ['--partition-lags 0,5M,0 --messages-per-second 200 --consumer-ms-per-record 10 --lag 7h', /never catches up at/],
  ['--lag 2.4m --consume-rate 20 --messages-per-second 10', /as 2.4 minutes.*--records 2.4M/],
  ['--records 5M --consume-rate 0', /is stuck/],
])('the headline for %s states what can reverse it', async (flags, expected) => {
  expect((await answerOf(`${flags} --partitions 3`)).headline).toMatch(expected);
});

test('the retention is raised before the consumers stop, if records would expire meanwhile', async () => {
  const { loss, steps } = await answerOf(`${SMALL} --retention 151m --remedy fan-out`);
  expect([loss, steps[0].text]).toEqual([null, expect.stringContaining('Raise the retention')]);
});

test('neither a skip nor the switch back after a fan-out hides that the group cannot keep up', async () => {
  const { remedies, steps, notes } = await answerOf(`${INCIDENT} --remedy fan-out --peak 450`);
  expect(remedies.at(-1)).toMatchObject({ name: 'skip', drainSeconds: null, loss: { records: null } });
  expect(JSON.stringify([steps, notes])).toMatch(/fall behind again.*at peak. That takes at least 82 threads/);
});

test.each([
  '--messages-per-second 110 --peak 3x',
  '--ingress 110msg/s --peak-factor 3',
  '--ingress 110KB/s --record-size 1KB --peak 330msg/s',
  '--ingress 110KB/s --messages-per-day 9504k --peak 330KB/s',
])('the load %s means what it does in mqlab capacity', async (load) => {
  const { producedPerSecond, notes } = await answerOf(
    `--records 1M --partitions 3 --consumer-ms-per-record 1s ${load}`,
  );
  expect([producedPerSecond, JSON.stringify(notes)]).toEqual([110, expect.stringContaining('at least 331 threads')]);
});

test('a chosen size that is too small does not change the recommended remedy', async () => {
  expect((await answerOf(`${INCIDENT} --within 8h --remedy queues --size 2`)).recommended).toBe('queues');
});

test('no command sets a retention that was computed from given numbers, because the real one may be longer', async () => {
  const { stdout } = await backlog(`${INCIDENT} --retention 2d --steps`);
  expect(stdout).toContain('Raise the retention');
  expect(stdout).not.toContain('--alter');
});

test.each([
  ['--partitions 3', 'Missing --records, --consumer-ms-per-record'],
  [`${INCIDENT} --consume-rate 500`, 'contradicts --consumer-ms-per-record 180: that rate means 6 ms per record'],
  [`${INCIDENT} --lag 3d --retention 1d`, '--lag 3d contradicts --retention 1d'],
  [`${INCIDENT} --bytes 1KB --retention-bytes 1GB`, 'The lag of one partition is 4.83 GB'],
  ['--partition-lags 0,3M,0 --consume-rate 9 --bytes 1KB --retention-bytes 536870912', 'one partition is 3 GB'],
  [`${INCIDENT} --lag 14.5M`, 'For a number of records, use --records'],
  [`${INCIDENT} --remedy queues --cpu-bound`, 'contradicts --cpu-bound'],
  ['--records 0,12M,3M', 'use --partition-lags'],
  ['--partition-lags 12,832,416,0', 'a comma may separate thousands'],
  ['--partition-lags 1M,2M --partitions 3', 'has 2 values'],
  [`${INCIDENT} --peak 50`, 'at least the average'],
  [`${INCIDENT} --peak 5MB/s`, 'Add --bytes'],
  ['--ingress 5MB/s', 'Add --bytes'],
  ['--peak 3x', 'needs the average rate'],
  [`${INCIDENT} --ingress 5MB/s --bytes 1KB`, 'are different loads'],
  ['--group billing', '--bootstrap-server is required'],
])('%s is a usage error', async (flags, message) => {
  await expect(backlog(flags)).rejects.toMatchObject({ name: 'UsageError', message: expect.stringContaining(message) });
});

test('a remedy that never catches up is not rehearsed, and the result is inconclusive', async () => {
  expect(await backlog(`${INCIDENT} --remedy consumers --rehearse`)).toMatchObject({
    exitCode: 3,
    stdout: expect.stringContaining('Not run'),
  });
});

test('two pastes of --describe give the drain time, and one gives the skew', async ({ onTestFinished }) => {
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-backlog-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const paste = (name: string, committed: number, end: number): string => {
    const lines = [
      'GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID HOST CLIENT-ID',
      `billing orders 0 ${committed} ${end} ${end - committed} a-1 /10.0.0.1 a`,
      `billing orders 1 ${end - 4} ${end} 4 b-1 /10.0.0.2 b`,
    ];
    writeFileSync(join(directory, name), lines.join('\n'));
    return join(directory, name);
  };
  const [before, after] = [paste('before', 1000, 121_000), paste('after', 61_000, 151_000)];
  expect(await answerOf('--interval 5m', '--from', before, '--from', after)).toMatchObject({
    drainSeconds: 900,
    lag: 90_004,
    producedPerSecond: 200,
    history: { seconds: 300, readings: 2 },
  });
  expect(await backlog('--from', after)).toMatchObject({
    exitCode: 3,
    stdout: expect.stringMatching(/orders-0 has the most lag.*A second reading/s),
  });
});
