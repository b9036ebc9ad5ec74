import { DeleteShareGroupOffsets } from '../../protocol/messages/92-delete-share-group-offsets.ts';
import { featureHandlerOf } from '../dispatch/handler.ts';

/** DeleteShareGroupOffsets 0: deletes an empty share group's state for the given topics. */
export const deleteShareGroupOffsetsHandler = featureHandlerOf(
  'share.version',
  DeleteShareGroupOffsets,
  async (broker, request) => {
    const names = request.topics.map(({ topicName }) => topicName);
    const { topics, ...outcome } = await broker.groups.shares.deleteOffsets(request.groupId, names);
    return { ...outcome, responses: topics };
  },
);
