import { FetchSnapshot } from '../../protocol/messages/59-fetch-snapshot.ts';
import { nodeHandlerOf } from '../dispatch/handler.ts';

/**
 * FetchSnapshot 0–1, on controllers: returns a chunk of a metadata snapshot to a node that is behind the log start
 * offset.
 */
export const fetchSnapshotHandler = nodeHandlerOf(FetchSnapshot, (node, request) => node.quorum.fetchSnapshot(request));
