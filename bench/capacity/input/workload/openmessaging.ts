/** Reads a workload file of the OpenMessaging Benchmark as the topics of a plan. */

import { compress } from '@mqlab/core/protocol/compression.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import type { OpenMessagingWorkload } from '../../../common/workload/openmessaging.ts';
import { workloadValues } from '../../../common/workload/openmessaging-values.ts';
import type { Compression } from '../../model/constants.ts';
import { ignoredFieldsNotes } from './columns.ts';
import type { Rows } from './table.ts';

const SAMPLE_BYTES = 2 ** 18;
/** The header of a record. It keeps the ratio of a payload of zeros finite. */
const RECORD_OVERHEAD_BYTES = 10;

/** Each value counts once, because the traffic that a workload stands for does not repeat one record. */
function compressionRatioOf(workload: OpenMessagingWorkload, path: string, codec: Compression): number | undefined {
  const { messageSize } = workload;
  const values = workloadValues(workload, path)?.values;
  if (values === undefined) return undefined;
  const sample = Buffer.concat([...new Set(values)].slice(0, Math.ceil(SAMPLE_BYTES / messageSize)));
  // Node.js 20 lacks zstd, and a plan must not depend on the version.
  const share = Math.min(1, compress(codec === 'zstd' ? 'gzip' : codec, sample).length / sample.length);
  return messageSize / (share * messageSize + RECORD_OVERHEAD_BYTES);
}

export function openMessagingRows(workload: OpenMessagingWorkload, path: string, topicsMax: number): Rows {
  const { topics, producerRate, subscriptionsPerTopic, consumerPerSubscription, consumerBacklogSizeGB } = workload;
  if (producerRate === null)
    throw new UsageError(
      'this OpenMessaging workload has no producerRate to plan for: 0, and 10000000 or more, mean as fast as possible. ' +
        'Set the rate that you expect, or find the limit of a cluster with mqlab bench run',
    );
  if (topics > topicsMax) throw new UsageError(`expected at most ${topicsMax.toLocaleString('en-US')} topics`);
  const fields = {
    ...{ messagesPerSecond: String(producerRate / topics), bytes: String(workload.messageSize) },
    ...{ partitions: String(workload.partitionsPerTopic), producers: String(workload.producersPerTopic) },
    ...{ consumerGroups: String(consumerPerSubscription && subscriptionsPerTopic), keyed: String(workload.keys > 0) },
  };
  const ignored = [
    ...(consumerBacklogSizeGB > 0 ? ['consumerBacklogSizeGB'] : []),
    ...(consumerPerSubscription > 1 ? ['consumerPerSubscription'] : []),
    ...workload.unknown,
  ];
  const ratios = new Map<Compression, number | undefined>();
  return {
    rows: Array.from({ length: topics }, (_, i) => ({
      place: 'topics',
      fields: { name: `topic-${i}`, ...fields },
      empty: [],
    })),
    notes: ignoredFieldsNotes(ignored),
    compressionRatioOf(codec) {
      if (!ratios.has(codec)) ratios.set(codec, compressionRatioOf(workload, path, codec));
      return ratios.get(codec);
    },
  };
}
