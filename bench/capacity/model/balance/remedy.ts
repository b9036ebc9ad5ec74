/** Finds the least disruptive change that brings every broker of a running cluster within its limits. */
import { largest, maxBy, sum } from '@mqlab/core/support/lists.ts';
import { CONSTRAINT_NAMES, firstFailing, usageOf } from '../constraints.ts';
import { demandOf } from '../demand.ts';
import type { Question } from '../question.ts';
import { sizeCluster } from '../size-cluster.ts';
import { BrokerLoads, type BrokerUsage, currentLoads, pressureOf, type Resource } from './broker-loads.ts';
import { type Broker, type Placement, partitionLoads } from './placement.ts';
import { type Move, Reassignment } from './reassignment.ts';
import { type Transfer, transferOf } from './transfer.ts';

export interface Rebalance extends Transfer {
  readonly action: 'elect-leaders' | 'reorder-replicas' | 'move-replicas' | 'add-brokers';
  readonly addedBrokers: readonly Broker[];
  readonly moves: readonly Move[];
  /** What is then closest to its limit. */
  readonly after: BrokerUsage;
}

/** A partition that exceeds a limit even on a broker that has nothing else. */
interface Oversized {
  readonly action: 'split-partition';
  readonly topic: string;
  readonly partition: number;
  readonly name: Resource;
  readonly utilization: number;
}

export type Remedy =
  Rebalance | Oversized | { readonly action: 'restart-brokers' | 'await-reassignment' | 'not-found' };

/** A broker within this factor of an even spread is left alone. */
const TOLERANCE = 1.05;
/** Within the limits, a more disruptive change must raise the headroom by this factor. */
const WORTHWHILE = 1.15;
const RETRIES = { max: 100, partitions: 3000, goal: 0.99 } as const;
const SIZES_TRIED = 8;
const BROKERS_MAX = 500;

function oversizedOf(question: Question, placement: Placement): Oversized | null {
  const bytes = largest(placement.brokers, ({ disks }) => largest(disks, (each) => each.bytes));
  const brokers = placement.brokers.map((each) => ({ ...each, disks: [{ path: null, bytes }] }));
  const empty = new BrokerLoads({ ...question, tolerate: 0 }, { brokers, down: [] });
  const alone = partitionLoads(question, placement).map((load) => {
    const { topic, index, replicas } = load.partition;
    empty.add(load, replicas);
    const usage = maxBy(empty.usagesOf(replicas[0]!.broker), pressureOf);
    empty.add(load, replicas, -1);
    return { topic, partition: index, usage };
  });
  const { usage, ...worst } = maxBy(alone, (each) => pressureOf(each.usage));
  if (pressureOf(usage) <= 1) return null;
  return { action: 'split-partition', ...worst, name: usage.name, utilization: usage.demand / usage.capacity };
}

/** Each new broker joins the rack that has the fewest. */
function expanded({ hardware }: Question, placement: Placement, count: number): Placement {
  const brokers = [...placement.brokers];
  while (brokers.length < count) {
    const { rack } = maxBy(placement.brokers, (one) => -sum(brokers, (each) => Number(each.rack === one.rack)));
    brokers.push({
      id: largest(brokers, ({ id }) => id) + 1,
      rack,
      disks: [{ path: null, bytes: hardware.diskBytes }],
    });
  }
  return { ...placement, brokers };
}

function searchOn(question: Question, placement: Placement): Reassignment {
  const demand = demandOf(question);
  const resources = CONSTRAINT_NAMES.filter((name) => name !== 'availability');
  const even = largest(resources, (name) => pressureOf(usageOf(name, question, demand, placement.brokers.length)));
  return new Reassignment(question, placement, Math.min(even * TOLERANCE, (even + 1) / 2));
}

/** With few partitions, the greedy search often just misses the limits. Another order is cheaper than a broker. */
function retried(question: Question, placement: Placement): ReturnType<Reassignment['result']> | null {
  const attempts = Math.min(RETRIES.max, RETRIES.partitions / placement.partitions.length);
  for (let attempt = 0; attempt < attempts - 1; attempt++) {
    const result = new Reassignment(question, placement, RETRIES.goal, attempt).improve(true).result();
    if (pressureOf(result.after) <= 1) return result;
  }
  return null;
}

/**
 * Returns null if the cluster is within its limits, and no change is worthwhile.
 *
 * @param today The question before any growth, which decides the throttle.
 */
export function remedyOf(question: Question, placement: Placement, today: Question): Remedy | null {
  if (placement.down.length > 0) return { action: 'restart-brokers' };
  if (placement.isReassigning) return { action: 'await-reassignment' };
  const oversized = oversizedOf(question, placement);
  if (oversized !== null) return oversized;
  const present = placement.brokers.length;

  if (firstFailing(question, present) === undefined) {
    const search = searchOn(question, placement);
    const options = [
      { action: null, moves: [], after: maxBy(currentLoads(question, placement).usages(), pressureOf) },
      { action: 'elect-leaders', ...search.result() },
      { action: 'reorder-replicas', ...search.improve(false).result() },
      { action: 'move-replicas', ...search.improve(true).result() },
    ] as const;
    const enough = Math.min(1, ...options.map(({ after }) => pressureOf(after) * WORTHWHILE));
    const chosen = options.find(({ after }) => pressureOf(after) <= enough);
    if (chosen?.action === null) return null;
    if (chosen !== undefined) return { ...chosen, addedBrokers: [], ...transferOf(today, placement, chosen.moves) };
    if (search.isExhausted) return { action: 'not-found' };
    const found = retried(question, placement);
    if (found !== null)
      return { action: 'move-replicas', ...found, addedBrokers: [], ...transferOf(today, placement, found.moves) };
  }

  const inZones = (count: number): number => Math.ceil(count / question.zones) * question.zones;
  let count = Math.max(sizeCluster(question, 1).brokers, inZones(present + 1));
  for (let tried = 0; tried < SIZES_TRIED && count <= BROKERS_MAX; tried++, count = inZones(count * 1.1)) {
    const larger = expanded(question, placement, count);
    const search = searchOn(question, larger).improve(true);
    const first = search.result();
    const { moves, after } = (pressureOf(first.after) > 1 && retried(question, larger)) || first;
    const addedBrokers = larger.brokers.slice(present);
    if (pressureOf(after) <= 1)
      return { action: 'add-brokers', addedBrokers, moves, after, ...transferOf(today, larger, moves) };
    if (search.isExhausted) break;
  }
  return { action: 'not-found' };
}
