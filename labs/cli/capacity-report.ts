/** The Markdown report of `mqlab capacity --out`, with its charts. */
import { join } from 'node:path';
import { sum } from '@mqlab/bench/capacity/model/demand.ts';
import { scaled } from '@mqlab/bench/capacity/model/question.ts';
import { type ClusterPlan, sizeCluster } from '@mqlab/bench/capacity/model/size-cluster.ts';
import { note } from '@mqlab/core/cli/kit/output.ts';
import type { ChartSpec } from '@mqlab/reports/chart-spec.ts';
import { drawChart } from '@mqlab/reports/charts/draw.ts';
import { markdownText } from '@mqlab/reports/escape.ts';
import { formatNumber, formatQuantity } from '@mqlab/reports/format.ts';
import { withMark, writeReportFiles } from '@mqlab/reports/generated-files.ts';
import { chartBlock, chartPath, markdownTable } from '@mqlab/reports/markdown-blocks.ts';
import type { Answer } from './capacity-answer.ts';
import { labelText } from './capacity-print.ts';
import {
  CONSTRAINT_COLUMNS,
  constraintRow,
  dollars,
  failureText,
  hardwareText,
  headline,
  resultFacts,
  setupFacts,
  size,
} from './capacity-summary.ts';
import { inputTables } from './capacity-topics.ts';

const REPORT = 'capacity-plan';
const SOURCE = 'calculated by the capacity model';
/** From a tenth of the load to three times the load. */
const FACTORS = Array.from({ length: 30 }, (_, i) => (i + 1) / 10);

function tableOf(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return markdownTable(
    head.map((name) => ({ name })),
    rows.map((row) => row.map(markdownText)),
  );
}

function utilizationChart({ plan, question }: Answer): ChartSpec {
  const shown = plan.constraints.filter(({ name }) => name !== 'availability');
  return {
    type: 'bar',
    title: `Utilization at peak, with ${failureText(question)}`,
    source: SOURCE,
    x: { name: 'constraint', unit: '' },
    y: { name: 'utilization', unit: '%' },
    categories: shown.map(({ name }) => name),
    series: [
      { name: 'used', values: shown.map(({ utilization }) => Math.round(utilization * 1000) / 10) },
      { name: 'limit', values: shown.map(({ limit }) => Math.round(limit * 100)) },
    ],
  };
}

/** Returns no charts for a cluster without traffic, and no cost chart for a machine without any price. */
function growthCharts({ question }: Answer): Record<string, ChartSpec> {
  const load = sum(question.topics, (each) => each.bytesPerSecond) / 1e6;
  if (load === 0) return {};
  const plans = FACTORS.map((factor) => [load * factor, sizeCluster(scaled(question, factor))] as const);
  const chart = (title: string, name: string, unit: string, of: (plan: ClusterPlan) => number): ChartSpec => ({
    type: 'line',
    title,
    source: SOURCE,
    x: { name: 'average ingress', unit: 'MB/s' },
    y: { name, unit, min: 0 },
    marks: [{ at: load, label: 'this load' }],
    series: [{ name, step: true, points: plans.map(([x, plan]) => [x, of(plan)]) }],
  });
  const costTitle = question.hardware.dollarsPerHour === null ? 'Cost by load, without the brokers' : 'Cost by load';
  const byLoad = chart('Brokers by load', 'brokers', '', ({ brokers }) => brokers);
  if (question.prices.diskPerGibMonth === null) return { brokers: byLoad };
  return {
    brokers: byLoad,
    cost: chart(costTitle, 'cost', 'USD per month', ({ cost }) =>
      Math.round((cost.brokers ?? 0) + cost.disks! + cost.tieredStorage + cost.crossZone),
    ),
  };
}

/** Returns the report and its charts by path. */
export function capacityReport(answer: Answer): Map<string, string> {
  const { question, plan, catalog, sections, limits } = answer;
  // With different disks, the comparison would mostly be one of disk sizes.
  const { diskBytes } = question.hardware;
  const options = [...catalog.instances.values()].map((instance) => {
    const hardware = { ...instance, diskBytes };
    return { hardware, ...sizeCluster({ ...question, hardware, prices: catalog.prices }) };
  });
  const growth = growthCharts(answer);
  const charts: Record<string, ChartSpec> = {
    utilization: utilizationChart(answer),
    ...growth,
    instances: {
      type: 'bar',
      title: 'Cost by instance type',
      source: `${SOURCE}; ${catalog.pricesSource}`,
      horizontal: true,
      x: { name: 'instance type', unit: '' },
      y: { name: 'cost', unit: 'USD per month' },
      categories: options.map(({ hardware, brokers }) => `${brokers} × ${hardware.name}`),
      series: [
        { name: 'cost', values: options.map(({ cost }) => (cost.total === null ? null : Math.round(cost.total))) },
      ],
    },
  };
  const chart = (name: string): string => chartBlock(REPORT, name, charts[name]!);
  const blocks = [
    '# Capacity plan',
    `**${markdownText(headline(answer))}**`,
    [...setupFacts(answer), ...resultFacts(answer)]
      .map(([label, text]) => `- **${label}:** ${markdownText(text)}`)
      .join('\n'),
    ...inputTables(answer).flatMap(({ title, head, rows }) => [`## ${title}`, tableOf(head, rows)]),
    '## Constraints',
    chart('utilization'),
    tableOf(CONSTRAINT_COLUMNS, plan.constraints.map(constraintRow)),
    ...(Object.keys(growth).length === 0 ? [] : ['## Growth', ...Object.keys(growth).map(chart)]),
    '## Instance types',
    `Every type has the disk size of this plan, ${size(diskBytes)} per broker.`,
    chart('instances'),
    tableOf(
      ['Instance type', 'Hardware', 'Brokers', 'Bottleneck', 'Cost per month', 'Rebuild'],
      options.map(({ hardware, brokers, bottleneck, cost, rebuild }) => [
        hardware.name,
        hardwareText(hardware),
        formatNumber(brokers),
        bottleneck,
        cost.total === null ? '–' : dollars(cost.total),
        rebuild === null || rebuild.seconds === null ? '–' : formatQuantity(rebuild.seconds, 's'),
      ]),
    ),
    '## Assumptions and limits',
    limits.map((limit) => `- ${markdownText(limit)}`).join('\n'),
    '## Calculation',
    ...sections.flatMap(({ title, lines }) => [
      `### ${title}`,
      tableOf(
        ['Quantity', 'Value', 'Origin', 'Formula or source'],
        lines.flatMap(({ words, figure }) =>
          figure === null
            ? []
            : [[words, formatQuantity(figure.value, figure.unit), labelText(figure.label), figure.source ?? '']],
        ),
      ),
    ]),
  ];
  return new Map([
    [`${REPORT}.md`, withMark(`${blocks.join('\n\n')}\n`)],
    ...Object.entries(charts).map(
      ([name, spec]) => [chartPath(REPORT, name), drawChart(`${REPORT}-${name}`, spec)] as const,
    ),
  ]);
}

/** @throws ExistingFileError if a file of the user's is in the way. */
export function writeCapacityReport(directory: string, answer: Answer): void {
  writeReportFiles(directory, capacityReport(answer));
  note(`Wrote ${join(directory, `${REPORT}.md`)}`);
}
