/**
 * Measures throughput by queue count and its bounds, the overhead of ordering and of the watermark, and the result of a
 * crash under each commit policy.
 */

import { measureRounds } from '@mqlab/bench/measure/rounds.ts';
import { median, medianFigure, percentile, spreadOf } from '@mqlab/bench/measure/statistics.ts';
import type { BarChart, LineChart } from '@mqlab/reports/chart-spec.ts';
import type { Figure, PriceRow, Table } from '@mqlab/reports/run-data.ts';
import { judgeMeasured } from '../../kit/figures.ts';
import type { FigureContext, LabCosts, LabFigures, SimulateContext } from '../../kit/lab.ts';
import { type CommitPolicy, HighestFinished, Watermark } from './app/commit-policies.ts';
import { crashCosts } from './crash-costs.ts';
import { pictures } from './pictures.ts';
import { reorderings } from './reorderings.ts';
import {
  type Cell,
  hottestKeyBound,
  type KeySpread,
  keysOf,
  LANES,
  LANES_MAX,
  latencies,
  type Measured,
  measureCells,
  openThreads,
  poolOf,
  QUEUE_RECORDS_MAX,
  queuesOf,
  speedUpBound,
  type Threads,
  throughput,
  type WorkKind,
} from './throughput.ts';
import { MEASURED_CLAIMS } from './verdicts.ts';

const HASH_ROUNDS = 300;
const WAIT_MS = 2;
const RECORDS: Readonly<Record<WorkKind, number>> = { compute: 128, wait: 80 };
const ROUNDS_MAX = { quick: 3, full: 11 } as const;
const CELLS_SHARE = 0.55;
const PAIRS = { quick: 2, full: 9 } as const;
const PAIR_LANES = 4;
const LATENCY_RECORDS = 240;
/** A fraction of the keyed queues' measured throughput. */
const LATENCY_LOAD = 0.5;
const POLICY_RECORDS = 60_000;
const IN_FLIGHT = 256;

const CELLS: readonly Cell[] = [
  ...(['compute', 'wait'] as const).flatMap((kind) =>
    (['even', 'input'] as const).flatMap((spread) => LANES.map((lanes) => ({ kind, spread, lanes }))),
  ),
  ...LANES.map((lanes): Cell => ({ kind: 'wait', spread: 'hot', lanes })),
];

export async function simulateOrdering(context: SimulateContext): Promise<LabFigures> {
  const { figures, tables } = await crashCosts(context);
  return { figures: { ...figures, ...(await reorderings(context)) }, tables, charts: await pictures(context) };
}

export async function orderingCosts({ profile, input, progress }: FigureContext): Promise<LabCosts> {
  progress('the cost of ordering');
  const threads = await openThreads(HASH_ROUNDS, WAIT_MS);
  const inputKeys = input.map(({ key }) => key);
  const order = await orderPrice(threads, inputKeys, PAIRS[profile]).finally(() => threads.close());
  progress('the cost of the watermark');
  return { figures: { ...order, ...(await policyPrice(PAIRS[profile])) }, price: PRICE };
}

export async function figures(context: FigureContext): Promise<LabFigures> {
  const { profile, input, progress } = context;
  const inputKeys = input.map(({ key }) => key);
  const all: Record<string, Figure> = {};
  const leftMs = Math.max(0, context.deadline - performance.now());
  const cellsDeadline = performance.now() + Math.min(leftMs, profile === 'quick' ? 5_000 : 120_000) * CELLS_SHARE;

  progress('throughput by number of queues');
  const threads = await openThreads(HASH_ROUNDS, WAIT_MS);
  let cells: Measured[];
  try {
    cells = await measureCells(CELLS, threads, inputKeys, RECORDS, ROUNDS_MAX[profile], cellsDeadline);
    const pool = await measureRounds(['even', 'hot'] as const, { rounds: ROUNDS_MAX[profile] }, (spread) =>
      throughput(poolOf(threads.wait.workers), keysOf(spread, RECORDS.wait, inputKeys)),
    );
    for (const [spread, perSecond] of pool) all[`pool.${spread}`] = medianFigure(perSecond, 'records/s');
  } finally {
    await threads.close();
  }
  for (const { cell, perSecond } of cells) all[nameOf(cell)] = medianFigure(perSecond, 'records/s');
  Object.assign(all, speedUps(cells, inputKeys));

  const recordBytes = input.reduce((sum, { key, value }) => sum + key.length + value.length, 0) / input.length;
  all['queues.bytes'] = {
    value: LANES_MAX * QUEUE_RECORDS_MAX * recordBytes,
    unit: 'bytes',
    label: 'derived',
    source: `${LANES_MAX} queues × ${QUEUE_RECORDS_MAX} records × the mean size of an input record`,
  };
  all['queues.bound'] = {
    value: QUEUE_RECORDS_MAX,
    unit: 'records',
    label: 'given',
    source: 'the capacity of each queue',
  };

  const simulated = context.simulated as LabFigures;
  return {
    figures: { ...all, ...simulated.figures },
    charts: { ...throughputCharts(cells, inputKeys), ...simulated.charts },
    tables: { ...throughputTable(), ...simulated.tables },
    verdicts: judgeMeasured(MEASURED_CLAIMS, { queues: LANES_MAX, speedUp: all['speedup.wait.even']! }, 'local'),
    limits: [
      'Throughput is measured with in-memory records and real threads. More cores raise the limit for CPU-bound work, but not for a hot key.',
      `I/O-bound work blocks a thread for ${WAIT_MS} ms, like a remote call. An asynchronous client could reach more concurrency with fewer threads.`,
    ],
  };
}

function nameOf({ kind, spread, lanes }: Cell): string {
  return `throughput.${kind}.${spread}.${lanes}`;
}

const PRICE: readonly PriceRow[] = [
  {
    metric: 'Throughput with four workers, I/O-bound work and the input keys',
    before: 'pool.throughput',
    after: 'keyed.throughput',
  },
  { metric: 'p50 latency at a fixed rate', before: 'pool.p50', after: 'keyed.p50' },
  { metric: 'p99 latency at a fixed rate', before: 'pool.p99', after: 'keyed.p99' },
  {
    metric: 'Bookkeeping per record: highest finished → watermark',
    before: 'policy.highest',
    after: 'policy.watermark',
  },
];

/** Alternates pool and keyed queues on the same threads and keys. Measures throughput, then latency at one rate. */
async function orderPrice(
  threads: Threads,
  inputKeys: readonly string[],
  pairs: number,
): Promise<Record<string, Figure>> {
  const workers = threads.wait.workers.slice(0, PAIR_LANES);
  const sides = { pool: poolOf, keyed: queuesOf } as const;
  const names = ['pool', 'keyed'] as const;
  const keys = keysOf('input', RECORDS.wait, inputKeys);
  const perSecond = await measureRounds(names, { rounds: pairs }, (name) => throughput(sides[name](workers), keys));
  const rate = median(perSecond.get('keyed')!) * LATENCY_LOAD;
  const latencyKeys = keysOf('input', LATENCY_RECORDS, inputKeys);
  const took = await measureRounds(names, { rounds: pairs }, (name) =>
    latencies(sides[name](workers), latencyKeys, rate),
  );
  const latency = (name: (typeof names)[number], percent: number): Figure => {
    const perRound = took.get(name)!.map((values) => percentile(values, percent));
    return medianFigure(perRound, 'ms');
  };
  return {
    'pool.throughput': medianFigure(perSecond.get('pool')!, 'records/s'),
    'keyed.throughput': medianFigure(perSecond.get('keyed')!, 'records/s'),
    'pool.p50': latency('pool', 50),
    'keyed.p50': latency('keyed', 50),
    'pool.p99': latency('pool', 99),
    'keyed.p99': latency('keyed', 99),
    'latency.rate': {
      value: rate,
      unit: 'records/s',
      label: 'derived',
      source: 'half of the throughput measured with per-key queues',
    },
  };
}

/** Nanoseconds per record, with `IN_FLIGHT` records that finish out of order. */
async function policyPrice(pairs: number): Promise<Record<string, Figure>> {
  // Both policies get the same completion order, a fixed permutation of each window.
  const order = Array.from({ length: IN_FLIGHT }, (_, at) => (at * 97) % IN_FLIGHT);
  const run = (policy: CommitPolicy): number => {
    const began = performance.now();
    let sum = 0;
    for (let base = 0; base < POLICY_RECORDS; base += IN_FLIGHT) {
      for (let at = 0; at < IN_FLIGHT; at++) policy.polled(base + at);
      for (const at of order) {
        policy.finished(base + at);
        sum += policy.committable ?? 0;
      }
    }
    if (sum < 0) throw new Error('unreachable');
    return ((performance.now() - began) * 1e6) / POLICY_RECORDS;
  };
  const took = await measureRounds(['highest', 'watermark'], { rounds: pairs, warmupRounds: 1 }, (name) =>
    run(name === 'highest' ? new HighestFinished() : new Watermark()),
  );
  return Object.fromEntries([...took].map(([name, samples]) => [`policy.${name}`, medianFigure(samples, 'ns')]));
}

function medianOf(cells: readonly Measured[], wanted: Cell): number {
  return median(cells.find(({ cell }) => nameOf(cell) === nameOf(wanted))!.perSecond);
}

function speedUps(cells: readonly Measured[], inputKeys: readonly string[]): Record<string, Figure> {
  const result: Record<string, Figure> = {};
  for (const [kind, spreads] of [
    ['wait', ['even', 'input', 'hot']],
    ['compute', ['even', 'input']],
  ] as const) {
    for (const spread of spreads) {
      const one = cells.find(({ cell }) => nameOf(cell) === `throughput.${kind}.${spread}.1`)!.perSecond;
      const most = cells.find(({ cell }) => nameOf(cell) === `throughput.${kind}.${spread}.${LANES_MAX}`)!.perSecond;
      // Compare within a round, so both samples saw the same machine load.
      result[`speedup.${kind}.${spread}`] = medianFigure(
        most.map((value, round) => value / one[round]!),
        'ratio',
      );
    }
  }
  const derived = (value: number, source: string): Figure => ({ value, unit: 'ratio', label: 'derived', source });
  for (const spread of ['even', 'input', 'hot'] as const) {
    const keys = keysOf(spread, RECORDS.wait, inputKeys);
    result[`bound.${spread}`] = derived(
      speedUpBound(keys, LANES_MAX),
      `all records divided by those in the fullest of ${LANES_MAX} queues`,
    );
  }
  result['hottest.input'] = derived(
    hottestKeyBound(inputKeys),
    'all input records divided by those of the hottest key',
  );
  result['hottest.hot'] = derived(
    hottestKeyBound(keysOf('hot', RECORDS.wait, inputKeys)),
    'all records divided by those of the hottest key',
  );
  return result;
}

const SPREAD_WORDS: Readonly<Record<KeySpread, string>> = {
  even: 'uniform keys',
  input: 'input keys (airports)',
  hot: 'one key has half of the records',
};

function throughputCharts(
  cells: readonly Measured[],
  inputKeys: readonly string[],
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
    categories: LANES.map(String),
    series: spreads.map((spread) => {
      const at = LANES.map((lanes) =>
        spreadOf(cells.find(({ cell }) => nameOf(cell) === nameOf({ kind, spread, lanes }))!.perSecond),
      );
      return {
        name: SPREAD_WORDS[spread],
        values: at.map(({ median }) => median),
        min: at.map(({ min }) => min),
        max: at.map(({ max }) => max),
      };
    }),
  });
  const speed = (spread: KeySpread): LineChart['series'] => {
    const one = medianOf(cells, { kind: 'wait', spread, lanes: 1 });
    const keys = keysOf(spread, RECORDS.wait, inputKeys);
    return [
      {
        name: SPREAD_WORDS[spread],
        points: LANES.map((lanes) => [lanes, medianOf(cells, { kind: 'wait', spread, lanes }) / one] as const),
      },
      {
        name: `limit: ${SPREAD_WORDS[spread]}`,
        line: 'dashed',
        points: LANES.map((lanes) => [lanes, speedUpBound(keys, lanes)] as const),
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
      series: [...speed('even'), ...speed('input'), ...speed('hot')],
    },
  };
}

function throughputTable(): Record<string, Table> {
  return {
    throughput: {
      title: 'Throughput by number of queues',
      columns: [
        { name: 'Work' },
        { name: 'Keys' },
        ...LANES.map((lanes) => ({ name: `N = ${lanes}`, align: 'right' as const })),
      ],
      rows: [
        ['wait', 'even'],
        ['wait', 'input'],
        ['wait', 'hot'],
        ['compute', 'even'],
        ['compute', 'input'],
      ].map(([kind, spread]) => [
        kind === 'wait' ? 'waits' : 'computes',
        SPREAD_WORDS[spread as KeySpread],
        ...LANES.map((lanes) => ({ figure: `throughput.${kind}.${spread}.${lanes}` })),
      ]),
      note: 'Worker threads, in-memory records and bounded queues.',
    },
  };
}
