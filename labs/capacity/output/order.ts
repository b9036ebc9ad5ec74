/** What to order, what it costs and what else would do, for the summary, the report and the JSON. */

import type { Alternative, DesignChange } from '@mqlab/bench/capacity/model/alternatives.ts';
import { isTiered } from '@mqlab/bench/capacity/model/demand.ts';
import { growsForever } from '@mqlab/bench/capacity/model/growth.ts';
import { namesText } from '@mqlab/bench/capacity/model/names.ts';
import type { Question } from '@mqlab/bench/capacity/model/question.ts';
import type { ClusterPlan } from '@mqlab/bench/capacity/model/size-cluster.ts';
import { firstUnmet } from '@mqlab/bench/capacity/model/topic-constraints.ts';
import { secondsPer, YEAR_SECONDS } from '@mqlab/bench/capacity/model/units.ts';
import { needsStoragePlugin, type Violation } from '@mqlab/bench/capacity/providers/limits.ts';
import { alternativeFlags, machinesText, orderOf, perVolumeText } from '@mqlab/bench/capacity/providers/order.ts';
import { providerOfHardware } from '@mqlab/bench/capacity/providers/providers.ts';
import { formatNumber } from '@mqlab/reports/format.ts';
import { dependsOnCpu, isCpuMinor, isSoonOutgrown, proposalText } from '../advice.ts';
import type { Answer, Outcome, Outlook } from '../result.ts';
import { counted, dollars, percent, time } from '../text.ts';
import { lacksPartitions } from './partitions.ts';

export function carriesLoad({ plan }: Outcome): boolean {
  return plan.constraints.every(({ holds }) => holds);
}

export function isSold({ violations }: Outcome): boolean {
  return violations.every(({ isQuota }) => isQuota);
}

/** Returns null if the plan is within its provider's limits. */
export function violationsText(answer: Outcome): string | null {
  const messages = answer.violations.map(({ message }) => message).join(' ');
  if (messages === '') return null;
  return isSold(answer)
    ? `${messages} Request a quota increase before you order this.`
    : `This cluster cannot be ordered. ${messages}`;
}

/** Says which flag to change for each limit of the provider that the plan exceeds. */
export function remedyText({ hardware }: Question, violations: readonly Violation[]): string {
  const { volume, tieredRetentionSecondsMin, zones, replicas } = providerOfHardware(hardware)!;
  const remedies: Readonly<Record<Violation['limit'], string>> = {
    zones: `Use --zones ${zones?.at(-1)}, or describe your own machines with --cores.`,
    'brokers-per-zone': 'Change --brokers or --zones.',
    replicas: `Use a replication factor of ${replicas}, or another --provider.`,
    'tiered-storage':
      volume === null
        ? 'Leave out --local-retention.'
        : hardware.lacksTieredStorage
          ? 'Use a larger --instance, or leave out --local-retention.'
          : `Raise the retention to ${time(tieredRetentionSecondsMin)}, or leave out --local-retention.`,
    'disk-size': 'Use a smaller --disk-size, or describe your own machines with --cores.',
    'disk-throughput': 'Use a lower --disk-throughput, or a larger --instance.',
    'broker-quota': 'Request a quota increase.',
  };
  return violations.map(({ limit }) => remedies[limit]).join(' ');
}

function tieringText({ topics }: Question): string | null {
  const local = [...new Set(topics.filter(isTiered).map((each) => each.localRetentionSeconds!))].sort((a, b) => a - b);
  if (local.length === 0) return null;
  const range = `${time(local[0]!)}${local.length > 1 ? ` to ${time(local.at(-1)!)}` : ''}`;
  const names = topics.filter(isTiered).map(({ name }) => name);
  const which = topics.length === 1 ? '' : ` on ${names.length === topics.length ? 'all topics' : namesText(names)}`;
  return `tiered storage with a local retention of ${range}${which}`;
}

/** The settings on which the size and the cost depend. */
function settingsText(question: Question): string {
  const settings = [
    question.tls && 'TLS',
    tieringText(question),
    question.fetchFromFollower &&
      'follower fetching (client.rack on every consumer, and RackAwareReplicaSelector as replica.selector.class)',
  ].filter(Boolean);
  return settings.length === 0 ? '' : `. Enable ${settings.join(', and ')}`;
}

/** Returns null for a custom machine, and for a cluster that is not sold. */
export function orderText(answer: Answer): string | null {
  const { question, plan } = answer;
  const order = orderOf(question, plan.brokers);
  if (order === null || !isSold(answer)) return null;
  const { brokers, instanceType, zones, volume, controllers } = order;
  const throughput = volume?.provisionedThroughput
    ? ` with ${perVolumeText(volume.provisionedThroughput, volume.throughputUnit!, volume.count)} provisioned`
    : '';
  const parts = [
    `${formatNumber(brokers)} × ${instanceType} in ${counted(zones, 'zone')}`,
    volume !== null && `each with ${perVolumeText(volume.gib, 'GiB', volume.count)} of ${volume.type}${throughput}`,
    controllers !== null && `and ${controllers.count} × ${controllers.instanceType} as controllers`,
  ];
  return `${providerOfHardware(question.hardware)!.title}: ${parts.filter(Boolean).join(', ')}${settingsText(question)}`;
}

export function saferText({ plan, advice: { safer } }: Answer): string | null {
  if (safer === null) return null;
  const extra = Math.round(safer.plan.cost.total!) - Math.round(plan.cost.total!);
  const [rebuild, than] = [safer.plan.rebuild?.seconds ?? Infinity, plan.rebuild?.seconds ?? 0];
  const gains = [
    safer.plan.brokers > plan.brokers && `a failed broker is 1 of ${formatNumber(safer.plan.brokers)}`,
    rebuild < than && `a rebuild takes ${time(rebuild)} instead of ${time(than)}`,
  ].filter(Boolean);
  const price = extra === 0 ? 'at the same cost' : `for ${dollars(extra)} more`;
  return `Prefer ${alternativeFlags(safer).join(' ')}, ${price}: ${gains.join(', and ') || 'it can rebuild a broker'}`;
}

/** Says that the cost is that of a later time, or depends on an estimate that was not validated. */
function costBasis(answer: Answer): string {
  const { outlook, advice, plan } = answer;
  const isLater = advice.dollarsToday !== null && dollars(advice.dollarsToday) !== dollars(plan.cost.total!);
  const later = isLater
    ? ` at the traffic in ${time(outlook!.horizonSeconds)} (${dollars(advice.dollarsToday!)} today)`
    : '';
  return (
    later + (dependsOnCpu(answer) && answer.mode === 'size' && !isCpuMinor(answer) ? ', if the CPU estimate holds' : '')
  );
}

export function costText(answer: Answer): string {
  const { cost } = answer.plan;
  if (!isSold(answer)) return 'none, because this cluster is not sold';
  const parts = Object.entries({
    brokers: cost.brokers ?? 0,
    [answer.question.hardware.rated === undefined ? 'disks' : 'storage']: cost.disks ?? 0,
    'provisioned throughput': cost.provisionedThroughput,
    'tiered storage': cost.tieredStorage,
    'data in': cost.ingress,
    'cross-zone traffic': cost.crossZone,
    controllers: cost.controllers,
  }).flatMap(([name, amount]) => (amount > 0 ? [`${name} ${dollars(amount)}`] : []));
  if (cost.total !== null) return `${dollars(cost.total)} per month${costBasis(answer)}: ${parts.join(', ')}`;
  return `unknown without --broker-price${parts.length === 0 ? '' : `. Known parts per month: ${parts.join(', ')}`}`;
}

export function cheaperText({ cheapest, plan, isOptimized }: Answer): string | null {
  if (cheapest === null || isOptimized) return null;
  const saving = plan.cost.total! - cheapest.dollarsPerMonth;
  const machines = `${formatNumber(cheapest.brokers)} × ${cheapest.hardware.name}`;
  return `${dollars(cheapest.dollarsPerMonth)} per month with --optimize: ${machines}${saving >= 1 ? `, which saves ${dollars(saving)}` : ''}`;
}

/** Repeats the rate as it was given, and what it compounds to in a year. */
function paceText({ given, factorPerYear }: Outlook): string {
  if (given === null || factorPerYear === 1) return 'At this rate';
  const isYearly = secondsPer(/\p{L}*$/u.exec(given.trim())![0]) === YEAR_SECONDS;
  return isYearly ? `At ${given}` : `At ${given} (+${percent(factorPerYear - 1)} per year)`;
}

export function growthFactor({ factorPerYear, horizonSeconds }: Outlook): number {
  return factorPerYear ** (horizonSeconds / YEAR_SECONDS);
}

/** Returns null unless growth soon exceeds a cluster that holds today's load. */
export function outgrownText(answer: Answer): string | null {
  if (!isSoonOutgrown(answer) || !carriesLoad(answer) || lacksPartitions(answer)) return null;
  const { outlook, advice, question } = answer;
  const { seconds, limitedBy } = outlook!.exhaustion!;
  const when = seconds < 86_400 ? 'within a day' : `in ${time(seconds)}`;
  const more =
    advice.nextYear && firstUnmet(advice.nextYear.question, advice.nextYear.brokers) ? 'more partitions and ' : '';
  const fix =
    advice.nextYear === null
      ? 'Use --horizon to plan for a later time'
      : `With --horizon 1y, you need ${more}${proposalText(advice.nextYear, question)}`;
  return `This is for today's load. ${paceText(outlook!)}, ${limitedBy} reaches its limit ${when}. ${fix}.`;
}

export function growthText(answer: Answer): string | null {
  const { outlook, question } = answer;
  if (outlook === null || outgrownText(answer) !== null) return null;
  const { horizonSeconds, exhaustion } = outlook;
  const factor = growthFactor(outlook);
  const unlimited = question.topics.some(growsForever) ? 'the unlimited topics and ' : '';
  const sized = horizonSeconds === 0 ? '' : `Sized for ${unlimited}the load in ${time(horizonSeconds)}`;
  const start = sized === '' ? '' : `${sized}${factor > 1 ? `, ${formatNumber(factor)} × today's` : ''}. `;
  const pace = paceText(outlook);
  if (exhaustion === null) return `${start}${pace}, no constraint reaches its limit within a century`;
  const { seconds, limitedBy } = exhaustion;
  if (seconds === 0) return `${limitedBy} already exceeds its limit at today's load`;
  if (seconds >= 86_400) return `${start}${pace}, ${limitedBy} is the first to reach its limit, in ${time(seconds)}`;
  return `${start}${pace}, ${limitedBy} is at its limit within a day. Use --horizon to size for a later time`;
}

const TRADE_OFFS: Readonly<Record<DesignChange, string>> = {
  'tiered-storage': 'Older records are read from object storage, more slowly',
  'follower-fetching': 'Needs client.rack and a replica selector, and adds latency',
  provider: "Sized by AWS's rating, with fixed replication settings and throughput quotas",
};

/** These fit the rest of a line in the terminal. */
const BRIEF_TRADE_OFFS: Readonly<Record<DesignChange, string>> = {
  'tiered-storage': 'Slower reads of old data',
  'follower-fetching': 'Adds latency',
  provider: "Sized by AWS's rating, with quotas",
};

const DESIGNS: Readonly<Record<DesignChange, readonly [name: string, tradeOff: string]>> = {
  'tiered-storage': ['tiered storage', 'slower reads of old data'],
  'follower-fetching': ['follower fetching', 'higher latency'],
  provider: ['MSK Express', 'throughput quotas'],
};

/** Names the cheapest other design of `--optimize` and its trade-off. Returns null if none costs less. */
export function cheaperDesignText({ alternatives, plan }: Outcome): string | null {
  const [best] = (alternatives ?? [])
    .filter(({ changes }) => changes.length > 0)
    .sort((a, b) => a.plan.cost.total! - b.plan.cost.total!);
  if (best === undefined) return null;
  const names = best.changes.map((change) => DESIGNS[change][0]).join(' and ');
  const tradeOffs = best.changes.map((change) => DESIGNS[change][1]);
  if (best.changes.includes('tiered-storage') && needsStoragePlugin(best.question)) tradeOffs.push('a storage plugin');
  const costs = `${dollars(best.plan.cost.total!)} per month instead of ${dollars(plan.cost.total!)}`;
  return `With ${names}, ${counted(best.plan.brokers, 'broker')} cost ${costs}. Trade-off: ${tradeOffs.join(', ')}.`;
}

function rebuildText({ rebuild }: ClusterPlan): string {
  return rebuild?.seconds == null ? '' : `, rebuild in ${time(rebuild.seconds)}`;
}

/** Returns what the alternative gives or takes, besides its cost. */
export function tradeOffText({ changes, question, plan }: Alternative, isBrief = false): string {
  const texts = isBrief ? BRIEF_TRADE_OFFS : TRADE_OFFS;
  const plugin = changes.includes('tiered-storage') && needsStoragePlugin(question) ? '. Needs a storage plugin' : '';
  if (changes.length > 0) return changes.map((change) => texts[change]).join('. ') + plugin;
  const busiest = plan.constraints.filter(({ unit }) => /\/s|cores/.test(unit)).map(({ utilization }) => utilization);
  return `${percent(Math.max(...busiest))} busy${rebuildText(plan)}`;
}

export const ALTERNATIVE_COLUMNS = ['Per month', 'Brokers and disks', 'Trade-off'];

export function alternativeRow(each: Alternative): [cost: string, machines: string, tradeOff: string] {
  return [dollars(each.plan.cost.total!), machinesText(each.question, each.plan.brokers), tradeOffText(each)];
}
