/** The first screen of `mqlab capacity`: the answer, the utilization of each constraint, and the assumptions. */

import { hanging } from '@mqlab/core/cli/kit/blocks.ts';
import { table } from '@mqlab/core/cli/kit/table.ts';
import { formatNumber } from '@mqlab/reports/format.ts';
import { concat, en, joined } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual, Language } from '@mqlab/reports/language/languages.ts';
import { percent, quantity } from '../../common/measure/quantities.ts';
import type { Alternative } from '../model/alternatives.ts';
import type { ClusterPlan, Constraint } from '../model/size-cluster.ts';
import type { TopicConstraint } from '../model/topic-constraints.ts';
import { count, limitText } from '../model/words.ts';
import { alternativeFlags, machineParts } from '../providers/order.ts';
import type { Answer } from '../result.ts';
import { failureText } from './caveats.ts';
import { cpuWarning } from './cpu.ts';
import { type Fact, resultFacts, setupFacts } from './facts.ts';
import { headline, headlineNotes, isIdle, isMinimal, shownBottleneck } from './headline.ts';
import { type FactName, labelsOf } from './labels.ts';
import { orderText, tradeOffText } from './order.ts';
import { dollars } from './text.ts';

const LABEL_WIDTH = 12;
/** The command adds one line, which makes 40. */
const LINES_MAX = 39;

/** Kafka does not move the replicas of a failed broker, so the failure changes only throughput and CPU. */
export function constraintsHeading({ question, plan }: Answer): Bilingual {
  if (question.hardware.rated !== undefined)
    return en`At peak, by the provider's rating, which allows for a failed zone`
      .zh`峰值时，按云厂商的额定值计算，已考虑一个可用区故障`;
  const all = count(plan.brokers, 'broker');
  const spread =
    question.tolerate !== 0 &&
    en` (disk-size and partitions count all ${all})`.zh`（磁盘容量和分区副本数按全部${all}计算）`;
  return concat(en`At peak, with `.zh`峰值时，`, failureText(question), spread);
}

export function constraintColumns({ balance }: Answer, language: Language): string[] {
  const { columns, fullest } = labelsOf(language);
  return balance?.fullest ? columns.with(1, fullest) : columns;
}

/** The demand of these constraints is not that of a broker. */
const SCOPES: Readonly<Record<string, Bilingual>> = {
  consumers: en`per group`.zh`每组`,
  'partition-throughput': en`per partition`.zh`单分区`,
  'partition-size': en`per disk`.zh`单盘`,
};

export function constraintRow(constraint: Constraint | TopicConstraint): Bilingual[] {
  const { name, demand, capacity, unit, utilization, limit } = constraint;
  const amount = (value: number): Bilingual => {
    const rounded = unit === 'cores' ? Number(value.toFixed(2)) : value;
    return unit === 'cores'
      ? en`${quantity(rounded, unit)}`.zh`${count(rounded, 'core')}`
      : concat(quantity(value, unit));
  };
  const scope = SCOPES[name];
  const used = scope === undefined ? amount(demand) : en`${amount(demand)} ${scope}`.zh`${scope}${amount(demand)}`;
  const cells = [
    name === 'partitions' ? count(demand, 'replica') : used,
    amount(capacity),
    percent(utilization),
    percent(limit),
  ];
  const needed = 'brokers' in constraint && formatNumber(constraint.brokers);
  return [limitText(name), ...cells.map((cell) => concat(name !== 'availability' && cell)), concat(needed)];
}

/** The constraints that apply to this hardware, and those on topics that are not met or limit the headroom. */
export function shownConstraints({
  constraints,
  topicConstraints,
  headroom,
}: ClusterPlan): (Constraint | TopicConstraint)[] {
  return [
    ...constraints.filter(({ capacity }) => capacity < Infinity),
    ...topicConstraints.filter(({ name, holds }) => !holds || name === headroom?.limitedBy),
  ];
}

function alternativeLines({ alternatives, question, plan }: Answer, language: Language, listsPlan = true): string[] {
  if (alternatives === null || alternatives.length === 0) return [];
  const listed = alternatives.flatMap(({ changes }) => (changes.length === 1 ? changes : []));
  const lines = [...(listsPlan ? [{ changes: [], question, plan }] : []), ...alternatives].flatMap(
    (each: Alternative) => {
      const added = alternativeFlags(each).join(' ');
      const flags = each.changes.length > 0 && en`With ${added}: `.zh`加${added}：`;
      // A combination does not repeat the trade-offs of the lines above it.
      const isRepeated = each.changes.length > 1 && each.changes.every((change) => listed.includes(change));
      const machines = joined(machineParts(each.question, each.plan.brokers), ', ');
      const text = joined([machines, !isRepeated && tradeOffText(each, true)], '. ');
      return hangingLines(dollars(each.plan.cost.total!), concat(flags, text)[language], LABEL_WIDTH);
    },
  );
  return [labelsOf(language).alternatives, ...lines, ''];
}

function hangingLines(label: string, text: string, indent: number): string[] {
  return hanging(label, text, indent).split('\n');
}

/**
 * Leaves out details to fit one screen, but never a warning or an assumption.
 *
 * @param linesMax With `Infinity`, nothing is left out.
 */
export function summaryText(answer: Answer, linesMax: number = LINES_MAX, language: Language = 'en'): string {
  const { plan, question, remarks, reported } = answer;
  const labels = labelsOf(language);
  const marked = isIdle(question) || isMinimal(answer) ? null : shownBottleneck(answer);
  const rows = shownConstraints(plan).map((each) => [
    ...constraintRow(each).map((cell) => cell[language]),
    each.holds ? (each.name === marked ? labels.bottleneck : '') : labels.notMet,
  ]);
  const leading = [headline(answer), ...headlineNotes(answer)];
  const isLeading = (note: Bilingual): boolean => leading.some((text) => text.en.includes(note.en));
  const top = leading.flatMap((text) => hangingLines('', text[language], 0));
  const [setup, results] = [setupFacts(answer), resultFacts(answer)];
  let alternatives = alternativeLines(answer, language);
  const omitted = new Set<FactName | Bilingual>();
  const facts = (all: readonly Fact[]): string[] =>
    all.flatMap(([name, text]) =>
      omitted.has(name) ? [] : hangingLines(labels.facts[name], text[language], LABEL_WIDTH),
    );
  const all = (): string[] => [
    ...top,
    '',
    ...facts(setup),
    '',
    concat(constraintsHeading(answer), en`:`.zh`：`)[language],
    ...table([...constraintColumns(answer, language), ''], rows).split('\n'),
    '',
    ...facts(results),
    '',
    ...alternatives,
    ...remarks.flatMap((note) => (omitted.has(note) || isLeading(note) ? [] : hangingLines('-', note[language], 2))),
  ];
  // A warning matters more than these, which `--explain` has too.
  const optional: FactName[] =
    !answer.isOptimized && cpuWarning(answer) === null && !answer.balance?.remedy
      ? []
      : answer.outlook
        ? ['rebuild', 'drain', 'headroom']
        : ['rebuild', 'drain'];
  const details: (FactName | Bilingual)[] = [
    'compare',
    'memory',
    'crossZone',
    'storage',
    ...reported,
    ...optional,
    'cpu',
  ];
  // The order and the table of constraints also describe the broker.
  if (answer.isOptimized && orderText(answer) !== null) details.push('broker');
  for (const each of details) if (all().length > linesMax) omitted.add(each);
  const runnersUp = answer.alternatives?.filter(({ changes }) => changes.length === 0) ?? [];
  // The row of the plan itself repeats the order and the cost.
  const spareRows = runnersUp.length + (alternatives.length > 0 ? 1 : 0);
  // The last resort, to make room for the assumed input that moves the result most.
  const last: FactName[] = ['controllers', 'rebuild', 'drain', 'partitions', 'headroom'];
  for (const each of answer.sensitivity === null ? [] : last)
    if (all().length - spareRows > linesMax) omitted.add(each);
  const excess = all().length - linesMax;
  if (excess > 0 && excess <= spareRows) {
    const kept = answer.alternatives!.filter((each) => !runnersUp.slice(-excess).includes(each));
    alternatives = alternativeLines({ ...answer, alternatives: kept }, language, excess <= runnersUp.length);
  }
  return all()
    .map((line) => line.trimEnd())
    .join('\n');
}
