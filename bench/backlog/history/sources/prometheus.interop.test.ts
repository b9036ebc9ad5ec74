// Each group is one case. In all of them, 100 records per second arrive and the lag shrinks by 10.

import { isMissing, startPrometheus } from '@mqlab/labs/kit/test/prometheus-server.ts';
import fc from 'fast-check';
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { remarksOf } from '../../test/history-files.ts';
import { type Case, cases, expectHonest, isVisible, readingsOf } from '../../test/simulated-gaps.ts';
import { forecastFrom } from '../../test/simulated-readings.ts';
import { EXPORTER_FORMATS, type Format, RABBITMQ_PLUGIN } from '../../test/tool-formats.ts';
import type { HistoryFlags, Readings } from '../readings.ts';
import { readHistory } from './read-history.ts';

const NOW = Math.floor(Date.now() / 1000) - 1.377;
const ODD_NAME = 'a"b\\c.* 组';
const lines: string[] = [];

function scrape(
  group: string,
  { from = 900, to = 0, every = 15, target = 'instance="a"', topic = group, end = 1e8, isNew = false } = {},
): void {
  for (const partition of [0, 1]) {
    const labels = `${target},topic="${topic}",partition="${partition}"`;
    for (let ago = from; ago >= to; ago -= every) {
      const lag = isNew && partition === 1 ? -1 : 5000 + 10 * ago;
      lines.push(`kafka_consumergroup_lag{consumergroup=${JSON.stringify(group)},${labels}} ${lag} ${NOW - ago}`);
      lines.push(`kafka_topic_partition_current_offset{${labels}} ${end - 100 * ago} ${NOW - ago}`);
    }
  }
}

/** Each case of the property has its own job. A warning has its own test. */
const SIMULATED = Object.entries({ ...EXPORTER_FORMATS, RabbitMQ: RABBITMQ_PLUGIN }).flatMap(([name, format], at) => {
  const seed = fc.readConfigureGlobal().seed! + at;
  const visible = cases.filter((each) => isVisible(each, format) && each.damage !== 'error');
  const [first, ...others] = fc.sample(visible, { seed, numRuns: Number(process.env.MQLAB_PLANS ?? 5) });
  const all: Case[] = [{ ...first!, trouble: 'none', damage: 'none' }, ...others];
  return all.map((each, number) => ({
    name,
    format,
    each: { ...each, interval: 120 as const },
    job: `${at}-${number}`,
  }));
});

function scrapeAll(format: Format, each: Case, job: string): void {
  for (const reading of readingsOf(each, format, NOW))
    for (const line of format.print(reading).match(/^\w.*/gm)!)
      lines.push(`${line.replace('{', `{job="${job}",`)} ${reading.time}`);
}

function backfill(): void {
  for (const { format, each, job } of SIMULATED) scrapeAll(format, each, job);
  scrape('days', { from: 2 * 86_400, every: 30 });
  scrape('young', { from: 180, every: 5 });
  scrape('twice', { from: 6000 });
  scrape('twice', { from: 6007, target: 'instance="b"' });
  scrape('restarted', { to: 120 });
  scrape('restarted', { from: 90, target: 'instance="b"' });
  scrape('mirrored');
  scrape('mirrored', { target: 'instance="b"', end: 5e7 });
  scrape('stopped', { from: 3600, to: 1200, end: 9e8 });
  scrape('stopped', { from: 3600, target: 'instance="b"' });
  scrape('tenants', { target: 'tenant="a"', topic: 'a.orders' });
  scrape('tenants', { target: 'tenant="b"', topic: 'b.orders' });
  scrape('stale', { from: 9000, to: 7200 });
  scrape('moved');
  scrape('moved', { from: 3000, to: 1500, topic: 'retired' });
  scrape('new', { isNew: true });
  lines.push(`kafka_consumergroup_members{consumergroup="new"} 0 ${NOW}`);
  for (let ago = 600; ago >= 0; ago -= 15) {
    const place = (partition: number): string => `redpanda_topic="spread",redpanda_partition="${partition}"`;
    for (const at of [0, 1]) {
      const committed = 1e8 - 100 * ago - (5000 + 10 * ago);
      lines.push(
        `redpanda_kafka_consumer_group_committed_offset{instance="a",redpanda_group="spread",${place(at)}} ${committed} ${NOW - ago}`,
      );
      lines.push(
        `redpanda_kafka_max_offset{instance="b${at}",redpanda_namespace="kafka",${place(at)}} ${1e8 - 100 * ago} ${NOW - ago}`,
      );
    }
    lines.push(
      `kminion_kafka_consumer_group_topic_lag{group_id="sums",topic_name="t"} ${5000 + 10 * ago} ${NOW - ago}`,
    );
  }
  scrape(ODD_NAME, { topic: 'odd' });
  for (let ago = 240; ago >= 0; ago -= 10) {
    const [labels, polled] = ['cluster_name="c",topic="t",partition="0"', 30 * Math.ceil(ago / 30)];
    const member = `consumer_id="${ago > 60 ? 'old' : 'new'}",client_id="c",member_host="/10.0.0.1"`;
    lines.push(`kafka_consumergroup_group_lag{group="polled",${labels},${member}} ${5000 + 10 * polled} ${NOW - ago}`);
    lines.push(`kafka_partition_latest_offset{${labels}} ${1e8 - 100 * polled} ${NOW - ago}`);
  }
}

function expectExact({ times, series }: Readings, partitions = 2): void {
  const ages = [...times].map((time) => Math.round(NOW - time));
  const expected = [ages.map((ago) => 5000 + 10 * ago), ages.map((ago) => 1e8 - 100 * ago)];
  expect(series.map(({ lags, ends }) => [[...lags], [...ends!]])).toEqual(Array(partitions).fill(expected));
}

describe.skipIf(isMissing)('--prometheus', () => {
  let prometheus: string;
  const read = (group: string, flags: HistoryFlags = {}) => readHistory({ prometheus, group, ...flags });

  beforeAll(async () => {
    backfill();
    const server = await startPrometheus(lines);
    prometheus = server.url;
    return server.stop;
  });

  test('reads days at one reading per minute, and every scrape of the last hour', async () => {
    const readings = await read('days');
    expectExact(readings);
    expect(NOW - readings.times[0]!).toBeGreaterThan(2 * 86_400 - 61);
    expect(readings.times.filter((time) => time > NOW - 3590)).toHaveLength(120);
    expect(readings.endedAtMs).toBeCloseTo(1000 * NOW, -1);
    expect(NOW - (await read('days', { period: '2h' })).times[0]!).toBeLessThan(7300);
  });

  test('three minutes of data give one reading per scrape', async () => {
    expect((await read('young')).times).toHaveLength(37);
  });

  test.each(['twice', 'restarted', 'spread', ODD_NAME])('counts each partition of the group %s once', async (group) => {
    expectExact(await read(group));
  });

  test('a group in two clusters requires --selector', async () => {
    await expect(read('mirrored')).rejects.toThrow(`--selector 'instance="a"'`);
    expectExact(await read('mirrored', { selector: '{instance="a"}' }));
  });

  test('two clusters are told apart by any label, also if one exporter has stopped or the topics differ', async () => {
    await expect(read('stopped')).rejects.toThrow(`--selector 'instance="a"'`);
    await expect(read('tenants')).rejects.toThrow(`--selector 'tenant="a"'`);
    expectExact(await read('tenants', { selector: 'tenant=~"a|b"' }), 4);
  });

  test('follows kafka-lag-exporter through a rebalance, with one reading per poll', async () => {
    const readings = await read('polled');
    expectExact(readings, 1);
    expect([readings.times.length, readings.series[0]!.member]).toEqual([9, 'new']);
  });

  test('a lag of -1 is missing, and an empty group has no owners', async () => {
    const { series } = await read('new');
    expect(series.map(({ lags, member }) => `${lags.at(-1)} ${member}`)).toEqual(['5000 null', 'NaN null']);
  });

  test('stale data and a topic that is no longer consumed get a remark', async () => {
    expect(remarksOf(await read('stale'))).toContain('no reading of this group since');
    const moved = await read('moved');
    expectExact(moved);
    expect(remarksOf(moved)).toContain('retired-0');
  });

  test.each(SIMULATED)(
    'with $name, the answer names what is missing, or reassures: $each',
    async ({ format, each, job }) => {
      const readings = readHistory({
        prometheus,
        group: format.isQueues ? undefined : 'billing',
        selector: `job="${job}"`,
      });
      await expectHonest(each, format, readings.then(forecastFrom), /warning/);
    },
  );

  test('an exporter without partitions gives the lag per topic', async () => {
    const { series } = await read('sums');
    expect(series.map(({ topic, partition, lags }) => [topic, partition, lags.at(-1)])).toEqual([['t', null, 5000]]);
  });

  test('a warning in any response withholds the drain time', async () => {
    expect(forecastFrom(await read('young')).status).toBe('draining');
    const original = fetch;
    const spy = vi
      .spyOn(globalThis, 'fetch')
      .mockImplementationOnce(async (...request) =>
        Response.json({ ...((await (await original(...request)).json()) as object), warnings: ['store is down'] }),
      );
    onTestFinished(() => spy.mockRestore());
    const readings = await read('young');
    expect([forecastFrom(readings).status, remarksOf(readings)]).toEqual([
      'unknown',
      expect.stringContaining('store is down'),
    ]);
  });

  test('an unknown group or topic is an error that lists the known ones', async () => {
    await expect(read('day')).rejects.toThrow(/no lag in the last 7d.*"days"/);
    await expect(read('moved', { topic: 'x' })).rejects.toThrow('"retired"');
    await expect(readHistory({ prometheus })).rejects.toThrow('requires --group');
  });
});
