import type { OffsetAndEpoch, SnapshotId } from './raft-log.ts';

/**
 * The core's inputs (events) and outputs (effects). The caller executes the effects in order. Those after a `persist`
 * must wait until it is flushed.
 */
export interface ElectionState {
  readonly epoch: number;
  /** −1: unknown. */
  readonly leaderId: number;
  /** The candidate that this node voted for in the epoch; −1: none. */
  readonly votedId: number;
  /** That candidate's directory id, in a dynamic quorum. */
  readonly votedDirectoryId?: string | undefined;
}

export interface LeaderAndEpoch {
  /** −1: unknown. */
  readonly leaderId: number;
  readonly epoch: number;
}

/** A leader that this node followed, and when it last heard from it. */
export interface HeardLeader {
  readonly leaderId: number;
  /** On the monotonic clock. */
  readonly heardMs: number;
}

export interface VoteRequest {
  readonly kind: 'vote';
  readonly candidateId: number;
  /** The epoch of the election; in a pre-vote the candidate's current epoch. */
  readonly epoch: number;
  readonly lastEpoch: number;
  readonly endOffset: number;
  readonly isPreVote: boolean;
  /** The directory ids are present only in a dynamic quorum. */
  readonly candidateDirectoryId?: string | undefined;
  readonly voterDirectoryId?: string | undefined;
}

export interface BeginEpochRequest {
  readonly kind: 'beginEpoch';
  /** Present only in a dynamic quorum. */
  readonly voterDirectoryId?: string | undefined;
  readonly leaderId: number;
  readonly epoch: number;
}

export interface EndEpochRequest {
  readonly kind: 'endEpoch';
  readonly leaderId: number;
  readonly epoch: number;
  /** Voters in the order in which they should start an election. */
  readonly preferredCandidates: readonly number[];
}

export interface FetchRequest {
  readonly kind: 'fetch';
  /** −1: not a replica. */
  readonly replicaId: number;
  readonly directoryId: string;
  readonly epoch: number;
  readonly fetchOffset: number;
  readonly lastFetchedEpoch: number;
  /** The fetcher's high watermark, or −1 if unknown. */
  readonly highWatermark: number;
  readonly maxWaitMs: number;
  readonly maxBytes: number;
}

export interface FetchSnapshotRequest {
  readonly kind: 'fetchSnapshot';
  readonly replicaId: number;
  readonly directoryId?: string;
  readonly epoch: number;
  readonly snapshotId: SnapshotId;
  readonly position: number;
  readonly maxBytes: number;
}

export type PeerRequest = VoteRequest | BeginEpochRequest | EndEpochRequest | FetchRequest | FetchSnapshotRequest;

/** Every response carries the leader and epoch that its sender knows. */
interface Response extends LeaderAndEpoch {
  readonly errorCode: number;
}

export interface VoteResponse extends Response {
  readonly kind: 'vote';
  readonly isGranted: boolean;
  /** Copied from the request. */
  readonly isPreVote: boolean;
}

export interface BeginEpochResponse extends Response {
  readonly kind: 'beginEpoch';
}

export interface EndEpochResponse extends Response {
  readonly kind: 'endEpoch';
}

export interface FetchResponse extends Response {
  readonly kind: 'fetch';
  readonly highWatermark: number;
  readonly logStartOffset: number;
  readonly diverging: OffsetAndEpoch | null;
  readonly snapshotId: SnapshotId | null;
  /**
   * Whole batches from the requested offset. The leader's core leaves this null, and its caller reads them
   * (`readFrom`).
   */
  readonly records: Buffer | null;
  readonly readFrom: { readonly offset: number; readonly maxBytes: number } | null;
}

export interface FetchSnapshotResponse extends Response {
  readonly kind: 'fetchSnapshot';
  readonly snapshotId: SnapshotId;
  readonly position: number;
  /** The size of the whole snapshot. The caller of the leader's core fills in this and `bytes` if `maxBytes` > 0. */
  readonly size: number;
  readonly bytes: Buffer;
  readonly maxBytes: number;
}

export type PeerResponse = VoteResponse | BeginEpochResponse | EndEpochResponse | FetchResponse | FetchSnapshotResponse;

export type RaftEvent =
  /** Time has passed. */
  | { readonly kind: 'tick' }
  /** Records were appended to the log of the leader. */
  | { readonly kind: 'appended' }
  /** `flushedOffset` has increased, or the fetched records were invalid (`isRefused`). */
  | { readonly kind: 'flushed'; readonly isRefused: boolean }
  | { readonly kind: 'request'; readonly token: number; readonly request: PeerRequest }
  | { readonly kind: 'response'; readonly id: number; readonly from: number; readonly response: PeerResponse }
  /**
   * A request got no response. `isUnreachable` means that the connection was refused, so the peer's process has exited.
   */
  | { readonly kind: 'failed'; readonly id: number; readonly from: number; readonly isUnreachable: boolean }
  /** A fetched snapshot has replaced the log, or turned out to be invalid. */
  | { readonly kind: 'installed'; readonly snapshotId: SnapshotId; readonly isValid: boolean }
  /** The node is shutting down. */
  | { readonly kind: 'resign' };

export type Effect =
  | { readonly kind: 'persist'; readonly election: ElectionState }
  | { readonly kind: 'send'; readonly id: number; readonly to: number; readonly request: PeerRequest }
  | { readonly kind: 'response'; readonly token: number; readonly response: PeerResponse }
  /** A LeaderChangeMessage: the first record of an epoch. */
  | { readonly kind: 'appendLeaderChange'; readonly epoch: number; readonly grantingVoters: readonly number[] }
  | { readonly kind: 'appendFetched'; readonly records: Buffer }
  | { readonly kind: 'truncate'; readonly offset: number }
  | {
      readonly kind: 'snapshotChunk';
      readonly snapshotId: SnapshotId;
      readonly position: number;
      readonly bytes: Buffer;
      readonly isLast: boolean;
    }
  /** Everything below is committed. */
  | { readonly kind: 'highWatermark'; readonly offset: number }
  /**
   * The leader or the epoch has changed. `isLeader`: this node leads, and everything from earlier epochs is committed.
   */
  | { readonly kind: 'leader'; readonly leader: LeaderAndEpoch; readonly isLeader: boolean };
