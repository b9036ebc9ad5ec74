import { expect, test } from 'vitest';
import { SimWorld } from '../ports/sim/world.ts';
import { ErrorCode } from '../protocol/errors.ts';
import { GroupCoordinator } from './group-coordinator.ts';
import { NO_STATE_KEEPER } from './share-state-keeper.ts';
import { COORDINATOR_CONFIG, GROUP_CONFIG, MemoryLog } from './test/helpers.ts';
import { NO_TOPICS } from './topic-partitions.ts';

/** Deletions and expiry against offsets that are in the log but not visible. The results are those of Kafka 4.3. */
const NO_MEMBER = { memberId: '', groupInstanceId: null, generationId: -1 };
const PRODUCER = { producerId: 7, producerEpoch: 0 };
const at = (offset: number) => [{ topic: 't', partition: 0, offset, leaderEpoch: 0, metadata: '' }];

function open() {
  const world = new SimWorld({ seed: 1 });
  const { clock, random } = world.process('broker').ports;
  const log = new MemoryLog(world);
  const start = (): GroupCoordinator => {
    const parts = { topics: NO_TOPICS, configOf: () => GROUP_CONFIG, shareStates: NO_STATE_KEEPER };
    const groups = new GroupCoordinator({ clock, random, config: COORDINATOR_CONFIG, ...parts });
    groups.elected(0, 0, () => log);
    return groups;
  };
  const commitTransaction = (groups: GroupCoordinator): void => {
    log.markers.push({ after: log.records.length, producerId: PRODUCER.producerId });
    groups.endTransaction(0, PRODUCER.producerId, true);
  };
  return { world, log, start, commitTransaction, groups: start() };
}

const commit = (groups: GroupCoordinator, offset: number): Promise<unknown> =>
  groups.offsets.commit('g', NO_MEMBER, at(offset), { apiVersion: 8, retentionMs: null });
const offsetOf = (groups: GroupCoordinator): number | undefined =>
  groups.offsets.fetch('g').offsets.get('t', 0)?.offset;

const DELETIONS: [name: string, remove: (groups: GroupCoordinator) => Promise<unknown>, groupsLeft: number][] = [
  ['DeleteGroups', (groups) => groups.deleteGroup('g'), 0],
  ['OffsetDelete', (groups) => groups.offsets.delete('g', at(0)), 1],
  ['a topic deletion', (groups) => groups.topicDeleted('t', 'id'), 1],
];

test.each(DELETIONS)('%s also deletes the offset of an open transaction', async (_, remove, groupsLeft) => {
  for (const restartsFirst of [false, true]) {
    const { world, start, commitTransaction, groups: first } = open();
    await world.settle(first.offsets.commitTransactional('g', NO_MEMBER, at(10), PRODUCER));
    const groups = restartsFirst ? start() : first;
    await world.settle(remove(groups));
    for (const each of [groups, start()]) expect(each.offsets.fetch('g').offsets.isUnstable('t', 0)).toBe(false);
    commitTransaction(groups);
    for (const each of [groups, start()]) {
      expect([offsetOf(each), each.listGroups().groups.length]).toEqual([undefined, groupsLeft]);
    }
  }
});

test.each(DELETIONS)('%s also deletes an offset that is still being replicated', async (_, remove, groupsLeft) => {
  const { world, start, groups } = open();
  await world.settle(Promise.all([commit(groups, 1), remove(groups)]));
  for (const each of [groups, start()]) {
    expect([offsetOf(each), each.listGroups().groups.length]).toEqual([undefined, groupsLeft]);
  }
});

test.each(DELETIONS)('%s keeps a transactional offset that follows it in the log', async (_, remove) => {
  const { world, start, commitTransaction, groups } = open();
  await world.settle(commit(groups, 1));
  await world.settle(
    Promise.all([remove(groups), groups.offsets.commitTransactional('g', NO_MEMBER, at(10), PRODUCER)]),
  );
  commitTransaction(groups);
  expect([groups, start()].map(offsetOf)).toEqual([10, 10]);
});

test('an offset does not expire while a newer commit is being replicated', async () => {
  const { world, log, start, groups } = open();
  await world.settle(commit(groups, 1));
  await world.run({ untilTimeMs: COORDINATOR_CONFIG.offsetsRetentionMs - 1 });
  log.isHeld = true;
  const renewed = commit(groups, 2);
  await world.run({
    untilTimeMs: COORDINATOR_CONFIG.offsetsRetentionMs + 2 * COORDINATOR_CONFIG.offsetsRetentionCheckIntervalMs,
  });
  log.commit();
  await world.settle(renewed);
  expect([groups, start()].map(offsetOf)).toEqual([2, 2]);
  expect(groups.describeGroup('g').errorCode).toBe(ErrorCode.NONE);
});
