/**
 * Divides the scenarios among the jobs of `--shard`.
 *
 * Invariant: the shard of a scenario depends only on its kind, or on its number if it is a plan. Each job observes the
 * service separately and may list slightly different points, but no scenario can fall between two jobs.
 */
import { definitionOf, FAULTS } from '../faults/list.ts';
import type { Fault } from './fault.ts';

/** The kind whose `cost` covers this one. */
function unitOf(kind: string): string {
  const cost = definitionOf(kind)?.cost;
  return typeof cost !== 'object' ? kind : 'runsWith' in cost ? cost.runsWith : cost.inPlaceOf;
}

/** Returns a number from 1 to `count`. The longest remaining unit goes to the job with the least work. */
export function shardOf({ kind, point }: Fault, count: number): number {
  const part = definitionOf(kind)?.plans === undefined ? 1 : Number(point.split('.')[1]);
  const loads: number[] = Array(count).fill(0);
  const units = Object.entries(FAULTS).flatMap(([name, { cost, plans = 1 }]) =>
    typeof cost === 'number' ? { name, cost, plans } : [],
  );
  for (const { name, cost, plans } of units.sort((a, b) => b.cost - a.cost)) {
    for (let each = 1; each <= plans; each++) {
      const job = loads.indexOf(Math.min(...loads));
      if (name === unitOf(kind) && each === part) return job + 1;
      loads[job]! += Math.round(cost);
    }
  }
  throw new Error(`${kind}@${point} belongs to no shard`);
}
