/** What to order, what it costs and what else would do, for the summary, the report and the JSON. */

import { DAY_SECONDS, secondsPer, YEAR_SECONDS } from '@mqlab/core/support/units.ts';
import { formatNumber } from '@mqlab/reports/format.ts';
import { concat, en, joined, type Part } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import { percent } from '../../common/measure/quantities.ts';
import { dependsOnCpu, isCpuMinor, isSoonOutgrown, proposalText } from '../advice.ts';
import type { Alternative, DesignChange } from '../model/alternatives.ts';
import { isTiered } from '../model/demand.ts';
import { growsForever } from '../model/growth.ts';
import type { Question } from '../model/question.ts';
import { firstUnmet } from '../model/topic-constraints.ts';
import { count, limitText, namesText, TIERED_STORAGE } from '../model/words.ts';
import { needsStoragePlugin, type Violation } from '../providers/limits.ts';
import { alternativeFlags, machinesText, orderOf, perVolumeText } from '../providers/order.ts';
import { providerOfHardware } from '../providers/providers.ts';
import type { Answer, Outcome, Outlook } from '../result.ts';
import { lacksPartitions } from './partitions.ts';
import { COST_NAMES, dollars, duration, perMonth } from './text.ts';

export function carriesLoad({ plan }: Outcome): boolean {
  return plan.constraints.every(({ holds }) => holds);
}

export function isSold({ violations }: Outcome): boolean {
  return violations.every(({ isQuota }) => isQuota);
}

/** Returns null if the plan is within its provider's limits. */
export function violationsText(answer: Outcome): Bilingual | null {
  const messages = answer.violations.map(({ message }) => message);
  if (messages.length === 0) return null;
  return isSold(answer)
    ? joined([...messages, en`Request a quota increase before you order this.`.zh`下单前请先申请提高配额。`])
    : joined([en`This cluster cannot be ordered.`.zh`这个配置买不到。`, ...messages]);
}

/** Says which flag to change for each limit of the provider that the plan exceeds. */
export function remedyText({ hardware }: Question, violations: readonly Violation[]): Bilingual {
  const { volume, tieredRetentionSecondsMin, zones, replicas } = providerOfHardware(hardware)!;
  const [most, least] = [String(zones?.at(-1)), duration(tieredRetentionSecondsMin)];
  const orOwn = en`, or describe your own machines with --cores.`.zh`，或者用 --cores 描述自建机器。`;
  const orUntiered = en`, or leave out --local-retention.`.zh`，或者去掉 --local-retention。`;
  const remedies: Readonly<Record<Violation['limit'], Bilingual>> = {
    zones: en`Use --zones ${most}${orOwn}`.zh`请改用 --zones ${most}${orOwn}`,
    'brokers-per-zone': en`Change --brokers or --zones.`.zh`请调整 --brokers 或 --zones。`,
    replicas: en`Use a replication factor of ${replicas!}, or another --provider.`
      .zh`请把副本数设为${replicas!}，或者换一个 --provider。`,
    'tiered-storage':
      volume === null
        ? en`Leave out --local-retention.`.zh`请去掉 --local-retention。`
        : hardware.lacksTieredStorage
          ? en`Use a larger --instance${orUntiered}`.zh`请用 --instance 选更大的机型${orUntiered}`
          : en`Raise the retention to ${least}${orUntiered}`.zh`请把保留时间提高到${least}${orUntiered}`,
    'disk-size': en`Use a smaller --disk-size${orOwn}`.zh`请调小 --disk-size${orOwn}`,
    'disk-throughput': en`Use a lower --disk-throughput, or a larger --instance.`
      .zh`请调低 --disk-throughput，或用 --instance 选更大的机型。`,
    'broker-quota': en`Request a quota increase.`.zh`下单前请先申请提高配额。`,
  };
  return joined(violations.map(({ limit }) => remedies[limit]));
}

function tieringText({ topics }: Question): Bilingual | null {
  const local = [...new Set(topics.filter(isTiered).map((each) => each.localRetentionSeconds!))].sort((a, b) => a - b);
  if (local.length === 0) return null;
  const range = concat(duration(local[0]!), local.length > 1 && concat(en` to `.zh`～`, duration(local.at(-1)!)));
  const names = topics.filter(isTiered).map(({ name }) => name);
  const which =
    names.length === topics.length ? en` on all topics`.zh`` : en` on ${namesText(names)}`.zh`${namesText(names)}的`;
  return en`tiered storage with a local retention of ${range}${topics.length > 1 && which}`
    .zh`${which}分层存储（本地保留${range}）`;
}

/** The settings on which the size and the cost depend. */
function settingsText(question: Question): Part {
  const settings = [
    question.tls && 'TLS',
    tieringText(question),
    question.fetchFromFollower &&
      en`follower fetching (client.rack on every consumer, and RackAwareReplicaSelector as replica.selector.class)`
        .zh`follower 就近读取（消费者都配置 client.rack，replica.selector.class 设为 RackAwareReplicaSelector）`,
  ];
  return settings.some(Boolean) && concat(en`. Enable `.zh`。需开启`, joined(settings, ', and '));
}

/** Returns null for a custom machine, and for a cluster that is not sold. */
export function orderText(answer: Answer): Bilingual | null {
  const { question, plan } = answer;
  const order = orderOf(question, plan.brokers);
  if (order === null || !isSold(answer)) return null;
  const { brokers, instanceType, zones, volume, controllers } = order;
  const provisioned = volume?.provisionedThroughput
    ? perVolumeText(volume.provisionedThroughput, volume.throughputUnit!, volume.count)
    : null;
  const throughput = provisioned && en` with ${provisioned} provisioned`.zh`（预置吞吐${provisioned}）`;
  const [machines, disk] = [
    `${formatNumber(brokers)} × ${instanceType}`,
    volume && perVolumeText(volume.gib, 'GiB', volume.count),
  ];
  const quorum = controllers && `${controllers.count} × ${controllers.instanceType}`;
  const parts = [
    en`${machines} in ${count(zones, 'zone')}`.zh`${machines}，${count(zones, 'zone')}`,
    volume && en`each with ${disk} of ${volume.type}${throughput}`.zh`每台${disk} ${volume.type}${throughput}`,
    quorum && en`and ${quorum} as controllers`.zh`另加${quorum}作为 controller`,
  ];
  return concat(
    joined([providerOfHardware(question.hardware)!.title, joined(parts, ', ')], ': '),
    settingsText(question),
  );
}

export function saferText({ plan, advice: { safer } }: Answer): Bilingual | null {
  if (safer === null) return null;
  const extra = Math.round(safer.plan.cost.total!) - Math.round(plan.cost.total!);
  const [rebuild, than] = [safer.plan.rebuild?.seconds ?? Infinity, plan.rebuild?.seconds ?? 0];
  const brokers = formatNumber(safer.plan.brokers);
  const gains = [
    safer.plan.brokers > plan.brokers && en`a failed broker is 1 of ${brokers}`.zh`挂一台只损失 1/${brokers}`,
    rebuild < than &&
      en`a rebuild takes ${duration(rebuild)} instead of ${duration(than)}`
        .zh`重建时间从${duration(than)}缩短到${duration(rebuild)}`,
  ];
  const gain = gains.some(Boolean) ? joined(gains, ', and ') : en`it can rebuild a broker`.zh`有余力重建 broker`;
  const price =
    extra === 0 ? en`at the same cost`.zh`费用相同` : en`for ${dollars(extra)} more`.zh`只多花${dollars(extra)}`;
  const flags = alternativeFlags(safer).join(' ');
  return en`Prefer ${flags}, ${price}: ${gain}`.zh`建议选${flags}，${price}：${gain}`;
}

/** Says that the cost is that of a later time, or depends on an estimate that was not validated. */
function totalText(answer: Answer, total: number): Bilingual {
  const { outlook, advice } = answer;
  const [cost, today] = [perMonth(total), dollars(advice.dollarsToday ?? total)];
  const horizon = duration(outlook?.horizonSeconds ?? 0);
  const later = en`${cost} at the traffic in ${horizon} (${today} today)`
    .zh`按${horizon}后的流量，${cost}（目前${today}）`;
  const isUncertain = dependsOnCpu(answer) && answer.mode === 'size' && !isCpuMinor(answer);
  return concat(
    today === dollars(total) ? cost : later,
    isUncertain && en`, if the CPU estimate holds`.zh`，前提是 CPU 估算准确`,
  );
}

export function costText(answer: Answer): Bilingual {
  const { cost } = answer.plan;
  if (!isSold(answer)) return en`none, because this cluster is not sold`.zh`这个配置买不到，没有报价`;
  const part = (name: Bilingual, amount: number | null): Part =>
    (amount ?? 0) > 0 && concat(name, ` ${dollars(amount!)}`);
  const parts = joined(
    [
      part(en`brokers`.zh`机器`, cost.brokers),
      part(answer.question.hardware.rated === undefined ? en`disks`.zh`磁盘` : en`storage`.zh`存储`, cost.disks),
      part(COST_NAMES.provisionedThroughput, cost.provisionedThroughput),
      part(TIERED_STORAGE, cost.tieredStorage),
      part(COST_NAMES.ingress, cost.ingress),
      part(en`cross-zone traffic`.zh`跨可用区流量`, cost.crossZone),
      part(COST_NAMES.controllers, cost.controllers),
    ],
    ', ',
  );
  if (cost.total !== null) return joined([totalText(answer, cost.total), parts], ': ');
  const known = parts.en !== '' && en`. Known parts per month: ${parts}`.zh`。已知的每月费用：${parts}`;
  return en`unknown without --broker-price${known}`.zh`未知，请用 --broker-price 给出单价${known}`;
}

export function cheaperText({ cheapest, plan, isOptimized }: Answer): Bilingual | null {
  if (cheapest === null || isOptimized) return null;
  const [cost, saving] = [perMonth(cheapest.dollarsPerMonth), plan.cost.total! - cheapest.dollarsPerMonth];
  const machines = `${formatNumber(cheapest.brokers)} × ${cheapest.hardware.name}`;
  const saves = saving >= 1 && en`, which saves ${dollars(saving)}`.zh`，节省${dollars(saving)}`;
  return en`${cost} with --optimize: ${machines}${saves}`.zh`加 --optimize 后${cost}：${machines}${saves}`;
}

/** Repeats the rate as it was given, and what it compounds to in a year. */
function paceText({ given, factorPerYear }: Outlook): Bilingual {
  if (given === null || factorPerYear === 1) return en`At this rate`.zh`照此速度`;
  const isYearly = secondsPer(/\p{L}*$/u.exec(given.trim())![0]) === YEAR_SECONDS;
  const yearly =
    !isYearly && en` (+${percent(factorPerYear - 1)} per year)`.zh`（每年 +${percent(factorPerYear - 1)}）`;
  return en`At ${given}${yearly}`.zh`按${given}增长${yearly}`;
}

export function growthFactor({ factorPerYear, horizonSeconds }: Outlook): number {
  return factorPerYear ** (horizonSeconds / YEAR_SECONDS);
}

/** Returns null unless growth soon exceeds a cluster that holds today's load. */
export function outgrownText(answer: Answer): Bilingual | null {
  if (!isSoonOutgrown(answer) || !carriesLoad(answer) || lacksPartitions(answer)) return null;
  const { outlook, advice, question } = answer;
  const { seconds, limitedBy } = outlook!.exhaustion!;
  const when =
    seconds < DAY_SECONDS
      ? en`within a day`.zh`一天内就会`
      : en`in ${duration(seconds)}`.zh`将在${duration(seconds)}后`;
  const { nextYear } = advice;
  const more = nextYear && firstUnmet(nextYear.question, nextYear.brokers) ? en`more partitions`.zh`更多分区` : null;
  const needed = nextYear && joined([more, proposalText(nextYear, question)], ' and ');
  const fix =
    needed === null
      ? en`Use --horizon to plan for a later time`.zh`要按未来的负载规划，请加 --horizon`
      : en`With --horizon 1y, you need ${needed}`.zh`改用 --horizon 1y，需要${needed}`;
  const [pace, limit] = [paceText(outlook!), limitText(limitedBy)];
  return en`This is for today's load. ${pace}, ${limit} reaches its limit ${when}. ${fix}.`
    .zh`以上只按当前负载计算。${pace}，${limit}${when}到上限。${fix}。`;
}

export function growthText(answer: Answer): Bilingual | null {
  const { outlook, question } = answer;
  if (outlook === null || outgrownText(answer) !== null) return null;
  const { horizonSeconds, exhaustion } = outlook;
  const factor = growthFactor(outlook);
  const [horizon, times] = [duration(horizonSeconds), formatNumber(factor)];
  const unlimited = question.topics.some(growsForever) && en`the unlimited topics and `.zh`和永久保留的数据量`;
  const grown = factor > 1 && en`, ${times} × today's`.zh`，是目前的${times}倍`;
  const sized =
    horizonSeconds !== 0 &&
    en`Sized for ${unlimited}the load in ${horizon}${grown}. `.zh`按${horizon}后的负载${unlimited}规划${grown}。`;
  const start = concat(sized, paceText(outlook));
  if (exhaustion === null)
    return en`${start}, no constraint reaches its limit within a century`.zh`${start}，一百年内都不会到上限`;
  const [{ seconds }, limit] = [exhaustion, limitText(exhaustion.limitedBy)];
  if (seconds === 0) return en`${limit} already exceeds its limit at today's load`.zh`当前负载下，${limit}已经超限`;
  if (seconds >= DAY_SECONDS)
    return en`${start}, ${limit} is the first to reach its limit, in ${duration(seconds)}`
      .zh`${start}，${limit}将在${duration(seconds)}后最先到上限`;
  return en`${start}, ${limit} is at its limit within a day. Use --horizon to size for a later time`
    .zh`${start}，${limit}一天内就会到上限。要按未来的负载规划，请加 --horizon`;
}

/** The trade-off is in three lengths: for the headline, for the rest of a line in the terminal, and for the report. */
const DESIGNS: Readonly<Record<DesignChange, Readonly<Record<'name' | 'phrase' | 'brief' | 'full', Bilingual>>>> = {
  'tiered-storage': {
    name: TIERED_STORAGE,
    phrase: en`slower reads of old data`.zh`读历史数据变慢`,
    brief: en`Slower reads of old data`.zh`读历史数据变慢`,
    full: en`Older records are read from object storage, more slowly`.zh`历史数据要从对象存储读取，速度较慢`,
  },
  'follower-fetching': {
    name: en`follower fetching`.zh`follower 就近读取`,
    phrase: en`higher latency`.zh`延迟增加`,
    brief: en`Adds latency`.zh`延迟增加`,
    full: en`Needs client.rack and a replica selector, and adds latency`.zh`要配置 client.rack 和副本选择器，延迟增加`,
  },
  provider: {
    name: concat('MSK Express'),
    phrase: en`throughput quotas`.zh`吞吐受配额限制`,
    brief: en`Sized by AWS's rating, with quotas`.zh`按 AWS 额定值估算，有配额限制`,
    full: en`Sized by AWS's rating, with fixed replication settings and throughput quotas`
      .zh`按 AWS 额定值估算，副本配置固定，吞吐有配额`,
  },
};

/** Names the cheapest other design of `--optimize` and its trade-off. Returns null if none costs less. */
export function cheaperDesignText({ alternatives, plan }: Outcome): Bilingual | null {
  const [best] = (alternatives ?? [])
    .filter(({ changes }) => changes.length > 0)
    .sort((a, b) => a.plan.cost.total! - b.plan.cost.total!);
  if (best === undefined) return null;
  const names = joined(
    best.changes.map((change) => DESIGNS[change].name),
    ' and ',
  );
  const plugin = needsPlugin(best) && en`a storage plugin`.zh`要自备存储插件`;
  const tradeOffs = joined([...best.changes.map((change) => DESIGNS[change].phrase), plugin], ', ');
  const [brokers, cost, than] = [
    count(best.plan.brokers, 'broker'),
    dollars(best.plan.cost.total!),
    dollars(plan.cost.total!),
  ];
  return en`With ${names}, ${brokers} cost ${cost} per month instead of ${than}. Trade-off: ${tradeOffs}.`
    .zh`改用${names}，需要${brokers}，每月费用从${than}降到${cost}。代价：${tradeOffs}。`;
}

function needsPlugin({ changes, question }: Alternative): boolean {
  return changes.includes('tiered-storage') && needsStoragePlugin(question);
}

/** Returns what the alternative gives or takes, besides its cost. */
export function tradeOffText(alternative: Alternative, isBrief = false): Bilingual {
  const { changes, plan } = alternative;
  const plugin = needsPlugin(alternative) && en`Needs a storage plugin`.zh`要自备存储插件`;
  if (changes.length > 0)
    return joined([...changes.map((change) => DESIGNS[change][isBrief ? 'brief' : 'full']), plugin], '. ');
  const busiest = plan.constraints.filter(({ unit }) => /\/s|cores/.test(unit)).map(({ utilization }) => utilization);
  const [busy, seconds] = [percent(Math.max(...busiest)), plan.rebuild?.seconds ?? null];
  const rebuild = seconds !== null && en`, rebuild in ${duration(seconds)}`.zh`，重建要${duration(seconds)}`;
  return en`${busy} busy${rebuild}`.zh`使用率${busy}${rebuild}`;
}

export const ALTERNATIVE_COLUMNS = ['Per month', 'Brokers and disks', 'Trade-off'];

export function alternativeRow(each: Alternative): [cost: string, machines: string, tradeOff: string] {
  return [dollars(each.plan.cost.total!), machinesText(each.question, each.plan.brokers), tradeOffText(each).en];
}
