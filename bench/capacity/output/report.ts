/** The Markdown report of `mqlab capacity --out`, with its charts. */

import { join } from 'node:path';
import { note } from '@mqlab/core/cli/kit/output.ts';
import { sum } from '@mqlab/core/support/lists.ts';
import type { ChartSpec } from '@mqlab/reports/chart-spec.ts';
import { drawChart } from '@mqlab/reports/charts/draw.ts';
import { markdownCellCode, markdownFence, markdownText } from '@mqlab/reports/escape.ts';
import { formatNumber, formatQuantity } from '@mqlab/reports/format.ts';
import { withMark, writeReportFiles } from '@mqlab/reports/generated-files.ts';
import { concat, inEnglish } from '@mqlab/reports/language/bilingual.ts';
import { chartBlock, chartPath, markdownTable, tableOf } from '@mqlab/reports/markdown-blocks.ts';
import { commandLine } from '../../common/cleanup/command-line.ts';
import { size } from '../../common/measure/quantities.ts';
import { bottleneckOf, closestOffer } from '../model/alternatives.ts';
import { minimumText } from '../model/minimum.ts';
import type { SearchSpace } from '../model/optimize.ts';
import { type Question, scaled } from '../model/question.ts';
import { assessCluster, type ClusterPlan, sizeCluster } from '../model/size-cluster.ts';
import { violationsOf } from '../providers/limits.ts';
import { alternativeFlags } from '../providers/order.ts';
import { providerOfHardware } from '../providers/providers.ts';
import { withVolume } from '../providers/volume.ts';
import type { Answer } from '../result.ts';
import { brokerRows, REASSIGNMENT_FILE, reassignmentCommands, reassignmentJson, rebalanceOf } from './balance.ts';
import { failureText } from './caveats.ts';
import { type Fact, hardwareText, resultFacts, setupFacts } from './facts.ts';
import { caveats, headline, remedies, sensitivityText } from './headline.ts';
import { type FactName, labelsOf } from './labels.ts';
import { ALTERNATIVE_COLUMNS, alternativeRow, isSold } from './order.ts';
import { labelText } from './print.ts';
import { constraintColumns, constraintRow, constraintsHeading, shownConstraints } from './summary.ts';
import { dollars } from './text.ts';
import { inputTables, shownSections } from './topics.ts';

const REPORT = 'capacity-plan';
/** Every file that the report can have. */
export const REPORT_PATHS = [
  `${REPORT}.md`,
  REASSIGNMENT_FILE,
  ...['utilization', 'brokers', 'cost', 'instances'].map((name) => chartPath(REPORT, name)),
];
const SOURCE = 'calculated by the capacity model';
const REPLICAS_STAY =
  'Kafka does not move the replicas of a failed broker. The plan reserves no disk space to reassign them to the survivors.';
const GROWTH = {
  open: 'Each point is a new plan for that load, with the cheapest hardware that your flags allow.',
  fixed: "Each point is the number of brokers for that load, with this plan's instance type and disks.",
} as const;
/** From a tenth of the load to three times the load. */
const FACTORS = Array.from({ length: 30 }, (_, i) => (i + 1) / 10);
/** Each point searches all instance types, which takes long for many topics. */
const [MANY_TOPICS, FEW_FACTORS] = [200, [0.5, 1, 2, 3]];

function utilizationChart({ plan, question }: Answer): ChartSpec {
  const shown = shownConstraints(plan).filter(({ name }) => name !== 'availability');
  return {
    type: 'bar',
    title: `Utilization at peak (throughput and CPU with ${failureText(question).en})`,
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

/**
 * The plan that the command gives for this question, without `--brokers`.
 *
 * @param space Null keeps the question's hardware.
 */
function replanned(question: Question, space: SearchSpace | null): { question: Question; plan: ClusterPlan } {
  const offer = space && closestOffer(question, { ...space, brokers: undefined });
  if (offer === null) return { question, plan: sizeCluster(question, 1) };
  const { hardware, brokers } = offer.cheapest;
  const chosen = { ...question, hardware };
  const bottleneck = bottleneckOf(chosen, offer.space, brokers);
  return { question: chosen, plan: { ...assessCluster(chosen, brokers, 1), bottleneck } };
}

/** Returns no charts for a cluster without traffic, and no cost chart for a machine without any price. */
export function growthCharts({ question, isOptimized, space }: Answer): Record<string, ChartSpec> {
  const load = sum(question.topics, (each) => each.bytesPerSecond) / 1e6;
  if (load === 0) return {};
  const factors = isOptimized && question.topics.length > MANY_TOPICS ? FEW_FACTORS : FACTORS;
  const plans = factors.map(
    (factor) => [load * factor, replanned(scaled(question, factor), isOptimized ? space : null).plan] as const,
  );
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
      Math.round(cost.total ?? cost.disks! + cost.tieredStorage + cost.crossZone),
    ),
  };
}

export const commandBlocks = (args: readonly string[]): string[] => [
  'Generated by:',
  markdownFence(commandLine('capacity', args), 'sh'),
];

const LEADING_FACTS: readonly FactName[] = ['order', 'tooSmall', 'safer', 'cost', 'yearly', 'cheaper', 'zoneLoss'];

/** The order and its cost come first, then the warnings, then the details. */
function summaryBlocks(answer: Answer): string[] {
  const { total } = answer.plan.cost;
  const yearly: Fact[] =
    total === null || !isSold(answer)
      ? []
      : [['yearly', concat(`${dollars(Math.round(total) * 12)}, as 12 such months`)]];
  const facts = [...setupFacts(answer), ...resultFacts(answer), ...yearly];
  const list = (all: readonly Fact[]): string =>
    all.map(([label, text]) => `- **${labelsOf('en').facts[label]}:** ${markdownText(text.en)}`).join('\n');
  return [
    `**${markdownText(headline(answer).en)}**`,
    ...[sensitivityText(answer), ...remedies(answer)]
      .filter((text) => text !== null)
      .map((text) => markdownText(text.en)),
    list(LEADING_FACTS.flatMap((name) => facts.filter(([label]) => label === name))),
    ...caveats(answer).map((text) => markdownText(text.en)),
    '## Details',
    list(facts.filter(([label]) => !LEADING_FACTS.includes(label))),
  ];
}

function alternativeBlocks({ alternatives, question, plan }: Answer): string[] {
  if (alternatives === null) return [];
  const rows = [{ changes: [], question, plan }, ...alternatives].map((each, i) => [
    ...alternativeRow(each).map(markdownText),
    i === 0 ? 'This plan' : markdownCellCode(alternativeFlags(each).join(' ')),
  ]);
  return [
    '## Alternatives',
    'The cheapest instance types, and designs that cost less. To choose one, add its flags to the command.',
    markdownTable(
      [...ALTERNATIVE_COLUMNS, 'Flags'].map((name) => ({ name })),
      rows,
    ),
  ];
}

function balanceBlocks(answer: Answer): string[] {
  if (answer.balance === null) return [];
  const [head, ...rows] = brokerRows(answer.balance);
  const brokers = [
    '## Brokers',
    'The utilization of each broker at peak. Constraints shows the highest, or that of an even spread if it is higher.',
    tableOf(head!, rows),
  ];
  const rebalance = rebalanceOf(answer);
  if (rebalance === null) return brokers;
  return [
    ...brokers,
    '## Reassignment',
    'Set `BROKERS` to your bootstrap servers, and run this in the directory of the report. `kafka-reassign-partitions.sh` accepts the same file and flags.',
    markdownFence(reassignmentCommands(rebalance, answer), 'sh'),
  ];
}

/** Volumes are sized as in the plan: to fit, or all alike. A cluster that is not sold has no price. */
function instanceOptions({ question, catalog, isOptimized, space }: Answer) {
  const { diskBytes, provider } = question.hardware;
  const prices = provider === undefined ? catalog.prices : question.prices;
  const types = [...catalog.instances.values()].filter(
    (each) => !each.isNamedOnly || each.name === question.hardware.name,
  );
  return types.map((type) => {
    const volume = providerOfHardware(type)?.volume;
    const isFixed = type.hasLocalDisk || !Number.isFinite(type.diskBytes + diskBytes);
    const hardware = isFixed ? type : volume ? withVolume(type, volume, diskBytes) : { ...type, diskBytes };
    // The plan's own type keeps the values that the user gave.
    const isOwn = type.name === question.hardware.name;
    const types = [space.types.find(({ name }) => name === type.name) ?? type];
    const { question: asked, plan } = replanned(
      { ...question, hardware: isOwn ? question.hardware : hardware, prices },
      isOptimized && provider !== undefined ? { ...space, types } : null,
    );
    const isListed = provider === undefined || violationsOf(asked, plan.brokers).length === 0;
    return { hardware: asked.hardware, ...plan, total: isListed ? plan.cost.total : null };
  });
}

/**
 * Returns the report and its charts by path.
 *
 * @param args The arguments of the command. Without them, the report does not show the command.
 */
export function capacityReport(answer: Answer, args?: readonly string[]): Map<string, string> {
  const { question, plan, catalog, limits } = answer;
  const isOwnMachine = question.hardware.provider === undefined;
  const { diskBytes } = question.hardware;
  const options = instanceOptions(answer);
  const growth = growthCharts(answer);
  const charts: Record<string, ChartSpec> = {
    utilization: utilizationChart(answer),
    ...growth,
    instances: {
      type: 'bar',
      title: `Cost by instance type${isOwnMachine ? ', for comparison only' : ''}`,
      source: `${SOURCE}; ${catalog.pricesSource}`,
      horizontal: true,
      x: { name: 'instance type', unit: '' },
      y: { name: 'cost', unit: 'USD per month' },
      categories: options.map(({ hardware, brokers }) => `${brokers} × ${hardware.name}`),
      series: [{ name: 'cost', values: options.map(({ total }) => (total === null ? null : Math.round(total))) }],
    },
  };
  const chart = (name: string): string => chartBlock(REPORT, name, charts[name]!);
  const blocks = [
    '# Capacity plan',
    ...summaryBlocks(answer),
    ...(args === undefined ? [] : commandBlocks(args)),
    ...alternativeBlocks(answer),
    ...inputTables(answer).flatMap(({ title, head, rows }) => [`## ${title}`, tableOf(head, rows)]),
    '## Constraints',
    `${constraintsHeading(answer).en}.${question.tolerate === 0 ? '' : ` ${REPLICAS_STAY}`}`,
    chart('utilization'),
    tableOf(
      constraintColumns(answer, 'en'),
      shownConstraints(plan).map((each) => constraintRow(each).map(inEnglish)),
    ),
    ...balanceBlocks(answer),
    ...(Object.keys(growth).length === 0
      ? []
      : ['## Growth', GROWTH[answer.isOptimized ? 'open' : 'fixed'], ...Object.keys(growth).map(chart)]),
    '## Instance types',
    ...(isOwnMachine
      ? ["The provider's types and their prices are for comparison only. They are not the cost of your hardware."]
      : []),
    ...(answer.isOptimized && !isOwnMachine
      ? ['Each row is the cheapest plan with that type, for any number of brokers.']
      : Number.isFinite(diskBytes)
        ? [`Every volume has the size of this plan, ${size(diskBytes)}. The other types have its default throughput.`]
        : []),
    ...(options.some(({ total }) => total === null)
      ? ["A dash replaces the cost if it is unknown, or if the cluster exceeds the provider's limits or quotas."]
      : []),
    chart('instances'),
    tableOf(
      ['Instance type', 'Hardware', 'Brokers', 'Bottleneck', 'Cost per month', 'Rebuild'],
      options.map(({ hardware, brokers, bottleneck, demand, total, rebuild }) => [
        hardware.name,
        hardwareText(hardware).en,
        formatNumber(brokers),
        bottleneck === 'availability' ? `none: ${minimumText(question, demand)}` : bottleneck,
        total === null ? '–' : dollars(total),
        rebuild === null || rebuild.seconds === null ? '–' : formatQuantity(rebuild.seconds, 's'),
      ]),
    ),
    '## Assumptions and limits',
    limits.map((limit) => `- ${markdownText(limit)}`).join('\n'),
    '## Calculation',
    ...shownSections(answer).flatMap(({ title, lines }) => [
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
  const rebalance = rebalanceOf(answer);
  return new Map([
    ...(rebalance === null ? [] : [[REASSIGNMENT_FILE, `${JSON.stringify(reassignmentJson(rebalance))}\n`] as const]),
    [`${REPORT}.md`, withMark(`${blocks.join('\n\n')}\n`)],
    ...Object.entries(charts).map(
      ([name, spec]) => [chartPath(REPORT, name), drawChart(`${REPORT}-${name}`, spec)] as const,
    ),
  ]);
}

/** @throws OutputError if a file of the user's is in the way. */
export function writeCapacityReport(directory: string, answer: Answer, args?: readonly string[]): void {
  writeReportFiles(directory, capacityReport(answer, args));
  note(`Wrote ${join(directory, `${REPORT}.md`)}`);
}
