/** Tests the measurement, truncation and wrapping of text in charts. */
import { expect, test } from 'vitest';
import type { ScatterChart, TimelineChart } from '../chart-spec.ts';
import { drawChart } from './draw.ts';
import { cut, cutMiddle, textWidth, wrap } from './svg.ts';

test('chart text that fits is kept, and longer text is truncated', () => {
  expect(cut('orders-0', 200)).toBe('orders-0');
  expect(cut('a consumer that stands still', 80)).toMatch(/^a consu\S*…$/);
  expect(textWidth(cut('消息'.repeat(99), 100))).toBeLessThanOrEqual(100);
  expect(cutMiddle('departures-of-the-whole-day-17', 120)).toMatch(/^depart.*…ay-17$/);
  expect(textWidth(cutMiddle(`${'x'.repeat(5000)}-17`, 120))).toBeLessThanOrEqual(120);
});

test('lines break between words, in Chinese between characters, and never before a comma', () => {
  expect(wrap('one two three four', 60, 3)).toEqual(['one two', 'three', 'four']);
  const lines = wrap('消费者把订单的编号写进缓存，然后宕机', 80, 9);
  expect(lines.join('')).toBe('消费者把订单的编号写进缓存，然后宕机');
  for (const line of lines) {
    expect(textWidth(line)).toBeLessThanOrEqual(80);
    expect(line).not.toMatch(/^，/);
  }
});

test('a chart with long user values renders quickly and stays small', () => {
  const label = `effect ${'long value '.repeat(20_000)}`;
  const chart: TimelineChart = {
    type: 'timeline',
    title: label,
    source: label,
    processes: ['c1', 'c2'],
    events: Array.from({ length: 60 }, (_, at) => ({
      process: at % 2 === 0 ? 'c1' : 'c2',
      timeMs: at,
      kind: 'effect',
      label,
    })),
  };
  const began = process.threadCpuUsage();
  const svg = drawChart('long', chart);
  // A linear algorithm takes seconds at most. A quadratic one takes minutes.
  expect(process.threadCpuUsage(began).user / 1000).toBeLessThan(5000);
  expect(svg.length).toBeLessThan(400_000);
});

test('a plot has one circle per point and one path for its grid, and names its font once', () => {
  const axis = { name: 'time', unit: 's', min: 0, max: 10 };
  const series: ScatterChart['series'] = [{ name: 'lag', points: [1, 5, 9].map((at) => [at, at]) }];
  const svg = drawChart('dots', { type: 'scatter', title: 'Lag', source: '', x: axis, y: axis, series });
  expect(svg.match(/<circle r="4.5" cx="[\d.]+" cy="[\d.]+"/g)).toHaveLength(3);
  expect(svg.match(/<path d="(?:M[^M"]+){6}" fill="none" stroke="#dde2e8"\/>/g)).toHaveLength(1);
  expect(svg.match(/system-ui/g)).toHaveLength(1);
});
