import { expect, test } from 'vitest';
import { answerJson } from '../output/json.ts';
import { en } from '../output/words.en.ts';
import { elapsed, read, remarksOf } from '../test/history-files.ts';
import { forecastFrom } from '../test/simulated-readings.ts';

const minute = (at: number): string => `2026-03-02T09:${String(at).padStart(2, '0')}:00Z`;
const table = (header: string, readings: number, rows: (at: number) => readonly string[]): string =>
  [header, ...Array.from({ length: readings }, (_, at) => rows(at).map((row) => `${minute(at)},${row}`)).flat()].join(
    '\n',
  );

/** The lag of orders-1 falls, and rises from the reading `turn` on. */
function lagsWithout(readings: number, turn: number, missing: number): string {
  const lag = (at: number): number => 200_000 - 20_000 * Math.min(at, turn) + 15_000 * Math.max(0, at - turn);
  return table('time,topic,partition,lag', readings, (at) => [
    `orders,0,${120_000 - 3000 * at}`,
    `orders,1,${at === missing ? '' : lag(at)}`,
  ]);
}

test('a long history with an incomplete last reading ends at the reading before it', async () => {
  const forecast = forecastFrom(await read(lagsWithout(12, 8, 11)));
  expect(answerJson({ forecast, words: en, connection: {} }, null)).toMatchObject({
    status: 'never',
    lag: 90_000 + 70_000,
    headline: expect.stringContaining('no value for orders-1'),
  });
});

test('a series without a last value in a short history is left out with its latest known lag', async () => {
  const forecast = forecastFrom(await read(lagsWithout(6, 3, 5)));
  expect([forecast.status, forecast.sampled!.offsetLag, forecast.history!.saved!.leftOut.lag]).toEqual([
    'unknown',
    105_000,
    155_000,
  ]);
});

test('a series with interpolated values is named', async () => {
  const { notes } = forecastFrom(await read(lagsWithout(6, 9, 2)));
  expect(notes).toContainEqual(expect.objectContaining({ kind: 'interpolated', names: ['orders-1'] }));
});

/** The log start offset advances by 60 per second, and is 2,000 behind a commit that advances by 50. */
const offsetsAt = (at: number, produced: number) => ({
  committed: 100_000 + 3000 * at,
  start: 97_400 + 3600 * at,
  end: 900_000 + 60 * produced * at,
});
const FORMATS: Readonly<Record<string, (produced: number) => string | string[]>> = {
  rpk: (produced) =>
    [0, 1].map((at) => {
      const { committed, start, end } = offsetsAt(at, produced);
      return `TOPIC PARTITION CURRENT-OFFSET LOG-START-OFFSET LOG-END-OFFSET LAG MEMBER-ID CLIENT-ID HOST
t 0 ${committed} ${start} ${end} ${end - committed} m c 192.0.2.1\n`;
    }),
  CSV: (produced) =>
    table('time,topic,partition,current_offset,log_start,log_end_offset', 2, (at) => [
      `t,0,${Object.values(offsetsAt(at, produced))}`,
    ]),
  kafka_exporter: (produced) =>
    [0, 1].map((at) => {
      const { committed, start, end } = offsetsAt(at, produced);
      return `kafka_consumergroup_lag{consumergroup="g",topic="t",partition="0"} ${end - committed}
kafka_topic_partition_oldest_offset{topic="t",partition="0"} ${start}
kafka_topic_partition_current_offset{topic="t",partition="0"} ${end}\n`;
    }),
};

test.each(Object.entries(FORMATS))('a log start offset in %s overtakes a slower commit', async (_, textOf) => {
  for (const [produced, retentionSeconds] of [[30], [0], [30, 7 * 86_400]]) {
    const readings = await read(textOf(produced!), { interval: '1m' });
    const { loss, retention, plan } = forecastFrom(readings, { retentionSeconds: retentionSeconds ?? null });
    expect(loss!.seconds).toBeCloseTo(200, 0);
    // The oldest unread record is at least as old as the time in which the log start passes the lag.
    if (retentionSeconds === undefined) expect(retention[0]!.seconds).toBeGreaterThan(797_000 / 60);
    else expect([loss!.cause, plan!.loss]).toEqual(['retention.bytes', null]);
  }
});

test('one deleted segment is not a rate, and a log that has lost its start shows its retention', async () => {
  const header = 'time,topic,partition,current_offset,log_start_offset,log_end_offset';
  const rows = (speed: number, jump: number): string =>
    table(header, 10, (at) => [`t,0,${4e6 + 60 * speed * at},${2e6 + (at > 4 ? jump : 0)},${6e6 + 6000 * at}`]);
  expect(forecastFrom(await read(rows(150, 1e6))).loss).toBeNull();
  // The commit is 2,027,000 ahead of the log start, which gains 50 per second.
  expect(forecastFrom(await read(rows(50, 0))).loss!.seconds / 40_540).toBeCloseTo(1, 1);
});

test.each([0, 500_000])('a partition that its member starves expires first, beside a lag of %i', async (lag) => {
  const text = table('time,topic,partition,member,current_offset,log_end_offset', 6, (at) => [
    `t,0,m,${9e6 - lag + 6000 * at},${9e6 + 6000 * at}`,
    `t,1,m,${8e6 + 600 * at},${9e6 + 6000 * at}`,
  ]);
  const { loss } = forecastFrom(await read(text), { retentionSeconds: 86_400 });
  // The log holds 8,640,000 records, and the lag of 1,027,000 grows by 90 per second.
  expect([loss!.partition.index, Math.round(loss!.seconds / 60)]).toEqual([1, Math.round(7_613_000 / 90 / 60)]);
});

test('a partition that has waited for its turn for five minutes can expire while the others drain', async () => {
  const text = table('time,topic,partition,member,current_offset,log_end_offset', 6, (at) => [
    `t,0,m,${1e6 + 6000 * at},${1.5e6 + 600 * at}`,
    `t,1,m,1000000,${1.8e6 + 600 * at}`,
  ]);
  const { status, loss } = forecastFrom(await read(text), { retentionSeconds: 80_300 + 3600 });
  expect([status, loss!.partition.index, Math.round(loss!.seconds / 60)]).toEqual(['draining', 1, 60]);
});

test('a label or a column of any name separates two clusters whose topics differ', async () => {
  const series = ['a', 'b'].map(
    (each) => `kafka_consumergroup_lag{consumergroup="g",tenant="${each}",topic="${each}.t",partition="0"} 5\n`,
  );
  const csv = table('time,tenant,topic,partition,lag', 3, () => ['a,a.t,0,5', 'b,b.t,0,5']);
  for (const text of [series.join(''), csv]) {
    await expect(read(text)).rejects.toThrow(`--selector 'tenant="a"'`);
    expect((await read(text, { selector: 'tenant="b"' })).series).toMatchObject([{ topic: 'b.t' }]);
    expect((await read(text, { selector: 'tenant=~"a|b"' })).series).toHaveLength(2);
  }
  expect(remarksOf(await read(series.join('').replaceAll('tenant', 'instance')))).toContain('read as one cluster');
});

test("Burrow's commits date its responses only while they are equally recent", async () => {
  const response = (seconds: number, committedAt: number): string => {
    const end = { offset: 100 * committedAt, timestamp: 1e3 * (1_772_442_000 + committedAt), lag: 1000 };
    const partition = {
      topic: 't',
      partition: 0,
      status: 'OK',
      end,
      current_lag: 1000 + 100 * (seconds - committedAt),
    };
    return JSON.stringify({ status: { group: 'g', status: 'OK', partitions: [partition] } });
  };
  const readings = await read([response(0, 0), response(300, 297)]);
  expect([elapsed(readings), remarksOf(readings)]).toEqual([[0, 297], expect.stringContaining('latest commit')]);
  for (const stoppedAt of [0, 10, 200])
    await expect(read([response(0, 0), response(300, stoppedAt)])).rejects.toThrow('--interval');
});

test.each(['last_commit', 'commit_time', 'oldest_message_timestamp'])(
  'the column %s is not the time of the reading',
  async (name) => {
    const rows = (timeOf: (at: number) => string): string =>
      [0, 1].map((at) => `2026-03-02T08:00:${at}0Z,${timeOf(at)}${900 - at}`).join('\n');
    expect(elapsed(await read(`${name},time,lag\n${rows((at) => `${minute(5 * at)},`)}`))).toEqual([0, 300]);
    const untimed = `${name},lag\n${rows(() => '')}`;
    expect(elapsed(await read(untimed, { interval: '5m' }))).toEqual([0, 300]);
    await expect(read(untimed)).rejects.toThrow('--interval');
  },
);
