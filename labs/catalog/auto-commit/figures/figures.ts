/**
 * The lab's measurements on real processes: the truth table, the first auto-commit, and the cost of each commit
 * pattern.
 */

import { medianFigure } from '@mqlab/bench/common/measure/median-figure.ts';
import { platformHas, platformLacks } from '@mqlab/core/ports/real/platform.ts';
import { percentile } from '@mqlab/core/support/statistics.ts';
import type { HeatMapChart } from '@mqlab/reports/chart-spec.ts';
import type { Figure, PriceRow, Table, TableCell } from '@mqlab/reports/run-data.ts';
import { QUICK_GROUPS } from '../../../kit/application/group-settings.ts';
import { CLIENT_NAMES } from '../../../kit/drivers/driver.ts';
import { clientTitle } from '../../../kit/drivers/versions.ts';
import { judgeMeasured, measured } from '../../../kit/figures.ts';
import type { FigureContext, LabCosts, LabFigures } from '../../../kit/lab.ts';
import type { TargetKind } from '../../../kit/targets/target.ts';
import { kcatVersion } from '../table/kcat.ts';
import { type Cell, INTERVAL_MS, measureTable, STRIKES, type TableRow } from '../table/measure-table.ts';
import { MEASURED_CLAIMS } from '../verdicts.ts';
import { measurePrice, PRICED, PRICED_TITLES, type Priced, type PriceSamples } from './commit-cost.ts';
import { type FirstCommits, measureFirstCommits } from './first-commit.ts';

const ROUNDS = { quick: 3, full: 9 } as const;

interface Observed {
  readonly rows: readonly TableRow[];
  readonly first: FirstCommits;
}

/** Third-party clients run only on real processes. */
function kindOf(context: FigureContext): TargetKind {
  return context.targets.find((target) => target !== 'sim') ?? 'local';
}

/** The observations that wait for the five-second commit interval. */
export async function observeCommits(context: FigureContext): Promise<Observed> {
  const target = await context.open(kindOf(context), QUICK_GROUPS);
  let watched = target;
  try {
    // The first commit is read from __consumer_offsets. On an external cluster that topic holds other users' data.
    if (target.kind === 'external') watched = await context.open('local', QUICK_GROUPS);
    context.progress('truth table, and each client’s first commit');
    const [rows, first] = await Promise.all([measureTable(target, context.input), measureFirstCommits(watched)]);
    return { rows, first };
  } finally {
    if (watched !== target) await watched.close();
    await target.close();
  }
}

export async function autoCommitFigures(context: FigureContext): Promise<LabFigures> {
  const { rows, first } = context.observed as Observed;
  return figuresOf(rows, first, kindOf(context));
}

export async function commitCosts(context: FigureContext): Promise<LabCosts> {
  const { input, profile, progress } = context;
  const target = await context.open(kindOf(context), QUICK_GROUPS);
  try {
    progress('cost of a commit');
    const price = await measurePrice(target, input, ROUNDS[profile]);
    return { figures: Object.assign({}, ...PRICED.map((way) => priceFigures(way, price[way]))), price: PRICE_ROWS };
  } finally {
    await target.close();
  }
}

function outcomeOf({ lost, repeated }: Cell): 'lost' | 'repeated' | 'held' {
  return lost > 0 ? 'lost' : repeated > 0 ? 'repeated' : 'held';
}

function figuresOf(rows: readonly TableRow[], first: FirstCommits, kind: TargetKind): LabFigures {
  const cells = rows.flatMap((row) => STRIKES.map((strike) => row.cells[strike])).filter((cell) => cell !== null);
  const count = (outcome: string): Figure => ({
    value: cells.filter((cell) => outcomeOf(cell) === outcome).length,
    unit: 'count',
    label: 'measured',
    source: 'cells of the truth table',
  });
  const figures: Record<string, Figure> = {
    'table.cells': measured(cells.length, 'count', 'consumer patterns × shutdown kinds in the truth table'),
    'table.lost': count('lost'),
    'table.repeated': count('repeated'),
    'table.held': count('held'),
    'table.interval': { value: INTERVAL_MS, unit: 'ms', label: 'given', source: 'periodic commits in the truth table' },
  };
  for (const [name, ms] of Object.entries(first)) {
    figures[`first-commit.${name}`] = {
      value: ms,
      unit: 'ms',
      label: 'measured',
      source: 'from the first record in the application to its offset in __consumer_offsets, defaults',
    };
  }
  return {
    figures,
    // The first commit is never measured on an external cluster.
    verdicts: judgeMeasured(MEASURED_CLAIMS, first, 'local'),
    charts: { 'truth-table': truthChart(rows, kind) },
    tables: { 'first-commit': firstCommitTable(first), 'truth-words': truthTable(rows) },
    limits: [
      ...(kcatVersion() === null ? ['kcat is not installed, so the truth table has no librdkafka row.'] : []),
      ...(platformHas('sigterm') ? [] : [`The truth table has no librdkafka row: ${platformLacks('sigterm')}.`]),
      'Each cell of the truth table is one run. It shows what can happen, not how often. The scenarios search over many crash points.',
      'The truth table does not start the next consumer. The records that it would reprocess are derived from the committed offset.',
    ],
  };
}

/** Short enough for a column heading. */
const COLUMNS = { kill: 'killed', end: 'ended in order' } as const;
const TONES = { lost: 'bad', repeated: 'warn', held: 'good' } as const;

function cellText(cell: Cell): { readonly text: string; readonly tone: (typeof TONES)[keyof typeof TONES] } {
  const outcome = outcomeOf(cell);
  const text = outcome === 'lost' ? `lost ${cell.lost}` : outcome === 'repeated' ? `twice ${cell.repeated}` : 'held';
  return { text, tone: TONES[outcome] };
}

function truthTable(rows: readonly TableRow[]): Table {
  return {
    title: 'The same results with the settings of each library',
    columns: [
      { name: 'client' },
      { name: 'consumer pattern' },
      { name: 'settings' },
      ...STRIKES.map((strike) => ({ name: COLUMNS[strike] })),
    ],
    rows: rows.map(({ client, title, settings, cells }): readonly TableCell[] => [
      client,
      title,
      settings,
      ...STRIKES.map((strike) => (cells[strike] === null ? null : cellText(cells[strike]))),
    ]),
  };
}

function truthChart(rows: readonly TableRow[], kind: TargetKind): HeatMapChart {
  return {
    type: 'heatmap',
    title: 'What happens to records when the consumer stops in mid-batch',
    caption:
      'Lost: committed but never processed. Twice: processed but not committed, so the next consumer processes it again. The number counts the records of one topic.',
    source: `measured on target ${kind}: real processes, SIGKILL and graceful shutdown; offsets read from the broker`,
    x: { name: 'how the consumer stopped', unit: '' },
    y: { name: 'consumer pattern', unit: '' },
    value: { name: 'outcome', unit: '' },
    columns: STRIKES.map((strike) => COLUMNS[strike]),
    rows: rows.map(({ short }) => short),
    cells: rows.flatMap((row, at) =>
      STRIKES.flatMap((strike, column) => {
        const cell = row.cells[strike];
        if (cell === null) return [];
        const { text, tone } = cellText(cell);
        return [{ column, row: at, value: null, text, tone }];
      }),
    ),
  };
}

function firstCommitTable(first: FirstCommits): Table {
  const words: Readonly<Record<string, string>> = {
    mqlab: 'every auto.commit.interval.ms, inside poll',
    kafkajs: 'when the handler returns from a batch',
    platformatic: 'when a fetch completes, without waiting for processing',
    kcat: 'every auto.commit.interval.ms, by a timer',
  };
  const names = [...CLIENT_NAMES, 'kcat'].filter((name) => name in first);
  return {
    title: 'The first automatic commit, with each client’s defaults',
    columns: [
      { name: 'client' },
      { name: 'first commit stored after', align: 'right' },
      { name: 'auto-commit happens' },
    ],
    rows: names.map((name): readonly TableCell[] => [
      name === 'kcat' ? kcatVersion() : clientTitle(name as (typeof CLIENT_NAMES)[number]),
      { figure: `first-commit.${name}` },
      words[name]!,
    ]),
    note: 'Measured from when the application received its first record until the broker stored the commit. The interval itself starts at the assignment.',
  };
}

function priceFigures(way: Priced, { perSecond, callMs }: PriceSamples): Record<string, Figure> {
  const source = `${PRICED_TITLES[way]}: mqlab client, one partition, one consumer that does no processing; interleaved rounds`;
  const rate = { [`rate.${way}`]: medianFigure(perSecond, 'records/s', source) };
  if (callMs.length === 0) return rate;
  const call = medianFigure(callMs, 'ms', source);
  return { ...rate, [`call.${way}`]: call, [`p99.${way}`]: { ...call, value: percentile(callMs, 99) } };
}

const PRICE_ROWS: readonly PriceRow[] = [
  { metric: 'throughput: auto-commit → commitSync per batch', before: 'rate.auto', after: 'rate.sync-batch' },
  { metric: 'throughput: auto-commit → commitAsync per batch', before: 'rate.auto', after: 'rate.async-batch' },
  { metric: 'throughput: auto-commit → commitSync per record', before: 'rate.auto', after: 'rate.sync-record' },
  { metric: 'median call time: commitAsync → commitSync', before: 'call.async-batch', after: 'call.sync-batch' },
  { metric: 'p99 call time: commitAsync → commitSync', before: 'p99.async-batch', after: 'p99.sync-batch' },
];
