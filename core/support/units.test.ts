import { expect, test } from 'vitest';
import {
  durationSeconds,
  isUnlimited,
  namesMessages,
  numberWithin,
  parseGrowth,
  parseLinkSpeed,
  parseMemory,
  parseMessageRate,
  parseRate,
  parseSize,
} from './units.ts';

const [DAY, MIB] = [86_400, 2 ** 20];

test.each([
  ...[
    '100MB/s',
    '100 MBps',
    '100 MB/sec',
    '100MB / s',
    '100 MB/S',
    '800Mbps',
    '800 Mbit/s',
    '0.1GB/s',
    '１００ＭＢ／秒',
  ],
  ...['100 megabytes per second', '6GB/min', '360 GB/hr', '8.64TB/day', '8,640 GB per day', '8.64 TB a day'],
  ...['8.64TB daily', '8.64T/d', '8.64TB每天', '262.8TB/month', '100,000 KB/s', '1e8 B/s', '0.8gbps'],
])('parseRate() reads %s as 100 MB/s', (text) => expect(parseRate('--ingress', text) / 100e6).toBeCloseTo(1, 9));

test.each([
  ['100 MiB/s', 100 * MIB],
  ['100MiBps', 100 * MIB],
  ['10GbE', 1.25e9],
  ['1.8TB/hour', 500e6],
])('parseRate() converts %s to bytes per second', (text, value) => expect(parseRate('--ingress', text)).toBe(value));

test.each(['100M', '100', '100/s', '-5MB/s', '0MB/s', '100MB', '1e99MB/s', '', '1,5MB/s', '5MB/fortnight'])(
  'parseRate() rejects "%s" with an example of a valid rate',
  (text) => expect(() => parseRate('--ingress', text)).toThrow(/^--ingress .*such as 100MB\/s/),
);

test.each(['100Mb/s', '100mb/s', '100MBPS', '100M/s'])(
  'parseRate() rejects %s as ambiguous between bytes and bits',
  (text) => {
    expect(() => parseRate('--ingress', text)).toThrow('100MB/s (bytes) or 100Mbit/s (bits)');
  },
);

test.each([
  '7d',
  '168h',
  '1W',
  '604800000ms',
  '604,800,000 ms',
  '7天',
  '1周',
  '7 Days',
  '6d24h',
  '6d 23h 60m',
  'P7D',
  'PT168H',
])('durationSeconds() reads %s as seven days', (text) => expect(durationSeconds('--retention', text)).toBe(7 * DAY));

test('durationSeconds() reads 1y and 12mo as 365 days, and rejects the ambiguous 1M and values without a unit', () => {
  for (const text of ['1y', '12months', '12mo', '1年', '12个月']) expect(durationSeconds('-', text)).toBe(365 * DAY);
  expect(() => durationSeconds('--retention', '1M')).toThrow(/^--retention 1M: .*1min.*1mo/);
  for (const text of ['7', '7d5', '0d', '-3d', 'P', '']) expect(() => durationSeconds('-', text)).toThrow('a unit');
  expect(['-1', 'forever', '永久', '-10', '1'].map(isUnlimited)).toEqual([true, true, true, false, false]);
});

test('parseSize() reads decimal and binary units, and rejects a bare number or a size in bits', () => {
  const sizes = ['16tb', '2T', '1.5 GiB', '32Gi'].map((text) => parseSize('--disk-size', text));
  expect(sizes).toEqual([16e12, 2e12, 1.5 * 2 ** 30, 2 ** 35]);
  for (const text of ['16', '16Gbit']) expect(() => parseSize('--disk-size', text)).toThrow('such as 16TB');
});

test.each([
  ['100万', undefined, 1e6],
  ['100w', undefined, 1e6],
  ['1.5亿', undefined, 1.5e8],
  ['1B', undefined, 1e9],
  ['2 million', undefined, 2e6],
  ['1 000 000', undefined, 1e6],
  ['500万条', undefined, 5e6],
  ['5M records', undefined, 5e6],
  ['2.15 Mil', undefined, 2.15e6],
  ['1.2 Bil', undefined, 1.2e9],
  ['3千万', undefined, 3e7],
  ['1亿2千万条消息', undefined, 1.2e8],
  ['一万五', undefined, 15_000],
  ['一万零五', undefined, 10_005],
  ['十二个', undefined, 12],
  ['两倍', 'factor', 2],
  ['半秒', 'ms', 500],
  ['每条20毫秒', 'ms', 20],
  ['1.5 min', 'ms', 90_000],
  ['1B', 'bytes', 1],
  ['20x', 'factor', 20],
  ['$0.42', 'dollars', 0.42],
  ['$0.42/hour', 'dollars', 0.42],
  ['0.1s', 'ms', 100],
] as const)('numberWithin() reads %s (unit: %s) as %d', (text, unit, value) => {
  expect(numberWithin('-', text, { min: 0, max: 1e12, ...(unit && { unit }) })).toBe(value);
});

test('parseMessageRate() converts to messages per second, and parseGrowth() to a yearly factor that requires a period', () => {
  const rates = ['50k', '50k/s', '50,000 msg/s', '5万条/秒', '50000 QPS', '4.32B events per day'];
  expect(rates.map((text) => parseMessageRate('-', text, 1))).toEqual(Array(6).fill(50_000));
  expect(['50%/year', '2x per year', '50% YoY'].map((text) => parseGrowth('-', text))).toEqual([1.5, 2, 1.5]);
  expect(parseGrowth('-', '10%/month')).toBeCloseTo(1.1 ** 12);
  expect(() => parseGrowth('--growth', '10%')).toThrow('10%/month or 10%/year');
});

test.each(['12x4TB', '12 × 4 TB', '12*4T', '12X4000GB', '4TB x 12', '12块4TB'])(
  'parseSize() reads %s as 48 TB',
  (text) => expect(parseSize('--disk-size', text)).toBe(48e12),
);

test.each(['0x4TB', '12x4', 'x4TB', '2x3x4TB'])('parseSize() rejects %s', (text) =>
  expect(() => parseSize('--disk-size', text)).toThrow(`--disk-size ${text}: expected`),
);

test.each(['64G', '64GB', '64 gb', '64Gi', '64GiB', '65536MB', '4x16GB'])('parseMemory() reads %s as 64 GiB', (text) =>
  expect(parseMemory('--memory', text)).toBe(64 * 2 ** 30),
);

test.each([
  ['百兆', 0.1],
  ['千兆', 1],
  ['1000兆', 1],
  ['万兆', 10],
  ['万兆网卡', 10],
  ['双万兆', 20],
  ['2×万兆', 20],
  ['25G', 25],
  ['10Gb/s', 10],
  ['2x25GbE', 50],
  ['1GB/s', 8],
])('parseLinkSpeed() reads %s as %d Gbit/s', (text, gbit) =>
  expect(parseLinkSpeed('--network', text)).toBe((gbit * 1e9) / 8),
);

test.each([
  ['半小时', 1800],
  ['半个小时', 1800],
  ['half an hour', 1800],
  ['一个半小时', 5400],
  ['一小时三十分钟', 5400],
  ['1 hour, 30 minutes', 5400],
  ['01:30:00', 5400],
  ['两天', 2 * DAY],
  ['两天半', 2.5 * DAY],
  ['一刻钟', 900],
])('durationSeconds() reads %s as %d s', (text, seconds) => expect(durationSeconds('-', text)).toBe(seconds));

test.each([
  ...['1.2K ops/s', '1.2K req/s', '1.20 K c/s', '1.2K rec/s', '1.2K rps', '1.2K mps', '1200 TPS', 'QPS 1200'],
  ...['72K ops/m', '72K rpm', '每秒1200条', '每秒一千二百条', '每5分钟36万条', '1200次/秒', '日均1.0368亿条'],
])('parseMessageRate() reads %s as 1,200 per second', (text) => {
  expect([namesMessages(text), parseMessageRate('-', text, DAY)]).toEqual([true, 1200]);
});

test('ranges, vague numbers and units with two readings are rejected', () => {
  for (const text of ['两三天', '十几分钟', '三四十分钟', '1:30', '半', '500万条'])
    expect(() => durationSeconds('-', text)).toThrow('expected');
  for (const text of ['几百万', '500多万', '1万2万', '5 ops/s'])
    expect(() => numberWithin('-', text, { min: 0, max: 1e12 })).toThrow('expected');
  expect(() => parseMessageRate('-', '5k/m', 1)).toThrow('minute or month');
  expect(['100MBps', '100 Mbps', '100 MB/sec', '每天2TB'].some(namesMessages)).toBe(false);
});
