import { ReadShareGroupState } from '../../protocol/messages/84-read-share-group-state.ts';
import { handlerOf } from '../dispatch/handler.ts';
import { flattened, groupedByTopic, isVoid } from '../shares/by-topic.ts';

/** ReadShareGroupState 0: a partition leader loads share partition state, which fences earlier leaders (KIP-932). */
export const readShareGroupStateHandler = handlerOf(ReadShareGroupState, async (broker, request) => {
  if (isVoid(request)) return { results: [] };
  const answers = await broker.shares.readState(request.groupId, flattened(request.topics));
  return { results: groupedByTopic(answers) };
});
