import { EndQuorumEpoch } from '../../protocol/messages/54-end-quorum-epoch.ts';
import { nodeHandlerOf } from '../dispatch/handler.ts';

/** EndQuorumEpoch 0–1, on controllers: the quorum leader resigns. */
export const endQuorumEpochHandler = nodeHandlerOf(EndQuorumEpoch, (node, request) =>
  node.quorum.endQuorumEpoch(request),
);
