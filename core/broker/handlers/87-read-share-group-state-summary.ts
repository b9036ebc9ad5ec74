import { ReadShareGroupStateSummary } from '../../protocol/messages/87-read-share-group-state-summary.ts';
import { handlerOf } from '../dispatch/handler.ts';
import { flattened, groupedByTopic, isVoid } from '../shares/by-topic.ts';

/**
 * ReadShareGroupStateSummary 0–1: returns the epochs and start offset (KIP-932). v1 adds the delivery complete count
 * (KIP-1226).
 */
export const readShareGroupStateSummaryHandler = handlerOf(ReadShareGroupStateSummary, async (broker, request) => {
  if (isVoid(request)) return { results: [] };
  const answers = await broker.shares.readStateSummary(request.groupId, flattened(request.topics));
  return { results: groupedByTopic(answers) };
});
