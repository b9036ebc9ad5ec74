/** The charts and the table of throughput on real threads. */
import { median, spreadOf } from '@mqlab/core/support/statistics.ts';
import type { BarChart, LineChart } from '@mqlab/reports/chart-spec.ts';
import type { Table } from '@mqlab/reports/run-data.ts';
import type { ThreadLoad } from './thread-load.ts';
import { type Cell, type KeySpread, type Measured, nameOf, speedUpBound, type WorkKind } from './throughput.ts';

function medianOf(cells: readonly Measured[], wanted: Cell): number {
  return median(cells.find(({ cell }) => nameOf(cell) === nameOf(wanted))!.perSecond);
}

export function throughputCharts(
  cells: readonly Measured[],
  { counts, legends, keysOf, records }: ThreadLoad,
): Record<string, BarChart | LineChart> {
  const bars = (kind: WorkKind, spreads: readonly KeySpread[]): BarChart => ({
    type: 'bar',
    title:
      kind === 'wait'
        ? 'Throughput by number of queues, I/O-bound work'
        : 'Throughput by number of queues, CPU-bound work',
    caption:
      kind === 'wait'
        ? 'More queues help until one queue holds most of the records.'
        : 'CPU-bound work gains nothing from more queues than cores.',
    source: 'measured with worker threads and in-memory records; median, minimum and maximum of the rounds',
    x: { name: 'queues, one worker each', unit: '' },
    y: { name: 'throughput', unit: 'records/s', min: 0 },
    categories: counts.map(String),
    series: spreads.map((spread) => {
      const at = counts.map((lanes) =>
        spreadOf(cells.find(({ cell }) => nameOf(cell) === nameOf({ kind, spread, lanes }))!.perSecond),
      );
      return {
        name: legends[spread],
        values: at.map(({ median }) => median),
        min: at.map(({ min }) => min),
        max: at.map(({ max }) => max),
      };
    }),
  });
  const speed = (spread: KeySpread, pair: number): LineChart['series'] => {
    const one = medianOf(cells, { kind: 'wait', spread, lanes: 1 });
    const keys = keysOf(spread, records.wait);
    return [
      {
        name: legends[spread],
        pair,
        points: counts.map((lanes) => [lanes, medianOf(cells, { kind: 'wait', spread, lanes }) / one] as const),
      },
      {
        name: `limit: ${legends[spread]}`,
        line: 'dashed',
        pair,
        points: counts.map((lanes) => [lanes, speedUpBound(keys, lanes)] as const),
      },
    ];
  };
  return {
    'throughput-wait': bars('wait', ['even', 'input', 'hot']),
    'throughput-compute': bars('compute', ['even', 'input']),
    'speed-up': {
      type: 'line',
      title: 'Speed-up by number of queues, and its limit',
      caption:
        'The dashed lines are all records divided by those in the fullest queue. That is the limit with this assignment of keys to queues. A small excess is noise.',
      source: 'measured (I/O-bound work, medians) and derived (dashed)',
      x: { name: 'queues, one worker each', unit: '' },
      y: { name: 'speed-up over one queue', unit: '', min: 0 },
      series: (['even', 'input', 'hot'] as const).flatMap(speed),
    },
  };
}

export function throughputTable({ counts, legends }: ThreadLoad): Record<string, Table> {
  return {
    throughput: {
      title: 'Throughput by number of queues',
      columns: [
        { name: 'Work' },
        { name: 'Keys' },
        ...counts.map((lanes) => ({ name: `N = ${lanes}`, align: 'right' as const })),
      ],
      rows: [
        ['wait', 'even'],
        ['wait', 'input'],
        ['wait', 'hot'],
        ['compute', 'even'],
        ['compute', 'input'],
      ].map(([kind, spread]) => [
        kind === 'wait' ? 'waits' : 'computes',
        legends[spread as KeySpread],
        ...counts.map((lanes) => ({ figure: `throughput.${kind}.${spread}.${lanes}` })),
      ]),
      note: 'Worker threads, in-memory records and bounded queues.',
    },
  };
}
