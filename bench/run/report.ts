/** The Markdown report, the charts, the CSV file and the data of a benchmark or of a comparison of two. Pure. */
import type { ChartSpec, LineSeries } from '@mqlab/reports/chart-spec.ts';
import { drawChart } from '@mqlab/reports/charts/draw.ts';
import { csvField, markdownFence, markdownText } from '@mqlab/reports/escape.ts';
import { withMark } from '@mqlab/reports/generated-files.ts';
import { chartBlock, chartPath, tableOf } from '@mqlab/reports/markdown-blocks.ts';
import { ms, rate } from '../common/measure/quantities.ts';
import { acknowledgedOf } from '../engine/judge.ts';
import { isOpenEnded } from './ranking.ts';
import { countedRounds, mainStep, type Point, type Run } from './result.ts';
import type { RoleStep } from './search.ts';
import { pointRows, type Rows, settingRows, stepRows } from './tables.ts';

interface Report {
  readonly name: 'benchmark' | 'benchmark-diff';
  readonly title: string;
  readonly answer: readonly string[];
  readonly facts: readonly (readonly [label: string, text: string])[];
  readonly notes: readonly string[];
  readonly points: readonly Point[];
  /** Where it was measured. */
  readonly source: string;
  readonly command: string;
  readonly data: object;
}

const CHARTS = ['latency', 'points'] as const;
const METHOD =
  'Loads count the values before compression. Latency runs from the time when a record was due until its ' +
  'acknowledgement, and end-to-end latency until a consumer has it. A step is sustained if it meets the goal, the ' +
  'producers and consumers keep up, and no quota throttles them.';
const SWEEP_METHOD =
  'The table has the median round. "Bytes sent" compares the batches with their values. A point is better than ' +
  'another only if its worst round beats the best round of the other.';

export function reportPaths(name: Report['name']): string[] {
  return [`${name}.md`, `${name}.csv`, `${name}.json`, ...CHARTS.map((chart) => chartPath(name, chart))];
}

function unitOf(steps: readonly RoleStep[]): readonly [unit: string, scaled: (bytes: number) => number] {
  const [unit, bytes] = steps.some(({ bytesPerSecond }) => bytesPerSecond >= 1e6) ? ['MB/s', 1e6] : ['KB/s', 1e3];
  return [unit, (value) => Number((value / bytes).toPrecision(4))];
}

function percentileChart({ points, source }: Report): ChartSpec | null {
  const step = points.length === 1 ? mainStep(points[0]!) : null;
  if (step === null) return null;
  const values = { p50: step.p50Ms, p99: step.p99Ms, 'p99.9': step.p999Ms ?? null, max: step.maxMs ?? null };
  return {
    ...{ type: 'bar', title: `Produce latency at ${rate(step.bytesPerSecond)}`, source },
    ...{ x: { name: 'percentile', unit: '' }, y: { name: 'latency', unit: 'ms' }, categories: Object.keys(values) },
    series: [{ name: 'latency', values: Object.values(values) }],
  };
}

/** Returns null if only one load was offered. */
function latencyChart({ points, source }: Report): ChartSpec | null {
  const curveOf = ({ rounds }: Point): RoleStep[] =>
    rounds.flatMap(({ steps }) => {
      const own = steps.filter(({ role, p99Ms }) => role !== 'more-clients' && role !== 'control' && p99Ms !== null);
      // A load that ran several times in a round is drawn once, with the step that decided.
      return [...new Map(own.map((step) => [step.factor, step])).values()].sort((a, b) => a.factor - b.factor);
    });
  const hasRounds = points.some(({ rounds }) => rounds.length > 1);
  const all = points.flatMap(curveOf);
  if (new Set(all.map(({ bytesPerSecond }) => bytesPerSecond)).size < 2) return null;
  const [unit, scaled] = unitOf(all);
  const series = (name: string, steps: readonly RoleStep[], of: 'p50Ms' | 'p99Ms'): LineSeries => ({
    name,
    line: hasRounds ? 'none' : 'solid',
    points: steps.map((step) => [scaled(step.bytesPerSecond), Math.max(0.1, step[of]!)]),
  });
  const [end, goalMs] = [scaled(Math.max(...all.map((step) => step.bytesPerSecond)) * 1.1), points[0]!.p99Ms];
  return {
    ...{
      type: 'line',
      title: `Produce latency against load${hasRounds ? ', in all rounds' : ''}`,
      source,
    },
    x: { name: 'offered load', unit, min: 0, max: end },
    y: { name: points.length > 1 ? 'p99' : 'latency', unit: 'ms', scale: 'log' },
    series: [
      ...(points.length > 1
        ? points.map((each) => series(each.label, curveOf(each), 'p99Ms'))
        : [series('p99', all, 'p99Ms'), series('p50', all, 'p50Ms')]),
      { name: `goal for p99 (${ms(goalMs)})`, line: 'dashed', points: [0, end].map((x) => [x, goalMs]) },
    ],
  };
}

function pointsChart({ points, source }: Report): ChartSpec | null {
  if (points.length < 2) return null;
  const isSearch = points.some(({ mode }) => mode === 'search');
  const [unit, scaled] = unitOf(points.flatMap(({ sustained }) => sustained ?? []));
  const of = (run: Omit<Run, 'steps'>): number | null =>
    isSearch ? run.sustained && scaled(run.sustained.bytesPerSecond) : (mainStep(run)?.p99Ms ?? null);
  const ends = (end: (...values: number[]) => number): (number | null)[] =>
    points.map((each) =>
      of(each) === null ? null : end(...countedRounds(each.rounds).flatMap((run) => of(run) ?? [])),
    );
  const y = isSearch ? { name: 'sustained load', unit } : { name: 'p99', unit: 'ms' };
  return {
    ...{ type: 'bar', title: `The ${y.name} of each point, with the range of its rounds`, source, horizontal: true },
    ...{
      x: { name: 'settings', unit: '' },
      y,
      categories: points.map((each) => each.label + (isSearch && isOpenEnded(each) ? ' (at least)' : '')),
    },
    series: [{ name: y.name, values: points.map(of), min: ends(Math.min), max: ends(Math.max) }],
  };
}

/** One row per step. The last heading marks the file as generated. */
function csvOf({ points, source }: Report): string {
  const rows = points.flatMap(({ label, rounds }) =>
    rounds.flatMap(({ steps }, round) =>
      steps.map((step) => ({
        ...{ settings: label, round: round + 1, step: step.role, 'duration (s)': step.seconds },
        ...{ 'offered (bytes/s)': step.bytesPerSecond, 'offered (records/s)': step.recordsPerSecond },
        ...{ 'acknowledged (bytes/s)': acknowledgedOf(step), 'sent (bytes/s)': step.sentBytesPerSecond },
        ...{ 'p50 (ms)': step.p50Ms, 'p99 (ms)': step.p99Ms, 'p99.9 (ms)': step.p999Ms, 'max (ms)': step.maxMs },
        ...{ 'end-to-end p50 (ms)': step.endToEndP50Ms, 'end-to-end p99 (ms)': step.endToEndP99Ms },
        ...{
          'lag (s)': step.lagSeconds,
          'throttle time (ms)': step.throttleMs,
          'generator (cores)': step.generatorCores,
        },
        ...{ shortfall: step.shortfall, 'limited by': step.limitedBy, 'mqlab target': source },
      })),
    ),
  );
  const lines = [
    rows[0] === undefined ? ['settings', 'mqlab target'] : Object.keys(rows[0]),
    ...rows.map(Object.values),
  ];
  return lines.map((cells) => `${cells.map((cell) => csvField(cell ?? '')).join(',')}\n`).join('');
}

const markdownRows = ([head, ...rows]: Rows): string => tableOf(head, rows);

export function reportFiles(report: Report): Map<string, string> {
  const { name, answer, points, notes } = report;
  const charts = Object.entries({
    points: pointsChart(report),
    latency: latencyChart(report) ?? percentileChart(report),
  }).flatMap(([chart, spec]) => (spec === null ? [] : [[chart, spec] as const]));
  const stepBlocks = ({ label, rounds }: Point): string[] => {
    const rows = rounds.flatMap(({ steps }, at) =>
      stepRows(steps)
        .slice(1)
        .map((row) => [String(at + 1), ...row]),
    );
    return [...(label === '' ? [] : [`### ${markdownText(label)}`]), tableOf(['Round', ...stepRows([])[0]], rows)];
  };
  const blocks = [
    `# ${report.title}`,
    ...answer.map((each, at) => (at === 0 ? `**${markdownText(each)}**` : markdownText(each))),
    ...(points.length > 1 ? [markdownRows(pointRows(points)), SWEEP_METHOD] : []),
    ...charts.map(([chart, spec]) => chartBlock(name, chart, spec)),
    report.facts.map(([label, text]) => `- **${label}:** ${markdownText(text)}`).join('\n'),
    ...(notes.length === 0 ? [] : ['## Notes', notes.map((each) => `- ${markdownText(each)}`).join('\n')]),
    '## Settings',
    "Other client settings have Kafka's defaults, and other topic settings those of the cluster.",
    markdownRows(settingRows(points, false)),
    '## Steps',
    METHOD,
    ...points.flatMap(stepBlocks),
    `The steps are also in [${name}.csv](${name}.csv) and [${name}.json](${name}.json). Generated by:`,
    markdownFence(report.command, 'sh'),
  ];
  return new Map([
    [`${name}.md`, withMark(`${blocks.join('\n\n')}\n`)],
    [`${name}.csv`, csvOf(report)],
    [`${name}.json`, `${JSON.stringify(report.data, null, 2)}\n`],
    ...charts.map(([chart, spec]) => [chartPath(name, chart), drawChart(`${name}-${chart}`, spec)] as const),
  ]);
}
