/**
 * Reads one instance's Kafka traffic in its proxy: its client, group membership, positions and commits.
 *
 * It changes three things, each within what a broker may do. Fetches return early, KIP-848 heartbeats are frequent, and
 * with `--existing-group` a missing committed offset is 0.
 */
import type { Message as Body, Translator } from '@mqlab/core/faults/proxy/translator.ts';
import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import type { Fetch } from '@mqlab/core/protocol/messages/01-fetch.ts';
import type { ListOffsets } from '@mqlab/core/protocol/messages/02-list-offsets.ts';
import type { Metadata } from '@mqlab/core/protocol/messages/03-metadata.ts';
import type { OffsetCommit } from '@mqlab/core/protocol/messages/08-offset-commit.ts';
import type { OffsetFetch } from '@mqlab/core/protocol/messages/09-offset-fetch.ts';
import { recordsOf } from '@mqlab/core/protocol/record.ts';
import type { Api, RequestOf, ResponseOf } from '@mqlab/core/protocol/schema.ts';
import type { Settings } from '../settings.ts';
import type { Cluster } from './cluster.ts';
import type { Conversation } from './conversation.ts';
import type { Instance } from './instance.ts';
import {
  batchesOf,
  type CommitRequest,
  type GroupOffset,
  offsetsIn,
  type ProduceRequest,
  producedIn,
  recordText,
  topicOf,
} from './kafka-bodies.ts';
import type { KafkaFaults } from './kafka-faults.ts';

const FETCH_WAIT_MS_MAX = 200;
const HEARTBEAT_MS_MAX = 250;
const LATEST_TIMESTAMP = -1;
/** Their responses matter even if the instance is killed first. */
const AWAITED = ['Produce', 'OffsetCommit', 'TxnOffsetCommit', 'EndTxn', 'JoinGroup', 'ConsumerGroupHeartbeat'];

type Follower = ((response: never) => void) | undefined;

export interface TapParts {
  readonly settings: Settings;
  readonly cluster: Cluster;
  readonly conversation: Conversation;
  readonly instance: Instance;
  readonly faults: KafkaFaults;
}

export class KafkaTap implements Translator {
  /** The writes and commits that the broker has not responded to. */
  readonly writes = new Set<Promise<unknown>>();
  readonly #parts: TapParts;
  readonly #conversation: Conversation;
  readonly #instance: Instance;
  /** The input topic. A service that gets its messages from `--send` has none. */
  readonly #topic: string | undefined;
  readonly #fetched = new Set<number>();
  readonly #offsetsInTransaction: GroupOffset[] = [];

  constructor(parts: TapParts) {
    this.#parts = parts;
    this.#conversation = parts.conversation;
    this.#instance = parts.instance;
    this.#topic = parts.settings.send === undefined ? parts.settings.topic : undefined;
  }

  allows(api: Api, version: number): boolean {
    return this.#parts.cluster.namespace?.allows(api, version) ?? true;
  }

  onRejected(apiKey: number, version: number): void {
    this.#parts.cluster.namespace?.onRejected(apiKey, version);
  }

  onRequest(api: Api, request: Body, response: () => Promise<Body>): void {
    this.#parts.cluster.namespace?.onRequest(api, request, response);
    if (!AWAITED.includes(api.name) || request.acks === 0) return;
    const responded = response().catch(() => {});
    if (api.name === 'JoinGroup') return;
    this.writes.add(responded);
    void responded.then(() => this.writes.delete(responded));
  }

  onResponse(api: Api, response: Body): void {
    this.#parts.cluster.namespace?.onResponse(api, response);
  }

  follow(api: Api, request: Body): ((response: Body) => void) | undefined {
    this.#conversation.traits.apis.add(api.name);
    if (typeof request.transactionalId === 'string') this.#instance.transactionalIds.add(request.transactionalId);
    return this.#follower(api.name, request as never) as ((response: Body) => void) | undefined;
  }

  #follower(api: string, request: never): Follower {
    switch (api) {
      case 'ApiVersions':
        return this.#onApiVersions(request);
      case 'Metadata':
        return this.#onMetadata(request);
      case 'JoinGroup':
      case 'ConsumerGroupHeartbeat':
        return this.#onJoin(request, api === 'JoinGroup');
      case 'Heartbeat':
        return ({ errorCode }: Body) => errorCode !== ErrorCode.NONE && this.#instance.onRebalance();
      case 'OffsetFetch':
        return this.#parts.settings.existingGroup ? (response) => this.#startAtZero(response) : undefined;
      case 'ListOffsets':
        return this.#onListOffsets(request);
      case 'Fetch':
        return this.#onFetch(request);
      case 'Produce':
        return this.#onProduce(request);
      case 'OffsetCommit':
      case 'TxnOffsetCommit':
        return this.#onCommit(request, api === 'TxnOffsetCommit');
      case 'EndTxn':
        return this.#onEndTxn(request);
      default:
        return undefined;
    }
  }

  #onApiVersions({ clientSoftwareName: name, clientSoftwareVersion: version }: Body): Follower {
    if (name) this.#conversation.traits.clientNames.add(`software ${name} ${version}`);
    return undefined;
  }

  #onMetadata({ topics }: RequestOf<typeof Metadata>): Follower {
    for (const { name } of topics ?? []) if (name) this.#onTopic(name);
    return (response: ResponseOf<typeof Metadata>) => {
      for (const { name, topicId } of response.topics) if (name) this.#conversation.topicNames.set(topicId, name);
    };
  }

  #onTopic(name: string): void {
    this.#conversation.traits.requestedTopics.add(name);
    this.#parts.cluster.createOnDemand(name);
  }

  #onJoin(request: Body, isClassic: boolean): Follower {
    const { traits } = this.#conversation;
    const groupId = request.groupId as string;
    const groupInstanceId = (request.groupInstanceId ?? request.instanceId ?? null) as string | null;
    const onMember = (memberId: unknown): void => {
      const type = isClassic ? 'Classic' : 'Consumer';
      if (memberId) this.#instance.onMember({ groupId, type, memberId: memberId as string, groupInstanceId });
    };
    traits.groups.add(groupId);
    for (const { name } of (request.protocols ?? []) as { name: string }[]) traits.clientNames.add(`assignor ${name}`);
    for (const name of (request.subscribedTopicNames ?? []) as string[]) this.#onTopic(name);
    onMember(request.memberId);
    if (isClassic || request.memberEpoch === 0) this.#instance.onJoin();
    return (response: Body) => {
      onMember(response.memberId);
      if (isClassic) return;
      response.heartbeatIntervalMs = Math.min(response.heartbeatIntervalMs as number, HEARTBEAT_MS_MAX);
      if (response.assignment !== null || response.errorCode !== ErrorCode.NONE) this.#instance.onRebalance();
    };
  }

  #startAtZero({ topics, groups }: ResponseOf<typeof OffsetFetch>): void {
    for (const entry of [...topics, ...groups.flatMap((group) => group.topics)]) {
      if (topicOf(entry, this.#conversation) !== this.#topic) continue;
      for (const each of entry.partitions) {
        if (each.committedOffset < 0 && each.errorCode === ErrorCode.NONE) Object.assign(each, { committedOffset: 0 });
      }
    }
  }

  #onListOffsets({ topics }: RequestOf<typeof ListOffsets>): Follower {
    const partitions = topics.find(({ name }) => name === this.#topic)?.partitions ?? [];
    if (partitions.some(({ timestamp }) => timestamp === LATEST_TIMESTAMP))
      this.#conversation.traits.startsAtEnd = true;
    return undefined;
  }

  #onFetch(request: RequestOf<typeof Fetch>): Follower {
    Object.assign(request, { minBytes: 1, maxWaitMs: Math.min(request.maxWaitMs, FETCH_WAIT_MS_MAX) });
    const offsets = new Map<number, number>();
    for (const entry of request.topics) {
      const topic = topicOf(entry, this.#conversation);
      this.#conversation.traits.fetchedTopics.add(topic);
      if (topic === this.#topic) for (const each of entry.partitions) offsets.set(each.partition, each.fetchOffset);
    }
    for (const [partition, offset] of offsets) this.#onPosition(partition, offset);
    return ({ responses }: ResponseOf<typeof Fetch>) => {
      const own = responses.find((entry) => topicOf(entry, this.#conversation) === this.#topic);
      for (const { partitionIndex, records } of this.#instance.isAlive ? (own?.partitions ?? []) : []) {
        this.#onRecords(partitionIndex, offsets.get(partitionIndex) ?? 0, records);
      }
    };
  }

  #onPosition(partition: number, offset: number): void {
    const instance = this.#instance;
    if (!this.#fetched.has(partition))
      this.#conversation.note(instance.name, { type: 'seek', topic: this.#topic!, partition, offset });
    this.#fetched.add(partition);
    instance.positions.set(partition, offset);
    this.#conversation.ready(instance);
  }

  #onRecords(partition: number, from: number, bytes: unknown): void {
    const conversation = this.#conversation;
    const found = batchesOf(bytes)
      .flatMap((batch) => [...recordsOf(batch)])
      .filter(({ offset }) => offset >= from)
      .flatMap((record) => conversation.messages.in(recordText(record)).map((message) => ({ message, record })));
    if (found.length === 0) return;
    const records = found.map(({ message, record: { offset } }) => {
      conversation.place(message, partition, offset);
      return { topic: this.#topic!, partition, offset, key: message.key, value: message.id };
    });
    const messages = [...new Set(found.map(({ message }) => message))];
    conversation.note(this.#instance.name, { type: 'poll', records });
    this.#parts.faults.delivered.push(...messages);
    conversation.deliver(this.#instance, messages);
  }

  #onProduce(request: ProduceRequest): Follower {
    const { faults } = this.#parts;
    const produced = producedIn(request, this.#conversation).filter(({ messages }) => messages.length > 0);
    const batch = produced[0]?.batches[0];
    if (batch !== undefined) {
      const { hasProducerId: isIdempotent, isTransactional } = batch;
      this.#conversation.traits.producer = { acks: request.acks, isIdempotent, isTransactional };
    }
    if (faults.losesWrite) {
      faults.losesWrite = false;
      const responses = request.topicData.map(({ name, topicId, partitionData }) => ({
        name,
        topicId,
        partitionResponses: partitionData.map(({ index }) => ({ index, errorCode: ErrorCode.NONE, baseOffset: 0 })),
      }));
      Object.assign(request, { topicData: [] });
      return (response: Body) => Object.assign(response, { responses });
    }
    for (const { topic, messages } of produced) for (const { forwardedTo } of messages) forwardedTo.add(topic);
    return undefined;
  }

  #onCommit(request: CommitRequest, isTransactional: boolean): Follower {
    const offsets = offsetsIn(request, this.#conversation, this.#topic);
    if (offsets.length > 0) this.#conversation.traits.groups.add(request.groupId);
    return ({ topics }: ResponseOf<typeof OffsetCommit>) => {
      const results = topics.find((entry) => topicOf(entry, this.#conversation) === this.#topic)?.partitions ?? [];
      const accepted = offsets.filter(({ partition }) =>
        results.some((each) => each.partitionIndex === partition && each.errorCode === ErrorCode.NONE),
      );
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
    for (const { group, partition, offset } of offsets) {
      const isNew = offset !== conversation.committed(partition);
      conversation.commit(group, partition, offset);
      if (isNew)
        conversation.note(this.#instance.name, { type: 'commit', group, topic: this.#topic!, partition, offset });
    }
  }
}
