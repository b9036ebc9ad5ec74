import { ErrorCode } from '../../protocol/errors.ts';
import { Fetch } from '../../protocol/messages/01-fetch.ts';
import type { RequestOf, ResponseInput } from '../../protocol/schema.ts';
import type { Partition } from '../../replica/partition.ts';
import { currentLeader, missingReplicaError, namesCurrentLeader } from '../dispatch/current-leader.ts';
import { handlerOf } from '../dispatch/handler.ts';
import { type FetchOrigin, fetchOrigin, NO_PREFERRED_REPLICA } from '../fetch/fetch-origin.ts';
import {
  type FetchCall,
  type FetchItem,
  type ItemRead,
  mayHaveNews,
  type Reads,
  readAll,
  recordFollowerPositions,
} from '../fetch/fetch-reads.ts';
import { type FetchContext, type FetchPartition, NO_SESSION, type PartitionName } from '../fetch/fetch-sessions.ts';
import type { Watched } from '../requests/purgatory.ts';
import type { RequestCall } from '../requests/request-call.ts';
import type { BrokerServices } from '../services.ts';
import { topicMetrics } from '../telemetry/metrics.ts';
import { nodeEndpoints } from './00-produce.ts';

/**
 * Fetch 4–18: returns stored batches as file slices without decoding them, so a slow client holds no broker memory.
 *
 * The size limits of the request, of each partition and of fetch.max.bytes apply in request order. The first partition
 * with data returns at least one batch, even if that exceeds them. The request is parked until `minBytes` are
 * available, an error occurs, the leader changes, or `maxWaitMs` passes.
 *
 * A follower reads up to the log end offset, and its fetch offset is its own log end offset. Its parked fetch also
 * completes when the high watermark advances. It first waits `watermarkDelayMs` for records, which saves a round trip
 * per batch under load. Client quotas and fetch.max.bytes do not apply to followers.
 *
 * A consumer may be redirected to a replica in its rack, where it reads up to that replica's high watermark. A consumer
 * over its quota gets an empty response with the throttle time, and is not charged (W40).
 *
 * v7 adds sessions, v10 zstd, v11 racks, v12 diverging epochs, v13 topic ids, v15 follower broker epochs, and v16 the
 * current leader in errors (KIP-951).
 */
const ZSTD_SINCE = 10;
const TOPIC_IDS_SINCE = 13;
/** Earlier versions have the field too, but Kafka does not set it. */
const LEADERS_SINCE = 16;
const READ_COMMITTED = 1;
/** The approximate size of a partition in a response, without its records. */
const PARTITION_BYTES = 64;

export const fetchHandler = handlerOf(Fetch, (broker, request, call) => {
  const context = openContext(broker, request, call);
  if (context.kind === 'error') return { errorCode: context.errorCode, sessionId: 0, responses: [] };
  const origin = fetchOrigin(request, call.apiVersion);
  const isBarred = barrierOf(call, origin);
  const items = context.partitions.map((wanted) => itemOf(broker, wanted, call, isBarred));
  const fetch: FetchCall = {
    broker,
    call,
    origin,
    items,
    isolationLevel: request.isolationLevel === READ_COMMITTED ? 'read_committed' : 'read_uncommitted',
    bytesMax: origin.kind === 'follower' ? request.maxBytes : clientBytesMax(broker, request.maxBytes, call),
  };
  if (origin.kind === 'follower') call.throttle.exempt();
  const minBytes = Math.min(request.minBytes, fetch.bytesMax);
  const isEnough = (reads: Reads) => reads.bytes >= minBytes || reads.hasNews;
  const isDue = (reads: Reads) => isEnough(reads) || reads.hasNewWatermark;
  const respond = (reads: Reads) => answer(broker, fetch, context, reads);
  const respondWhenDue = (reads: Reads) => {
    const delayMs = Math.min(broker.watermarkDelayMs, request.maxWaitMs);
    const isWatermarkOnly = reads.hasNewWatermark && !isEnough(reads);
    return isWatermarkOnly && delayMs > 0 ? park(broker, fetch, delayMs, isEnough, respond) : respond(reads);
  };
  recordFollowerPositions(fetch);
  const first = readAll(fetch);
  if (request.maxWaitMs <= 0 || items.length === 0 || isDue(first)) return respondWhenDue(first);
  return park(broker, fetch, request.maxWaitMs, isDue, respondWhenDue);
});

type Response = ResponseInput<typeof Fetch>;

/** Waits until the reads satisfy `isReady`, at most `timeoutMs`, and calls `then` with the current reads. */
function park(
  broker: BrokerServices,
  fetch: FetchCall,
  timeoutMs: number,
  isReady: (reads: Reads) => boolean,
  then: (reads: Reads) => Response | Promise<Response>,
): Promise<Response> {
  let latest: Reads;
  return broker.purgatory
    .park({
      partitions: watchedBy(fetch),
      timeoutMs,
      connection: fetch.call.connection,
      isSatisfied: () => {
        if (!mayHaveNews(fetch)) return false;
        latest = readAll(fetch);
        return isReady(latest);
      },
    })
    .then((released) => then(released === 'condition' ? latest : readAll(fetch)));
}

function watchedBy({ items, origin }: FetchCall): Watched[] {
  const watched: Watched[] = [];
  for (const { partition } of items)
    if (partition !== null) watched.push(origin.kind === 'follower' ? partition.appends : partition);
  return watched;
}

function clientBytesMax(broker: BrokerServices, maxBytes: number, { throttle }: RequestCall): number {
  return Math.min(maxBytes, broker.config.number('fetch.max.bytes'), broker.quotas.fetch.windowMax(throttle.holder));
}

function openContext(broker: BrokerServices, request: RequestOf<typeof Fetch>, call: RequestCall): FetchContext {
  const usesTopicIds = call.apiVersion >= TOPIC_IDS_SINCE;
  const nameOf = (topic: string, topicId: string): string =>
    usesTopicIds ? (broker.image.topicById(topicId)?.name ?? '') : topic;
  const partitions: FetchPartition[] = [];
  for (const { topic, topicId, partitions: wanted } of request.topics) {
    const name = nameOf(topic, topicId);
    for (const each of wanted) {
      partitions.push({
        topic: name,
        topicId,
        partition: each.partition,
        fetchOffset: each.fetchOffset,
        maxBytes: each.partitionMaxBytes,
        currentLeaderEpoch: each.currentLeaderEpoch,
        lastFetchedEpoch: each.lastFetchedEpoch,
        logStartOffset: each.logStartOffset,
      });
    }
  }
  const forgotten: PartitionName[] = [];
  for (const { topic, topicId, partitions: indexes } of request.forgottenTopicsData)
    for (const partition of indexes) forgotten.push({ topic: nameOf(topic, topicId), topicId, partition });
  return broker.fetchSessions.open({
    sessionId: request.sessionId,
    sessionEpoch: request.sessionEpoch,
    usesTopicIds,
    partitions,
    forgotten,
  });
}

/** Whether the client may not read the topic; null: no restrictions. */
type Barrier = ((topic: string) => boolean) | null;

function barrierOf({ access }: RequestCall, origin: FetchOrigin): Barrier {
  if (access === undefined) return null;
  if (origin.kind === 'consumer') return (topic) => !access.may('READ TOPIC', topic);
  const isFollower = access.mayOnCluster('CLUSTER_ACTION CLUSTER');
  return isFollower ? null : () => true;
}

function itemOf(broker: BrokerServices, wanted: FetchPartition, call: RequestCall, isBarred: Barrier): FetchItem {
  const failed = (errorCode: number): FetchItem => ({ wanted, partition: null, errorCode });
  let topic = wanted.topic;
  if (call.apiVersion >= TOPIC_IDS_SINCE) {
    // Looked up for each request: the topic may have been created or deleted since the session began.
    const known = broker.image.topicById(wanted.topicId);
    if (known === undefined) return failed(errorOfGone(broker, topic));
    topic = known.name;
  }
  if (isBarred?.(topic) === true) return failed(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  const partition = broker.replicas.partition(topic, wanted.partition);
  if (partition === undefined) return failed(missingReplicaError(broker.image, topic, wanted.partition));
  if (call.apiVersion < ZSTD_SINCE && partition.log.config.compressionType === 'zstd') {
    return failed(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE);
  }
  return { wanted, partition, errorCode: ErrorCode.NONE };
}

/** The error for an unknown topic id. It is more specific for a session that has the name of the topic. */
function errorOfGone(broker: BrokerServices, name: string): number {
  if (name === '') return ErrorCode.UNKNOWN_TOPIC_ID;
  return broker.image.topics.has(name) ? ErrorCode.INCONSISTENT_TOPIC_ID : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
}

interface TopicAnswer {
  readonly topic: string;
  readonly topicId: string;
  readonly partitions: ReturnType<typeof partitionAnswer>[];
}

function answer(
  broker: BrokerServices,
  { call, origin, items }: FetchCall,
  context: Exclude<FetchContext, { kind: 'error' }>,
  { reads, bytes }: Reads,
): Response {
  const { session } = context;
  if (origin.kind === 'consumer' && isThrottled(broker, call, bytes + items.length * PARTITION_BYTES)) {
    const sessionId = context.kind === 'incremental' ? session!.id : NO_SESSION;
    if (context.kind === 'full' && session !== null) broker.fetchSessions.forget(session);
    return { errorCode: ErrorCode.NONE, sessionId, responses: [] };
  }
  const responses: TopicAnswer[] = [];
  let newLeaders: Set<number> | null = null;
  items.forEach(({ wanted, partition }, i) => {
    const read = reads[i]!;
    if (origin.kind === 'follower' && read.errorCode === ErrorCode.NONE && read.divergingEpoch === null) {
      partition?.noteSent(origin.brokerId, read.highWatermark);
      const { sentToFollowers, clock } = broker;
      const sentBytes = read.slice?.length ?? 0;
      if (sentBytes > 0) sentToFollowers.record(wanted.topic, wanted.partition, sentBytes, clock.monotonic());
    }
    if (origin.kind === 'consumer' && read.slice !== null)
      topicMetrics(broker.metrics, wanted.topic).bytesFetched += read.slice.length;
    if (session !== null) {
      const isTold = session.mustTell(wanted, {
        errorCode: read.errorCode,
        highWatermark: read.highWatermark,
        logStartOffset: read.logStartOffset,
        bytes: read.slice?.length ?? 0,
        hasNews: read.divergingEpoch !== null || read.preferredReadReplica !== NO_PREFERRED_REPLICA,
      });
      if (context.kind === 'incremental' && !isTold) return;
    }
    const told = partitionAnswer(broker, call, wanted, partition, read);
    if (told.currentLeader !== undefined) (newLeaders ??= new Set()).add(told.currentLeader.leaderId);
    // Adjacent partitions of a topic share an entry; the order of the request is kept.
    const last = responses.at(-1);
    if (last !== undefined && last.topic === wanted.topic && last.topicId === wanted.topicId)
      last.partitions.push(told);
    else responses.push({ topic: wanted.topic, topicId: wanted.topicId, partitions: [told] });
  });
  if (origin.kind === 'consumer') broker.metrics.bytesFetched += bytes;
  return {
    errorCode: ErrorCode.NONE,
    sessionId: session?.id ?? 0,
    responses,
    nodeEndpoints: newLeaders === null ? undefined : nodeEndpoints(broker, call, newLeaders),
  };
}

/** Charges the response to the client's quotas, unless one is exceeded. */
function isThrottled(broker: BrokerServices, call: RequestCall, bytes: number): boolean {
  const { fetch } = broker.quotas;
  call.throttle.chargeTime();
  if (fetch.isEnabled) {
    const nowMs = broker.clock.monotonic();
    call.throttle.atLeast(fetch.record(call.throttle.holder, bytes, nowMs));
    if (call.throttle.throttleMs > 0) fetch.takeBack(call.throttle.holder, bytes, nowMs);
  }
  return call.throttle.throttleMs > 0;
}

function partitionAnswer(
  broker: BrokerServices,
  call: RequestCall,
  wanted: FetchPartition,
  partition: Partition | null,
  read: ItemRead,
) {
  return {
    partitionIndex: wanted.partition,
    errorCode: read.errorCode,
    highWatermark: read.highWatermark,
    lastStableOffset: read.lastStableOffset,
    logStartOffset: read.logStartOffset,
    divergingEpoch: read.divergingEpoch ?? undefined,
    currentLeader:
      namesCurrentLeader(read.errorCode) && call.apiVersion >= LEADERS_SINCE
        ? currentLeader(broker, wanted.topic, wanted.partition)
        : undefined,
    // As in Kafka, an unknown partition has an empty list here, not null.
    abortedTransactions:
      partition === null && !namesCurrentLeader(read.errorCode)
        ? []
        : (read.abortedTransactions?.map(({ producerId, firstOffset }) => ({ producerId, firstOffset })) ?? null),
    preferredReadReplica: read.preferredReadReplica,
    records: read.slice === null ? [] : [read.slice],
  };
}
