import { type Address, NetworkError } from '../ports/network.ts';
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
    case 'vote': {
      const message = await send(to, Vote, encodeVote(me, to, request), urgent);
      return noteLeader(me, message, decodeVoteResponse(message, request.isPreVote));
    }
    case 'beginEpoch': {
      const message = await send(to, BeginQuorumEpoch, encodeBeginEpoch(me, to, request), urgent);
      return noteLeader(me, message, decodeEpochResponse('beginEpoch', message));
    }
    case 'endEpoch': {
      const message = await send(to, EndQuorumEpoch, encodeEndEpoch(me, request), urgent);
      return noteLeader(me, message, decodeEpochResponse('endEpoch', message));
    }
    case 'fetch': {
      const options = { timeoutMs: timeoutMs + request.maxWaitMs, channel: FETCH_CHANNEL };
      const message = await send(to, Fetch, encodeFetch(me, request), options);
      return noteLeader(me, message, decodeFetchResponse(message));
    }
    case 'fetchSnapshot': {
      const options = { timeoutMs, channel: FETCH_CHANNEL };
      const message = await send(to, FetchSnapshot, encodeFetchSnapshot(me, request), options);
      return noteLeader(me, message, decodeFetchSnapshotResponse(message));
    }
  }
}

/** Every response can have the address of the leader that it names. */
function noteLeader(
  me: Me,
  { nodeEndpoints }: { readonly nodeEndpoints: readonly (Address & { readonly nodeId: number })[] },
  response: PeerResponse | null,
): PeerResponse | null {
  if (response === null) return null;
  const { leaderId, epoch } = response;
  const endpoints = nodeEndpoints.filter(({ nodeId }) => nodeId === leaderId);
  me.addresses?.leaderAt(leaderId, epoch, endpoints);
  return response;
}
