/** Converts the evaluated goals to run data and text. */
import type { BarChart } from '@mqlab/reports/chart-spec.ts';
import { formatQuantity } from '@mqlab/reports/format.ts';
import type { BenchRunData, Table, TableCell } from '@mqlab/reports/run-data.ts';
import { benchRunSchema } from '@mqlab/reports/run-data.ts';
import { type CompareReport, sampleTable, versionsOf } from '../compare/report.ts';
import { figuresOf, REFERENCE } from '../compare/samples.ts';
import type { Spread } from '../measure/statistics.ts';
import type { GoalLine, Reached } from './goal.ts';

export interface GoalsReport extends Omit<CompareReport, 'workloads'> {
  readonly lines: readonly GoalLine[];
}

const ABOUT = `Each performance goal is listed with its measured value and, for comparisons, the ratio to the other system. All results
come from one run on one machine. After a warm-up, the systems are measured in interleaved rounds, and ratios are
computed per round. Latency counts from the intended send time. CPU time and memory come from /proc. A goal is reached
if the median meets all of its conditions.

Two servers that store nothing show the limits of the load generators. The null sink acknowledges every produce request
immediately. The null relay also passes the records on to waiting consumers.`;

const LIMITS = [
  'Clients and servers share the cores of one machine and communicate over loopback.',
  'The load generator’s timers have a resolution of about 1 ms, and the latencies include its delay.',
  'Two comparisons are not interleaved: Kafka runs after mqlab with many topics, and the null sink runs last with the mqlab client. Those ratios include drift of the machine, and no goal depends on them.',
];

export function goalsRunData(report: GoalsReport): BenchRunData {
  const { systems, skipped, samples, failures, lines } = report;
  const settings: Record<string, string> = { rounds: String(report.pairs), ...report.settings };
  for (const { peer } of systems) settings[`system ${peer.name}`] = peer.settings.join('; ');
  const chart = ratioChart(lines);
  const lost = formatLostGoals(lines);
  return {
    schema: benchRunSchema,
    kind: 'compare',
    bench: 'goals',
    title: 'Performance goals',
    about: lost === null ? ABOUT : `${ABOUT}\n\n${lost}`,
    replay: report.replay,
    machine: report.machine,
    versions: versionsOf(systems),
    startedAt: report.startedAt.toISOString(),
    durationMs: report.durationMs,
    settings,
    figures: {},
    charts: chart === null ? {} : { ratios: chart },
    tables: { summary: goalTable(lines), samples: sampleTable(samples) },
    limits: [
      ...LIMITS,
      ...lines.flatMap(whereLimit),
      ...skipped.map(({ name, why }) => `${name} was not measured: ${why}`),
      ...failures,
    ],
    results: figuresOf(samples),
  };
}

function whereLimit({ goal, reached }: GoalLine): string[] {
  if (reached !== 'not reached') return [];
  return [`Not reached: ${goal.what}. See ${goal.evidence} for the profile and the known limits.`];
}

const TONES: Readonly<Record<Reached, 'good' | 'bad' | 'warn'>> = {
  reached: 'good',
  'not reached': 'bad',
  'not measured': 'warn',
};

function goalTable(lines: readonly GoalLine[]): Table {
  const against = lines[0]?.against?.system;
  return {
    title: 'Goals',
    // The verdicts come first, because the table is wider than the page.
    columns: [
      { name: 'what' },
      { name: 'reached' },
      ...(against === undefined ? [] : [{ name: `by ${against}` }]),
      { name: 'goal' },
      { name: 'mqlab', align: 'right' },
      { name: 'ratio per round', align: 'right' },
      { name: 'others', align: 'right' },
      { name: 'workload' },
    ],
    rows: lines.map((line): TableCell[] => {
      const { what, workload, goal, ours, others, ratios } = formatGoal(line);
      const verdicts = line.against === undefined ? [line.reached] : [line.reached, line.against.reached];
      return [what, ...verdicts.map((text) => ({ text, tone: TONES[text] })), goal, ours, ratios, others, workload];
    }),
  };
}

/** Summarizes the comparison with the other revision. Returns null if no goal was measured for both. */
export function formatLostGoals(lines: readonly GoalLine[]): string | null {
  const both = lines.filter(
    ({ reached, against }) => against !== undefined && ![reached, against.reached].includes('not measured'),
  );
  if (both.length === 0) return null;
  const ours = both.filter(({ reached }) => reached === 'reached').length;
  const theirs = both.filter(({ against }) => against!.reached === 'reached').length;
  const lost = both.filter(({ against }) => against!.isLost).map(({ goal }) => goal.what);
  return `Goals measured for both revisions: ${both.length}. This revision reaches ${ours}, and ${both[0]!.against!.system} reaches ${theirs}. Lost: ${lost.join('; ') || 'none'}.`;
}

export interface GoalWords {
  readonly what: string;
  readonly workload: string;
  readonly goal: string;
  readonly ours: string;
  readonly others: string;
  readonly ratios: string;
}

/** Formats one row of the table. */
export function formatGoal({ goal, unit, value, peers, ratios, demands }: GoalLine): GoalWords {
  const quantity = (spread: Spread): string => withRange(spread, (each) => formatQuantity(each, unit));
  return {
    what: goal.what,
    workload: goal.workload,
    goal: demands.map(({ words }) => words).join('; '),
    ours: value === null ? '–' : quantity(value),
    others: peers.map(({ system, value }) => `${system} ${quantity(value)}`).join('; ') || '–',
    ratios:
      ratios
        .map(({ to, ratio }) =>
          ratio === null ? `${to}: not measured` : `${withRange(ratio, (each) => each.toPrecision(3))} × ${to}`,
        )
        .join('; ') || '–',
  };
}

function withRange(spread: Spread, words: (value: number) => string): string {
  const { median, min, max, samples } = spread;
  return samples === 1 ? words(median) : `${words(median)} (${words(min)} to ${words(max)})`;
}

function ratioChart(lines: readonly GoalLine[]): BarChart | null {
  const rows = lines.flatMap(({ goal, ratios }) => {
    const ratio = ratios.find(({ to }) => to === REFERENCE)?.ratio;
    return ratio == null ? [] : [{ what: goal.what, ratio }];
  });
  if (rows.length === 0) return null;
  return {
    type: 'bar',
    title: 'mqlab relative to Apache Kafka',
    caption: 'For throughput, above 1 is better. For time, CPU time and memory, below 1 is better.',
    source: 'measured on this machine in interleaved rounds; median and range',
    horizontal: true,
    x: { name: 'goal', unit: '' },
    y: { name: 'ratio to Kafka', unit: '', scale: 'log' },
    categories: rows.map(({ what }) => what),
    series: [
      {
        name: 'mqlab / Kafka',
        values: rows.map(({ ratio }) => ratio.median),
        min: rows.map(({ ratio }) => ratio.min),
        max: rows.map(({ ratio }) => ratio.max),
      },
    ],
  };
}

/** @deprecated Use formatGoal. */
export const goalWords = formatGoal;

/** @deprecated Use formatLostGoals. */
export const lostWords = formatLostGoals;
