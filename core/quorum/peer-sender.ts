import { NetworkError } from '../ports/network.ts';
import { Fetch } from '../protocol/messages/01-fetch.ts';
import { Vote } from '../protocol/messages/52-vote.ts';
import { BeginQuorumEpoch } from '../protocol/messages/53-begin-quorum-epoch.ts';
import { EndQuorumEpoch } from '../protocol/messages/54-end-quorum-epoch.ts';
import { FetchSnapshot } from '../protocol/messages/59-fetch-snapshot.ts';
import type { Api, Fields, RequestInput, ResponseOf } from '../protocol/schema.ts';
import { RpcError } from '../rpc/rpc-error.ts';
import {
  decodeEpochResponse,
  decodeFetchResponse,
  decodeFetchSnapshotResponse,
  decodeVoteResponse,
  encodeBeginEpoch,
  encodeEndEpoch,
  encodeFetch,
  encodeFetchSnapshot,
  encodeVote,
  type Me,
} from './peer-messages.ts';
import type { PeerRequest, PeerResponse } from './raft-events.ts';

/**
 * Sends a request to another node. Rejects when there is no response. Requests on different channels do not wait for
 * each other.
 */
export type SendToPeer = <Req extends Fields, Res extends Fields>(
  nodeId: number,
  api: Api<Req, Res>,
  body: RequestInput<Api<Req, Res>>,
  options: { readonly timeoutMs: number; readonly channel?: string },
) => Promise<ResponseOf<Api<Req, Res>>>;

/** Fetches are parked at the leader, and requests of elections must not queue behind them. */
const FETCH_CHANNEL = 'quorum-fetch';
const ELECTION_CHANNEL = 'quorum';
const REFUSED = 'ECONNREFUSED';

/** Connection refused: no process listens at the peer's address. */
export function isRefusal(error: unknown): boolean {
  const cause = error instanceof RpcError && error.kind === 'connect-failed' ? error.cause : null;
  return cause instanceof NetworkError && cause.code === REFUSED;
}

/** Returns the peer's response, or null if it has a top-level error or lacks the metadata partition. */
export async function sendPeerRequest(
  send: SendToPeer,
  me: Me,
  to: number,
  request: PeerRequest,
  timeoutMs: number,
): Promise<PeerResponse | null> {
  const urgent = { timeoutMs, channel: ELECTION_CHANNEL };
  switch (request.kind) {
    case 'vote':
      return decodeVoteResponse(await send(to, Vote, encodeVote(me, to, request), urgent), request.isPreVote);
    case 'beginEpoch':
      return decodeEpochResponse(
        'beginEpoch',
        await send(to, BeginQuorumEpoch, encodeBeginEpoch(me, to, request), urgent),
      );
    case 'endEpoch':
      return decodeEpochResponse('endEpoch', await send(to, EndQuorumEpoch, encodeEndEpoch(me, request), urgent));
    case 'fetch': {
      const options = { timeoutMs: timeoutMs + request.maxWaitMs, channel: FETCH_CHANNEL };
      return decodeFetchResponse(await send(to, Fetch, encodeFetch(me, request), options));
    }
    case 'fetchSnapshot': {
      const options = { timeoutMs, channel: FETCH_CHANNEL };
      return decodeFetchSnapshotResponse(await send(to, FetchSnapshot, encodeFetchSnapshot(me, request), options));
    }
  }
}

/** @deprecated Use `sendPeerRequest`. */
export { sendPeerRequest as askPeer };
