/** Run data of the goals, from their samples. Pure. */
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

const ABOUT = `The goals of the project's performance, each with its measured value and, where it is a comparison, the ratio to the other system, taken round by
round. All of it is one run of one command on one machine. Method and words are those of the comparison of systems: systems in turn after a warm-up, medians with their range, open loops from the
due moment, processor time and memory from /proc. A goal is reached when each of its demands holds for the median.

Beside Kafka stand two that keep nothing and so show what the load generators reach by themselves: null-sink answers every produce at once, null-relay also hands on
what it got to who waits for it.`;

const LIMITS = [
  'Clients and servers share the cores of one machine; the network is loopback.',
  'The generator’s timers are no finer than a millisecond; its own lateness is contained in the latencies.',
  'With many topics Kafka has its rounds after those of mqlab, and the sink of the own client runs last. Those ratios between systems contain the machine’s change of pace; no goal is judged by them.',
];

export function goalsRunData(report: GoalsReport): BenchRunData {
  const { systems, skipped, samples, failures, lines } = report;
  const settings: Record<string, string> = { rounds: String(report.pairs), ...report.settings };
  for (const { peer } of systems) settings[`system ${peer.name}`] = peer.settings.join('; ');
  const chart = ratioChart(lines);
  const lost = lostWords(lines);
  return {
    schema: benchRunSchema,
    kind: 'compare',
    bench: 'goals',
    title: 'Goals of performance',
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
  return [`Not reached: ${goal.what}. Where the time goes, what was tried and what the limit is: ${goal.evidence}.`];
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
    // Verdicts first: the table is wider than a page.
    columns: [
      { name: 'what' },
      { name: 'reached' },
      ...(against === undefined ? [] : [{ name: `by ${against}` }]),
      { name: 'goal' },
      { name: 'mqlab', align: 'right' },
      { name: 'ratio, pair by pair', align: 'right' },
      { name: 'others', align: 'right' },
      { name: 'workload' },
    ],
    rows: lines.map((line): TableCell[] => {
      const { what, workload, goal, ours, others, ratios } = goalWords(line);
      const verdicts = line.against === undefined ? [line.reached] : [line.reached, line.against.reached];
      return [what, ...verdicts.map((text) => ({ text, tone: TONES[text] })), goal, ours, ratios, others, workload];
    }),
  };
}

/** Whether a goal was lost against the other revision; null where none was measured. */
export function lostWords(lines: readonly GoalLine[]): string | null {
  const both = lines.filter(
    ({ reached, against }) => against !== undefined && ![reached, against.reached].includes('not measured'),
  );
  if (both.length === 0) return null;
  const ours = both.filter(({ reached }) => reached === 'reached').length;
  const theirs = both.filter(({ against }) => against!.reached === 'reached').length;
  const lost = both.filter(({ against }) => against!.isLost).map(({ goal }) => goal.what);
  return `Goals measured for both revisions: ${both.length}. This one reaches ${ours}, ${both[0]!.against!.system} reaches ${theirs}. Lost: ${lost.join('; ') || 'none'}.`;
}

export interface GoalWords {
  readonly what: string;
  readonly workload: string;
  readonly goal: string;
  readonly ours: string;
  readonly others: string;
  readonly ratios: string;
}

/** A row of the table as text. */
export function goalWords({ goal, unit, value, peers, ratios, demands }: GoalLine): GoalWords {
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
    title: 'mqlab as a multiple of Apache Kafka',
    caption: 'Throughput above one is better; time, processor time and memory below one are better.',
    source: 'measured on this machine, pair by pair, medians with their range',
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
