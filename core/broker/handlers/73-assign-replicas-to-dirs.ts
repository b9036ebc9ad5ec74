import { AssignReplicasToDirs } from '../../protocol/messages/73-assign-replicas-to-dirs.ts';
import { nodeHandlerOf } from '../dispatch/handler.ts';

/** AssignReplicasToDirs 0, on controllers: a broker reports the log directory of its replicas (KIP-858). */
export const assignReplicasToDirsHandler = nodeHandlerOf(AssignReplicasToDirs, (node, request) =>
  node.controller.assignReplicasToDirs(request),
);
