/** ListOffsets and OffsetForLeaderEpoch. The learner's program has no time index, so a timestamp needs a scan. */
import { type Handler, handlerOf } from '@mqlab/core/broker/dispatch/handler.ts';
import { listOffsetsHandler } from '@mqlab/core/broker/handlers/02-list-offsets.ts';
import { isInternalTopic } from '@mqlab/core/controller/topic-name.ts';
import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import { ListOffsets } from '@mqlab/core/protocol/messages/02-list-offsets.ts';
import { OffsetForLeaderEpoch } from '@mqlab/core/protocol/messages/23-offset-for-leader-epoch.ts';
import type { Log, Logs } from './logs.ts';
import { mapPartitions } from './topic-results.ts';

const LATEST = -1;
const EARLIEST = -2;
const MAX_TIMESTAMP = -3;
const EARLIEST_LOCAL = -4;

interface Found {
  readonly errorCode: number;
  readonly timestamp: number;
  readonly offset: number;
}

const ABSENT: Found = { errorCode: ErrorCode.NONE, timestamp: -1, offset: -1 };

export function listOffsetsHandlers(logs: Logs): Handler[] {
  return [
    handlerOf(ListOffsets, async (broker, request, call) => {
      const internal = { ...request, topics: request.topics.filter(({ name }) => isInternalTopic(name)) };
      const topics = await mapPartitions(
        request.topics.filter(({ name }) => !isInternalTopic(name)),
        async ({ name }, { partitionIndex, timestamp }) => ({
          partitionIndex,
          leaderEpoch: -1,
          ...(await find(logs.find(broker.image.topics.get(name), partitionIndex), timestamp)),
        }),
      );
      return { topics: [...topics, ...listOffsetsHandler.handle(broker, internal, call).topics] };
    }),
    // The log of a single node never diverges, so every epoch extends to its end.
    handlerOf(OffsetForLeaderEpoch, async ({ image }, request) => ({
      topics: await mapPartitions(request.topics, async ({ topic }, { partition, leaderEpoch }) => {
        const { errorCode, offset } = await find(logs.find(image.topics.get(topic), partition), LATEST);
        return { partition, errorCode, leaderEpoch, endOffset: offset };
      }),
    })),
  ];
}

async function find(log: Log | number, wanted: number): Promise<Found> {
  if (typeof log === 'number') return { ...ABSENT, errorCode: log };
  const bounds = await log.read(0, 0);
  if (typeof bounds === 'number') return { ...ABSENT, errorCode: bounds };
  if (wanted === LATEST) return { ...ABSENT, offset: bounds.end };
  if (wanted === EARLIEST || wanted === EARLIEST_LOCAL) return { ...ABSENT, offset: bounds.start };
  if (wanted < 0 && wanted !== MAX_TIMESTAMP) return ABSENT;
  let newest = ABSENT;
  for (let { start: offset, end } = bounds; offset < end;) {
    const slice = await log.read(offset, Number.POSITIVE_INFINITY);
    if (typeof slice === 'number') return { ...ABSENT, errorCode: slice };
    for (const { timestamp } of slice.records) {
      if (wanted !== MAX_TIMESTAMP && timestamp >= wanted) return { ...ABSENT, timestamp, offset };
      if (wanted === MAX_TIMESTAMP && timestamp > newest.timestamp) newest = { ...ABSENT, timestamp, offset };
      offset++;
    }
    // Retention or a restart can shorten the log during the scan.
    offset = Math.max(offset, slice.start);
    end = Math.min(end, slice.end);
  }
  return newest;
}
