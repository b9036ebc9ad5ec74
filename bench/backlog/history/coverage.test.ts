import { describe, expect, test } from 'vitest';
import { omissionsOf } from '../omissions.ts';
import { headline } from '../output/headline.ts';
import { answerJson } from '../output/json.ts';
import { answerText, stepsText } from '../output/terminal.ts';
import { en } from '../output/words.en.ts';
import { zh } from '../output/words.zh.ts';
import { elapsed, lagsOf, read, remarksOf } from '../test/history-files.ts';
import { NO_GOAL } from '../test/inputs.ts';
import { forecastFrom, simulate, totalLag } from '../test/simulated-readings.ts';
import type { HistoryFlags } from './readings.ts';

const interval = '5m';
const lines = (...all: readonly string[]): string => `${all.join('\n')}\n`;
const two = (text: (step: number) => string): string[] => [text(0), text(1)];

/** The partition `a-0` keeps up. */
const kafka = (step: number, ...more: readonly string[]): string =>
  lines(
    'GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID HOST CLIENT-ID',
    `g a 0 ${9000 + 1000 * step} ${9000 + 1000 * step} 0 m /h c`,
    ...more,
  );
const rpk = (step: number, summary: string, ...more: readonly string[]): string =>
  lines(
    `GROUP  g\nCOORDINATOR  1\n${summary}\n`,
    'TOPIC PARTITION CURRENT-OFFSET LOG-START-OFFSET LOG-END-OFFSET LAG MEMBER-ID CLIENT-ID HOST ERROR',
    `a 0 ${9000 + 1000 * step} 0 ${9000 + 1000 * step} 0 m c 192.0.2.1`,
    ...more,
  );
const STABLE = 'STATE  Stable\nBALANCER  range\nMEMBERS  1\nTOTAL-LAG  0';
const scrape = (step: number, ...more: readonly string[]): string =>
  lines(
    'kafka_consumergroup_lag{consumergroup="g",partition="0",topic="a"} 0',
    `kafka_topic_partition_current_offset{partition="0",topic="a"} ${9000 + 1000 * step}`,
    ...more,
  );
const queues = (header: string, ...rows: readonly string[]): string =>
  lines('Listing queues for vhost / ...', ...[header, ...rows].map((row) => row.replaceAll(' ', '\t')));
const burrow = (totallag: number, status: string, timestamp = 0): string => {
  const bad = { topic: 'a', partition: 1, status, end: { offset: 5, timestamp, lag: totallag }, current_lag: totallag };
  const group = {
    group: 'g',
    status,
    partitions: status === 'OK' ? [] : [bad],
    partition_count: 3,
    maxlag: bad,
    totallag,
  };
  return JSON.stringify({ error: false, status: group, request: { url: '/v3/kafka/local/consumer/g/status' } });
};
const saved = (fields: object): string => {
  const metric = { __name__: 'kafka_consumergroup_lag', consumergroup: 'g', topic: 'a', partition: '0' };
  const values = [1_750_000_000, 1_750_000_300].map((time) => [time, '0']);
  return JSON.stringify({ status: 'success', data: { resultType: 'matrix', result: [{ metric, values }] }, ...fields });
};

async function verdictOf(texts: readonly string[], flags: HistoryFlags = {}): Promise<string> {
  const forecast = forecastFrom(await read(texts, { interval, ...flags }));
  return [forecast.status, ...omissionsOf(forecast).map(({ kind }) => kind)].join(' ');
}

test.each<[string, readonly string[], string]>([
  ['an empty partition without a commit', two((step) => kafka(step, 'g a 1 - 0 - m /h c')), 'caught-up'],
  ['an idle member', two((step) => kafka(step, 'g - - - - - n /h c')), 'caught-up'],
  ['an earlier subscription without lag', two((step) => kafka(step, 'g b 0 7 7 0 - - -')), 'caught-up'],
  ['a new partition without lag', [kafka(0), kafka(1, 'g a 1 5 5 0 m /h c')], 'caught-up'],
  [
    'a rebalance in an earlier reading',
    [`Warning: Consumer group 'g' is rebalancing.\n${kafka(0)}`, kafka(1)],
    'caught-up',
  ],
  ['an error of another group', two((step) => kafka(step, "Error: Consumer group 'x' does not exist.")), 'caught-up'],
  [
    'the warnings of the JVM and of the client',
    two((step) =>
      lines(
        'WARNING: An illegal reflective access operation has occurred',
        '[2025-03-14 10:00:00,123] WARN [AdminClient clientId=adminclient-1] Connection to node -1 could not be established.',
        'log4j:ERROR Could not read configuration file',
        kafka(step),
        'ops@host:~$ ',
      ),
    ),
    'caught-up',
  ],
  ['an empty partition in rpk', two((step) => rpk(step, STABLE, 'a 1 - 0 0 - m c 192.0.2.1')), 'caught-up'],
  [
    'other metrics, topics and a slightly negative lag',
    two((step) =>
      scrape(step, 'errors_total 5', 'kafka_topic_partition_current_offset{partition="4",topic="b"} 8').replace(
        '} 0',
        '} -30',
      ),
    ),
    'caught-up',
  ],
  [
    'a temporary queue that is deleted',
    [queues('name messages', 'a 0', 'amq.gen-x 0'), queues('name messages', 'a 0')],
    'caught-up',
  ],
  ['a stream', two(() => queues('name messages type', 'a 0 quorum', 'events 900000 stream')), 'caught-up'],
  [
    'messages that the consumers hold',
    [3, 9].map((n) => queues('name messages_ready messages_unacknowledged', `a 0 ${n}`)),
    'caught-up',
  ],
  [
    'a column of notes and of good statuses',
    [lines('time,lag,status,error,note', '10:00,0,OK,,deployed', '10:05,0,OK,,')],
    'caught-up',
  ],
  ['a last row of rpk without a member', two((step) => rpk(step, STABLE, 'b 0 7 0 7 0')), 'caught-up'],
  ['a saved response of Prometheus', [saved({})], 'caught-up'],

  ['an idle partition without a commit', two((step) => kafka(step, 'g a 1 - 9000 - m /h c')), 'unknown no-commit'],
  [
    'a topic whose consumers have stopped',
    two((step) => kafka(step, 'g b 0 7 9007 9000 - - -')),
    'unknown no-consumer',
  ],
  [
    'a partition without a leader',
    [kafka(0, 'g a 1 5 5 0 m /h c'), kafka(1, 'g a 1 5 - - m /h c')],
    'unknown not-current',
  ],
  ['a row that is cut off', two((step) => kafka(step, 'g a 1')), 'unknown unreadable'],
  [
    'a last row that ends in its lag',
    [kafka(0, 'g a 1 0 900 900 m /h c'), kafka(1, 'g a 1 900 1200 30')],
    'unknown cut-off',
  ],
  [
    'a last row that is cut off in each reading',
    two((step) => kafka(step, 'g a 1 0 900 900 consu')),
    'unknown cut-off',
  ],
  [
    'a partition that only the last reading lacks',
    [kafka(0, 'g a 1 0 900 900 m /h c'), kafka(1, 'g a 1 400 1000 600 m /h c'), kafka(2)],
    'unknown not-current',
  ],
  ['an ellipsis', two((step) => kafka(step, '[...]')), 'unknown missing-rows'],
  ['a rebalance', [kafka(0), `Warning: Consumer group 'g' is rebalancing.\n${kafka(1)}`], 'unknown during-rebalance'],
  ['a commit beyond the log end', two((step) => kafka(step, 'g a 1 90000 10 -89990 m /h c')), 'unknown beyond-log-end'],
  [
    'a new topic of the same name',
    [kafka(0, 'g a 1 900 900 0 m /h c'), kafka(1, 'g a 1 5 5 0 m /h c')],
    'unknown log-reset',
  ],
  [
    'a last run without rows',
    [`10:00\n${kafka(0)}10:05\n${kafka(1)}10:10\n${kafka(2).split('\n')[0]}`],
    'unknown missing-rows',
  ],
  [
    'an error of a partition in rpk',
    two((step) => rpk(step, STABLE, 'a 1 5 -1 -1 -1 m c 192.0.2.1 LEADER_NOT_AVAILABLE: There is no leader')),
    'unknown source-warning not-current',
  ],
  [
    'a rebalance in rpk',
    two((step) => rpk(step, STABLE.replace('Stable', 'PreparingRebalance'))),
    'unknown during-rebalance',
  ],
  [
    'a scrape that is cut off',
    [scrape(0), scrape(1, 'kafka_consumergroup_lag{consumergroup="g",part')],
    'unknown unreadable',
  ],
  [
    'a last scrape without the group',
    [scrape(0), scrape(1), 'kafka_topic_partitions{topic="a"} 1'],
    'unknown not-current',
  ],
  [
    'a count of partitions',
    two((step) => scrape(step, 'kafka_topic_partitions{topic="a"} 2')),
    'unknown missing-partition',
  ],
  [
    'the sum of a topic without partitions',
    two((step) => scrape(step, 'kafka_consumergroup_lag_sum{consumergroup="g",topic="b"} 9000')),
    'unknown missing-rows',
  ],
  ['a warning of Prometheus', [saved({ warnings: ['store is down'] })], 'unknown source-warning'],
  ['a stall in Burrow', [burrow(9000, 'OK'), burrow(8000, 'STALL')], 'unknown source-warning'],
  [
    'a queue that is down',
    two(() => queues('name messages state', 'a 0 running', 'b  down')),
    'unknown source-warning not-current',
  ],
  [
    'a queue with a TTL',
    [9000, 8000].map((n) => queues('name messages arguments', `a ${n} [{"x-message-ttl",60000}]`)),
    'unknown drops-messages',
  ],
  ['a column of errors', [lines('time,lag,error', '10:00,0,', '10:05,0,timeout')], 'unknown source-warning'],
  ['a column of a partition with text', [lines('time,a-0,a-1', '10:00,0,ERR', '10:05,0,ERR')], 'unknown unreadable'],
  ['an empty cell and no times', two(() => lines('topic,partition,lag', 'a,0,0', 'a,1,')), 'unknown not-current'],
  [
    'a warning in the title',
    [lines('Warning: partial response', 'time,lag', '10:00,0', '10:05,0')],
    'unknown source-warning',
  ],
  ['an empty column of a partition', [lines('time,a-0,a-1', '10:00,0,', '10:05,0,')], 'unknown not-current'],
  [
    'last rows without values',
    [lines('time,lag', '10:00,9000', '10:05,8000', '10:10,', '10:15,')],
    'unknown not-current',
  ],
  [
    'a falling total that hides a growing partition',
    [lines('time,a-0,total', '10:00,10,90000', '10:05,9000,80000')],
    'unknown total-only',
  ],
  [
    'unacknowledged messages that pile up',
    [900, 9000].map((n) => queues('name messages_ready messages_unacknowledged', `a 0 ${n}`)),
    'never',
  ],
])('readings with %s get their verdict and their omissions', async (_, texts, verdict) => {
  expect(await verdictOf(texts)).toBe(verdict);
});

test("rpk's summary gives the total, its lag per topic gives each topic, and --group selects among several", async () => {
  const summary = (group: string, lag: number): string =>
    `GROUP  ${group}\nSTATE  Stable\nMEMBERS  2\nTOTAL-LAG  ${lag}\n\n`;
  const both = two((step) => summary('f', 5) + summary('g', 900 - step) + summary('h', 7));
  expect(lagsOf(await read(both, { interval, group: 'g' }))).toEqual({ '*-*': [900, 899] });
  const topics = two((step) => `${summary('g', 11 + step)}TOPIC  LAG\na  2\nb  ${9 + step}\n`).join('');
  expect(lagsOf(await read(topics, { interval }))).toEqual({ 'a-*': [2, 2], 'b-*': [9, 10] });
  const tables = two(
    (step) => rpk(step, STABLE) + rpk(step, 'STATE  Dead\nMEMBERS  0').replace('GROUP  g', 'GROUP  h'),
  );
  expect(await verdictOf([tables.join('')], { group: 'g' })).toBe('caught-up');
});

test('scrapes are told apart by their own times, or by a series that repeats', async () => {
  const timed = [0, 1, 2].map((step) => scrape(step).replace(/(?<=\d)$/gm, ` ${1_750_000_000_000 + 30_000 * step}`));
  expect(elapsed(await read(timed.join('').split('\n').sort().join('\n')))).toEqual([0, 30, 60]);
  expect(elapsed(await read(scrape(0) + scrape(1), { interval }))).toEqual([0, 300]);
});

test("Burrow's /status gives the total lag, at the time of the latest commit unless there is another", async () => {
  const texts = [burrow(9000, 'OK', 1_750_000_000_000), burrow(8000, 'OK', 1_750_000_120_000)];
  const readings = await read(texts);
  expect([lagsOf(readings), elapsed(readings)]).toEqual([{ '*-*': [9000, 8000] }, [0, 120]]);
  expect(elapsed(await read(texts.join(''), { interval }))).toEqual([0, 300]);
});

describe('series of two clusters', () => {
  const labeled = (cluster: string, step: number): string => scrape(step).replaceAll('{', `{cluster="${cluster}",`);
  test.each([
    ['a scrape', two((step) => labeled('eu', step) + labeled('us', step + 5)), 'cluster'],
    [
      'a table',
      [lines('time,region,partition,lag', '10:00,eu,0,0', '10:00,us,0,0', '10:05,eu,0,0', '10:05,us,0,0')],
      'region',
    ],
  ])('in %s require --selector', async (_, texts, label) => {
    await expect(verdictOf(texts)).rejects.toThrow(`--selector '${label}="eu"'`);
    expect(await verdictOf(texts, { selector: `${label}=~"e.*"` })).toBe('caught-up');
    await expect(verdictOf(texts, { selector: `${label}="cn"` })).rejects.toThrow('only "eu", "us"');
  });
});

describe('the queues of RabbitMQ', () => {
  const listing = (step: number): string =>
    queues('name messages', `a ${9000 - 1000 * step}`, 'b 0') +
    queues('name messages', `a ${10 + 1000 * step}`).replace('/', 'test');

  test('stay apart by vhost, and --topic, --group or --selector choose among them', async () => {
    const lagsWith = async (flags: HistoryFlags) => lagsOf(await read(two(listing).join(''), { interval, ...flags }));
    expect(await lagsWith({})).toEqual({ 'a-*': [9000, 8000], 'a@test-*': [10, 1010], 'b-*': [0, 0] });
    expect(await lagsWith({ topic: 'a', selector: 'vhost="/"' })).toEqual({ 'a-*': [9000, 8000] });
    expect(await lagsWith({ group: 'b' })).toEqual({ 'b-*': [0, 0] });
    await expect(lagsWith({ group: 'c' })).rejects.toThrow('the readings have only "a"');
  });

  test.each([
    ['words as its header', 'Name\tMessages Ready\tMessages Unacknowledged\tConsumers\nmail out\t5\t2\t1\t\n'],
    ['quoted cells', '"name"\t"messages"\n"mail out"\t"7.0"\n'],
    ['no header', 'mail out\t7\n'],
    ['the banner of version 3.6', 'Listing queues ...\nmail out\t7\n...done.\n'],
    ['spaces for tabs', 'name    messages\nmail out    7\n$ exit\n'],
    ['the columns in the command', '$ rabbitmqctl -s list_queues name consumers messages\nmail out\t1\t7\n'],
  ])('are read with %s', async (_, text) => {
    expect(lagsOf(await read(text))).toEqual({ 'mail out-*': [7] });
  });

  test('get no advice for Kafka', async () => {
    const readings = await read(
      [9, 900].map((n) => queues('name messages consumers', `a ${n} 0`)),
      { interval },
    );
    const view = { forecast: forecastFrom(readings), words: en, connection: {} };
    expect(view.forecast.status).toBe('no-members');
    expect(answerText(view, true) + stepsText(view)).not.toMatch(/offset|partition|kafka-/);
  });
});

test.each([
  [
    'an empty partition cell',
    lines('time,partition,lag', '10:00,,900', '10:00,1,80'),
    /line 2: the partition is empty/,
  ],
  ['JSON that is cut off', burrow(5, 'OK').slice(0, 60), /line 1: this JSON document has no end/],
  ['the JSON of another tool', '{"topics": 5}', /line 1: found .*Expected the JSON/],
  ['only unacknowledged messages', queues('name messages_unacknowledged', 'a 5'), /line 2: .*List messages/],
  ['a scrape without a lag', '# TYPE up gauge\nup 1', /no lag.*KMinion/],
])('rejects %s', async (_, text, error) => {
  await expect(read(text)).rejects.toThrow(error);
});

test('a gap in the readings gets a remark', async () => {
  const text = lines('time,lag', '10:00,9', '10:01,9', '14:00,9', '14:01,9');
  expect(remarksOf(await read(text))).toContain('a gap of 3.98 h');
});

test('a part of a group gets the remedy that it needs, but never the advice to wait', async () => {
  const text = (step: number): string =>
    kafka(step, `g a 1 ${3000 * step} ${90_000 + 1000 * step} ${90_000 - 2000 * step} n /h c`, 'g a 2 - 900 - o /h c');
  const readings = await read(two(text), { interval });
  expect(forecastFrom(readings)).toMatchObject({ status: 'unknown', withheld: 'draining', advice: null });
  expect(forecastFrom(readings, {}, { ...NO_GOAL, withinSeconds: 3600 }).plan).toMatchObject({ name: 'queues' });
});

/** The terminal's answer, on one line. */
async function answerOf(texts: readonly string[], flags: HistoryFlags = { interval }, words = en): Promise<string> {
  const forecast = forecastFrom(await read(texts, flags));
  return answerText({ forecast, words, connection: {} }, true).replace(/\s+/g, ' ');
}

describe('a member that processes half as much as the others', () => {
  const row = (step: number, topic: string, partition: number, member: string, records = 45_000): string =>
    `g ${topic} ${partition} ${records * step} ${90_000 + 9000 * step} ${90_000 + (9000 - records) * step} ${member} /h c`;
  const group = (step: number, ...more: readonly string[]): string =>
    kafka(step, row(step, 'b', 0, 'n'), row(step, 'b', 1, 'o'), row(step, 'b', 2, 'p', 20_000), ...more);

  test.each<[string, (step: number) => string[], boolean]>([
    ['nothing is left out', () => [], true],
    ["another member's partition is left out", () => ['g b 3 - 9000 - n /h c'], true],
    ['its partition has no commit', () => ['g b 3 - 9000 - p /h c'], false],
    ['its partition is missing from the first reading', (step) => (step ? [row(step, 'b', 3, 'p')] : []), false],
    ['its partition is missing from the last reading', (step) => (step ? [] : [row(step, 'b', 3, 'p')]), false],
    ['rows of unknown members are missing', () => ['[...]'], false],
  ])('is blamed only if all of its work is read: %s', async (_, more, isBlamed) => {
    const answer = await answerOf(two((step) => group(step, ...more(step))));
    expect(answer.includes('Repair or replace p.')).toBe(isBlamed);
  });
});

describe('beside a queue that drains', () => {
  const HEADER = 'name messages_ready messages_unacknowledged consumers';
  const beside = (...rows: readonly string[]): string[] =>
    rows.map((row, step) => queues(HEADER, `a ${120_000 - 30_000 * step} 200 4`, `b ${row}`));

  test.each<[string, string[], string, RegExp]>([
    ['constant unacknowledged messages', ['0 500 2', '0 500 2'], 'unknown unacknowledged', /in b does not change/],
    ['many of them', ['0 20000 2', '0 20000 2'], 'unknown unacknowledged', /left out: 110,200 records/],
    ['a recent standstill', ['0 90 2', '0 500 2', '0 500 2'], 'unknown unacknowledged', /may be hung/],
    ['a few that vary', ['0 3 1', '0 5 1'], 'draining', /The slowest queue is a\. Lag /],
    ['a few that are constant', ['0 3 1', '0 3 1'], 'draining', /lag of b did not change/],
    ['a small lag that grows', ['90 10 1', '300 10 1'], 'draining', /lag of b grew/],
    ['a large lag that is constant', ['9000 10 1', '9000 10 1'], 'never', /queues never catches.*b did not change/],
    ['parked messages', ['37 0 0', '37 0 0'], 'draining', /37 messages parked in b/],
    ['parked messages that grow', ['37 0 0', '38 0 0'], 'unknown no-consumer', /lag of b, which no consumer/],
    ['many parked messages', ['50000 0 0', '50000 0 0'], 'unknown no-consumer', /left out is 50,000 records/],
  ])('one with %s gets its verdict and its sentence', async (_, rows, verdict, sentence) => {
    expect(await verdictOf(beside(...rows))).toBe(verdict);
    const answer = await answerOf(beside(...rows));
    expect(answer).toMatch(sentence);
    expect(answer).not.toMatch(/group|series|member|keeps pace|about level/);
    expect(await answerOf(beside(...rows), { interval }, zh)).not.toMatch(/消费者组|成员|跟得上新消息|持平/);
  });

  test('a selected queue is named, and gets no advice to select one', async () => {
    const answer = await answerOf(beside('0 500 2', '0 500 2'), { interval, topic: 'b' });
    expect(answer).toMatch(/^Queue b shows too little progress/);
    expect(answer).not.toContain('--topic');
  });
});

test('the answer gives the known lag of the partitions that it leaves out', async () => {
  const rows = [1, 2, 3, 4].map((partition) => `g a ${partition} 0 9000 9000 m /h c`);
  const forecast = forecastFrom(await read([kafka(0), kafka(1, ...rows)], { interval }));
  expect(answerJson({ forecast, words: en, connection: {} }, null)).toMatchObject({ lag: 0, leftOutLag: 36_000 });
  expect(headline(forecast, en)).toContain('left out is 36,000 records');
  expect(headline(forecast, zh)).toContain('等 4 个只有');
});

test('a falling total is told apart from the series that never catches up', async () => {
  const table = lines('time,a-0,a-1', '10:00,600000,100000', '10:05,500000,110000');
  expect(await answerOf([table], {})).toContain('The total falls by 300/s now, but the lag of a-1 does not.');
});

test('a reading during a rebalance gives no number of consumers', async () => {
  const last = `Warning: Consumer group 'g' is rebalancing.\n${kafka(1).replace('m /h c', '- - -')}`;
  const answer = await answerOf([kafka(1), last]);
  expect(answer).toContain('0 records in 1 partition. ');
});

test('a log start offset that gains on the committed offset predicts a loss', async () => {
  const row = (step: number): string =>
    `a 1 ${50_000 + 500 * step} ${40_000 + 1000 * step} ${90_000 + 1000 * step} ${40_000 + 500 * step} n c 192.0.2.1`;
  const { loss } = forecastFrom(
    await read(
      two((step) => rpk(step, 'MEMBERS  2', row(step))),
      { interval },
    ),
  );
  expect(loss!.seconds).toBeCloseTo((9500 / 500) * 300, -2);
});

test.each([86_400, 300])('a lag that leaks for two weeks is no constant delay, with a reading every %i s', (every) => {
  const times = Float64Array.from({ length: (14 * 86_400) / every + 1 }, (_, at) => at * every);
  const { readings } = simulate({ seconds: 0, interval: 1, produced: () => 0, speed: () => 1, partitions: 1 });
  const lags = times.map((time, at) => Math.round(time / 24 + 300 * Math.abs(Math.sin(at * at))));
  const leak = {
    ...readings,
    times,
    series: [{ ...readings.series[0]!, lags, ends: times.map((time) => 1e6 + 18 * time) }],
  };
  for (const forecast of [forecastFrom(leak), forecastFrom(totalLag(leak), { produceRate: 18, partitions: 6 })])
    expect([forecast.status, headline(forecast, en)]).toEqual([
      'never',
      expect.stringContaining('The lag rose from 0'),
    ]);
});
