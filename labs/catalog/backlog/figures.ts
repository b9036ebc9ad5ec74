/**
 * The lab's measurements: drain curves with their predictions, the CPU limit, the effect of larger polls, and the cost
 * of the fix.
 */

import { availableParallelism } from 'node:os';
import { measureRounds } from '@mqlab/bench/measure/rounds.ts';
import { medianFigure } from '@mqlab/bench/measure/statistics.ts';
import { sleep } from '@mqlab/core/ports/clock.ts';
import type { ChartSpec } from '@mqlab/reports/chart-spec.ts';
import type { Figure, PriceRow, Table } from '@mqlab/reports/run-data.ts';
import { Piscina } from 'piscina';
import { QUICK_GROUPS } from '../../kit/application/group-settings.ts';
import { judgeMeasured } from '../../kit/figures.ts';
import type { FigureContext, FigureVerdict, LabCosts, LabFigures, SimulateContext } from '../../kit/lab.ts';
import { openTarget } from '../../kit/targets/open-target.ts';
import type { Target } from '../../kit/targets/target.ts';
import { measureDispatch } from './figures/dispatch-cost.ts';
import {
  type DrainCurve,
  type DrainLayout,
  type DrainSettings,
  measureDrain,
  predictDrain,
} from './figures/drain-curve.ts';
import { keyLanes } from './figures/key-lanes.ts';
import { measurePollSize, POLL_SIZES } from './figures/poll-size.ts';
import { BY_KEY, IN_TURN } from './scenarios.ts';
import { MEASURED_CLAIMS, type Round } from './verdicts.ts';

const HOUR_MS = 3_600_000;
const LAYOUTS: readonly DrainLayout[] = ['unchanged', 'more-consumers', 'round-robin', 'by-key'];
const LAYOUT_NAMES: Readonly<Record<DrainLayout, string>> = {
  unchanged: 'no change',
  'more-consumers': 'ten consumers, one partition',
  'round-robin': 'ten partitions round-robin, ten consumers',
  'by-key': 'ten partitions by key, ten consumers, deduplicated',
};

/** Hours of simulated time. */
const SIM = {
  workMs: 800,
  awayMs: 3 * HOUR_MS,
  arrivalsPerSecond: 0.5,
  startRecords: 0,
  tickMs: 10_000,
  pollMs: 5000,
  heartbeatIntervalMs: 15_000,
};
/** Seconds of real time. The work is long enough that late timers on a busy machine change it little. */
const LOCAL = { workMs: 20, awayMs: 0, arrivalsPerSecond: 8, startRecords: 80, tickMs: 25, pollMs: 20 };
const ROUNDS_MAX = 5;

type Drains = Readonly<Record<DrainLayout, DrainCurve>>;

/** With the defaults, simulated hours are mostly heartbeats and checkpoints. No broker fails in a drain. */
const QUIET_BROKER = {
  ...QUICK_GROUPS,
  'broker.heartbeat.interval.ms': '60000',
  'broker.session.timeout.ms': '300000',
  'metadata.max.idle.interval.ms': '0',
  'replica.high.watermark.checkpoint.interval.ms': '600000',
};

async function inSim<T>({ seed }: SimulateContext, body: (target: Target) => Promise<T>): Promise<T> {
  const target = await openTarget('sim', { seed, broker: QUIET_BROKER });
  return target.run(() => body(target), 24 * HOUR_MS).finally(() => target.close());
}

/** Drains the backlog of an outage in each layout. */
export async function simulateDrains(context: SimulateContext, awayMs: number): Promise<Out> {
  const out: Out = { figures: {}, charts: {}, tables: {} };
  const drains = await drainAll(context, { ...SIM, awayMs }, 2 * awayMs, (body) => inSim(context, body));
  reportDrains(drains, 'sim', SIM.workMs, SIM.arrivalsPerSecond, out);
  out.figures['sim-away'] = { value: awayMs / HOUR_MS, unit: 'h', label: 'given', source: 'simulated time' };
  return out;
}

/** Simulates hours of backlog, per-key order and poll sizes. */
export async function simulateBacklog(context: SimulateContext): Promise<Out> {
  const out = await simulateDrains(context, SIM.awayMs);
  Object.assign(out.charts, await keyLanes(context, IN_TURN, BY_KEY));
  await inSim(context, (target) => pollSizes(context, target, POLL_LOADS, out));
  return out;
}

/** The parts of a round on real processes whose work is a sleep: the drains, and larger polls with heavy work. */
export async function measureWaits(context: FigureContext): Promise<Out> {
  const out: Out = { figures: {}, charts: {}, tables: {} };
  await onLocal(context, async (target) => {
    context.progress('drains on real processes');
    const recordMs = await waitMeasured(target, LOCAL.workMs);
    const drains = await drainAll(context, LOCAL, 30_000, (body) => target.run(() => body(target), 60_000));
    reportDrains(drains, 'local', recordMs, LOCAL.arrivalsPerSecond, out);
    await pollSizes(context, target, [HEAVY], out);
  });
  return out;
}

export async function backlogCosts(context: FigureContext): Promise<LabCosts> {
  const figures: Record<string, Figure> = {};
  const price: PriceRow[] = [];
  await onLocal(context, async (target) => {
    context.progress('CPU-bound work');
    await processorBound(context, target, figures);
    context.progress('cost of the fix');
    await dispatchPrice(context, target, figures, price);
  });
  figures.cores = {
    value: availableParallelism(),
    unit: 'count',
    label: 'measured',
    source: 'CPU cores available to the CPU-bound work',
  };
  return { figures, price };
}

async function onLocal(context: FigureContext, body: (target: Target) => Promise<void>): Promise<void> {
  const target = await context.open('local', QUICK_GROUPS);
  await body(target).finally(() => target.close());
}

export async function takeFigures(context: FigureContext): Promise<LabFigures> {
  // The report needs the results of both targets. Verdicts are only for the requested ones.
  const { figures, charts, tables } = context.simulated as Out;
  const verdicts = await measureLocal(context, { figures, charts, tables });
  figures.factor = { value: 10, unit: 'count', label: 'given', source: 'the claim' };
  verdicts.unshift(...judgeMeasured(MEASURED_CLAIMS, [roundOf(figures, 'sim')], 'sim'));
  return {
    figures,
    charts,
    tables,
    verdicts: verdicts.filter(({ target }) => context.targets.includes(target)),
    price: [{ metric: 'drain time', before: 'local-round-robin-drain', after: 'local-by-key-drain' }],
  };
}

/** One round is enough if it gives the expected results. Otherwise more rounds tell noise from a real difference. */
async function measureLocal(context: FigureContext, out: Out): Promise<FigureVerdict[]> {
  const rounds: Round[] = [];
  for (let waits = context.waits as Out; ; waits = await measureWaits(context)) {
    for (const part of ['figures', 'charts', 'tables'] as const) Object.assign(out[part], waits[part]);
    context.progress('larger polls');
    await onLocal(context, (target) => pollSizes(context, target, [LIGHT], out));
    rounds.push(roundOf(out.figures, 'local'));
    const verdicts = judgeMeasured(MEASURED_CLAIMS, rounds, 'local');
    if (rounds.length === ROUNDS_MAX || verdicts.every(({ measurement }) => measurement?.outcome === 'as expected'))
      return verdicts;
  }
}

function roundOf(figures: Out['figures'], kind: 'sim' | 'local'): Round {
  const of = (name: string): number => figures[`${kind}-${name}`]!.value;
  return {
    roundRobin: of('round-robin-speed-up'),
    byKey: of('by-key-speed-up'),
    moreConsumers: of('more-consumers-speed-up'),
    largerPolls: of('poll-light-gain') / of('poll-heavy-gain'),
  };
}

async function drainAll(
  { input }: SimulateContext,
  scale: typeof LOCAL,
  drainMsMax: number,
  onTarget: (body: (target: Target) => Promise<DrainCurve>) => Promise<DrainCurve>,
): Promise<Drains> {
  const drains: Partial<Record<DrainLayout, DrainCurve>> = {};
  for (const layout of LAYOUTS) {
    drains[layout] = await onTarget((target) => {
      const work = (): Promise<void> => sleep(target.clock, scale.workMs);
      const settings: DrainSettings = { ...scale, layout, work, input, name: layout, drainMsMax };
      return measureDrain(target, settings);
    });
  }
  return drains as Drains;
}

/** The actual duration of a sleep of this length, because timers fire late. */
async function waitMeasured(target: Target, ms: number): Promise<number> {
  const rounds = 15;
  const began = target.clock.monotonic();
  for (let round = 0; round < rounds; round++) await sleep(target.clock, ms);
  return (target.clock.monotonic() - began) / rounds;
}

interface Out {
  readonly figures: Record<string, Figure>;
  readonly charts: Record<string, ChartSpec>;
  readonly tables: Record<string, Table>;
}

function reportDrains(drains: Drains, kind: 'sim' | 'local', recordMs: number, arrivals: number, out: Out): void {
  const { figures, charts, tables } = out;
  const isVirtual = kind === 'sim';
  const unitMs = isVirtual ? 60_000 : 1000;
  const unit = isVirtual ? 'min' : 's';
  const source = isVirtual ? 'simulated time' : 'measured on real processes, one machine';
  const measured = (value: number): Figure => ({ value, unit, label: 'measured', source });
  for (const layout of LAYOUTS) {
    const curve = drains[layout];
    const predicted = predictDrain(curve, recordMs, arrivals);
    figures[`${kind}-${layout}-drain`] = measured(curve.drainMs / unitMs);
    figures[`${kind}-${layout}-predicted`] = {
      value: predicted.drainMs / unitMs,
      unit,
      label: 'derived',
      source: 'backlog / (capacity − arrivals)',
    };
    figures[`${kind}-${layout}-backlog`] = { value: curve.backlog, unit: 'count', label: 'measured', source };
    figures[`${kind}-${layout}-speed-up`] = {
      value: drains.unchanged.drainMs / curve.drainMs,
      unit: 'ratio',
      label: 'measured',
      source: `${source}: drain time with no change divided by this drain time`,
    };
  }
  figures[`${kind}-backlog`] = { value: drains.unchanged.backlog, unit: 'count', label: 'measured', source };
  figures[`${kind}-arrivals`] = { value: arrivals, unit: 'records/s', label: 'given' };
  figures[`${kind}-record-work`] = {
    value: recordMs,
    unit: 'ms',
    label: isVirtual ? 'given' : 'measured',
    source: isVirtual ? 'simulated time' : 'actual duration of one sleep, measured before the drains',
  };
  figures[`${kind}-largest-share`] = {
    value: drains['by-key'].largestShare * 100,
    unit: '%',
    label: 'measured',
    source: 'share of the forwarded records in the fullest temporary partition',
  };

  const shown: readonly DrainLayout[] = ['unchanged', 'round-robin', 'by-key'];
  charts[`${kind}-drain`] = {
    type: 'line',
    title: isVirtual ? 'Three hours behind: backlog over time' : 'The same with real processes',
    caption:
      'Solid lines are measured. Dashed lines are predicted: drain time is backlog / (consume rate − produce rate).',
    source,
    x: { name: 'time since the consumers restarted', unit },
    y: { name: 'backlog', unit: 'records', min: 0 },
    series: shown.flatMap((layout) => {
      const curve = drains[layout];
      const end = predictDrain(curve, recordMs, arrivals).drainMs;
      return [
        { name: LAYOUT_NAMES[layout], points: thin(curve.points.map(([ms, n]) => [ms / unitMs, n] as const)) },
        {
          name: `${LAYOUT_NAMES[layout]}, predicted`,
          line: 'dashed' as const,
          points: [[0, curve.backlog] as const, [end / unitMs, 0] as const],
        },
      ];
    }),
    marks: [{ at: 0, label: 'consumers restart', tone: 'accent' }],
  };
  tables[`${kind}-drains`] = {
    title: isVirtual ? 'Draining three hours of backlog (simulated time)' : 'Draining on real processes',
    columns: [
      { name: 'layout' },
      { name: 'backlog', align: 'right' },
      { name: 'predicted', align: 'right' },
      { name: isVirtual ? 'simulated' : 'measured', align: 'right' },
      { name: 'speed-up', align: 'right' },
    ],
    rows: LAYOUTS.map((layout) => [
      LAYOUT_NAMES[layout],
      { figure: `${kind}-${layout}-backlog` },
      { figure: `${kind}-${layout}-predicted` },
      { figure: `${kind}-${layout}-drain` },
      { figure: `${kind}-${layout}-speed-up` },
    ]),
    note: 'Processing is I/O-bound, like a database or service call, so ten consumers do ten times the work.',
  };
}

const POINTS_MAX = 120;

function thin(points: readonly (readonly [number, number])[]): readonly (readonly [number, number])[] {
  const every = Math.ceil(points.length / POINTS_MAX);
  return points.filter((_, at) => at % every === 0 || at === points.length - 1);
}

/** The processing time and record count for light and heavy work. */
const LIGHT = { load: 'light', workMs: 0, records: 1000 } as const;
const HEAVY = { load: 'heavy', workMs: 8, records: 60 } as const;
const POLL_LOADS = [LIGHT, HEAVY] as const;

async function pollSizes(
  context: SimulateContext,
  target: Target,
  loads: readonly (typeof POLL_LOADS)[number][],
  out: Omit<Out, 'charts'>,
): Promise<void> {
  const kind = target.kind;
  const rates = new Map<string, number>();
  for (const { load, workMs, records } of loads) {
    for (const maxPollRecords of POLL_SIZES) {
      const name = `poll-${load}-${maxPollRecords}`;
      const rate = await measurePollSize(target, {
        maxPollRecords,
        workMs,
        records,
        input: context.input,
        name,
      });
      rates.set(name, rate);
      out.figures[`${kind}-${name}`] = {
        value: rate,
        unit: 'records/s',
        label: 'measured',
        source: kind === 'sim' ? 'simulated time and network' : 'real processes',
      };
    }
  }
  const largest = POLL_SIZES.at(-1)!;
  for (const { load } of loads) {
    const gain = rates.get(`poll-${load}-${largest}`)! / rates.get(`poll-${load}-${POLL_SIZES[1]}`)!;
    out.figures[`${kind}-poll-${load}-gain`] = { value: gain, unit: 'ratio', label: 'measured' };
  }
  out.tables[`${kind}-polls`] = {
    title: `Records per poll, with one consumer and a commit after each poll (${kind === 'sim' ? 'simulated time' : 'measured'})`,
    columns: [
      { name: 'max.poll.records', align: 'right' },
      { name: 'light processing', align: 'right' },
      { name: 'slow processing', align: 'right' },
    ],
    rows: POLL_SIZES.map((size) => [
      size,
      { figure: `${kind}-poll-light-${size}` },
      { figure: `${kind}-poll-heavy-${size}` },
    ]),
  };
}

const CPU_RECORDS = 160;
const CPU_RECORD_MS = 4;
const CPU_ROUNDS_TRIED = 1000;

/** Compares one consumer with ten on CPU-bound work. */
async function processorBound(context: FigureContext, target: Target, figures: Record<string, Figure>): Promise<void> {
  const pool = new Piscina<number, string>({
    filename: new URL('./figures/cpu-work.ts', import.meta.url).href,
    minThreads: 2,
    maxThreads: Math.max(2, Math.min(10, availableParallelism())),
  });
  try {
    // Warm up every thread, then take the fastest sample as the cost of a record.
    await Promise.all(Array.from({ length: 40 }, () => pool.run(CPU_ROUNDS_TRIED)));
    let leastMs = Number.POSITIVE_INFINITY;
    for (let attempt = 0; attempt < 5; attempt++) {
      const began = performance.now();
      await pool.run(CPU_ROUNDS_TRIED);
      leastMs = Math.min(leastMs, performance.now() - began);
    }
    const rounds = Math.round((CPU_ROUNDS_TRIED * CPU_RECORD_MS) / leastMs);
    const drain = (layout: DrainLayout): Promise<DrainCurve> =>
      measureDrain(target, {
        layout,
        work: async () => {
          await pool.run(rounds);
        },
        awayMs: 0,
        arrivalsPerSecond: 1,
        startRecords: CPU_RECORDS,
        tickMs: 10,
        pollMs: 20,
        input: context.input,
        name: `cpu-${layout}`,
        drainMsMax: 20_000,
      });
    const one = await drain('unchanged');
    const ten = await drain('round-robin');
    figures['local-cpu-one'] = { value: one.drainMs / 1000, unit: 's', label: 'measured' };
    figures['local-cpu-ten'] = { value: ten.drainMs / 1000, unit: 's', label: 'measured' };
    figures['local-cpu-speed-up'] = { value: one.drainMs / ten.drainMs, unit: 'ratio', label: 'measured' };
  } finally {
    await pool.destroy();
  }
}

const PRICE_RECORDS = 3000;
const PRICE_ROUNDS = 2;

async function dispatchPrice(
  context: FigureContext,
  target: Target,
  figures: Record<string, Figure>,
  price: PriceRow[],
): Promise<void> {
  const sides = ['before', 'after'] as const;
  const taken = await measureRounds(sides, { rounds: PRICE_ROUNDS, warmupRounds: 1 }, (side, { index }) => {
    const name = `price-${side}-${index + 1}`;
    return measureDispatch(target, { isByKey: side === 'after', records: PRICE_RECORDS, input: context.input, name });
  });
  for (const [metric, key, unit] of [
    ['dispatcher throughput', 'recordsPerSecond', 'records/s'],
    ['p99 from forwarding to acknowledgement', 'p99Ms', 'ms'],
  ] as const) {
    const names = { before: '', after: '' };
    for (const side of sides) {
      const values = taken.get(side)!.map((cost) => cost[key]);
      names[side] = `price-${side}-${key === 'p99Ms' ? 'latency' : 'throughput'}`;
      figures[names[side]] = medianFigure(values, unit);
    }
    price.push({ metric, ...names });
  }
}
