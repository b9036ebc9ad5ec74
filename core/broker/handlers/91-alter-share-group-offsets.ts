import { AlterShareGroupOffsets } from '../../protocol/messages/91-alter-share-group-offsets.ts';
import { featureHandlerOf } from '../dispatch/handler.ts';

/** AlterShareGroupOffsets 0: sets the start offsets of an empty share group. */
export const alterShareGroupOffsetsHandler = featureHandlerOf(
  'share.version',
  AlterShareGroupOffsets,
  async (broker, request) => {
    const { topics, ...outcome } = await broker.groups.shares.alterOffsets(request.groupId, request.topics);
    return { ...outcome, responses: topics };
  },
);
