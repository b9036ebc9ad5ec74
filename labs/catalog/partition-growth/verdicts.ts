/** Judges the default partitioner of C13. The scenarios judge what happens when clients or partition counts differ. */
import { formatQuantity } from '@mqlab/reports/format.ts';
import { type MeasuredClaim, verdictIf } from '../../kit/measured-claim.ts';

export interface Values {
  /** The percentage of keys that were written to the partition that murmur2 selects. */
  readonly hashedPercent: number;
  /** How many partitions received the records without a key. */
  readonly keylessPartitions: number;
  readonly partitions: number;
}

export const MEASURED_CLAIMS: readonly MeasuredClaim<Values>[] = [
  {
    claim: 'C13',
    expected: ['conditional'],
    judge: ({ hashedPercent, keylessPartitions, partitions }) => ({
      verdict: verdictIf(hashedPercent === 100, keylessPartitions < partitions ? 'conditional' : 'confirmed'),
      scope:
        `${formatQuantity(hashedPercent, '%')} of the keys went to the partition that murmur2 selects; ` +
        `records without a key went to ${keylessPartitions} of ${partitions} partitions`,
    }),
  },
];
