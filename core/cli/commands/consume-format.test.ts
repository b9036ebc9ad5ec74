import { expect, test } from 'vitest';
import type { ConsumerRecord } from '../../client/consumer/fetched-partition.ts';
import { encodeConsumerGroupRecord } from '../../groups/consumer-group-records.ts';
import { groupRecord, offsetRecord } from '../../groups/records.ts';
import { encodeShareGroupRecord } from '../../groups/share-group-records.ts';
import { formatterOf } from './consume-format.ts';

const RECORDS = [
  offsetRecord('g', 't', 0, { offset: 5, leaderEpoch: 0, metadata: '', commitTimestampMs: 1, expireTimestampMs: null }),
  offsetRecord('g', 't', 0, null),
  groupRecord('g', null),
  encodeConsumerGroupRecord({ type: 'consumerGroup', groupId: 'g', value: null }),
  encodeShareGroupRecord({ type: 'shareGroup', groupId: 'g', value: null }),
  { key: null, value: null },
].map((each, offset) => ({ topic: '__consumer_offsets', partition: 0, offset, ...each }) as ConsumerRecord);

test.each([
  ['org.apache.kafka.tools.consumer.OffsetsMessageFormatter', ['offset', 'offset']],
  ['kafka.coordinator.group.GroupMetadataManager$OffsetsMessageFormatter', ['offset', 'offset']],
  ['org.apache.kafka.tools.consumer.GroupMetadataMessageFormatter', ['group']],
  ['org.apache.kafka.tools.consumer.ShareGroupMessageFormatter', ['shareGroup']],
])('%s prints only its own records of __consumer_offsets', async (name, types) => {
  const format = (await formatterOf(name))!;
  const lines = RECORDS.map((record) => String(format(record))).filter((line) => line !== '');
  expect(lines.map((line) => JSON.parse(line).record.type)).toEqual(types);
});
