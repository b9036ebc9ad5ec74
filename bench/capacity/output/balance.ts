/** What a plan says about the fullest broker of a running cluster, and the reassignment that relieves it. */

import { maxBy } from '@mqlab/core/support/lists.ts';
import { en, joined } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import { percent, rate, size } from '../../common/measure/quantities.ts';
import { type BrokerUsage, pressureOf } from '../model/balance/broker-loads.ts';
import type { Balance } from '../model/balance/fullest.ts';
import type { Rebalance } from '../model/balance/remedy.ts';
import { count, limitText, namesText } from '../model/words.ts';
import type { Answer } from '../result.ts';
import { duration } from './text.ts';

export const REASSIGNMENT_FILE = 'capacity-reassignment.json';
const ELECTION = '--election-type preferred --all-topic-partitions';

const used = ({ demand, capacity }: BrokerUsage): string => percent(demand / capacity);

/** Whether a limit is exceeded for a reason that more brokers do not remove. */
export function isMisplaced({ balance, plan }: Answer): boolean {
  if (balance === null || plan.constraints.every(({ holds }) => holds)) return false;
  const action = balance.remedy?.action;
  return action === 'split-partition' || (balance.holdsIfEven && action !== 'add-brokers');
}

export function downText({ balance }: Answer): Bilingual | null {
  const down = balance?.down ?? [];
  if (down.length === 0) return null;
  const names = namesText(down);
  return en`${down.length === 1 ? 'Broker' : 'Brokers'} ${names} ${down.length === 1 ? 'is' : 'are'} down.`
    .zh`broker ${names}已宕机。`;
}

export function fullestText({ balance }: Answer): Bilingual | null {
  if (!balance?.fullest) return null;
  const { fullest, usages } = balance;
  const { name, broker, directory, logBytes, demand, capacity, evenUtilization } = fullest;
  const where = directory
    ? en`Log directory ${directory} of broker ${broker} is the fullest`.zh`broker ${broker}的日志目录${directory}最满`
    : en`Broker ${broker} is the fullest`.zh`broker ${broker}负载最高`;
  const today = percent((logBytes ?? demand) / capacity);
  const [later, even] = [used(fullest), percent(evenUtilization)];
  const level =
    today === later
      ? en`is at ${today}`.zh`达到${today}`
      : en`is at ${today} and grows to ${later}`.zh`现在用了${today}，会涨到${later}`;
  const over = usages.filter((each) => each.name === name && each.broker !== broker && pressureOf(each) > 1);
  const others = [...new Set(over.map((each) => String(each.broker)))];
  const also =
    others.length > 0 &&
    en` Also over the limit: broker${others.length > 1 && 's'} ${namesText(others)}.`
      .zh`broker ${namesText(others)}也超过了上限。`;
  return en`${where}: ${name} ${level}, against ${even} with an even spread.${also}`
    .zh`${where}：${limitText(name)}${level}，分布均匀时为${even}。${also}`;
}

function changeText({ action, addedBrokers, moves, replicas, replicasWithinBrokers, bytes }: Rebalance): Bilingual {
  if (action === 'elect-leaders')
    return en`Elect the preferred leaders, which copies no data: mqlab elect-leaders ${ELECTION}.`
      .zh`做一次优先副本选举即可，不用迁移数据：mqlab elect-leaders ${ELECTION}。`;
  const moved = en`${count(replicas, 'replica')} (${size(bytes)})`.zh`${count(replicas, 'replica')}（${size(bytes)}）`;
  const [added, partitions] = [count(addedBrokers.length, 'broker'), count(moves.length, 'partition')];
  const then = replicas > 0 && en`, then move ${moved}`.zh`，再迁移${moved}`;
  if (action === 'add-brokers') return en`Add ${added}${then}.`.zh`请增加${added}${then}。`;
  if (replicas === 0)
    return en`Reorder the replicas of ${partitions} to spread the leaders, which copies no data.`
      .zh`调整${partitions}的副本顺序，把 leader 分散开即可，不用迁移数据。`;
  const others = replicas === replicasWithinBrokers ? en`log directories`.zh`日志目录` : en`brokers`.zh`broker`;
  return en`Move ${moved} to other ${others}.`.zh`请把${moved}迁到其他${others}。`;
}

function durationText({ replicas, throttle, seconds }: Rebalance, { question, assumed }: Answer): Bilingual | null {
  if (replicas === 0 || question.hardware.rated !== undefined) return null;
  if (throttle === null)
    return en`No throttle fits beside this load. Move a few partitions at a time, when the traffic is lower.`
      .zh`当前负载下，剩余带宽不够一次迁完。请在低峰期分批迁移。`;
  const isAssumed = assumed.some((name) => ['instance', 'diskBytesPerSecond', 'networkBytesPerSecond'].includes(name));
  const doubt =
    isAssumed &&
    en`, if --network and --disk-throughput are as assumed`
      .zh`，前提是 --network 和 --disk-throughput 的假设值符合实际`;
  const time = duration(Math.max(1, Math.round(seconds!)));
  return en`That takes about ${time} at a throttle of ${rate(throttle)}${doubt}.`
    .zh`限流${rate(throttle)}，约需${time}${doubt}。`;
}

export function balanceRemedy(answer: Answer): Bilingual | null {
  const { balance } = answer;
  if (balance?.fullest && balance.source === 'metrics')
    return en`To find the leaders or replicas to move, use --bootstrap-server instead of --prometheus.`
      .zh`要知道该迁哪些 leader 或副本，请把 --prometheus 换成 --bootstrap-server。`;
  const remedy = balance?.remedy;
  if (!remedy) return null;
  switch (remedy.action) {
    case 'restart-brokers':
      return en`Restart or replace what is down before you move replicas. It counts toward the tolerated failure.`
        .zh`请先恢复或替换宕机的 broker，再迁移副本。这次宕机已计入可容忍的故障。`;
    case 'await-reassignment':
      return en`A reassignment is in progress, so old and new replicas both count. Run this again when it is complete.`
        .zh`分区正在重分配，新旧副本都已计入。请在完成后重新评估。`;
    case 'not-found':
      return en`The search found no reassignment that brings every broker within its limits.`
        .zh`没有找到能让每台 broker 都不超限的重分配方案。`;
    case 'split-partition': {
      const [partition, level] = [`${remedy.topic}-${remedy.partition}`, percent(remedy.utilization)];
      const larger =
        remedy.name === 'disk-size'
          ? en`disks or a shorter retention. New partitions do not take over existing records`
              .zh`大的磁盘、缩短保留时间。已有的消息不会迁到新分区`
          : en`brokers`.zh`高配的机器`;
      return en`Partition ${partition} alone puts ${remedy.name} at ${level}. Neither moving replicas nor adding brokers helps. Spread its records over more partitions, or use larger ${larger}.`
        .zh`仅${partition}这一个分区就要占${limitText(remedy.name)}的${level}。迁移副本和加机器都解决不了。请把它的消息打散到更多分区，或者换更${larger}。`;
    }
    default: {
      const { after, action, moves } = remedy;
      return joined([
        changeText(remedy),
        durationText(remedy, answer),
        moves.length + Number(action === 'elect-leaders') > 0 &&
          en`Then ${after.name} is at ${used(after)} on the fullest broker.`
            .zh`完成后，单台${limitText(after.name)}使用率最高为${used(after)}。`,
        action === 'add-brokers' &&
          balance!.holdsIfEven &&
          en`An even spread would fit without them, but the search found no such assignment.`
            .zh`如果能分布均匀就不用加机器，但没有搜索到这样的方案。`,
        isMisplaced(answer) && en`You need no more brokers.`.zh`不用加机器。`,
        moves.length > 0 && en`--out writes the reassignment and its commands.`.zh`加 --out 可生成重分配方案和命令。`,
      ]);
    }
  }
}

/** Returns the remedy if it needs a reassignment. */
export function rebalanceOf({ balance }: Answer): Rebalance | null {
  return balance?.remedy && 'moves' in balance.remedy && balance.remedy.moves.length > 0 ? balance.remedy : null;
}

/** In the format of `kafka-reassign-partitions`, which ignores `schema`. */
export function reassignmentJson({ moves }: Rebalance): object {
  const partitions = moves.map(({ partition, replicas }) => ({
    topic: partition.topic,
    partition: partition.index,
    replicas: replicas.map(({ broker }) => broker),
    log_dirs: replicas.map((each) => (partition.replicas.includes(each) ? null : each.directory) ?? 'any'),
  }));
  return { schema: 'mqlab.capacity-reassignment/1', version: 1, partitions };
}

export function reassignmentCommands(rebalance: Rebalance, { question }: Answer): string {
  const { addedBrokers, throttle, replicas, replicasWithinBrokers } = rebalance;
  const copies = replicas > 0 && question.hardware.rated === undefined;
  const reassign = `npx mqlab reassign --bootstrap-server "$BROKERS" --reassignment-json-file ${REASSIGNMENT_FILE}`;
  const flags = ['--throttle', ...(replicasWithinBrokers > 0 ? ['--replica-alter-log-dirs-throttle'] : [])];
  return [
    ...addedBrokers.map(
      ({ id, rack }) => `# First start broker ${id}${rack === null ? '' : ` in rack ${JSON.stringify(rack)}`}.`,
    ),
    ...(copies && throttle === null
      ? ['# No throttle fits all moves at once. Split the file, and set THROTTLE in bytes per second.']
      : []),
    `${reassign} --execute${copies ? flags.map((flag) => ` ${flag} ${throttle ?? '"$THROTTLE"'}`).join('') : ''}`,
    '# Repeat this until the reassignment is complete. It then removes any throttle.',
    `${reassign} --verify`,
    `npx mqlab elect-leaders --bootstrap-server "$BROKERS" ${ELECTION}`,
  ].join('\n');
}

/** The utilization of each broker. The first row is the heading. */
export function brokerRows({ usages }: Balance): string[][] {
  const names = [...new Set(usages.filter(({ capacity }) => capacity < Infinity).map(({ name }) => name))];
  const rows = [...new Set(usages.map(({ broker }) => broker))].map((broker) => {
    const own = usages.filter((each) => each.broker === broker);
    return [
      String(broker),
      ...names.map((name) =>
        used(
          maxBy(
            own.filter((each) => each.name === name),
            pressureOf,
          ),
        ),
      ),
    ];
  });
  return [['Broker', ...names], ...rows];
}

/** The field `balance` of `--json`. */
export function balanceJson({ usages, fullest, remedy, ...others }: Balance): object {
  const usageJson = (each: BrokerUsage): object => ({ ...each, utilization: each.demand / each.capacity });
  const rebalanceJson = (each: Rebalance): object => ({
    ...each,
    addedBrokers: each.addedBrokers.map(({ id, rack }) => ({ id, rack })),
    after: usageJson(each.after),
    moves: undefined,
    reassignment: each.moves.length === 0 ? null : reassignmentJson(each),
  });
  return {
    ...others,
    fullest: fullest && usageJson(fullest),
    remedy: remedy && 'moves' in remedy ? rebalanceJson(remedy) : remedy,
    usages: usages.map(usageJson),
  };
}
