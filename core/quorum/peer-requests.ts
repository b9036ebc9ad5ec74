import { ErrorCode } from '../protocol/errors.ts';
import type { Fetch } from '../protocol/messages/01-fetch.ts';
import type { Vote } from '../protocol/messages/52-vote.ts';
import type { BeginQuorumEpoch } from '../protocol/messages/53-begin-quorum-epoch.ts';
import type { EndQuorumEpoch } from '../protocol/messages/54-end-quorum-epoch.ts';
import type { FetchSnapshot } from '../protocol/messages/59-fetch-snapshot.ts';
import type { RequestOf, ResponseInput } from '../protocol/schema.ts';
import {
  type DecodedForVoter,
  decodeBeginEpoch,
  decodeEndEpoch,
  decodeFetch,
  decodeFetchSnapshot,
  decodeVote,
  encodeEpochResponse,
  encodeFetchResponse,
  encodeFetchSnapshotResponse,
  encodeVoteResponse,
  type Me,
} from './peer-messages.ts';
import type { QuorumLog } from './quorum-log.ts';
import type { Raft } from './raft.ts';
import type { RaftDriver } from './raft-driver.ts';
import type {
  BeginEpochResponse,
  EndEpochResponse,
  FetchResponse,
  FetchSnapshotResponse,
  PeerRequest,
  PeerResponse,
  VoteResponse,
} from './raft-events.ts';
import type { Snapshots } from './snapshots.ts';

/** Serves the requests of other nodes: decodes each one, passes it to the Raft core, and encodes the response. */
interface PeerRequestsParts {
  readonly me: Me;
  readonly raft: Raft;
  readonly driver: RaftDriver;
  readonly log: QuorumLog;
  readonly snapshots: Snapshots;
}

export class PeerRequests {
  private readonly parts: PeerRequestsParts;
  private readonly asked = new Map<number, { resolve(response: PeerResponse): void; reject(error: Error): void }>();
  private lastToken = 0;
  private ended: string | null = null;

  constructor(parts: PeerRequestsParts) {
    this.parts = parts;
  }

  async vote(message: RequestOf<typeof Vote>): Promise<ResponseInput<typeof Vote>> {
    const { me } = this.parts;
    const decoded = decodeVote(me, message);
    if ('errorCode' in decoded) return { errorCode: decoded.errorCode, topics: [] };
    const response = await this.respondTo<VoteResponse>(decoded, { kind: 'vote', isGranted: false, isPreVote: false });
    return encodeVoteResponse(me, response);
  }

  async beginQuorumEpoch(message: RequestOf<typeof BeginQuorumEpoch>): Promise<ResponseInput<typeof BeginQuorumEpoch>> {
    const { me } = this.parts;
    const decoded = decodeBeginEpoch(me, message);
    if ('errorCode' in decoded) return { errorCode: decoded.errorCode, topics: [] };
    return encodeEpochResponse(me, await this.respondTo<BeginEpochResponse>(decoded, { kind: 'beginEpoch' }));
  }

  async endQuorumEpoch(message: RequestOf<typeof EndQuorumEpoch>): Promise<ResponseInput<typeof EndQuorumEpoch>> {
    const { me } = this.parts;
    const decoded = decodeEndEpoch(me, message);
    if ('errorCode' in decoded) return { errorCode: decoded.errorCode, topics: [] };
    return encodeEpochResponse(me, await this.respondTo<EndEpochResponse>(decoded, { kind: 'endEpoch' }));
  }

  /** Handles a Fetch of the metadata log. The request is parked while there is nothing new. */
  async fetch(message: RequestOf<typeof Fetch>): Promise<ResponseInput<typeof Fetch>> {
    const decoded = decodeFetch(this.parts.me, message);
    if ('errorCode' in decoded) return { errorCode: decoded.errorCode, responses: [] };
    return encodeFetchResponse(this.parts.me, await this.ask<FetchResponse>(decoded.request));
  }

  async fetchSnapshot(message: RequestOf<typeof FetchSnapshot>): Promise<ResponseInput<typeof FetchSnapshot>> {
    const decoded = decodeFetchSnapshot(this.parts.me, message);
    if ('errorCode' in decoded) return { errorCode: decoded.errorCode, topics: [] };
    return encodeFetchSnapshotResponse(this.parts.me, await this.ask<FetchSnapshotResponse>(decoded.request));
  }

  /** Executes the core's `response` effect. */
  respond(token: number, response: PeerResponse): void {
    const waiting = this.asked.get(token);
    this.asked.delete(token);
    waiting?.resolve(this.complete(response));
  }

  /** Rejects the waiting requests, and all later ones. */
  close(reason: string): void {
    this.ended = reason;
    for (const { reject } of this.asked.values()) reject(new Error(reason));
    this.asked.clear();
  }

  /** The core's response, or an error where the request does not reach the core. */
  private respondTo<A extends PeerResponse>(
    decoded: Exclude<DecodedForVoter<PeerRequest>, { readonly errorCode: number }>,
    refusal: Omit<A, 'errorCode' | 'leaderId' | 'epoch'>,
  ): Promise<A> {
    if ('request' in decoded) return this.ask<A>(decoded.request);
    return Promise.resolve({ ...refusal, errorCode: decoded.partitionErrorCode, ...this.parts.raft.leader } as A);
  }

  private ask<A extends PeerResponse>(request: PeerRequest): Promise<A> {
    if (this.ended !== null) return Promise.reject(new Error(this.ended));
    const token = ++this.lastToken;
    return new Promise<PeerResponse>((resolve, reject) => {
      this.asked.set(token, { resolve, reject });
      this.parts.driver.post({ kind: 'request', token, request });
    }) as Promise<A>;
  }

  /** Adds the bytes that the response carries. */
  private complete(response: PeerResponse): PeerResponse {
    if (response.kind === 'fetch' && response.readFrom !== null) {
      return { ...response, records: this.parts.log.read(response.readFrom.offset, response.readFrom.maxBytes) };
    }
    if (response.kind === 'fetchSnapshot' && response.maxBytes > 0) {
      const piece = this.parts.snapshots.piece(response.snapshotId, response.position, response.maxBytes);
      if (piece === null) return { ...response, errorCode: ErrorCode.SNAPSHOT_NOT_FOUND };
      if (response.position >= piece.size) return { ...response, errorCode: ErrorCode.POSITION_OUT_OF_RANGE };
      return { ...response, ...piece };
    }
    return response;
  }
}
