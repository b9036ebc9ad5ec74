/** What a plan says about the fullest broker of a running cluster, and the reassignment that relieves it. */
import { maxBy } from '@mqlab/bench/capacity/drain/lists.ts';
import { type BrokerUsage, pressureOf } from '@mqlab/bench/capacity/model/balance/broker-loads.ts';
import type { Balance } from '@mqlab/bench/capacity/model/balance/fullest.ts';
import type { Rebalance } from '@mqlab/bench/capacity/model/balance/remedy.ts';
import { namesText } from '@mqlab/bench/capacity/model/names.ts';
import type { Answer } from '../result.ts';
import { counted, percent, rate, size, time } from '../text.ts';

export const REASSIGNMENT_FILE = 'capacity-reassignment.json';
const ELECTION = '--election-type preferred --all-topic-partitions';

const used = ({ demand, capacity }: BrokerUsage): string => percent(demand / capacity);

/** Whether a limit is exceeded for a reason that more brokers do not remove. */
export function isMisplaced({ balance, plan }: Answer): boolean {
  if (balance === null || plan.constraints.every(({ holds }) => holds)) return false;
  const action = balance.remedy?.action;
  return action === 'split-partition' || (balance.holdsIfEven && action !== 'add-brokers');
}

export function downText({ balance }: Answer): string | null {
  const down = balance?.down ?? [];
  if (down.length === 0) return null;
  return down.length === 1 ? `Broker ${down[0]} is down.` : `Brokers ${namesText(down.map(String))} are down.`;
}

export function fullestText({ balance }: Answer): string | null {
  if (!balance?.fullest) return null;
  const { fullest, usages } = balance;
  const { name, broker, directory, logBytes, demand, capacity, evenUtilization } = fullest;
  const where = directory ? `Log directory ${directory} of broker ${broker}` : `Broker ${broker}`;
  const today = percent((logBytes ?? demand) / capacity);
  const level = today === used(fullest) ? `is at ${today}` : `is at ${today} and grows to ${used(fullest)}`;
  const over = usages.filter((each) => each.name === name && each.broker !== broker && pressureOf(each) > 1);
  const others = [...new Set(over.map((each) => String(each.broker)))];
  const also =
    others.length === 0 ? '' : ` Also over the limit: broker${others.length > 1 ? 's' : ''} ${namesText(others)}.`;
  return `${where} is the fullest: ${name} ${level}, against ${percent(evenUtilization)} with an even spread.${also}`;
}

function changeText({ action, addedBrokers, moves, replicas, replicasWithinBrokers, bytes }: Rebalance): string {
  if (action === 'elect-leaders')
    return `Elect the preferred leaders, which copies no data: mqlab elect-leaders ${ELECTION}.`;
  const moved = `${counted(replicas, 'replica')} (${size(bytes)})`;
  if (action === 'add-brokers')
    return `Add ${counted(addedBrokers.length, 'broker')}${replicas > 0 ? `, then move ${moved}` : ''}.`;
  if (replicas === 0)
    return `Reorder the replicas of ${counted(moves.length, 'partition')} to spread the leaders, which copies no data.`;
  return `Move ${moved} to other ${replicas === replicasWithinBrokers ? 'log directories' : 'brokers'}.`;
}

function durationText({ replicas, throttle, seconds }: Rebalance, { question, assumed }: Answer): string | null {
  if (replicas === 0 || question.hardware.rated !== undefined) return null;
  if (throttle === null)
    return 'No throttle fits beside this load. Move a few partitions at a time, when the traffic is lower.';
  const isAssumed = assumed.some((name) => ['instance', 'diskBytesPerSecond', 'networkBytesPerSecond'].includes(name));
  const doubt = isAssumed ? ', if --network and --disk-throughput are as assumed' : '';
  return `That takes about ${time(Math.max(1, Math.round(seconds!)))} at a throttle of ${rate(throttle)}${doubt}.`;
}

export function balanceRemedy(answer: Answer): string | null {
  const { balance } = answer;
  if (balance?.fullest && balance.source === 'metrics')
    return 'To find the leaders or replicas to move, use --bootstrap-server instead of --prometheus.';
  const remedy = balance?.remedy;
  if (!remedy) return null;
  switch (remedy.action) {
    case 'restart-brokers':
      return 'Restart or replace what is down before you move replicas. It counts toward the tolerated failure.';
    case 'await-reassignment':
      return 'A reassignment is in progress, so old and new replicas both count. Run this again when it is complete.';
    case 'not-found':
      return 'The search found no reassignment that brings every broker within its limits.';
    case 'split-partition':
      return (
        `Partition ${remedy.topic}-${remedy.partition} alone puts ${remedy.name} at ${percent(remedy.utilization)}. ` +
        'Neither moving replicas nor adding brokers helps. Spread its records over more partitions, or use ' +
        (remedy.name === 'disk-size'
          ? 'larger disks or a shorter retention. New partitions do not take over existing records.'
          : 'larger brokers.')
      );
    default: {
      const { after, action, moves } = remedy;
      const sentences = [
        changeText(remedy),
        durationText(remedy, answer),
        moves.length + Number(action === 'elect-leaders') > 0 &&
          `Then ${after.name} is at ${used(after)} on the fullest broker.`,
        action === 'add-brokers' &&
          balance!.holdsIfEven &&
          'An even spread would fit without them, but the search found no such assignment.',
        isMisplaced(answer) && 'You need no more brokers.',
        moves.length > 0 && '--out writes the reassignment and its commands.',
      ];
      return sentences.filter(Boolean).join(' ');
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
