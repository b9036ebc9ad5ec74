/** Finds the cheapest machine for a load that is too small to fill the minimum number of brokers. */
import { CONSTRAINT_NAMES, usageOf } from './constraints.ts';
import { demandOf } from './demand.ts';
import type { Hardware, Question } from './question.ts';
import { assessCluster } from './size-cluster.ts';

const DISK_SIZES = [100e9, 250e9, 500e9, 1e12, 2e12, 4e12, 8e12, 16e12];

export interface Offer {
  readonly hardware: Hardware;
  readonly dollarsPerMonth: number;
}

function holds(question: Question, brokers: number): boolean {
  const demand = demandOf(question);
  const usable = question.hardware.diskBytes * question.diskFill;
  return (
    CONSTRAINT_NAMES.every((name) => usageOf(name, question, demand, brokers).holds) &&
    demand.topics.every(({ localBytes, partitions }) => localBytes / partitions <= usable)
  );
}

/** Returns the cheapest type and disk size with which `brokers` satisfy every constraint, or null if none has a price. */
export function cheapestOf(question: Question, brokers: number, types: Iterable<Hardware>): Offer | null {
  const offers = [...types].flatMap((type) => {
    const sized = DISK_SIZES.map((diskBytes) => ({ ...question, hardware: { ...type, diskBytes } }));
    const smallest = sized.find((each) => holds(each, brokers));
    if (smallest === undefined) return [];
    const { total } = assessCluster(smallest, brokers).cost;
    return total === null ? [] : [{ hardware: smallest.hardware, dollarsPerMonth: total }];
  });
  return offers.sort((a, b) => a.dollarsPerMonth - b.dollarsPerMonth)[0] ?? null;
}
