import type { Address } from '../ports/network.ts';
import { ErrorCode } from '../protocol/errors.ts';
import type { Fetch } from '../protocol/messages/01-fetch.ts';
import type { Vote } from '../protocol/messages/52-vote.ts';
import type { BeginQuorumEpoch } from '../protocol/messages/53-begin-quorum-epoch.ts';
import type { EndQuorumEpoch } from '../protocol/messages/54-end-quorum-epoch.ts';
import type { FetchSnapshot } from '../protocol/messages/59-fetch-snapshot.ts';
import type { RequestInput, RequestOf, ResponseInput, ResponseOf } from '../protocol/schema.ts';
import { ZERO_UUID } from '../protocol/writer.ts';
import type { PeerAddresses } from './peer-addresses.ts';
import { METADATA_TOPIC, METADATA_TOPIC_ID } from './quorum-log.ts';
import type {
  BeginEpochRequest,
  BeginEpochResponse,
  EndEpochRequest,
  EndEpochResponse,
  FetchRequest,
  FetchResponse,
  FetchSnapshotRequest,
  FetchSnapshotResponse,
  VoteRequest,
  VoteResponse,
} from './raft-events.ts';
import type { VoterListener, VoterSet } from './voters.ts';

/**
 * Converts the core's requests and responses to and from Kafka's messages. The cluster id, topic and target voter are
 * validated here, because the core does not know them.
 */
export interface Me {
  readonly nodeId: number;
  readonly clusterId: string;
  readonly directoryId: string;
  readonly voters: VoterSet;
  /** Without it, the addresses are those of `voters`. */
  readonly addresses?: PeerAddresses;
}

const NOTHING = Buffer.alloc(0);
const PARTITION = 0;

/** A request, or an error code: of the whole response or of its partition. */
type Decoded<T> = { readonly request: T } | { readonly errorCode: number };
export type DecodedForVoter<T> = Decoded<T> | { readonly partitionErrorCode: number };

function isOtherCluster(me: Me, clusterId: string | null): boolean {
  return clusterId !== null && clusterId !== me.clusterId;
}

function addressOf(me: Me, leaderId: number): Address | null {
  return leaderId < 0 ? null : (me.addresses ?? me.voters).addressOf(leaderId);
}

/** Static voters know each other's addresses, so their leader sends none. */
function leaderEndpoints(me: Me): readonly VoterListener[] {
  return me.voters.all[0]?.directoryId === undefined ? [] : (me.addresses?.own ?? []);
}

/** The metadata partition; null when the request names anything else. */
function onlyPartition<P>(
  topics: readonly { readonly topicName: string; readonly partitions: readonly P[] }[],
  indexOf: (partition: P) => number,
): P | null {
  const [topic] = topics;
  if (topics.length !== 1 || topic!.topicName !== METADATA_TOPIC || topic!.partitions.length !== 1) return null;
  const partition = topic!.partitions[0]!;
  return indexOf(partition) === PARTITION ? partition : null;
}

export function decodeVote(me: Me, message: RequestOf<typeof Vote>): DecodedForVoter<VoteRequest> {
  if (isOtherCluster(me, message.clusterId)) return { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID };
  const partition = onlyPartition(message.topics, (each) => each.partitionIndex);
  if (partition === null) return { errorCode: ErrorCode.INVALID_REQUEST };
  const isMeant = message.voterId < 0 || message.voterId === me.nodeId;
  if (!isMeant) return { partitionErrorCode: ErrorCode.INVALID_VOTER_KEY };
  const { replicaId: candidateId, replicaEpoch: epoch, lastOffsetEpoch: lastEpoch } = partition;
  const { lastOffset: endOffset, preVote: isPreVote } = partition;
  const { voterDirectoryId, replicaDirectoryId: candidateDirectoryId } = partition;
  const ids = voterDirectoryId === ZERO_UUID ? {} : { voterDirectoryId, candidateDirectoryId };
  return { request: { kind: 'vote', candidateId, epoch, lastEpoch, endOffset, isPreVote, ...ids } };
}

export function encodeVote(me: Me, to: number, request: VoteRequest): RequestInput<typeof Vote> {
  const partition = {
    partitionIndex: PARTITION,
    replicaEpoch: request.epoch,
    replicaId: request.candidateId,
    replicaDirectoryId: me.directoryId,
    voterDirectoryId: request.voterDirectoryId ?? ZERO_UUID,
    lastOffsetEpoch: request.lastEpoch,
    lastOffset: request.endOffset,
    preVote: request.isPreVote,
  };
  return { clusterId: me.clusterId, voterId: to, topics: [{ topicName: METADATA_TOPIC, partitions: [partition] }] };
}

export function encodeVoteResponse(me: Me, response: VoteResponse): ResponseInput<typeof Vote> {
  const partition = { ...leaderFields(response), voteGranted: response.isGranted };
  return { ...topicFields(partition), ...endpoints(me, response.leaderId) };
}

export function decodeVoteResponse(message: ResponseOf<typeof Vote>, isPreVote: boolean): VoteResponse | null {
  const partition = message.topics[0]?.partitions[0];
  if (message.errorCode !== ErrorCode.NONE || partition === undefined) return null;
  return { kind: 'vote', ...responseFields(partition), isGranted: partition.voteGranted, isPreVote };
}

export function decodeBeginEpoch(
  me: Me,
  message: RequestOf<typeof BeginQuorumEpoch>,
): DecodedForVoter<BeginEpochRequest> {
  if (isOtherCluster(me, message.clusterId)) return { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID };
  const partition = onlyPartition(message.topics, (each) => each.partitionIndex);
  if (partition === null) return { errorCode: ErrorCode.INVALID_REQUEST };
  const isMeant = message.voterId < 0 || message.voterId === me.nodeId;
  if (!isMeant) return { partitionErrorCode: ErrorCode.INVALID_VOTER_KEY };
  const { leaderId, leaderEpoch: epoch } = partition;
  const voterDirectoryId = partition.voterDirectoryId === ZERO_UUID ? undefined : partition.voterDirectoryId;
  me.addresses?.leaderAt(leaderId, epoch, message.leaderEndpoints);
  return { request: { kind: 'beginEpoch', leaderId, epoch, voterDirectoryId } };
}

export function encodeBeginEpoch(
  me: Me,
  to: number,
  request: BeginEpochRequest,
): RequestInput<typeof BeginQuorumEpoch> {
  const partition = {
    partitionIndex: PARTITION,
    voterDirectoryId: request.voterDirectoryId ?? ZERO_UUID,
    leaderId: request.leaderId,
    leaderEpoch: request.epoch,
  };
  const topics = [{ topicName: METADATA_TOPIC, partitions: [partition] }];
  return { clusterId: me.clusterId, voterId: to, topics, leaderEndpoints: leaderEndpoints(me) };
}

export function decodeEndEpoch(me: Me, message: RequestOf<typeof EndQuorumEpoch>): Decoded<EndEpochRequest> {
  if (isOtherCluster(me, message.clusterId)) return { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID };
  const partition = onlyPartition(message.topics, (each) => each.partitionIndex);
  if (partition === null) return { errorCode: ErrorCode.INVALID_REQUEST };
  const { leaderId, leaderEpoch: epoch, preferredSuccessors } = partition;
  const candidates = partition.preferredCandidates.map(({ candidateId }) => candidateId);
  const preferredCandidates = candidates.length > 0 ? candidates : preferredSuccessors;
  return { request: { kind: 'endEpoch', leaderId, epoch, preferredCandidates } };
}

export function encodeEndEpoch(me: Me, request: EndEpochRequest): RequestInput<typeof EndQuorumEpoch> {
  const { preferredCandidates } = request;
  const partition = {
    partitionIndex: PARTITION,
    leaderId: request.leaderId,
    leaderEpoch: request.epoch,
    preferredSuccessors: preferredCandidates,
    preferredCandidates: preferredCandidates.map((candidateId) => ({
      candidateId,
      candidateDirectoryId: me.voters.get(candidateId)?.directoryId ?? ZERO_UUID,
    })),
  };
  const topics = [{ topicName: METADATA_TOPIC, partitions: [partition] }];
  return { clusterId: me.clusterId, topics, leaderEndpoints: leaderEndpoints(me) };
}

/** Shared by BeginQuorumEpoch and EndQuorumEpoch. */
export function encodeEpochResponse(
  me: Me,
  response: BeginEpochResponse | EndEpochResponse,
): ResponseInput<typeof BeginQuorumEpoch> {
  return { ...topicFields(leaderFields(response)), ...endpoints(me, response.leaderId) };
}

export function decodeEpochResponse<K extends 'beginEpoch' | 'endEpoch'>(
  kind: K,
  message: ResponseOf<typeof BeginQuorumEpoch>,
): { kind: K; errorCode: number; leaderId: number; epoch: number } | null {
  const partition = message.topics[0]?.partitions[0];
  if (message.errorCode !== ErrorCode.NONE || partition === undefined) return null;
  return { kind, ...responseFields(partition) };
}

/** Accepts v4 and later. Topics are identified by name up to v12, and by id from v13. */
export function decodeFetch(me: Me, message: RequestOf<typeof Fetch>): Decoded<FetchRequest> {
  if (isOtherCluster(me, message.clusterId)) return { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID };
  const [topic] = message.topics;
  const partition = topic?.partitions[0];
  const isMetadata = topic?.topicId === METADATA_TOPIC_ID || topic?.topic === METADATA_TOPIC;
  const isOnly = message.topics.length === 1 && topic!.partitions.length === 1 && partition!.partition === PARTITION;
  if (!isMetadata || !isOnly) return { errorCode: ErrorCode.INVALID_REQUEST };
  const { replicaId: persistedLeaderId } = message.replicaState;
  const { highWatermark, currentLeaderEpoch, fetchOffset, lastFetchedEpoch } = partition!;
  return {
    request: {
      kind: 'fetch',
      replicaId: persistedLeaderId >= 0 ? persistedLeaderId : message.replicaId,
      directoryId: partition!.replicaDirectoryId,
      epoch: currentLeaderEpoch,
      fetchOffset,
      lastFetchedEpoch,
      highWatermark,
      maxWaitMs: message.maxWaitMs,
      maxBytes: Math.min(
        message.maxBytes,
        partition!.partitionMaxBytes > 0 ? partition!.partitionMaxBytes : message.maxBytes,
      ),
    },
  };
}

export function encodeFetch(me: Me, request: FetchRequest): RequestInput<typeof Fetch> {
  const partition = {
    partition: PARTITION,
    currentLeaderEpoch: request.epoch,
    fetchOffset: request.fetchOffset,
    lastFetchedEpoch: request.lastFetchedEpoch,
    partitionMaxBytes: request.maxBytes,
    replicaDirectoryId: me.directoryId,
    highWatermark: request.highWatermark,
  };
  return {
    clusterId: me.clusterId,
    replicaId: request.replicaId,
    replicaState: { replicaId: request.replicaId, replicaEpoch: -1 },
    maxWaitMs: request.maxWaitMs,
    minBytes: 0,
    maxBytes: request.maxBytes,
    isolationLevel: 0,
    sessionId: 0,
    sessionEpoch: -1,
    topics: [{ topic: METADATA_TOPIC, topicId: METADATA_TOPIC_ID, partitions: [partition] }],
  };
}

export function encodeFetchResponse(me: Me, response: FetchResponse): ResponseInput<typeof Fetch> {
  const { diverging, snapshotId, leaderId } = response;
  return {
    errorCode: ErrorCode.NONE,
    ...endpoints(me, leaderId),
    responses: [
      {
        topic: METADATA_TOPIC,
        topicId: METADATA_TOPIC_ID,
        partitions: [
          {
            partitionIndex: PARTITION,
            errorCode: response.errorCode,
            highWatermark: response.highWatermark,
            lastStableOffset: -1,
            logStartOffset: response.logStartOffset,
            divergingEpoch: diverging === null ? undefined : { epoch: diverging.epoch, endOffset: diverging.offset },
            currentLeader: { leaderId, leaderEpoch: response.epoch },
            snapshotId: snapshotId === null ? undefined : { endOffset: snapshotId.offset, epoch: snapshotId.epoch },
            abortedTransactions: null,
            records: response.records ?? NOTHING,
          },
        ],
      },
    ],
  };
}

export function decodeFetchResponse(message: ResponseOf<typeof Fetch>): FetchResponse | null {
  const partition = message.responses[0]?.partitions[0];
  if (message.errorCode !== ErrorCode.NONE || partition === undefined) return null;
  const { divergingEpoch, snapshotId, currentLeader, records } = partition;
  return {
    kind: 'fetch',
    errorCode: partition.errorCode,
    leaderId: currentLeader.leaderId,
    epoch: currentLeader.leaderEpoch,
    highWatermark: partition.highWatermark,
    logStartOffset: partition.logStartOffset,
    diverging: divergingEpoch.epoch < 0 ? null : { epoch: divergingEpoch.epoch, offset: divergingEpoch.endOffset },
    snapshotId: snapshotId.endOffset < 0 ? null : { offset: snapshotId.endOffset, epoch: snapshotId.epoch },
    records,
    readFrom: null,
  };
}

export function decodeFetchSnapshot(me: Me, message: RequestOf<typeof FetchSnapshot>): Decoded<FetchSnapshotRequest> {
  if (isOtherCluster(me, message.clusterId)) return { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID };
  const topics = message.topics.map(({ name, partitions }) => ({ topicName: name, partitions }));
  const partition = onlyPartition(topics, (each) => each.partition);
  if (partition === null) return { errorCode: ErrorCode.INVALID_REQUEST };
  const { snapshotId, position, currentLeaderEpoch } = partition;
  return {
    request: {
      kind: 'fetchSnapshot',
      replicaId: message.replicaId,
      directoryId: partition.replicaDirectoryId,
      epoch: currentLeaderEpoch,
      snapshotId: { offset: snapshotId.endOffset, epoch: snapshotId.epoch },
      position,
      maxBytes: message.maxBytes,
    },
  };
}

export function encodeFetchSnapshot(me: Me, request: FetchSnapshotRequest): RequestInput<typeof FetchSnapshot> {
  const partition = {
    partition: PARTITION,
    currentLeaderEpoch: request.epoch,
    snapshotId: { endOffset: request.snapshotId.offset, epoch: request.snapshotId.epoch },
    position: request.position,
    replicaDirectoryId: me.directoryId,
  };
  return {
    clusterId: me.clusterId,
    replicaId: request.replicaId,
    maxBytes: request.maxBytes,
    topics: [{ name: METADATA_TOPIC, partitions: [partition] }],
  };
}

export function encodeFetchSnapshotResponse(
  me: Me,
  response: FetchSnapshotResponse,
): ResponseInput<typeof FetchSnapshot> {
  const partition = {
    index: PARTITION,
    errorCode: response.errorCode,
    snapshotId: { endOffset: response.snapshotId.offset, epoch: response.snapshotId.epoch },
    currentLeader: { leaderId: response.leaderId, leaderEpoch: response.epoch },
    size: response.size,
    position: response.position,
    unalignedRecords: response.bytes,
  };
  return {
    errorCode: ErrorCode.NONE,
    topics: [{ name: METADATA_TOPIC, partitions: [partition] }],
    ...endpoints(me, response.leaderId),
  };
}

export function decodeFetchSnapshotResponse(message: ResponseOf<typeof FetchSnapshot>): FetchSnapshotResponse | null {
  const partition = message.topics[0]?.partitions[0];
  if (message.errorCode !== ErrorCode.NONE || partition === undefined) return null;
  const { snapshotId, currentLeader } = partition;
  return {
    kind: 'fetchSnapshot',
    errorCode: partition.errorCode,
    leaderId: currentLeader.leaderId,
    epoch: currentLeader.leaderEpoch,
    snapshotId: { offset: snapshotId.endOffset, epoch: snapshotId.epoch },
    position: partition.position,
    size: partition.size,
    bytes: partition.unalignedRecords ?? NOTHING,
    maxBytes: 0,
  };
}

function topicFields<P extends object>(partition: P) {
  return { errorCode: ErrorCode.NONE, topics: [{ topicName: METADATA_TOPIC, partitions: [partition] }] };
}

function leaderFields(response: { readonly errorCode: number; readonly leaderId: number; readonly epoch: number }) {
  const { errorCode, leaderId, epoch: leaderEpoch } = response;
  return { partitionIndex: PARTITION, errorCode, leaderId, leaderEpoch };
}

function responseFields(fields: {
  readonly errorCode: number;
  readonly leaderId: number;
  readonly leaderEpoch: number;
}) {
  return { errorCode: fields.errorCode, leaderId: fields.leaderId, epoch: fields.leaderEpoch };
}

function endpoints(me: Me, leaderId: number) {
  const address = addressOf(me, leaderId);
  return { nodeEndpoints: address === null ? [] : [{ nodeId: leaderId, ...address }] };
}
