import { lostResponse } from '../../../check/service/faults/lost-response.ts';
import type { FaultPlugin } from '../../../check/service/faults/plugin.ts';

/**
 * The checker's `lost-response`, except at the Produce request of a transaction, whose retry the broker deduplicates.
 * When its only broker disconnects, librdkafka 2.16 bootstraps again and can stall in a transaction. The service is not
 * to blame for that.
 */
export const closedConnection: FaultPlugin = {
  ...lostResponse,
  points: (points) =>
    lostResponse.points(
      points.search.rig.conversation.traits.producer?.isTransactional ? { ...points, work: [] } : points,
    ),
};
