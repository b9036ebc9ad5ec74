/** What Kafka's adapter needs of the rig. The classes of the same names in `../../rig/` document the members. */
import type { Translator } from '@mqlab/core/faults/proxy/translator.ts';
import type { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import type { EventData } from '../../judge/history.ts';
import type { Action } from '../../rig/action.ts';
import type { Placed } from '../../rig/ledger.ts';
import type { GroupUser, Offsets } from '../../rig/offsets.ts';
import type { OldRequests } from './old-requests.ts';

export interface Message extends Placed {
  readonly forwardedTo: Set<string>;
  outputAtMs: number | null;
}

export interface Instance extends GroupUser {
  readonly name: string;
  readonly transactionalIds: Set<string>;
  readonly heardAtMs: Map<string, number>;
  readonly positions: Map<string, number>;
  signAtMs: number;
  beforeHeartbeat: (() => Promise<void> | undefined) | undefined;
  onDeniedFetch: ((partition: string) => void) | undefined;
  onMember(member: { groupId: string; type: string; memberId: string; groupInstanceId: string | null }): void;
  onJoin(): void;
  onRebalance(): void;
}

export interface Cluster {
  readonly namespace: Translator | undefined;
  createOnDemand(topic: string): Promise<void> | undefined;
}

/** What the service's Kafka requests revealed about it. */
export interface KafkaTraits {
  readonly clientNames: Set<string>;
  readonly groups: Set<string>;
  readonly requestedTopics: Set<string>;
  readonly fetchedTopics: Set<string>;
  readonly producedTopics: Set<string>;
  /** The number of partitions of each topic that it created, or that `topics` declares with a number. */
  readonly createdTopics: Map<string, number>;
  readonly apis: Set<string>;
  /** The services that have joined a group, and those that have fetched. */
  readonly members: Set<string>;
  readonly consumers: Set<string>;
  /** Of its last Produce request. */
  producer: { readonly acks: number; readonly isIdempotent: boolean; readonly isTransactional: boolean } | null;
  /** It asked for the end of the topic in order to start there. */
  startsAtEnd: boolean;
  startsAtBeginning: boolean;
  /** It fetches an input topic with `isolation.level=read_uncommitted`. */
  readsUncommitted: boolean;
  /** The time after which the group drops a member that is still at work on one poll. */
  pollIntervalMs: number;
}

interface Call {
  readonly instance: Instance;
  readonly channel: string;
  readonly label: string;
  readonly points: ReadonlyMap<Message, string>;
  readonly protocol: string;
  readonly acks?: number;
  reject?(error: keyof typeof ErrorCode): void;
}

export interface Conversation<M extends Message = Message> {
  readonly messages: { in(text: string): M[] };
  readonly batch: ReadonlySet<M>;
  readonly offsets: Offsets<M>;
  readonly traits: KafkaTraits;
  readonly oldRequests: OldRequests;
  readonly topicNames: Map<string, string>;
  readonly groupStart: ReadonlyMap<string, readonly number[]> | null;
  now(): number;
  decode(bytes: Buffer): string;
  note<T extends EventData>(process: string, data: T): T;
  touch(messages?: readonly M[]): void;
  ready(instance: Instance): void;
  deliver(instance: Instance, messages: readonly M[]): void;
  onProduce(instance: Instance, topic: string, message: M): void;
  place(message: M, partition: number, offset: number, topic: string): void;
  commit(group: string, partition: number, offset: number, topic: string): boolean;
  pointsOf(channel: string, messages: readonly M[], service: string): Map<M, string>;
  call(call: Call): Action;
  readonly hasShortFetches: boolean;
  readonly rebalanceDelays: ReadonlySet<() => Promise<void>>;
  outageOf(channel: string, instance: Instance): { readonly mode: 'down' | 'unavailable' } | undefined;
  noteFailure(channel: string, instance: Instance): void;
}
