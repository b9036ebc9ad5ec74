import { Fetch } from '../../protocol/messages/01-fetch.ts';
import { nodeHandlerOf } from '../dispatch/handler.ts';

/** Fetch 4–18 on controllers: serves the metadata log to voters and observers. */
export const controllerFetchHandler = nodeHandlerOf(Fetch, (node, request) => node.quorum.fetch(request));
