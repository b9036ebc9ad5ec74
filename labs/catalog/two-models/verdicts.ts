/** Judges C60 from the contents of `__consumer_offsets` after simulated runs. */
import { type MeasuredClaim, verdictIf } from '../../kit/measured-claim.ts';

/** One run in which every group consumed the whole topic. */
export interface OffsetsRun {
  readonly groups: number;
  readonly partitions: number;
  readonly messages: number;
  /** The last committed offset of each key. */
  readonly offsets: readonly number[];
  /** Records in the offsets topic. */
  readonly stored: number;
}

function isComplete({ groups, partitions, messages, offsets, stored }: OffsetsRun): boolean {
  const consumed = offsets.reduce((sum, offset) => sum + offset, 0);
  return offsets.length === groups * partitions && consumed === groups * messages && stored > offsets.length;
}

export const MEASURED_CLAIMS: readonly MeasuredClaim<readonly OffsetsRun[]>[] = [
  {
    claim: 'C60',
    expected: ['confirmed'],
    judge: (runs) => {
      const complete = runs.filter(isComplete).length;
      return {
        verdict: verdictIf(complete > 0 && complete === runs.length, 'confirmed'),
        scope: `in ${complete} of ${runs.length} runs, the last record of each key held the position of its group in one partition`,
        runs: runs.length,
      };
    },
  },
];
