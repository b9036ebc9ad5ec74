import { OffsetFetch } from '../../protocol/messages/09-offset-fetch.ts';
import { handlerOf } from '../dispatch/handler.ts';
import { fetchOffsets } from '../groups/group-requests.ts';
import { groupContext, topicLookup } from '../groups/request-context.ts';

/** OffsetFetch 1–10: returns committed offsets. v8 supports multiple groups, and v10 uses topic ids. */
export const offsetFetchHandler = handlerOf(OffsetFetch, (broker, request, call) =>
  fetchOffsets(broker.groups, topicLookup(broker.image), request, groupContext(call)),
);
