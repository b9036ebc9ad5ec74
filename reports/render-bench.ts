/** Renders the report of a benchmark run: its results by group, then charts, tables and the environment. */

import { groupBy } from '@mqlab/core/support/lists.ts';
import type { ChartSpec } from './chart-spec.ts';
import { markdownFence, markdownText } from './escape.ts';
import { formatNumber, formatQuantity, formatSpread } from './format.ts';
import { type Column, chartBlock, markdownTable, tableBlock } from './markdown-blocks.ts';
import { environment, figureTable, limits } from './render-lab.ts';
import type { BenchResult, BenchRunData } from './run-data.ts';

export function benchReportName(run: BenchRunData): string {
  return `bench-${run.bench}`;
}

export function renderBench(run: BenchRunData): string {
  const report = benchReportName(run);
  // The summary table comes first.
  const { summary, ...tables } = run.tables;
  const parts = [
    `# ${markdownText(run.title)}`,
    run.about.trim(),
    'Run it again:',
    markdownFence(run.replay, 'sh'),
    summary === undefined ? '' : tableBlock(summary, run.figures),
    ...groupsOf(run.results).flatMap(([group, results]) => [`## ${markdownText(group)}`, resultTable(results)]),
    ...Object.entries(run.charts).map(([name, chart]: [string, ChartSpec]) => chartBlock(report, name, chart)),
    ...Object.values(tables).map((table) => tableBlock(table, run.figures)),
    '## About this run',
    ...environment(run),
    figureTable(run.figures),
    limits(run.limits),
  ];
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

function groupsOf(results: readonly BenchResult[]): [string, BenchResult[]][] {
  return [...groupBy(results, ({ group }) => group)];
}

function resultTable(results: readonly BenchResult[]): string {
  const isCompared = results.some((result) => result.ratioToKafka !== undefined);
  const columns: Column[] = [
    { name: 'Workload' },
    { name: 'Metric' },
    { name: 'System' },
    { name: 'Median', align: 'right' },
    { name: 'Range', align: 'right' },
    ...(isCompared
      ? ([
          { name: 'Ratio to Kafka', align: 'right' },
          { name: 'Pairs', align: 'right' },
        ] as Column[])
      : []),
    { name: 'Better' },
  ];
  const rows = results.map((result) => [
    markdownText(result.workload),
    markdownText(result.metric),
    markdownText(result.system === result.version ? result.system : `${result.system} ${result.version}`),
    formatQuantity(result.median, result.unit),
    formatSpread({ ...result, value: result.median }),
    ...(isCompared ? [ratioCell(result), result.pairs === undefined ? '–' : formatNumber(result.pairs)] : []),
    result.betterIs,
  ]);
  return markdownTable(columns, rows);
}

function ratioCell({ ratioToKafka, ratioRange }: BenchResult): string {
  if (ratioToKafka === undefined) return '–';
  const ratio = formatQuantity(ratioToKafka, 'ratio');
  if (ratioRange === undefined || ratioRange.min === ratioRange.max) return ratio;
  return `${ratio} ${formatSpread({ value: ratioToKafka, unit: 'ratio', ...ratioRange })}`;
}
