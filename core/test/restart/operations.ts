// Random operations on groups, offsets, transactions and topics. Many are rejected, which is part of the test.
import type { Random } from '../../ports/random.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { OffsetCommit } from '../../protocol/messages/08-offset-commit.ts';
import { CreateTopics } from '../../protocol/messages/19-create-topics.ts';
import { DeleteTopics } from '../../protocol/messages/20-delete-topics.ts';
import { InitProducerId } from '../../protocol/messages/22-init-producer-id.ts';
import { AddOffsetsToTxn } from '../../protocol/messages/25-add-offsets-to-txn.ts';
import { EndTxn } from '../../protocol/messages/26-end-txn.ts';
import { TxnOffsetCommit } from '../../protocol/messages/28-txn-offset-commit.ts';
import { DeleteGroups } from '../../protocol/messages/42-delete-groups.ts';
import { OffsetDelete } from '../../protocol/messages/47-offset-delete.ts';
import { type Coordinators, GROUPS, PARTITIONS, TOPICS, TRANSACTIONAL_IDS } from './coordinators.ts';
import { ClassicMember, HeartbeatMember, type Member } from './members.ts';

/** How often each operation is drawn. */
const WEIGHTS = {
  join: 6,
  leave: 4,
  commit: 4,
  commitInTransaction: 6,
  endTransaction: 3,
  initProducer: 1,
  deleteOffset: 3,
  deleteGroup: 3,
  recreateTopic: 1,
} as const;
export type OperationName = keyof typeof WEIGHTS;
export const OPERATION_NAMES = Object.keys(WEIGHTS) as OperationName[];
const DRAWN = OPERATION_NAMES.flatMap((name) => Array<OperationName>(WEIGHTS[name]).fill(name));

interface Producer {
  readonly transactionalId: string;
  /** Version 2 adds partitions implicitly, and bumps the epoch with every transaction (KIP-890). */
  readonly transactionVersion: 1 | 2;
  producerId: number;
  producerEpoch: number;
}

/** What an operation acted on, and its error code. */
type Outcome = readonly [subject: string, errorCode: number];

export class Operations {
  readonly history: string[] = [];
  readonly succeeded = new Set<OperationName>();
  private readonly coordinators: Coordinators;
  private readonly random: Random;
  private readonly members: Member[];
  private readonly producers: Producer[];
  private lastOffset = 0;

  constructor(coordinators: Coordinators, random: Random) {
    this.coordinators = coordinators;
    this.random = random;
    const all = GROUPS.flatMap((groupId) => [
      new ClassicMember(coordinators, groupId, null),
      new ClassicMember(coordinators, groupId, 'classic-static'),
      new HeartbeatMember(coordinators, groupId, 'consumer', 'dynamic'),
      new HeartbeatMember(coordinators, groupId, 'consumer', 'static', true),
      new HeartbeatMember(coordinators, groupId, 'share', 'share'),
    ]);
    // With all of them, a group would rarely be empty.
    this.members = Array.from({ length: 4 }, () => this.pick(all));
    this.producers = TRANSACTIONAL_IDS.map((transactionalId) => ({
      transactionalId,
      transactionVersion: this.pick([1, 2]),
      producerId: -1,
      producerEpoch: -1,
    }));
  }

  pick<const T>(choices: readonly T[]): T {
    return choices[this.random.integer(choices.length)]!;
  }

  async runOne(): Promise<void> {
    const name = this.pick(DRAWN);
    const [subject, errorCode] = await this[name]();
    this.history.push(`${name} ${subject}: ${errorCode}`);
    if (errorCode === ErrorCode.NONE) this.succeeded.add(name);
  }

  async createTopic(name: string): Promise<number> {
    const topics = [{ name, numPartitions: PARTITIONS.length, replicationFactor: 1, assignments: [], configs: [] }];
    return (await this.coordinators.send('group', CreateTopics, { topics, timeoutMs: 10_000 })).topics[0]!.errorCode;
  }

  private async join(): Promise<Outcome> {
    const member = this.pick(this.members);
    const topics = this.pick<string[]>([[TOPICS[0]!], [TOPICS[0]!], TOPICS]);
    const errorCode = await member.join(topics);
    return [`${member.groupId} ${member.memberId} ${topics}`, errorCode];
  }

  private async leave(): Promise<Outcome> {
    const member = this.pick(this.members);
    return [`${member.groupId} ${member.memberId}`, await member.leave()];
  }

  private nextOffset() {
    const [name, partitionIndex, committedOffset] = [this.pick(TOPICS), this.pick(PARTITIONS), ++this.lastOffset];
    const partition = {
      partitionIndex,
      committedOffset,
      committedLeaderEpoch: 0,
      committedMetadata: `m${committedOffset}`,
    };
    return { topics: [{ name, partitions: [partition] }], text: `${name}-${partitionIndex}=${committedOffset}` };
  }

  private async commit(): Promise<Outcome> {
    const outsider = { groupId: this.pick(GROUPS), memberId: '', instanceId: null, epoch: -1 };
    const { groupId, memberId, instanceId, epoch } = this.pick([outsider, this.pick(this.members)]);
    const { topics, text } = this.nextOffset();
    const body = { groupId, memberId, groupInstanceId: instanceId, generationIdOrMemberEpoch: epoch, topics };
    // Version 4 has a retention time, which needs another record version.
    const response = await this.coordinators.send(
      'group',
      OffsetCommit,
      { ...body, retentionTimeMs: 90_000 },
      instanceId === null ? this.pick([4, 9, 9]) : 9,
    );
    return [`${groupId} ${text}`, response.topics[0]!.partitions[0]!.errorCode];
  }

  private async initProducer(producer = this.pick(this.producers)): Promise<Outcome> {
    const { transactionalId } = producer;
    const body = { transactionalId, transactionTimeoutMs: this.pick([30_000, 900_000]) };
    const { errorCode, producerId, producerEpoch } = await this.coordinators.send('transaction', InitProducerId, body);
    Object.assign(producer, { producerId, producerEpoch });
    return [transactionalId, errorCode];
  }

  private async commitInTransaction(): Promise<Outcome> {
    const producer = this.pick(this.producers);
    if (producer.producerId < 0) await this.initProducer(producer);
    const body = { ...producer, groupId: this.pick(GROUPS) };
    const isImplicit = producer.transactionVersion === 2;
    if (!isImplicit) await this.coordinators.send('transaction', AddOffsetsToTxn, body);
    const { topics, text } = this.nextOffset();
    const response = await this.coordinators.send('group', TxnOffsetCommit, { ...body, topics }, isImplicit ? 5 : 3);
    const { errorCode } = response.topics[0]!.partitions[0]!;
    if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.GROUP_ID_NOT_FOUND) producer.producerId = -1;
    return [`${producer.transactionalId} ${body.groupId} ${text}`, errorCode];
  }

  private async endTransaction(): Promise<Outcome> {
    const producer = this.pick(this.producers);
    const committed = this.pick([true, true, false]);
    const version = producer.transactionVersion === 2 ? 5 : 3;
    const { errorCode, producerId, producerEpoch } = await this.coordinators.send(
      'transaction',
      EndTxn,
      { ...producer, committed },
      version,
    );
    if (producerEpoch >= 0) Object.assign(producer, { producerId, producerEpoch });
    return [`${producer.transactionalId} ${committed ? 'commit' : 'abort'}`, errorCode];
  }

  private async deleteOffset(): Promise<Outcome> {
    const [groupId, name, partitionIndex] = [this.pick(GROUPS), this.pick(TOPICS), this.pick(PARTITIONS)];
    const topics = [{ name, partitions: [{ partitionIndex }] }];
    const response = await this.coordinators.send('group', OffsetDelete, { groupId, topics });
    return [`${groupId} ${name}-${partitionIndex}`, response.topics[0]?.partitions[0]?.errorCode ?? response.errorCode];
  }

  private async deleteGroup(): Promise<Outcome> {
    const groupId = this.pick(GROUPS);
    const { results } = await this.coordinators.send('group', DeleteGroups, { groupsNames: [groupId] });
    return [groupId, results[0]!.errorCode];
  }

  private async recreateTopic(): Promise<Outcome> {
    const name = this.pick(TOPICS);
    await this.coordinators.send('group', DeleteTopics, { topicNames: [name], timeoutMs: 10_000 }, 5);
    return [name, await this.createTopic(name)];
  }
}
