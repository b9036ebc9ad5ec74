// Everything that clients can learn about groups, offsets and transactions, in a form that a restart must not change.
import { ErrorCode } from '../../protocol/errors.ts';
import { OffsetFetch } from '../../protocol/messages/09-offset-fetch.ts';
import { DescribeGroups } from '../../protocol/messages/15-describe-groups.ts';
import { ListGroups } from '../../protocol/messages/16-list-groups.ts';
import { DescribeTransactions } from '../../protocol/messages/65-describe-transactions.ts';
import { ListTransactions } from '../../protocol/messages/66-list-transactions.ts';
import { ConsumerGroupDescribe } from '../../protocol/messages/69-consumer-group-describe.ts';
import { ShareGroupDescribe } from '../../protocol/messages/77-share-group-describe.ts';
import { type Coordinators, GROUPS, PARTITIONS, TOPICS, TRANSACTIONAL_IDS } from './coordinators.ts';

export interface VisibleState {
  /** By group id. Null if the group does not exist. */
  readonly groups: Record<string, unknown>;
  /** By group id: the committed offsets, and the partitions that an open transaction holds. */
  readonly offsets: Record<string, { readonly committed: string[]; readonly unstable: string[] }>;
  readonly transactions: unknown;
  /** Groups that are not in the log in their current form, as in Kafka. */
  readonly transient: readonly string[];
}

/** Waits until both coordinators have loaded their logs. */
export async function visibleState(coordinators: Coordinators): Promise<VisibleState> {
  await coordinators.cluster.until(async () => {
    await coordinators.find();
    const { groups } = await coordinators.send('group', DescribeGroups, { groups: GROUPS }, 5);
    const { transactionStates } = await coordinators.send('transaction', DescribeTransactions, {
      transactionalIds: TRANSACTIONAL_IDS,
    });
    const loaded: readonly number[] = [ErrorCode.NONE, ErrorCode.TRANSACTIONAL_ID_NOT_FOUND];
    return [...groups, ...transactionStates].every(({ errorCode }) => loaded.includes(errorCode));
  });
  const listed = (await coordinators.send('group', ListGroups, {})).groups;
  const groups: VisibleState['groups'] = {};
  const offsets: VisibleState['offsets'] = {};
  const transient: string[] = [];
  for (const groupId of GROUPS) {
    const listings = listed.filter((each) => each.groupId === groupId);
    const { committed, unstable } = (offsets[groupId] = await offsetsOf(coordinators, groupId));
    groups[groupId] = listings.length === 0 ? null : { listings, ...(await descriptionsOf(coordinators, groupId)) };
    // A classic group is stored when a rebalance ends. One that never had members is stored only through its offsets.
    const isRebalancing = listings.some(({ groupState }) => groupState.endsWith('Rebalance'));
    const isUnused =
      listings.some(({ protocolType }) => protocolType === '') && committed.length + unstable.length === 0;
    if (isRebalancing || isUnused) transient.push(groupId);
  }
  const transactions = [
    (await coordinators.send('transaction', ListTransactions, { stateFilters: [], producerIdFilters: [] }))
      .transactionStates,
    (await coordinators.send('transaction', DescribeTransactions, { transactionalIds: TRANSACTIONAL_IDS }))
      .transactionStates,
  ].map(inAnyOrder);
  return { groups, offsets, transactions, transient };
}

async function offsetsOf(coordinators: Coordinators, groupId: string): Promise<VisibleState['offsets'][string]> {
  const fetch = async (topics: { name: string; partitionIndexes: number[] }[] | null, requireStable: boolean) => {
    const { groups } = await coordinators.send(
      'group',
      OffsetFetch,
      { groups: [{ groupId, topics }], requireStable },
      9,
    );
    return groups[0]!.topics.flatMap(({ name, partitions }) => partitions.map((each) => ({ name, ...each })));
  };
  const everyPartition = TOPICS.map((name) => ({ name, partitionIndexes: PARTITIONS }));
  return {
    committed: (await fetch(null, false))
      .map(
        (each) =>
          `${each.name}-${each.partitionIndex} ${each.committedOffset} ${each.committedLeaderEpoch} ${each.metadata}`,
      )
      .sort(),
    unstable: (await fetch(everyPartition, true))
      .filter(({ errorCode }) => errorCode === ErrorCode.UNSTABLE_OFFSET_COMMIT)
      .map(({ name, partitionIndex }) => `${name}-${partitionIndex}`),
  };
}

async function descriptionsOf(coordinators: Coordinators, groupId: string): Promise<Record<string, unknown>> {
  const byId = { groupIds: [groupId], includeAuthorizedOperations: false };
  return {
    classic: inAnyOrder((await coordinators.send('group', DescribeGroups, { groups: [groupId] })).groups),
    consumer: inAnyOrder((await coordinators.send('group', ConsumerGroupDescribe, byId)).groups),
    share: inAnyOrder((await coordinators.send('group', ShareGroupDescribe, byId)).groups),
  };
}

/** Sorts every array, because the protocol gives no order for members, topics or partitions. */
function inAnyOrder(value: unknown): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString('hex');
  if (Array.isArray(value)) {
    return value.map(inAnyOrder).sort((a, b) => JSON.stringify(a).localeCompare(JSON.stringify(b)));
  }
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, inAnyOrder(each)]));
}
