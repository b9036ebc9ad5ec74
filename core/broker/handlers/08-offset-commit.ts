import { OffsetCommit } from '../../protocol/messages/08-offset-commit.ts';
import { handlerOf } from '../dispatch/handler.ts';
import { commitOffsets } from '../groups/group-requests.ts';
import { groupContext, topicLookup } from '../groups/request-context.ts';

/** OffsetCommit 2–10: commits a group's offsets. v10 uses topic ids. */
export const offsetCommitHandler = handlerOf(OffsetCommit, (broker, request, call) =>
  commitOffsets(broker.groups, topicLookup(broker.image), request, groupContext(call)),
);
