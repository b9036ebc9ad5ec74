import fc from 'fast-check';
import { expect, test } from 'vitest';
import { elapsed, lagsOf, read, remarksOf } from '../../test/history-files.ts';

const localized = (locale: string, options: Intl.DateTimeFormatOptions = {}): ((date: Date) => string) =>
  new Intl.DateTimeFormat(locale, { dateStyle: 'short', timeStyle: 'medium', timeZone: 'UTC', ...options }).format;

const DATE_FORMATS: readonly ((date: Date) => string)[] = [
  (date) => date.toISOString(),
  (date) => date.toUTCString(),
  (date) => date.toISOString().slice(11, 19),
  (date) => String(date.getTime()),
  (date) => String(date.getTime() / 1000),
  (date) => String(date.getTime() / 86_400_000 + 25_569),
  ...['en-US', 'en-GB', 'de', 'sv', 'zh'].map((locale) => localized(locale)),
  localized('en-US', { dateStyle: 'long' }),
  localized('zh', { dateStyle: 'long', hour12: true }),
];

test('separators, date formats, encodings, title rows, order and shape do not change the readings', async () => {
  const forms = fc.record({
    lags: fc.array(fc.tuple(fc.nat(), fc.nat()), { minLength: 5, maxLength: 9 }),
    day: fc.nat(365),
    format: fc.nat(DATE_FORMATS.length - 1),
    delimiter: fc.constantFrom(',', ';', '\t', '|'),
    title: fc.constantFrom('', 'sep=_\n', 'Lag, by partition\n\n', 'Exported_2025-01-01 08:00\nGroup_billing\n__\n'),
    newline: fc.constantFrom('\n', '\r\n', '\r'),
    encoding: fc.constantFrom('utf8', 'utf16le'),
    isLong: fc.boolean(),
    isReversed: fc.boolean(),
    isQuoted: fc.boolean(),
  });
  const property = fc.asyncProperty(forms, async ({ lags, day, format, delimiter, title, ...form }) => {
    const names = [0, 1].map((partition) => `{topic="orders", partition="${partition}"}`);
    const rows = lags.flatMap((values, minute) => {
      const time = DATE_FORMATS[format]!(new Date(Date.UTC(2025, 0, day, 23, 55 + minute)));
      return form.isLong ? values.map((lag, at) => [names[at], time, lag]) : [[time, ...values]];
    });
    const header = form.isLong ? ['Series', 'Time', 'Value'] : ['Time', ...names];
    const quote = (cell: string) =>
      form.isQuoted || cell.includes(delimiter) ? `"${cell.replaceAll('"', '""')}"` : cell;
    const lines = [header, ...(form.isReversed ? rows.reverse() : rows)].map((row) =>
      row.map(String).map(quote).join(delimiter),
    );
    const text = `\ufeff${title.replaceAll('_', delimiter)}${lines.join('\n')}`.replaceAll('\n', form.newline);
    const readings = await read([Buffer.from(text, form.encoding)]);
    expect(elapsed(readings)).toEqual(lags.map((_, minute) => 60 * minute));
    expect(lagsOf(readings)).toEqual({ 'orders-0': lags.map(([lag]) => lag), 'orders-1': lags.map(([, lag]) => lag) });
  });
  await fc.assert(property, { seed: 103, numRuns: 80 });
});

/** Adds a time column, with a row per minute. */
const table = (header: string, ...rows: string[]): string =>
  [`Time;${header}`, ...rows.map((row, at) => `10:0${at};${row}`)].join('\n');

test.each([
  ['2.15 Mil|1.234 K|950|3万', [2_150_000, 1234, 950, 30_000]],
  ['2,15 Mil|1,234 K|1.234', [2_150_000, 1234, 1234]],
  ['1,234|1,234,567', [1234, 1_234_567]],
  ['1,234|12,5', [1.234, 12.5]],
  ['1 234 567|2.5E+06|null||-1|-4|7', [1_234_567, 2_500_000, 0, 7]],
])('reads the values %s', async (cells, lags) => {
  expect(lagsOf(await read(table('lag', ...cells.split('|'))))).toEqual({ '*-*': lags });
});

test.each([
  ['orders-0;orders-1;Total', '10;30;40', { 'orders-0': [10], 'orders-1': [30] }],
  ['orders-0;orders-1;Total', '10;30;90', { '*-*': [90] }],
  ['a-0;a-1;a;b;Total', '10;30;40;5;45', { 'a-0': [10], 'a-1': [30], b: [5] }],
  ['a-0;a-1;Gesamt', '10;30;40', { 'a-0': [10], 'a-1': [30] }],
  ['a-0;a-1;produced', '10;30;700', { 'a-0': [10], 'a-1': [30] }],
  ['Partition 0;p1;lag_p2;3', '1;2;3;4', { '*-0': [1], '*-1': [2], '*-2': [3], '*-3': [4] }],
  ['lag;lag_seconds;max_lag;produced;msg/s;p99', '10;1;2;3;4;5', { '*-*': [10] }],
  ['SumOffsetLag;MaxOffsetLag;EstimatedMaxTimeLag', '10;5;3', { '*-*': [10] }],
  ['billing;wait', '10;2.4 min', { billing: [10] }],
  ['exchange-rate-0;delay-1', '1;2', { 'exchange-rate-0': [1], 'delay-1': [2] }],
  ['rate-limiter (topic: a);rate-limiter (topic: b)', '1;2', { 'a-*': [1], 'b-*': [2] }],
  ['billing - orders - 0;billing/orders/1', '1;2', { 'orders-0': [1], 'orders-1': [2] }],
  ['{instance="x",partition="0"};{instance="y",partition="0"}', '100;101', { '*-0': [100] }],
  ['log_end_offset;committed_offset', '1700000100;1700000000', { '*-*': [100] }],
  ['topic;partition;lag;note', 'a;0;5;deployed', { 'a-0': [5] }],
  ['消息堆积量;消费速率', '500万条;20', { '*-*': [5e6] }],
])('the columns %s with the values %s count each record once', async (header, row, lags) => {
  expect(lagsOf(await read(table(header, row)))).toEqual(lags);
});

test.each([
  '10:00 2025\n10:05 1.5 K',
  'Fri Mar 14 10:00:00 UTC 2025 2025\nFri Mar 14 10:05:00 UTC 2025 1500',
  '[2025-03-14 10:00:00] lag=2025 consumers=3\n[2025-03-14 10:05:00] lag=1500 consumers=3',
  '| time | lag |\n|---|--:|\n| 10:00 | 2025 |\n| 10:05 | 1500 |',
  'Date,Time,Lag\n14.03.2025,23:58,2025\n15.03.2025,00:03,1500\nTotal,,3525',
  ',elapsed_s,lag\n0,0,2025\n1,300,1500',
  'Time,Lag\n10:00,"2,025"\n10:05,"1,500"',
  'Time,Lag,Note\n10:00,2025,"restarted,\n3 pods"\n10:05,1500,',
  'Id,m1\nStatusCode,Complete\nLabel,SumOffsetLag\n2025/03/14 10:00:00,2025\n2025/03/14 10:05:00,1500',
])('reads %j', async (text) => {
  const readings = await read(text);
  expect([elapsed(readings), lagsOf(readings)]).toEqual([[0, 300], { '*-*': [2025, 1500] }]);
});

test('legends are added up with a remark, unless --group names one', async () => {
  const text = table('billing;audit;rate-limiter', '10;20;7');
  expect(remarksOf(await read(text))).toContain('are added up');
  expect(lagsOf(await read(text, { group: 'audit' }))).toEqual({ audit: [20] });
  expect(lagsOf(await read(text, { group: 'rate-limiter' }))).toEqual({ 'rate-limiter': [7] });
});

test('the header decides whether a column of names holds groups or topics', async () => {
  const text = 'group,partition,end_offset,committed,lag\na,0,50,50,0\nb,0,50,50,0';
  for (const delimiter of ', ') await expect(read(text.replaceAll(',', delimiter))).rejects.toThrow('2 groups');
});

test('a log end offset that dips for one reading is left out', async () => {
  const { series } = await read(table('lag;end offset', '5;100', '5;110', '0;0', '5;130', '5;140'));
  expect([...series[0]!.ends!]).toEqual([100, 110, Number.NaN, 130, 140]);
});

test.each([
  ['Europe/Berlin', '2025-03-29T22:00Z'],
  ['Europe/Berlin', '2025-10-25T22:00Z'],
  ['America/New_York', '2025-03-09T04:00Z'],
  ['America/New_York', '2025-11-02T03:00Z'],
])('local times of %s stay evenly spaced through the clock change after %s', async (timeZone, start) => {
  const format = localized('sv', { timeZone });
  for (const step of [600, 3600]) {
    const seconds = Array.from({ length: 40 }, (_, at) => at * step);
    const rows = seconds.flatMap((second) =>
      [0, 1].map((p) => `${format(new Date(Date.parse(start) + 1000 * second))},${p},${second}`),
    );
    for (const ordered of [rows, rows.toReversed()]) {
      const readings = await read(`time,partition,lag\n${ordered.join('\n')}`);
      expect([elapsed(readings), lagsOf(readings)['*-1'], readings.endedAtMs]).toEqual([seconds, seconds, null]);
    }
  }
});

test.each([
  ['Time,Lag\n01/02/2025 10:00,5\n02/02/2025 10:00,4', /1.txt line 3: the date is ambiguous/],
  [table('lag', '1,234', '2,345'), /line 2: "1,234" is ambiguous/],
  ['Time,Lag\n10:00,1,234\n10:05,999', /line 2: 3 fields/],
  ['10:00,1,234\n10:05,1,050', /line 1: .*no header/],
  ['10:00 5000 12\n10:05 4000 12', /line 1: .*no header/],
  ['Time,a-0,a-1\n10:00,500,400\n10:05,4', /line 3: 2 fields/],
  [table('lag', '5', '6', 'lots'), /line 4: "lots" is not a number/],
  [table('lag_seconds', '5'), /line 1: no column.*lag_seconds/],
  [table('lag', '2.4 min'), /no column.*2.4 min/],
  [table('produced;consumed', '5;4'), /no column/],
  [table('lag;lag', '5;50'), /different values/],
  [table('{group="a"};{group="b"}', '5;50'), /2 groups/],
  ['Time,Lag\n10:00,5\n10:00,9', /line 3: .*same time/],
  ['Time,Lag\n22:00,5\n11:00,9', /line 3: without a date/],
  ['Time,Lag\n10:00,5\nlater,9', /line 3: "later" is not a time/],
  ['Time,Lag\n2025-02-30 10:00,5\n2025-03-01 10:00,9', /line 2: .* is not a time/],
  ['Time,Lag\n0,5\n10,9', /line 2: .*name the unit/],
  ['Time,Lag\n2025-03-14T10:00Z,5\n2025-03-14 11:00,9', /line 3: .*time zone/],
])('rejects %j', async (text, error) => {
  await expect(read(text)).rejects.toThrow(error);
});
