import { SyncGroup } from '../../protocol/messages/14-sync-group.ts';
import { handlerOf } from '../dispatch/handler.ts';
import { syncGroup } from '../groups/group-requests.ts';
import { groupContext } from '../groups/request-context.ts';

/** SyncGroup 0–5: parked until the group leader sends the assignment. */
export const syncGroupHandler = handlerOf(SyncGroup, (broker, request, call) =>
  syncGroup(broker.groups, request, groupContext(call)),
);
