import { expect, test } from 'vitest';
import { capacity, file, flat } from '../../test/command.ts';
import { readWorkload } from './workload.ts';

const sheet = (rows: string): string =>
  file('a.csv', `Topic,Ingress (MB/s),Retention\n${rows.replaceAll(' / ', '\n')}`);

function read(rows: string): { names: string; doubts: string } {
  const { topics, doubts } = readWorkload(sheet(rows), {});
  return { names: topics.map(({ name }) => name).join(), doubts: doubts.map(({ en }) => en).join() };
}

test.each(['All topics', 'ALL', 'all-topics', 'Totale', 'Итого', '全部', '合計', 'Tous les sujets', 'Σ', ''])(
  'a row named "%s" that is the sum of the others is skipped, at the top or at the bottom',
  (name) => {
    for (const rows of [`a,10,7d / b,25.4,1d / ${name},35,`, `${name},35.4,7d / a,10,7d / b,25.4,1d`])
      expect(read(rows)).toEqual({ names: 'a,b', doubts: expect.stringContaining('Skipped as a total') });
  },
);

test('subtotals and their total are skipped', () =>
  expect(read('a,1, / b,2, / Team A,3, / c,4, / d,6, / Team B,10, / Whole cluster,13,').names).toBe('a,b,c,d'));

test('among names with spaces, a sum is skipped only if it also lacks a value that the topics have', () => {
  expect(read('订单,10,7d / 日志,20,1d / 全部,30,').names).toBe('订单,日志');
  expect(read('Web clicks,10,7d / App clicks,10,7d / App logs,20,1d').names).toContain('App logs');
});

test('a sum that could be a topic counts, and is questioned below the headline', async () => {
  const text = await capacity(`--workload ${sheet('a,10,1h / b,10,1h / Yhteensa,20,1h')}`);
  expect(flat(text)).toMatch(/Is line 4 \("Yhteensa"\) a total\?.* Order .* Load 40 MB\/s/);
});

test.each([
  'a,10, / b,10,',
  'a,10, / b,20, / All orders,40,',
  'a,0, / b,0, / c d,0,',
  'a,5, / b,5, / c,0,',
  'a,5, / b,5, / c,0.001,',
])('no row of %s is taken for a total', (rows) => expect(read(rows).doubts).toBe(''));

test('a total of message rates is found although it has no message size', () => {
  const content = 'Topic,Msgs/sec,Avg size (KB)\na,1000,2\nb,500,10\nAll topics,1500,';
  expect(readWorkload(file('b.csv', content), {}).topics).toMatchObject([
    { bytesPerSecond: 2e6 },
    { bytesPerSecond: 5e6 },
  ]);
});
