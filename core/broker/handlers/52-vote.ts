import { Vote } from '../../protocol/messages/52-vote.ts';
import { nodeHandlerOf } from '../dispatch/handler.ts';

/** Vote 0–2, on controllers: a candidate requests a vote or, since v2, a pre-vote. */
export const voteHandler = nodeHandlerOf(Vote, (node, request) => node.quorum.vote(request));
