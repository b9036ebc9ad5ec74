/** Judges C50 to C58 from the files that a broker wrote and from measurements on this machine. */
import { formatQuantity } from '@mqlab/reports/format.ts';
import { type MeasuredClaim, sampledText, verdictIf } from '../../kit/measured-claim.ts';
import { atLeast, ratioOf, type Sampled } from '../../kit/noise.ts';
import { judgeSendfile } from './sendfile-claim.ts';

export interface Segment {
  /** The file name without its extension. */
  readonly name: string;
  readonly hasIndexes: boolean;
  /** Null if the segment is empty. */
  readonly firstOffset: number | null;
}

interface Values {
  /** By metric name, such as `index.step`. A metric that the platform cannot measure is absent. */
  readonly figures: Readonly<Record<string, Sampled>>;
  readonly segments: readonly Segment[];
  /** The temporary directory is on tmpfs or ramfs. */
  readonly isInMemory: boolean;
  /** Why the CPU time of sendfile could not be measured, if it could not. */
  readonly sendfileSkipped?: string;
}

export const CLAIMED = { sequentialBytes: 600e6, writes: 2e6, indexStepBytes: 4096 } as const;
/** "Orders of magnitude" means more than one. */
const ORDERS_MIN = 20;
/** A smaller ratio does not count as a difference. */
const RATIO_MIN = 1.2;
/** Segment names, and then the index, must each reduce the bytes read by this factor. */
const LOOKUP_GAIN_MIN = 2;

export const MEASURED_CLAIMS: readonly MeasuredClaim<Values>[] = [
  {
    claim: 'C50',
    expected: ['confirmed'],
    judge: ({ segments }) => {
      // mqlab writes the indexes of the active segment up to a second late.
      const closed = segments.slice(0, -1);
      const named = closed.filter(
        ({ name, firstOffset, hasIndexes }) => hasIndexes && name === `${firstOffset}`.padStart(20, '0'),
      );
      return {
        verdict: verdictIf(named.length > 1 && named.length === closed.length, 'confirmed'),
        scope: `${named.length} of ${closed.length} closed segments are named by their first offset and have both index files`,
      };
    },
  },
  {
    claim: 'C51',
    expected: ['confirmed'],
    judge: ({ figures }) => {
      const [step, wrong, batch] = ['step', 'wrong', 'batch'].map((name) => figures[`index.${name}`]!.value) as [
        number,
        number,
        number,
      ];
      // An entry points to a batch, so the step is the index interval rounded up to whole batches.
      const isSparse = step >= CLAIMED.indexStepBytes && step <= CLAIMED.indexStepBytes + batch;
      return {
        verdict: verdictIf(isSparse && wrong === 0, 'confirmed'),
        scope: `with batches of ${batch} bytes, the index has an entry every ${step} bytes; entries with a wrong relative offset: ${wrong}`,
      };
    },
  },
  {
    claim: 'C52',
    expected: ['confirmed'],
    judge: ({ figures }) => {
      const read = ['whole', 'names', 'index'].map((way) => figures[`lookup.bytes.${way}`]!.value);
      const [whole, names, index] = read.map((bytes) => formatQuantity(bytes, 'bytes'));
      return {
        verdict: verdictIf(
          read.slice(1).every((bytes, at) => bytes * LOOKUP_GAIN_MIN < read[at]!),
          'confirmed',
        ),
        scope: `a lookup read ${whole} from a single file, ${names} with segments, and ${index} with segments and the index`,
      };
    },
  },
  {
    claim: 'C55',
    isTimed: true,
    // It measures only the disk, so every verdict is a property of this machine.
    expected: ['confirmed', 'conditional', 'refuted'],
    judge: ({ figures, isInMemory }) => {
      if (isInMemory)
        return {
          verdict: 'not measurable here',
          scope: 'the temporary directory is in memory; set TMPDIR to a directory on a disk',
        };
      const fsync = ratioOf(figures['disk.write.random.cache']!, figures['disk.write.random.each']!);
      if (atLeast(fsync, RATIO_MIN) === 'no')
        return {
          verdict: 'not measurable here',
          scope: `fsync costs nothing on this disk: writes without it had ${sampledText(fsync, 'ratio')} the throughput`,
        };
      const sequential = figures['disk.write.seq.device']!;
      const once = ratioOf(sequential, figures['disk.write.random.device']!);
      const each = ratioOf(sequential, figures['disk.write.random.each']!);
      const isAsSaid = sequential.value >= CLAIMED.sequentialBytes && once.value >= ORDERS_MIN;
      return {
        verdict: verdictIf(atLeast(each, RATIO_MIN), isAsSaid ? 'confirmed' : 'conditional'),
        scope:
          `sequential writes with one fsync reached ${sampledText(sequential, 'bytes/s')}, which is ` +
          `${sampledText(once, 'ratio')} random writes with one fsync and ${sampledText(each, 'ratio')} those with an fsync per write`,
      };
    },
  },
  {
    claim: 'C56',
    isTimed: true,
    expected: ['confirmed'],
    judge: ({ figures, sendfileSkipped }) => judgeSendfile(figures, sendfileSkipped),
  },
  {
    claim: 'C57',
    expected: [],
    judge: ({ figures }) => ({
      verdict: 'not measurable here',
      scope: `the claim is about Apache Kafka, which this lab does not run. One mqlab broker accepted ${sampledText(figures['writes.rate']!, 'records/s')} in large prebuilt batches, without fsync or replication`,
    }),
  },
  {
    claim: 'C58',
    expected: [],
    judge: () => ({
      verdict: 'not measurable here',
      scope:
        'the claim compares a hard disk with an SSD, and the lab measures only the disk of the temporary directory',
    }),
  },
];
