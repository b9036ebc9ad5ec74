/** The first lines of a plan: the result, what to change if it does not hold, and the warnings that go with it. */
import { sum } from '@mqlab/bench/capacity/model/demand.ts';
import type { Question } from '@mqlab/bench/capacity/model/question.ts';
import { writeStopWarning } from '@mqlab/bench/capacity/model/warnings.ts';
import { needsStoragePlugin } from '@mqlab/bench/capacity/providers/limits.ts';
import { hardwareFlags } from '@mqlab/bench/capacity/providers/order.ts';
import { formatNumber } from '@mqlab/reports/format.ts';
import { proposalText } from './capacity-advice.ts';
import { assumptionsOf } from './capacity-assumed.ts';
import { bottleneckText, hasFittedDisks, storageWarning } from './capacity-caveats.ts';
import { cpuWarning, rangeText } from './capacity-cpu.ts';
import { carriesLoad, isSold, outgrownText, remedyText, violationsText } from './capacity-order.ts';
import type { Answer } from './capacity-result.ts';
import { counted, dollars, rate, size } from './capacity-text.ts';

export function isIdle({ topics }: Question): boolean {
  return topics.every((each) => each.bytesPerSecond === 0);
}

/** Whether the factor would be printed as 1. */
export function isNoHeadroom(factor: number): boolean {
  return formatNumber(factor) === '1';
}

/** Disks that were sized to fit are always full, so the constraint that sets the broker count is named instead. */
export function shownBottleneck(answer: Answer): Answer['sizedBy'] {
  return answer.mode === 'size' || !carriesLoad(answer) ? answer.sizedBy : answer.plan.bottleneck;
}

function resultText(answer: Answer): string {
  const { mode, question, plan, advice } = answer;
  const { brokers, headroom, constraints } = plan;
  const cluster = `${counted(brokers, 'broker')}${question.zones > 1 ? ` in ${question.zones} zones` : ''}`;
  const [sustain, are] = brokers === 1 ? ['sustains', 'is'] : ['sustain', 'are'];
  const average = sum(question.topics, (each) => each.bytesPerSecond);
  const failed = constraints.filter(({ holds }) => !holds);
  const names = new Set([shownBottleneck(answer), ...failed.map(({ name }) => name)]);
  const bottleneck = `Bottleneck: ${[...names].join(', then ')}.`;
  const assumptions = assumptionsOf(shownBottleneck(answer), answer).map(({ text }) => text);
  const assuming = assumptions.length === 0 ? '' : `, assuming ${assumptions.join(' and ')}`;
  if (mode === 'size')
    return `You need ${cluster}${assuming}${rangeText(answer)}. ${bottleneck}${hasFittedDisks(answer) ? ' The disks are sized to fit.' : ''}`;
  if (advice.otherDisks !== null && failed.every(({ name }) => name.startsWith('disk')))
    return `${cluster} ${are} not enough with these disks${assuming}. ${bottleneck}`;
  if ((advice.otherDisks ?? advice.otherInstance) !== null)
    return `${cluster} ${are} not enough${assuming}. ${bottleneck}`;
  if (failed.length > 0) {
    const needed = Math.ceil(Math.max(...failed.map((each) => each.brokers)) / question.zones) * question.zones;
    return `${cluster} ${are} not enough${assuming}. You need ${formatNumber(needed)}. ${bottleneck}`;
  }
  if (mode === 'maximum') return `${cluster} ${sustain} ${rate(average)} on average${assuming}. ${bottleneck}`;
  if (headroom === null || isIdle(question)) return `${cluster} had no traffic, so the headroom is unknown.`;
  if (isNoHeadroom(headroom.factor))
    return `${cluster} ${sustain} this load, with no headroom${assuming}. ${bottleneck}`;
  const most = `${formatNumber(headroom.factor)} times this load (${rate(average * headroom.factor)} on average)`;
  return `${cluster} ${sustain} ${most}${assuming}. ${bottleneck}`;
}

export function headline(answer: Answer): string {
  return isSold(answer) ? resultText(answer) : violationsText(answer)!;
}

/** Says which machines would save brokers. Returns null if none do. */
function machinesRemedy(answer: Answer): string | null {
  const { question, plan, isOptimized } = answer;
  const { otherDisks, otherInstance, moreBrokers } = answer.advice;
  const proposal = otherInstance ?? otherDisks;
  if (proposal === null) {
    const [failed, ...others] = plan.constraints.filter(({ holds }) => !holds);
    if (question.hardware.provider !== undefined || failed?.name !== 'disk-size' || others.length > 0) return null;
    return `Or keep ${counted(plan.brokers, 'broker')}, with at least ${size(failed.demand / failed.limit)} of disk each.`;
  }
  const all = hardwareFlags(proposal.question);
  // Without the instance type, the optimizer might choose another one for the new disks.
  const first = otherInstance === null && !isOptimized ? '--disk-size' : '--instance';
  const present = otherInstance === null ? 'disks' : 'machines';
  const unchanged =
    moreBrokers === null ? '' : ` With the present ${present}, you need ${proposalText(moreBrokers, question)}.`;
  return `With ${all.slice(all.indexOf(first)).join(' ')}, you need ${proposalText(proposal, proposal.question)}.${unchanged}`;
}

function keptDisksRemedy({ question, advice: { keptDisks } }: Answer): string | null {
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
  const limits = isSold(answer)
    ? violationsText(answer)
    : `${remedyText(answer.question, answer.violations)} If it were sold, ${result}`;
  return [limits, machinesRemedy(answer), keptDisksRemedy(answer)].filter((text) => text !== null);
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
  if (flags.length === 0 || isIdle(question)) return null;
  const others = plan.constraints.filter(({ name }) => name !== bottleneck).map(({ brokers }) => brokers);
  const fewest = Math.ceil(Math.max(...others) / question.zones) * question.zones;
  const bound =
    mode === 'size' && fewest < plan.brokers ? ` The other constraints need ${counted(fewest, 'broker')}.` : '';
  return `Give your own ${flags.length > 1 ? 'values' : 'value'} with ${flags.join(' and ')}.${bound}`;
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
  return [...remedies(answer), ...caveats(answer)];
}
