/** Applies the `OffsetShift` to every offset in a request or a response. */
import type { Message as Body } from '@mqlab/core/faults/proxy/translator.ts';
import type { Lane } from '../../judge/history.ts';
import type { Conversation } from '../../rig/conversation.ts';
import { laneOf } from '../../rig/place.ts';
import { batchesOf, topicOf } from './bodies.ts';

/** By API: the fields that are offsets, at any depth below a partition. */
const IN_REQUESTS: Readonly<Record<string, readonly string[]>> = {
  Fetch: ['fetchOffset'],
  OffsetCommit: ['committedOffset'],
  TxnOffsetCommit: ['committedOffset'],
  DeleteRecords: ['offset'],
};
const IN_RESPONSES: Readonly<Record<string, readonly string[]>> = {
  Produce: ['baseOffset', 'logStartOffset'],
  Fetch: ['highWatermark', 'lastStableOffset', 'logStartOffset', 'endOffset', 'firstOffset', 'records'],
  ListOffsets: ['offset'],
  OffsetFetch: ['committedOffset'],
  DeleteRecords: ['lowWatermark'],
  OffsetForLeaderEpoch: ['endOffset'],
  DescribeProducers: ['currentTxnStartOffset'],
};

type Convert = (lane: Lane, offset: number) => number;

/** Returns the request as the broker must get it. The given one does not change. */
export function forBroker(api: string, request: Body, conversation: Conversation): Body {
  return converted(request, IN_REQUESTS[api], conversation, (...at) => conversation.shift.toBroker(...at));
}

/** Returns the response as the service must get it. The given one does not change. */
export function forService(api: string, response: Body, conversation: Conversation): Body {
  return converted(response, IN_RESPONSES[api], conversation, (...at) => conversation.shift.toService(...at));
}

function converted(body: Body, fields: readonly string[] | undefined, conversation: Conversation, to: Convert): Body {
  if (fields === undefined || conversation.shift.isZero) return body;
  const visit = (value: unknown, outerTopic: string, outerPartition: number): unknown => {
    if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return value;
    if (Array.isArray(value)) return value.map((each) => visit(each, outerTopic, outerPartition));
    const entry = value as Body;
    const topic = outerTopic || topicOf(entry, conversation);
    const partition = (entry.partitionIndex ?? entry.partition ?? entry.index ?? outerPartition) as number;
    const lane = laneOf({ topic, partition });
    const copy = { ...entry };
    for (const [name, each] of Object.entries(entry)) {
      if (!fields.includes(name)) copy[name] = visit(each, topic, partition);
      else if (typeof each === 'number') copy[name] = to(lane, each);
      else if (Buffer.isBuffer(each)) {
        // The CRC of a batch does not cover its base offset.
        for (const batch of batchesOf((copy[name] = Buffer.from(each)))) batch.baseOffset = to(lane, batch.baseOffset);
      }
    }
    return copy;
  };
  return visit(body, '', 0) as Body;
}
