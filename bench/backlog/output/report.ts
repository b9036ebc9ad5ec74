/** The Markdown report of `mqlab backlog --out`, with its charts. */

import { largest } from '@mqlab/core/support/lists.ts';
import type { ChartSpec } from '@mqlab/reports/chart-spec.ts';
import { drawChart } from '@mqlab/reports/charts/draw.ts';
import { markdownFence, markdownText } from '@mqlab/reports/escape.ts';
import { formatInstant } from '@mqlab/reports/format.ts';
import { withMark } from '@mqlab/reports/generated-files.ts';
import { chartBlock, chartPath, markdownTable } from '@mqlab/reports/markdown-blocks.ts';
import type { Point } from '../model/backlog.ts';
import { type Consumer, lagAt } from '../model/consumer.ts';
import { usesTemporaryTopic } from '../model/remedies.ts';
import type { Rehearsal } from '../rehearsal/result.ts';
import type { Fact } from './facts.ts';
import { headline } from './headline.ts';
import { repairFacts } from './history.ts';
import { timeUnitOf } from './quantities.ts';
import { missingFacts, noteTexts, stateFacts } from './state.ts';
import { planSteps, remedySteps, type Step, type View } from './steps.ts';
import { adviceFacts, rehearsalFact, remedyRows, remedyTitle } from './summary.ts';

/** `backlog.md` is the report of the lab. */
const REPORT = 'backlog-plan';
/** Every file that the report can have. The first is the Markdown. */
export const REPORT_PATHS = [
  `${REPORT}.md`,
  chartPath(REPORT, 'lag'),
  chartPath(REPORT, 'rehearsal'),
  chartPath(REPORT, 'history'),
] as const;
const CHART_POINTS = 80;
const HISTORY_POINTS = 500;
/** A remedy that takes this many times as long as the plan runs off the chart. */
const CHART_SPAN_MAX = 4;

function curve(consumers: readonly Consumer[], seconds: number, unit: number): Point[] {
  const times = Array.from({ length: CHART_POINTS + 1 }, (_, at) => (seconds * at) / CHART_POINTS);
  return times.map((time) => [time / unit, Math.round(lagAt(consumers, time))]);
}

function lagChart({ forecast, words }: View): ChartSpec {
  const { advice, current, plan, goal, loss, backlog } = forecast;
  const { report } = words;
  const shown = advice?.remedies.filter(
    ({ name, size }) => name !== 'skip' && (name !== 'consumers' || size !== backlog.consumers),
  ) ?? [current];
  const longest = largest(shown, ({ seconds }) =>
    seconds < CHART_SPAN_MAX * (plan?.seconds ?? Infinity) ? seconds : 0,
  );
  const seconds = 1.1 * (longest || goal.withinSeconds || 3600);
  const [unit, each] = timeUnitOf(seconds);
  const marks = [
    { at: (goal.withinSeconds ?? Infinity) / each, label: report.deadline },
    { at: (loss?.seconds ?? Infinity) / each, label: report.firstLoss, tone: 'bad' as const },
  ];
  return {
    type: 'line',
    title: report.chart,
    source: report.modelSource,
    x: { name: report.timeAxis, unit: words.units[unit] },
    y: { name: report.lagAxis, unit: report.records, min: 0 },
    marks: marks.filter(({ at }) => at * each <= seconds),
    series: shown.map(({ name, size, rateLimit, consumers }) => ({
      name: remedyTitle({ name, size, rateLimit }, words),
      // Remedies that are sized for the same time would hide each other.
      line: usesTemporaryTopic(name) ? 'dashed' : 'solid',
      points: curve(consumers, seconds, each),
    })),
  };
}

function historyChart({ words }: View, lags: readonly Point[]): ChartSpec {
  const { report, history } = words;
  const [unit, each] = timeUnitOf(-lags[0]![0]);
  const stride = Math.ceil(lags.length / HISTORY_POINTS);
  const shown = lags.filter((_, at) => (lags.length - 1 - at) % stride === 0);
  return {
    type: 'line',
    title: history.chart,
    source: history.chartSource,
    x: { name: report.timeAxis, unit: words.units[unit] },
    y: { name: report.lagAxis, unit: report.records, min: 0 },
    series: [{ name: report.lagAxis, points: shown.map(([time, lag]) => [time / each, Math.round(lag)]) }],
  };
}

function rehearsalChart({ words }: View, { run, points, kills }: Rehearsal): ChartSpec {
  const { report } = words;
  return {
    type: 'line',
    title: report.rehearsalChart,
    source: report.rehearsalSource,
    x: { name: report.timeAxis, unit: words.units.s },
    y: { name: report.lagAxis, unit: report.records, min: 0 },
    marks: kills.map(({ role, seconds }) => ({ at: seconds, label: report.kills[role], tone: 'bad' })),
    series: [
      { name: report.measured, points },
      { name: report.predicted, line: 'dashed', points: curve(run.model, run.predictedSeconds, 1) },
    ],
  };
}

function factList(facts: readonly Fact[]): string {
  return facts.map(([label, ...texts]) => `- **${label}:** ${texts.map(markdownText).join('\\\n  ')}`).join('\n');
}

function stepList(steps: readonly Step[]): string {
  return steps
    .map(({ text, commands }, at) => {
      const number = `${at + 1}. `;
      const code = markdownFence(commands.join('\n')).replace(/^/gm, ' '.repeat(number.length));
      return number + markdownText(text) + (commands.length === 0 ? '' : `\n\n${code}\n`);
    })
    .join('\n')
    .trimEnd();
}

/** Returns the files by path. */
export function backlogReport(view: View, rehearsal: Rehearsal | null): Map<string, string> {
  const { forecast, words } = view;
  const { advice, sampled, plan, status } = forecast;
  const { report, labels } = words;
  const files = new Map<string, string>();
  const chart = (name: string, spec: ChartSpec): string => {
    files.set(chartPath(REPORT, name), drawChart(`${REPORT}-${name}`, spec));
    return chartBlock(REPORT, name, spec);
  };
  const blocks = [
    `# ${report.title}`,
    `**${markdownText(headline(forecast, words))}**`,
    factList([
      ...stateFacts(forecast, words),
      ...repairFacts(forecast, words),
      ...adviceFacts(forecast, words),
      ...missingFacts(forecast, words),
    ]),
  ];
  const saved = forecast.history?.saved;
  if (sampled !== null && saved?.endedAtMs !== null)
    blocks.push(report.sampled(formatInstant(new Date(sampled.endedAtMs).toISOString()), sampled.seconds));
  if (saved && saved.lags.length > 1) blocks.push(chart('history', historyChart(view, saved.lags)));
  if (status !== 'unknown' && status !== 'caught-up' && status !== 'delayed') blocks.push(chart('lag', lagChart(view)));
  if (advice !== null)
    blocks.push(
      `## ${report.remedies}`,
      markdownTable(
        words.columns.map((name) => ({ name })),
        remedyRows(forecast, words),
      ),
      report.legend,
    );
  if (rehearsal !== null) {
    const [title, ...texts] = rehearsalFact(forecast, rehearsal, words);
    blocks.push(`## ${title}`, ...texts.map(markdownText), chart('rehearsal', rehearsalChart(view, rehearsal)));
  }
  const notes = noteTexts(forecast, words);
  if (notes.length > 0) blocks.push(`## ${labels.notes}`, notes.map((text) => `- ${markdownText(text)}`).join('\n'));
  const steps = planSteps(view);
  if (steps.length > 0)
    blocks.push(
      `## ${report.steps}`,
      ...(sampled === null || saved?.system === 'kafka' ? [report.placeholders] : []),
      stepList(steps),
    );
  for (const each of advice?.remedies ?? [])
    if (each !== plan && each.seconds < (each.name === 'skip' ? Infinity : forecast.current.seconds))
      blocks.push(`## ${report.alternative(remedyTitle(each, words))}`, stepList(remedySteps(view, each)));
  return files.set(REPORT_PATHS[0], withMark(`${blocks.join('\n\n')}\n`));
}
