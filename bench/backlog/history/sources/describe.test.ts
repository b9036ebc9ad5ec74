import { expect, test } from 'vitest';
import { elapsed, lagsOf, read, remarksOf } from '../../test/history-files.ts';

const memberOf = (partition: number): string => `consumer-billing-1-0b7e41c2-55aa-4c1d-9e0f-3a1b2c3d4e5${partition}`;
const aligned = (rows: readonly (readonly unknown[])[]): string =>
  rows
    .map((row) =>
      row
        .map((cell) => String(cell).padEnd(15))
        .join(' ')
        .trimEnd(),
    )
    .join('\n');

function kafka(step: number, group = 'billing'): string {
  return `\n${aligned([
    'GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID HOST CLIENT-ID'.split(' '),
    ...[0, 1].map((p) => [
      group,
      'orders',
      p,
      100_000 + 3000 * step,
      150_000 + 1000 * step + p,
      50_000 - 2000 * step + p,
      memberOf(p),
      '/10.0.0.1',
      'consumer-billing-1',
    ]),
  ])}\n`;
}

function rocket(step: number): string {
  return `${aligned([
    ['#Topic', '#Broker Name', '#QID', '#Broker Offset', '#Consumer Offset', '#Diff', '#LastTime'],
    ...['a', 'b'].map((broker) => ['orders', broker, 0, 90_000, 10_000 + step, 80_000 - step, '2025-03-14 09:00:00']),
  ])}\n\nConsume TPS: 12.50\nDiff Total: ${160_000 - 2 * step}\n`;
}

const TWO = kafka(0) + kafka(1);
const LAGS = { 'orders-0': [50_000, 48_000], 'orders-1': [50_001, 48_001] };
const QUEUES = { 'orders@a-0': [80_000, 79_999], 'orders@b-0': [80_000, 79_999] };
const interval = '5m';

test.each([
  ['0.8', 'Group Topic Pid Offset logSize Lag Owner\ng t 0 10 30 20 m\ng t 1 -1 7 8 none'],
  [
    '0.9',
    'GROUP, TOPIC, PARTITION, CURRENT OFFSET, LOG END OFFSET, LAG, OWNER\ng, t, 0, 10, 30, 20, m\ng, t, 1, unknown, 7, unknown, none',
  ],
  [
    '1.0',
    '$ k --group g\nTOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID HOST\nt 0 10 30 20 m /h\nt 1 - 7 - - -\n- - - - - idle /h',
  ],
  [
    '0.11',
    '$ k --group g\nTOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID HOST\nt 0 10 30 20 m/10.0.0.1 c\nt 1 - 7 - - -',
  ],
  [
    '4.0',
    'GROUP TOPIC PARTITION LEADER-EPOCH CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID HOST\ng t 0 3 10 30 20 m /h\ng t 1 - - 7 - - -',
  ],
])('reads the output of Kafka %s', async (_, text) => {
  const { group, series } = await read(text);
  expect(series.map(({ topic, lags, ends, member }) => `${group} ${topic} ${lags} ${ends} ${member}`)).toEqual([
    'g t 20 30 m',
    'g t NaN 7 null',
  ]);
});

test.each<[string, (text: string) => string]>([
  ['a Markdown quote', (text) => `\`\`\`${text}\`\`\``.replace(/^/gm, '> ')],
  ['a Markdown table', (text) => text.replace(/^(?=.)| +/gm, ' | ')],
  ['collapsed spaces', (text) => text.replace(/ +/g, '\u00a0')],
  ['tabs and CRLF', (text) => text.replace(/ +/g, '\t').replaceAll('\n', '\r\n')],
  [
    'grep with colors',
    (text) => text.replace(/^GROUP.*\n/gm, '').replaceAll('orders', '\x1b[01;31m\x1b[Korders\x1b[m'),
  ],
  [
    'warnings',
    (text) => text.replace(/^GROUP/gm, '[2025-03-14 10:00:00,123] WARN Node 1 is not available (client)\nGROUP'),
  ],
  ['prose', (text) => text.replace(/^GROUP/gm, '这个 topic 的情况：\nGROUP')],
  ['a log prefix', (text) => text.replace(/^/gm, 'tools-1  | ')],
  ['thousands separators', (text) => text.replace(/ (\d+)(\d{3}) /g, ' $1,$2 ')],
])('a paste with %s has the same readings', async (_, change) => {
  const readings = await read(change(TWO), { interval });
  expect([readings.group, lagsOf(readings), elapsed(readings)]).toEqual(['billing', LAGS, [0, 300]]);
});

test.each([
  [
    'within words',
    (text: string, width: number) => text.replace(new RegExp(`.{${width}}(?=.)`, 'g'), '$&\n').replace(/ +$/gm, ''),
  ],
  [
    'between words',
    (text: string, width: number) => text.replace(new RegExp(`(.{1,${width}})( +|$\\n)`, 'gm'), '$1\n'),
  ],
])('rows that wrap %s at any width keep their lags and members', async (_, wrap) => {
  for (let width = 60; width < 190; width += 3) {
    const readings = await read(wrap(TWO, width), { interval });
    expect([width, lagsOf(readings), readings.series.map(({ member }) => member)]).toEqual([
      width,
      LAGS,
      [0, 1].map(memberOf),
    ]);
    const queues = await read(wrap(rocket(0) + rocket(1), width), { interval });
    expect([width, lagsOf(queues), elapsed(queues)]).toEqual([width, QUEUES, [0, 300]]);
  }
});

test('rows that are cut at any width give the right lags and no partial member id, or an error', async () => {
  for (let width = 30; width < 190; width += 3) {
    const result = read(
      TWO.replace(/.+/g, (line) => line.slice(0, width)),
      { interval },
    );
    if (width < 78) await expect(result).rejects.toThrow(/1.txt line \d/);
    else {
      expect(lagsOf(await result)).toEqual(LAGS);
      expect([undefined, memberOf(0)]).toContain((await result).series[0]!.member);
    }
  }
});

test.each([
  'Fri Mar 14 10:0#:00 UTC 2025',
  'Fri 14 Mar 2025 10:0#:00 AM CET',
  '2025年 03月 14日 星期五 10:0#:00 CST',
  'Every 2.0s: kafka-consumer-groups --group bil...  host-1: Fri Mar 14 10:0#:00 2025',
  '=== 2025-03-14T10:0#:00+08:00 ===',
  '# at 10:0#',
])('the line "%s" is the time of a reading', async (line) => {
  const [first, second] = ['0', '7'].map((minute) => line.replace('0#', `0${minute}`));
  expect(elapsed(await read(first + kafka(0) + second + kafka(1)))).toEqual([0, 420]);
  expect(elapsed(await read(kafka(0) + first + kafka(1) + second))).toEqual([0, 420]);
  expect(lagsOf(await read([second + kafka(1), first + kafka(0)]))).toEqual(LAGS);
});

test('a setting that the client logs is not a time', async () => {
  const texts = [0, 1].map((step) => `10:0${step}\n\tretries = 2147483647${kafka(step)}`);
  expect(elapsed(await read(texts))).toEqual([0, 60]);
});

test('a time in front of each row is the time of its reading', async () => {
  const text = [0, 1].map((step) => kafka(step).replace(/^(?=.)/gm, `2025-03-14 10:0${step}:00 `)).join('');
  expect(elapsed(await read(text))).toEqual([0, 60]);
});

test('--group and --topic select from the output of --all-groups', async () => {
  const text = [0, 1]
    .map((step) => kafka(5, 'audit log') + kafka(step) + kafka(9).replaceAll('orders', 'refunds'))
    .join('');
  await expect(read(text)).rejects.toThrow('2 groups: "audit log", "billing"');
  await expect(read(text, { group: 'bill' })).rejects.toThrow('only "audit log", "billing"');
  expect(lagsOf(await read(text, { group: 'billing', topic: 'orders', interval }))).toEqual(LAGS);
});

test('a partition that two members list during a rebalance is not a second reading', async () => {
  const text = TWO.replace(/^billing.*\n/m, (row) => row + row.replace('0b7e', 'ffff'));
  expect(lagsOf(await read(text, { interval }))).toEqual(LAGS);
});

test("reads RocketMQ's queues without a header, and its list of groups", async () => {
  const readings = await read((rocket(0) + rocket(1)).replace(/^#.*/gm, ''), { interval });
  expect([readings.system, lagsOf(readings), readings.remarks]).toEqual(['rocketmq', QUEUES, []]);
  const groups =
    '#Group #Count #Version #Type #Model #TPS #Diff Total\na 2 V4_9_4 PUSH CLUSTERING 5 70\nb 0 OFFLINE 0 90';
  expect(lagsOf(await read(groups, { group: 'b' }))).toEqual({ '*-*': [90] });
});

test('a client IP of N/A does not mean that a queue has no consumer', async () => {
  const { series } = await read(
    '#Topic #Broker Name #QID #Broker Offset #Consumer Offset #Client IP #Diff\nt a 0 9 4 N/A 5',
  );
  expect([series[0]!.lags[0], series[0]!.member]).toEqual([5, undefined]);
});

test('an incomplete paste gets a remark', async () => {
  expect(remarksOf(await read(kafka(0).replace(/^billing.*\n/m, '')))).toContain('Missing from the readings: orders-0');
  expect(remarksOf(await read(TWO.replace(/.*\n$/, ''), { interval }))).toContain('has no value for orders-1');
  expect(remarksOf(await read(rocket(0).replace(/^orders.*\n/m, '')))).toContain('Diff Total');
});

test.each([
  ['readings without a time', [TWO], {}, /1.txt line 3: there are 2 readings.*--interval/],
  ['files in the wrong order', [kafka(1), kafka(0)], { interval }, /2.txt line 3: the log end offsets are lower/],
  ['the wrong order without traffic', [rocket(1), rocket(0)], { interval }, /committed offsets are lower/],
  [
    'files of different topics',
    [kafka(0), kafka(1).replaceAll('orders', 'x')],
    { interval },
    /2.txt line 3: .*no series in common/,
  ],
  ['a lag that contradicts the offsets', [kafka(0).replace(' 50001', ' 7')], {}, /line 4: .*lag is not/],
  ['a failed command', ["$ k\nError: Consumer group 'x' does not exist."], {}, /line 2: found "Error/],
  [
    'a failed run between readings',
    [`${kafka(0)}Error: Executing consumer group command failed\n${kafka(2)}`],
    { interval },
    /line 5: .*failed/,
  ],
  ['an empty file', [''], {}, /empty/],
])('rejects %s', async (_, texts, flags, error) => {
  await expect(read(texts, flags)).rejects.toThrow(error);
});
