/** Judges C105 from the load of the busiest partition as partitions are added. */
import { type MeasuredClaim, verdictIf } from '../../kit/measured-claim.ts';
import type { Load, Simulated } from './simulate.ts';

/** A partition is hot if it has at least this many times the average load. */
const SKEW_MIN = 2;

export const skewOf = ({ busiest, partitions }: Pick<Load, 'busiest' | 'partitions'>): number => busiest * partitions;
export const percent = (share: number): number => Math.round(share * 1_000) / 10;

export const MEASURED_CLAIMS: readonly MeasuredClaim<Pick<Simulated, 'hottestKey' | 'byPartitions'>>[] = [
  {
    claim: 'C105',
    expected: ['refuted'],
    judge: ({ hottestKey, byPartitions }) => {
      const most = byPartitions.at(-1)!;
      const key = `the most frequent key has ${percent(hottestKey)}% of the records`;
      if (hottestKey * most.partitions < SKEW_MIN)
        return { verdict: 'not measurable here', scope: `the input has no hot key: ${key}` };
      return {
        verdict: verdictIf(skewOf(most) < SKEW_MIN, 'confirmed'),
        scope:
          `${key}. With ${most.partitions} partitions the busiest one has ${percent(most.busiest)}%, which is ` +
          `${skewOf(most).toFixed(1)} times the average`,
      };
    },
  },
];
