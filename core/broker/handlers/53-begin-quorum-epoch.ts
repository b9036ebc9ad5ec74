import { BeginQuorumEpoch } from '../../protocol/messages/53-begin-quorum-epoch.ts';
import { nodeHandlerOf } from '../dispatch/handler.ts';

/** BeginQuorumEpoch 0–1, on controllers: a new quorum leader announces its epoch. */
export const beginQuorumEpochHandler = nodeHandlerOf(BeginQuorumEpoch, (node, request) =>
  node.quorum.beginQuorumEpoch(request),
);
