import { WriteShareGroupState } from '../../protocol/messages/85-write-share-group-state.ts';
import { handlerOf } from '../dispatch/handler.ts';
import { flattened, groupedByTopic, isVoid } from '../shares/by-topic.ts';

/**
 * WriteShareGroupState 0–1: a partition leader persists state changes (KIP-932). v1 adds the delivery complete count
 * (KIP-1226).
 */
export const writeShareGroupStateHandler = handlerOf(WriteShareGroupState, async (broker, request) => {
  if (isVoid(request)) return { results: [] };
  const answers = await broker.shares.writeState(request.groupId, flattened(request.topics));
  return { results: groupedByTopic(answers) };
});
