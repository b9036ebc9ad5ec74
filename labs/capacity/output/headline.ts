/** The first lines of a plan: the result, what to change if it does not hold, and the warnings that go with it. */

import { CATALOG } from '@mqlab/bench/capacity/model/catalog.ts';
import { usageOf } from '@mqlab/bench/capacity/model/constraints.ts';
import { demandOf, sum } from '@mqlab/bench/capacity/model/demand.ts';
import { minimumText } from '@mqlab/bench/capacity/model/minimum.ts';
import { repartitionWarnings, unmetWarnings } from '@mqlab/bench/capacity/model/partition-warnings.ts';
import type { Question } from '@mqlab/bench/capacity/model/question.ts';
import { unmetOf } from '@mqlab/bench/capacity/model/size-cluster.ts';
import type { LimitName } from '@mqlab/bench/capacity/model/topic-constraints.ts';
import { writeStopWarning } from '@mqlab/bench/capacity/model/warnings.ts';
import { needsStoragePlugin } from '@mqlab/bench/capacity/providers/limits.ts';
import { replacementFlags } from '@mqlab/bench/capacity/providers/order.ts';
import { formatNumber } from '@mqlab/reports/format.ts';
import { proposalText } from '../advice.ts';
import { assumptionsOf } from '../assumed.ts';
import { findInstance } from '../input/instance.ts';
import type { Answer, Outcome, RangeEnd } from '../result.ts';
import { counted, dollars, perDisk, rate, sizeAtLeast } from '../text.ts';
import { balanceRemedy, downText, fullestText, isMisplaced } from './balance.ts';
import { bottleneckText, hasFittedDisks, storageWarning } from './caveats.ts';
import { cpuWarning, rangeText } from './cpu.ts';
import { carriesLoad, cheaperDesignText, isSold, outgrownText, remedyText, violationsText } from './order.ts';
import { advisedText, consumersText, lacksPartitions } from './partitions.ts';

export function isIdle({ topics }: Question): boolean {
  return topics.every((each) => each.bytesPerSecond === 0);
}

/** Whether the factor would be printed as 1. */
export function isNoHeadroom(factor: number): boolean {
  return formatNumber(factor) === '1';
}

/** Disks that were sized to fit are always full, so the constraint that sets the broker count is named instead. */
export function shownBottleneck(answer: Answer): LimitName {
  const { mode, plan, sizedBy } = answer;
  if (lacksPartitions(answer)) return unmetOf(plan)[0]!;
  return mode === 'size' || !carriesLoad(answer) ? sizedBy : (plan.headroom?.limitedBy ?? plan.bottleneck);
}

/** Whether the load would fit on fewer brokers than the zones, the replicas or the tolerated failure allow. */
export function isMinimal(answer: Answer): boolean {
  return answer.mode === 'size' && shownBottleneck(answer) === 'availability';
}

/** The brokers of the plan, or as many of the same machines as satisfy every constraint. */
function brokersNeeded({ question: { zones }, plan }: Outcome): number {
  const needed = plan.constraints.filter(({ holds }) => !holds).map(({ brokers }) => brokers);
  return needed.length === 0 ? plan.brokers : Math.ceil(Math.max(...needed) / zones) * zones;
}

/** Advice on brokers and machines must also hold with the partitions that the plan lacks. */
function advisedOutcome(answer: Answer): Outcome {
  return (lacksPartitions(answer) && answer.repartitioned) || answer;
}

function resultText(answer: Answer): string {
  const { mode, question, plan, advice } = answer;
  const { brokers, headroom, constraints } = plan;
  const cluster = `${counted(brokers, 'broker')}${question.zones > 1 ? ` in ${question.zones} zones` : ''}`;
  const [sustain, are] = brokers === 1 ? ['sustains', 'is'] : ['sustain', 'are'];
  const average = sum(question.topics, (each) => each.bytesPerSecond);
  const failed = constraints.filter(({ holds }) => !holds);
  const names = new Set([shownBottleneck(answer), ...unmetOf(plan)]);
  const bottleneck = isMinimal(answer)
    ? `That is ${minimumText(question, plan.demand)}.`
    : `Bottleneck: ${[...names].join(', then ')}.`;
  const assumptions = assumptionsOf(shownBottleneck(answer), answer).map(({ text }) => text);
  const assuming = assumptions.length === 0 ? '' : `, assuming ${assumptions.join(' and ')}`;
  if (lacksPartitions(answer)) {
    const enough = advisedOutcome(answer);
    const given = `${counted(plan.partitions, 'partition')}${failed.length > 0 ? ` and ${cluster}` : ''}`;
    const needed = `${counted(enough.plan.partitions, 'partition')} and ${counted(brokersNeeded(enough), 'broker')}`;
    if (question.topics.length > 1) {
      const also = failed.length > 0 ? `, and ${cluster} ${are} not enough` : '';
      return `Topic ${plan.topicConstraints[0]!.topic} has too few partitions${also}${assuming}. In total, you need ${needed}. ${bottleneck}`;
    }
    return `${given} ${given === '1 partition' ? 'is' : 'are'} not enough${assuming}. You need ${needed}. ${bottleneck}`;
  }
  if (isMisplaced(answer))
    return `The ${brokers === 1 ? 'broker' : `fullest of ${cluster}`} is over its limit${assuming}. ${bottleneck}`;
  if (mode === 'size')
    return `You need ${cluster}${assuming}${rangeText(answer)}. ${bottleneck}${hasFittedDisks(answer) ? ' The disks are sized to fit.' : ''}`;
  if (advice.otherDisks !== null && failed.every(({ name }) => name.startsWith('disk')))
    return `${cluster} ${are} not enough with these disks${assuming}. ${bottleneck}`;
  if ((advice.otherDisks ?? advice.otherInstance) !== null)
    return `${cluster} ${are} not enough${assuming}. ${bottleneck}`;
  if (failed.length > 0)
    return `${cluster} ${are} not enough${assuming}. You need ${formatNumber(brokersNeeded(answer))}. ${bottleneck}`;
  if (mode === 'maximum') return `${cluster} ${sustain} ${rate(average)} on average${assuming}. ${bottleneck}`;
  if (headroom === null || isIdle(question)) return `${cluster} had no traffic, so the headroom is unknown.`;
  if (isNoHeadroom(headroom.factor))
    return `${cluster} ${sustain} this load, with no headroom${assuming}. ${bottleneck}`;
  const most = `${formatNumber(headroom.factor)} times this load (${rate(average * headroom.factor)} on average)`;
  return `${cluster} ${sustain} ${most}${assuming}. ${bottleneck}`;
}

/** Invariant: it names every constraint that is not met. */
export function headline(answer: Answer): string {
  const [unmet, outcome] = [unmetOf(answer.plan), advisedOutcome(answer)];
  const sentences = isSold(answer)
    ? [downText(answer), resultText(answer), fullestText(answer), consumersText(outcome), cheaperDesignText(outcome)]
    : [violationsText(answer), unmet.length > 0 ? `Not met: ${unmet.join(', ')}.` : null];
  return sentences.filter((text) => text !== null).join(' ');
}

/** Names the assumed input that moves the result most, with the results at both ends of its range. */
export function sensitivityText({ plan, sensitivity }: Answer): string | null {
  if (sensitivity === null) return null;
  const { input, flag, ends } = sensitivity;
  const valueText = ({ brokers, dollarsPerMonth, bytesPerSecond, headroom }: RangeEnd): string => {
    if (headroom !== null) return `${formatNumber(headroom)} × this load`;
    if (bytesPerSecond !== null) return `${rate(bytesPerSecond)} on average`;
    if (dollarsPerMonth === null) return counted(brokers, 'broker');
    const cost = `${dollars(dollarsPerMonth)} per month`;
    return ends.every((end) => end.brokers === plan.brokers) ? cost : `${counted(brokers, 'broker')} (${cost})`;
  };
  const texts = ends.map(
    (end) => `${valueText(end)} ${end.flags.length === 0 ? `without ${flag}` : `with ${end.flags.join(' ')}`}`,
  );
  return `The assumed ${input} matters most: ${texts.join(', or ')}.`;
}

/** Says what the advised partition counts need or allow. Returns null if they only balance the same cluster. */
function partitionsRemedy(answer: Answer): string | null {
  const { mode, repartitioned } = answer;
  if (repartitioned === null) return null;
  const { question, plan } = repartitioned;
  const averageOf = ({ topics }: Question): number => sum(topics, (each) => each.bytesPerSecond);
  if (averageOf(question) > averageOf(answer.question))
    return `With ${advisedText(answer)}, the brokers sustain ${rate(averageOf(question))} on average.`;
  const brokers = brokersNeeded(repartitioned);
  if (!lacksPartitions(answer) && (mode === 'maximum' || brokers <= brokersNeeded(answer))) return null;
  const dollarsPerMonth = carriesLoad(repartitioned) && isSold(repartitioned) ? plan.cost.total : null;
  return `With ${advisedText(answer)}, you need ${proposalText({ question, brokers, dollarsPerMonth }, answer.question)}.`;
}

/** Says which machines would save brokers. Returns null if none do. */
function machinesRemedy(answer: Outcome, isRepartitioned: boolean, isUneven: boolean): string | null {
  const { question, plan, isOptimized } = answer;
  const { otherDisks, otherInstance, moreBrokers } = answer.advice;
  const proposal = otherInstance ?? otherDisks;
  if (proposal === null) {
    const [failed, ...others] = plan.constraints.filter(({ holds }) => !holds);
    if (question.hardware.provider !== undefined || failed?.name !== 'disk-size' || others.length > 0) return null;
    const even = usageOf('disk-size', question, demandOf(question), plan.brokers);
    const isEvenEnough = even.demand <= even.capacity * even.limit;
    const utilization = isUneven && !isEvenEnough ? even.demand / even.capacity : failed.utilization;
    return `Or keep ${counted(plan.brokers, 'broker')}, with at least ${perDisk(question.hardware, (question.hardware.diskBytes * utilization) / failed.limit, sizeAtLeast)} of disk each.`;
  }
  const all = replacementFlags(proposal.question, question.hardware);
  const { name } = proposal.question.hardware;
  // Without its provider, a name that EC2 shares with MSK would mean MSK's type.
  const type = (findInstance(CATALOG, name)?.name ?? name) === name ? '--instance' : '--provider';
  // Without the instance type, the optimizer might choose another one for the new disks.
  const first = otherInstance === null && !isOptimized ? '--disk-size' : type;
  const present = otherInstance === null ? 'disks' : 'machines';
  const unchanged =
    moreBrokers === null ? '' : ` With the present ${present}, you need ${proposalText(moreBrokers, question)}.`;
  return `With ${isRepartitioned ? 'these partitions and ' : ''}${all.slice(all.indexOf(first)).join(' ')}, you need ${proposalText(proposal, proposal.question)}.${unchanged}`;
}

function keptDisksRemedy({ question, advice: { keptDisks } }: Outcome): string | null {
  if (keptDisks === null) return null;
  const { hardware, tiered, retentionHours: hours } = keptDisks;
  const plugin = tiered !== null && needsStoragePlugin(tiered.question) ? ' with a plugin' : '';
  const cost = tiered?.dollarsPerMonth == null ? '' : `, ${dollars(tiered.dollarsPerMonth)} per month`;
  const ways = [
    tiered !== null && `--local-retention ${tiered.hours}h (tiered storage${plugin}${cost})`,
    hours !== null && `a retention of at most ${hours < 72 ? `${hours} h` : counted(Math.floor(hours / 24), 'day')}`,
  ];
  const on = hardware === question.hardware ? '' : ` on ${hardware.name}`;
  return `To keep the disks${on}, use ${ways.filter(Boolean).join(' or ')}.`;
}

/** What to change if the cluster is too small, too costly for its disks, or beyond the provider's limits. */
export function remedies(answer: Answer): string[] {
  const result = resultText(answer).replace(/^You/, 'you');
  const outcome = advisedOutcome(answer);
  const limits = isSold(answer)
    ? violationsText(outcome)
    : `${remedyText(answer.question, answer.violations)} If it were sold, ${result}`;
  const partitions = partitionsRemedy(answer);
  const isUneven = Boolean(answer.balance?.fullest);
  const machines = isMisplaced(answer)
    ? []
    : [machinesRemedy(outcome, outcome !== answer, isUneven), keptDisksRemedy(outcome)];
  return [
    limits,
    balanceRemedy(answer),
    ...unmetWarnings(answer.question, answer.plan),
    partitions,
    ...(partitions === null ? [] : repartitionWarnings(answer.question, answer.repartitioned!.question.topics)),
    isUneven && machines.some((text) => text !== null) ? 'The following alternatives assume an even spread.' : null,
    ...machines,
  ].filter((text) => text !== null);
}

/** Returns the warning that the tolerated failure stops writes, with the cluster in which it does not. */
export function writeStopText({ question, advice: { enoughReplicas } }: Answer): string | null {
  const warning = writeStopWarning(question);
  return enoughReplicas === null ? warning : `${warning} It needs ${proposalText(enoughReplicas, question)}.`;
}

/** Says how to replace an assumed bottleneck, and how many brokers the other constraints need. */
function assumedText(answer: Answer): string | null {
  const { mode, question, plan } = answer;
  const bottleneck = shownBottleneck(answer);
  const flags = assumptionsOf(bottleneck, answer).map(({ flag }) => flag);
  if (flags.length === 0 || isIdle(question) || lacksPartitions(answer)) return null;
  const others = plan.constraints.filter(({ name }) => name !== bottleneck).map(({ brokers }) => brokers);
  const fewest = Math.ceil(Math.max(...others) / question.zones) * question.zones;
  const bound =
    mode === 'size' && fewest < plan.brokers ? ` The other constraints need ${counted(fewest, 'broker')}.` : '';
  const unnamed = flags.filter((flag) => flag !== answer.sensitivity?.flag);
  if (unnamed.length === 0) return bound.trimStart() || null;
  return `Give your own ${unnamed.length > 1 ? 'values' : 'value'} with ${unnamed.join(' and ')}.${bound}`;
}

export function caveats(answer: Answer): string[] {
  const all = [
    ...answer.doubts,
    assumedText(answer),
    outgrownText(answer),
    bottleneckText(answer),
    writeStopText(answer),
    storageWarning(answer),
    cpuWarning(answer),
  ];
  return all.filter((text) => text !== null);
}

/** What must be read together with the headline. */
export function headlineNotes(answer: Answer): string[] {
  return [sensitivityText(answer), ...remedies(answer), ...caveats(answer)].filter((text) => text !== null);
}
