// Group members of the three protocols. Each remembers only what a client would, so it may be stale or fenced.
import { ErrorCode } from '../../protocol/errors.ts';
import { JoinGroup } from '../../protocol/messages/11-join-group.ts';
import { LeaveGroup } from '../../protocol/messages/13-leave-group.ts';
import { SyncGroup } from '../../protocol/messages/14-sync-group.ts';
import { ConsumerGroupHeartbeat } from '../../protocol/messages/68-consumer-group-heartbeat.ts';
import { ShareGroupHeartbeat } from '../../protocol/messages/76-share-group-heartbeat.ts';
import type { ResponseOf } from '../../protocol/schema.ts';
import { Writer } from '../../protocol/writer.ts';
import type { Coordinators } from './coordinators.ts';

export const SESSION_TIMEOUT_MS = 55_000;
export const CLASSIC_REBALANCE_TIMEOUT_MS = 200;

export interface Member {
  readonly groupId: string;
  readonly instanceId: string | null;
  readonly memberId: string;
  /** The generation or member epoch. */
  readonly epoch: number;
  /** Joins, or rejoins with this subscription. Resolves with the error code. */
  join(topics: string[]): Promise<number>;
  leave(): Promise<number>;
}

export class ClassicMember implements Member {
  readonly groupId: string;
  readonly instanceId: string | null;
  memberId = '';
  epoch = -1;
  private readonly coordinators: Coordinators;

  constructor(coordinators: Coordinators, groupId: string, instanceId: string | null) {
    this.coordinators = coordinators;
    this.groupId = groupId;
    this.instanceId = instanceId;
  }

  async join(topics: string[]): Promise<number> {
    const { coordinators, groupId, instanceId: groupInstanceId } = this;
    const joined = await coordinators.send('group', JoinGroup, {
      groupId,
      groupInstanceId,
      memberId: this.memberId,
      sessionTimeoutMs: SESSION_TIMEOUT_MS,
      rebalanceTimeoutMs: CLASSIC_REBALANCE_TIMEOUT_MS,
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: subscriptionOf(topics) }],
    });
    const { errorCode, memberId, generationId } = joined;
    this.memberId = errorCode === ErrorCode.NONE || errorCode === ErrorCode.MEMBER_ID_REQUIRED ? memberId : '';
    if (errorCode === ErrorCode.MEMBER_ID_REQUIRED) return this.join(topics);
    if (errorCode !== ErrorCode.NONE) return errorCode;
    this.epoch = generationId;
    const assignments = joined.members.map((each, at) => ({
      memberId: each.memberId,
      assignment: assignmentOf(topics[0]!, at),
    }));
    const synced = await coordinators.send('group', SyncGroup, {
      groupId,
      groupInstanceId,
      memberId,
      generationId,
      assignments,
    });
    return synced.errorCode;
  }

  /** A static member stops without a request, and returns with a new member id. */
  async leave(): Promise<number> {
    const { groupId, memberId } = this;
    this.memberId = '';
    if (this.instanceId !== null) return ErrorCode.NONE;
    return (await this.coordinators.send('group', LeaveGroup, { groupId, members: [{ memberId }] })).errorCode;
  }
}

type Assignment = NonNullable<ResponseOf<typeof ConsumerGroupHeartbeat>['assignment']>;

/** A member of a consumer group (KIP-848) or a share group. */
export class HeartbeatMember implements Member {
  readonly groupId: string;
  readonly instanceId: string | null;
  epoch = 0;
  private incarnation = 0;
  private owned: Assignment['topicPartitions'] = [];
  private readonly name: string;
  private readonly kind: 'consumer' | 'share';
  private readonly coordinators: Coordinators;

  constructor(coordinators: Coordinators, groupId: string, kind: 'consumer' | 'share', name: string, isStatic = false) {
    this.coordinators = coordinators;
    this.groupId = groupId;
    this.kind = kind;
    this.name = name;
    this.instanceId = isStatic ? name : null;
  }

  get memberId(): string {
    return `${this.name}-${this.incarnation}`;
  }

  async join(topics: string[]): Promise<number> {
    const { errorCode, memberEpoch, assignment } = await this.heartbeat(this.epoch, topics);
    this.epoch = errorCode === ErrorCode.NONE ? Math.max(memberEpoch, 0) : 0;
    this.owned = assignment?.topicPartitions ?? this.owned;
    return errorCode;
  }

  async leave(): Promise<number> {
    const { errorCode } = await this.heartbeat(this.instanceId === null ? -1 : -2, null);
    this.epoch = 0;
    this.incarnation++;
    return errorCode;
  }

  private heartbeat(memberEpoch: number, topics: string[] | null): Promise<ResponseOf<typeof ConsumerGroupHeartbeat>> {
    const { coordinators, groupId, memberId, instanceId } = this;
    const identity = { groupId, memberId, memberEpoch };
    if (this.kind === 'share')
      return coordinators.send('group', ShareGroupHeartbeat, { ...identity, subscribedTopicNames: topics });
    // A static member subscribes by regular expression.
    const subscription =
      instanceId === null ? { subscribedTopicNames: topics } : { subscribedTopicRegex: topics?.join('|') ?? null };
    return coordinators.send('group', ConsumerGroupHeartbeat, {
      ...identity,
      ...subscription,
      instanceId,
      rebalanceTimeoutMs: 2 * SESSION_TIMEOUT_MS,
      topicPartitions: memberEpoch === 0 ? [] : this.owned,
    });
  }
}

/** Version 0 of the embedded consumer protocol, without user data. */
function embedded(write: (writer: Writer) => void): Buffer {
  const writer = new Writer(64);
  writer.int16(0);
  write(writer);
  writer.int32(-1);
  return writer.toBuffer();
}

function subscriptionOf(topics: readonly string[]): Buffer {
  return embedded((writer) => {
    writer.int32(topics.length);
    for (const topic of topics) writer.nullableString(topic);
  });
}

function assignmentOf(topic: string, partition: number): Buffer {
  return embedded((writer) => {
    writer.int32(1);
    writer.nullableString(topic);
    writer.int32(1);
    writer.int32(partition);
  });
}
