/**
 * Reads one instance's Kafka traffic in its proxy: its client, group membership, positions and commits.
 *
 * It changes five things, each within what a broker may do. Fetches return early or full, KIP-848 heartbeats are frequent,
 * OffsetCommit v1 is accepted, a missing committed offset can be replaced by `groupStart`, and offsets can be shifted.
 */

import type { Message as Body, Translator } from '@mqlab/core/faults/proxy/translator.ts';
import { ErrorCode, errorOf } from '@mqlab/core/protocol/errors.ts';
import type { Produce } from '@mqlab/core/protocol/messages/00-produce.ts';
import type { Fetch } from '@mqlab/core/protocol/messages/01-fetch.ts';
import type { ListOffsets } from '@mqlab/core/protocol/messages/02-list-offsets.ts';
import type { Metadata } from '@mqlab/core/protocol/messages/03-metadata.ts';
import type { OffsetCommit } from '@mqlab/core/protocol/messages/08-offset-commit.ts';
import type { OffsetFetch } from '@mqlab/core/protocol/messages/09-offset-fetch.ts';
import { recordsOf } from '@mqlab/core/protocol/record.ts';
import type { Api, RequestOf, ResponseOf } from '@mqlab/core/protocol/schema.ts';
import { isChangelog } from '../../broker-terms.ts';
import { DENIED } from '../../rig/action.ts';
import type { Conversation } from '../../rig/conversation.ts';
import type { Instance } from '../../rig/instance.ts';
import { laneOf, type Place } from '../../rig/place.ts';
import { COMMIT_RETRY_MS, FETCH_WAIT_MS_MAX, HEARTBEAT_MS_MAX } from '../../timing.ts';
import {
  batchesOf,
  type CommitRequest,
  type GroupOffset,
  offsetsIn,
  type ProduceRequest,
  producedIn,
  recordText,
  topicOf,
} from './bodies.ts';
import type { Cluster } from './cluster.ts';
import type { KafkaFaults } from './faults.ts';
import { Floors } from './floors.ts';
import type { JoinRequest } from './member-timers.ts';
import { type OldRequests, upgradedCommit } from './old-requests.ts';
import { publicationsIn } from './publications.ts';
import type { KafkaSession } from './session.ts';
import { forBroker, forService } from './shifted-offsets.ts';

const LATEST_TIMESTAMP = -1;
const EARLIEST_TIMESTAMP = -2;
const READ_UNCOMMITTED = 0;
/** Some clients adapt their limits. */
const FETCH_LIMITS_MAX = 8;
/** Their responses matter even if the instance is killed first. */
const AWAITED = ['Produce', 'OffsetCommit', 'TxnOffsetCommit', 'EndTxn', 'JoinGroup', 'ConsumerGroupHeartbeat'];

type Follower = ((response: never) => void) | undefined;

export interface TapParts {
  readonly settings: { readonly send?: unknown; readonly services: readonly { readonly name: string }[] };
  readonly cluster: Pick<Cluster, 'sessionOf' | 'createOnDemand'> & Partial<Pick<Cluster, 'namespace'>>;
  readonly conversation: Conversation;
  readonly instance: Instance;
  readonly faults: KafkaFaults;
  readonly oldRequests?: OldRequests | undefined;
}

export class KafkaTap implements Translator {
  /** The writes and commits that the broker has not responded to. */
  readonly writes = new Set<Promise<unknown>>();
  readonly #parts: TapParts;
  readonly #conversation: Conversation;
  readonly #instance: Instance;
  readonly #session: KafkaSession;
  readonly #floors: Floors;

  readonly #fetched = new Set<string>();
  readonly #apis = new Set<string>();
  readonly #offsetsInTransaction: GroupOffset[] = [];
  /** By API: reads a request, and returns what reads its response. */
  readonly #followers: Readonly<Record<string, (request: never) => Follower>> = {
    ApiVersions: (request) => this.#onApiVersions(request),
    Metadata: (request) => this.#onMetadata(request),
    CreateTopics: (request) => this.#onCreateTopics(request),
    JoinGroup: (request) => this.#onJoin(request, true),
    ConsumerGroupHeartbeat: (request) => this.#onJoin(request, false),
    Heartbeat: (request) => this.#onHeartbeat(request),
    LeaveGroup: (request) => this.#onLeave(request),
    OffsetFetch: (request) => this.#onOffsetFetch(request),
    ListOffsets: (request) => this.#onListOffsets(request),
    Fetch: (request) => this.#onFetch(request),
    Produce: (request) => this.#onProduce(request),
    OffsetCommit: (request) => this.#onCommit(request, false),
    TxnOffsetCommit: (request) => this.#onCommit(request, true),
    EndTxn: (request) => this.#onEndTxn(request),
  };

  constructor(parts: TapParts) {
    this.#parts = parts;
    this.#conversation = parts.conversation;
    this.#instance = parts.instance;
    this.#session = parts.cluster.sessionOf(parts.instance);
    this.#floors = new Floors(parts.conversation.offsets);

    parts.faults.onMetadata = (body) => this.#createTopics(body as RequestOf<typeof Metadata>);
  }

  allows(api: Api, version: number): boolean {
    return this.#parts.cluster.namespace?.allows(api, version) ?? true;
  }

  upgrade(frame: Buffer): Buffer {
    const upgraded = upgradedCommit(frame);
    if (upgraded !== undefined && this.#parts.oldRequests) this.#parts.oldRequests.hasUpgradedCommit = true;
    return upgraded ?? frame;
  }

  onRejected(apiKey: number, version: number): void {
    this.#parts.oldRequests?.onRejected(apiKey, version);
    this.#parts.cluster.namespace?.onRejected(apiKey, version);
  }

  onRequest(api: Api, request: Body, response: () => Promise<Body>): void {
    this.#parts.cluster.namespace?.onRequest(api, request, response);
    if (!AWAITED.includes(api.name) || request.acks === 0) return;
    const responded = response().catch(() => {});
    if (api.name === 'JoinGroup')
      return void responded.then(this.#session.timers.onJoin(request as Body & JoinRequest));
    this.writes.add(responded);
    void responded.then(() => this.writes.delete(responded));
  }

  onResponse(api: Api, response: Body): void {
    this.#parts.cluster.namespace?.onResponse(api, response);
  }

  follow(api: Api, request: Body): ((response: Body) => void) | undefined {
    this.#conversation.traits.apis.add(api.name);
    if (this.#apis.size < this.#apis.add(api.name).size) this.#instance.signAtMs = this.#conversation.now();
    if (typeof request.groupId === 'string') this.#conversation.offsets.onGroup(request.groupId, this.#instance);
    if (typeof request.memberId === 'string') this.#session.heardAtMs.set(request.memberId, this.#conversation.now());
    if (typeof request.transactionalId === 'string') this.#session.transactionalIds.add(request.transactionalId);
    Object.assign(request, forBroker(api.name, request, this.#conversation));
    const follower = this.#followers[api.name]?.(request as never);
    return (response) => {
      follower?.(response as never);
      Object.assign(response, forService(api.name, response, this.#conversation));
    };
  }

  #onApiVersions({ clientSoftwareName: name, clientSoftwareVersion: version }: Body): Follower {
    if (name) this.#conversation.traits.clientNames.add(`software ${name} ${version}`);
    return undefined;
  }

  #onCreateTopics({ topics }: { topics: { name: string; numPartitions: number }[] }): Follower {
    for (const { name, numPartitions } of topics) this.#conversation.traits.createdTopics.set(name, numPartitions);
    return undefined;
  }

  #onMetadata({ topics }: RequestOf<typeof Metadata>): Follower {
    for (const { name } of topics ?? []) if (name) this.#conversation.traits.requestedTopics.add(name);
    return (response: ResponseOf<typeof Metadata>) => {
      for (const { name, topicId } of response.topics) if (name) this.#conversation.topicNames.set(topicId, name);
    };
  }

  /** Java's admin client looks for a topic before it creates one. Other clients may just not allow its creation. */
  #createTopics({ topics, allowAutoTopicCreation }: RequestOf<typeof Metadata>): Promise<void> | undefined {
    const isJava = [...this.#conversation.traits.clientNames].some((name) => name.includes('apache-kafka-java'));
    if (isJava && !allowAutoTopicCreation) return undefined;
    const created = (topics ?? []).flatMap(({ name }) => (name && this.#parts.cluster.createOnDemand(name)) || []);
    return created.length === 0 ? undefined : Promise.all(created).then(() => {});
  }

  #onJoin(request: Body, isClassic: boolean): Follower {
    const { traits } = this.#conversation;
    const groupId = request.groupId as string;
    const groupInstanceId = (request.groupInstanceId ?? request.instanceId ?? null) as string | null;
    const onMember = (memberId: unknown): void => {
      const type = isClassic ? 'Classic' : 'Consumer';
      if (memberId) this.#session.onMember({ groupId, type, memberId: memberId as string, groupInstanceId });
    };
    traits.groups.add(groupId);
    for (const { name } of (request.protocols ?? []) as { name: string }[]) traits.clientNames.add(`assignor ${name}`);
    traits.members.add(this.#instance.service);
    for (const name of (request.subscribedTopicNames ?? []) as string[]) {
      traits.requestedTopics.add(name);
      void this.#parts.cluster.createOnDemand(name);
    }
    // kafkajs sends no heartbeat while a handler runs, so its session timeout limits a batch.
    const isSessionBound = traits.clientNames.has('assignor RoundRobinAssigner');
    const timeouts = [request.rebalanceTimeoutMs, isSessionBound && request.sessionTimeoutMs].map(Number);
    traits.pollIntervalMs = Math.min(traits.pollIntervalMs, ...timeouts.filter((ms) => ms > 0));
    if (isClassic) traits.sessionMs = Math.max(traits.sessionMs, request.sessionTimeoutMs as number);
    onMember(request.memberId);
    if (isClassic || request.memberEpoch === 0) {
      this.#noteRebalance();
      this.#instance.onJoin();
      this.#floors.onJoin();
    } else if ((request.memberEpoch as number) < 0) this.#onLeave(request);
    return (response: Body) => {
      onMember(response.memberId);
      if (isClassic) return;
      response.heartbeatIntervalMs = Math.min(response.heartbeatIntervalMs as number, HEARTBEAT_MS_MAX);
      if (response.assignment !== null || response.errorCode !== ErrorCode.NONE) this.#onRebalance(response.errorCode);
    };
  }

  #onRebalance(errorCode: unknown): void {
    this.#instance.onRebalance();
    this.#noteRebalance(errorCode === ErrorCode.UNKNOWN_MEMBER_ID);
  }

  /** A member that leaves without a signal has exceeded its poll interval, or starts over. */
  #onLeave({ groupId }: Body): Follower {
    this.#session.timers.onLeave(groupId as string);
    if (this.#instance.isSignaled) this.#instance.hasSignedOff = true;
    else this.#noteRebalance(true);
    return undefined;
  }

  #noteRebalance(isEvicted = false): void {
    const { name, readyAtMs, hasSignedOff } = this.#instance;
    if (readyAtMs !== null && !hasSignedOff)
      this.#conversation.note(name, { type: 'rebalanced', ...(isEvicted && { isEvicted }) });
  }

  #onOffsetFetch(request: RequestOf<typeof OffsetFetch>): Follower {
    for (const { groupId, topics } of [request, ...(request.groups ?? [])]) {
      for (const entry of topics ?? []) {
        const topic = topicOf(entry, this.#conversation);
        for (const partition of entry.partitionIndexes ?? []) this.#floors.onOffsetFetch(groupId, { topic, partition });
      }
    }
    return (response) => this.#startGroup(response);
  }

  #onHeartbeat({ groupId }: Body): Follower {
    return ({ errorCode }: Body) => {
      this.#session.timers.onHeartbeat(groupId as string, errorCode !== ErrorCode.NONE);
      if (errorCode !== ErrorCode.NONE) this.#instance.onRebalance();
    };
  }

  #startGroup({ topics, groups }: ResponseOf<typeof OffsetFetch>): void {
    for (const entry of [...topics, ...groups.flatMap((group) => group.topics)]) {
      const topic = topicOf(entry, this.#conversation);
      const { groupStart, offsets } = this.#conversation;
      // The topics between services are empty when they start.
      const isDownstream = groupStart !== null && !offsets.inputs.has(topic) && !isChangelog(topic);
      for (const each of entry.partitions) {
        const committedOffset = isDownstream ? 0 : groupStart?.get(topic)?.[each.partitionIndex];
        if (committedOffset === undefined || each.committedOffset >= 0 || each.errorCode !== ErrorCode.NONE) continue;
        Object.assign(each, { committedOffset });
      }
    }
  }

  #onListOffsets({ topics }: RequestOf<typeof ListOffsets>): Follower {
    const { offsets, traits } = this.#conversation;
    const partitions = topics
      .filter(({ name }) => offsets.inputs.has(name) || offsets.inputs.size === 0)
      .flatMap((each) => each.partitions);
    if (partitions.some(({ timestamp }) => timestamp === LATEST_TIMESTAMP)) traits.startsAtEnd = true;
    if (partitions.some(({ timestamp }) => timestamp === EARLIEST_TIMESTAMP)) traits.startsAtBeginning = true;
    return undefined;
  }

  #onFetch(request: RequestOf<typeof Fetch>): Follower {
    Object.assign(request, { minBytes: 1, maxWaitMs: Math.min(request.maxWaitMs, FETCH_WAIT_MS_MAX) });
    const { offsets, traits } = this.#conversation;
    const positions = new Map<string, { readonly offset: number; readonly floor: number | undefined }>();
    for (const entry of request.topics) {
      const topic = topicOf(entry, this.#conversation);
      if (isChangelog(topic)) continue;
      if (request.isolationLevel === READ_UNCOMMITTED && offsets.inputs.has(topic)) traits.readsUncommitted = true;
      if (offsets.inputs.has(topic)) this.#onFetchLimits(request.maxBytes, entry.partitions[0]?.partitionMaxBytes);
      if (this.#conversation.hasShortFetches)
        for (const each of entry.partitions) Object.assign(each, { partitionMaxBytes: 1 });
      for (const { partition, fetchOffset: offset } of entry.partitions) {
        positions.set(`${topic}-${partition}`, { offset, floor: this.#floors.onFetch({ topic, partition, offset }) });
        this.#onPosition({ topic, partition, offset });
      }
    }
    // A broker returns the first batch whatever its size, and has a limit of its own: `fetch.max.bytes`.
    if (this.#conversation.hasFullFetches) Object.assign(request, { maxBytes: 1 });
    return ({ responses }: ResponseOf<typeof Fetch>) => {
      this.#denyPartition(responses);
      for (const entry of this.#instance.isAlive ? responses : []) {
        const topic = topicOf(entry, this.#conversation);
        for (const { partitionIndex: partition, records } of entry.partitions) {
          const { offset, floor } = positions.get(`${topic}-${partition}`) ?? {};
          if (offset !== undefined) this.#onRecords({ topic, partition, offset }, records, floor);
        }
      }
    };
  }

  #onFetchLimits(...limits: readonly (number | undefined)[]): void {
    const { fetchBytes } = this.#conversation.traits;
    for (const bytes of limits) if (bytes !== undefined && fetchBytes.size < FETCH_LIMITS_MAX) fetchBytes.add(bytes);
  }

  /** Prefers a partition without records, so that the error arrives together with the records of another. */
  #denyPartition(responses: ResponseOf<typeof Fetch>['responses']): void {
    const { onDeniedFetch } = this.#instance;
    const isEmpty = ({ records }: { readonly records: unknown }): boolean => batchesOf(records).length === 0;
    const entry = onDeniedFetch && responses.find(({ partitions }) => !partitions.every(isEmpty));
    if (entry === undefined) return;
    const partition = entry.partitions.findLast(isEmpty) ?? entry.partitions.at(-1)!;
    Object.assign(partition, { errorCode: ErrorCode[DENIED], records: Buffer.alloc(0) });
    this.#instance.onDeniedFetch = undefined;
    onDeniedFetch!(`${topicOf(entry, this.#conversation)}-${partition.partitionIndex}`);
  }

  #onPosition(place: Place): void {
    const conversation = this.#conversation;
    const instance = this.#instance;
    const { send, services } = this.#parts.settings;
    const name = `${place.topic}-${place.partition}`;
    conversation.traits.fetchedTopics.add(place.topic);
    if (!this.#fetched.has(name)) this.#onResume(place);
    this.#fetched.add(name);
    instance.positions.set(name, place.offset);
    // The service behind `--send` is ready when it listens.
    if (send !== undefined && instance.service === services[0]!.name) return;
    if (services.length === 1 && !conversation.offsets.inputs.has(place.topic)) return;
    conversation.traits.consumers.add(instance.service);
    conversation.ready(instance);
  }

  /** Of the messages that the instance starts after, names those that are uncommitted or belong to this run. */
  #onResume(place: Place): void {
    const { offsets, batch } = this.#conversation;
    const committed = offsets.committed(place.topic, place.partition);
    const first = offsets.logOf(place.topic, place.partition).findIndex((each) => each && batch.has(each));
    const passed = offsets.recordsBefore(place, first < 0 ? committed : Math.min(first, committed));
    this.#conversation.note(this.#instance.name, { type: 'resumed', ...passed, position: place.offset });
  }

  #onRecords({ topic, partition, offset: from }: Place, bytes: unknown, committed: number | undefined): void {
    const conversation = this.#conversation;
    const log = conversation.offsets.logOf(topic, partition);
    const found = batchesOf(bytes)
      .flatMap((batch) => [...recordsOf(batch)])
      .filter(({ offset }) => offset >= from)
      .flatMap((record) => {
        conversation.traits.recipients.add(this.#instance.service);
        const messages = conversation.messages.in(recordText(record, conversation.decode));
        // mqlab knows its own records, whatever their encoding.
        const known = messages.length > 0 ? messages : (log[record.offset] ?? []);
        return [known].flat().map((message) => ({ message, offset: record.offset }));
      });
    if (found.length === 0) return;
    if (conversation.offsets.inputs.has(topic)) this.#onBatches('fetched', batchesOf(bytes));
    for (const { message, offset } of found) conversation.place(message, partition, offset, topic);
    const records = found.map(({ message: { id }, offset }) => ({ id, position: offset }));
    const messages = [...new Set(found.map(({ message }) => message))];
    conversation.note(this.#instance.name, {
      type: 'delivered',
      ...laneOf({ topic, partition }),
      records,
      ...(committed !== undefined && { committed }),
    });
    this.#parts.faults.delivered.push(...messages);
    conversation.deliver(this.#instance, messages);
  }

  #onBatches(direction: 'fetched' | 'produced', batches: Readonly<ReturnType<typeof batchesOf>>): void {
    const { largestBatch } = this.#conversation.traits;
    for (const { recordCount: records, recordBytes } of batches)
      if (records > largestBatch[direction].records) largestBatch[direction] = { records, bytes: recordBytes.length };
  }

  #onProduce(request: ProduceRequest): Follower {
    const { faults } = this.#parts;
    const conversation = this.#conversation;
    const all = producedIn(request, conversation);
    const produced = all.filter(({ messages }) => messages.length > 0);
    const noteOutcome = faults.outcomeNoterFor(produced.flatMap(({ messages }) => messages));
    for (const { batches } of produced) this.#onBatches('produced', batches);
    const batch = produced[0]?.batches[0];
    if (batch !== undefined) {
      const { hasProducerId: isIdempotent, isTransactional } = batch;
      conversation.traits.producer = { acks: request.acks, isIdempotent, isTransactional };
    }
    if (faults.unstoredWrite !== null) {
      const errorCode = faults.unstoredWrite;
      faults.unstoredWrite = null;
      noteOutcome(errorOf(errorCode).name);
      const responses = request.topicData.map(({ name, topicId, partitionData }) => ({
        name,
        topicId,
        partitionResponses: partitionData.map(({ index }) => ({ index, errorCode, baseOffset: 0 })),
      }));
      Object.assign(request, { topicData: [] });
      return (response: Body) => Object.assign(response, { responses });
    }
    for (const { topic, batches } of conversation.onPublished ? all : [])
      for (const each of publicationsIn(topic, batches)) conversation.onPublished?.(each);
    for (const { topic } of all) conversation.traits.producedTopics.add(topic);
    for (const { topic, messages } of produced) {
      for (const message of messages) {
        conversation.onProduce(this.#instance, topic, message);
        message.forwardedTo.add(topic);
        message.outputAtMs = this.#conversation.now();
      }
    }
    return ({ responses }: ResponseOf<typeof Produce>) => {
      for (const entry of responses) {
        const topic = topicOf(entry, conversation);
        const partitions = produced.find((each) => each.topic === topic)?.partitions ?? [];
        for (const { index, errorCode, baseOffset } of entry.partitionResponses) {
          noteOutcome(errorOf(errorCode).name, topic);
          if (errorCode !== ErrorCode.NONE || baseOffset < 0) continue;
          const stored = partitions.find(({ partition }) => partition === index)?.messages ?? [];
          for (const [at, messages] of stored.entries())
            for (const message of messages) conversation.place(message, index, baseOffset + at, topic);
        }
      }
    };
  }

  #onCommit(request: CommitRequest, isTransactional: boolean): Follower {
    const offsets = offsetsIn(request, this.#conversation);
    if (offsets.length > 0) {
      this.#conversation.traits.groups.add(request.groupId);
      this.#conversation.traits.members.add(this.#instance.service);
    }
    return ({ topics }: ResponseOf<typeof OffsetCommit>) => {
      const errorCodeOf = ({ topic, partition }: Place) =>
        topics
          .find((entry) => topicOf(entry, this.#conversation) === topic)
          ?.partitions.find((each) => each.partitionIndex === partition)?.errorCode;
      const accepted = offsets.filter((each) => errorCodeOf(each) === ErrorCode.NONE);
      for (const each of offsets) {
        const code = errorCodeOf(each);
        this.#conversation.offsets.onCommitResponse(each.group, each, code ? errorOf(code).name : undefined);
      }
      if (accepted.length < offsets.length) {
        this.#noteRebalance();
        this.#parts.faults.commitFailedAtMs = this.#conversation.now();
      }
      if (isTransactional) this.#offsetsInTransaction.push(...accepted);
      else this.#commit(accepted);
    };
  }

  #onEndTxn({ committed }: Body): Follower {
    return ({ errorCode }: Body) => {
      if (errorCode !== ErrorCode.NONE) return;
      const offsets = this.#offsetsInTransaction.splice(0);
      this.#conversation.touch();
      if (committed === true) this.#commit(offsets);
    };
  }

  #commit(offsets: readonly GroupOffset[]): void {
    const conversation = this.#conversation;
    const mayBeRetry = conversation.now() - this.#parts.faults.commitFailedAtMs < COMMIT_RETRY_MS;
    for (const each of offsets) {
      const { group, topic, partition, offset } = each;
      const previous = conversation.offsets.committed(topic, partition, group);
      const covered = conversation.offsets.recordsBefore(each, previous);
      if (conversation.commit(group, partition, offset, topic))
        conversation.note(this.#instance.name, { type: 'acknowledged', ...covered, group, offset });
      this.#floors.onCommit(each, previous, mayBeRetry);
    }
  }
}
