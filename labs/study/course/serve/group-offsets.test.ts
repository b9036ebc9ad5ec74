import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import { OffsetCommit } from '@mqlab/core/protocol/messages/08-offset-commit.ts';
import { OffsetFetch } from '@mqlab/core/protocol/messages/09-offset-fetch.ts';
import { FindCoordinator } from '@mqlab/core/protocol/messages/10-find-coordinator.ts';
import { JoinGroup } from '@mqlab/core/protocol/messages/11-join-group.ts';
import { SyncGroup } from '@mqlab/core/protocol/messages/14-sync-group.ts';
import { DeleteGroups } from '@mqlab/core/protocol/messages/42-delete-groups.ts';
import { expect, test } from 'vitest';
import type { ServeOptions } from './server.ts';
import { serve, solution, until } from './test/fixture.ts';

const { NONE, ILLEGAL_GENERATION, UNKNOWN_MEMBER_ID } = ErrorCode;
const groupId = 'billing';
const OUTSIDER = { memberId: '', generationId: -1 };

async function serveGroup(options: ServeOptions) {
  const served = await serve(options);
  const { client } = served;
  const fetchAll = () => client.send(OffsetFetch, { groupId, topics: null }, { versionMax: 7 });
  await client.send(FindCoordinator, { coordinatorKeys: [groupId] });
  await until(async () => expect((await fetchAll()).errorCode).toBe(NONE));
  return {
    ...served,
    committed: async () => (await fetchAll()).topics[0]?.partitions[0]?.committedOffset,
    async rebalance(member = OUTSIDER) {
      const protocols = [{ name: 'range', metadata: Buffer.alloc(0) }];
      const timeouts = { sessionTimeoutMs: 600_000, rebalanceTimeoutMs: 600_000 };
      const request = { ...member, ...timeouts, groupId, protocolType: 'test', protocols };
      const { memberId, generationId } = await client.send(JoinGroup, request, { versionMax: 3 });
      await client.send(SyncGroup, { groupId, memberId, generationId, assignments: [] }, { versionMax: 3 });
      return { memberId, generationId };
    },
    async commit({ memberId, generationId }: typeof OUTSIDER, committedOffset: number) {
      const topics = [{ name: 't', partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }] }];
      const request = { groupId, memberId, generationIdOrMemberEpoch: generationId, topics };
      return (await client.send(OffsetCommit, request, { versionMax: 9 })).topics[0]!.partitions[0]!.errorCode;
    },
  };
}

test.each([1, 7])('at stage %i, offsets and fencing survive a restart of the server', async (stage) => {
  const options = solution(stage);
  const before = await serveGroup(options);
  expect(await before.commit(OUTSIDER, 1)).toBe(NONE);
  const old = await before.rebalance();
  const current = await before.rebalance(old);
  expect(await before.commit(OUTSIDER, 2)).toBe(UNKNOWN_MEMBER_ID);
  expect(await before.commit(current, 9)).toBe(NONE);
  expect(await before.commit(old, 3)).toBe(ILLEGAL_GENERATION);
  await before.server.close();
  const after = await serveGroup(options);
  expect(await after.commit(old, 3)).toBe(ILLEGAL_GENERATION);
  expect(await after.committed()).toBe(9);
  expect(await after.commit(current, 10)).toBe(NONE);
  expect(await after.committed()).toBe(10);
});

test('a deleted group has no offsets after a restart, and can commit again', async () => {
  const options = solution(7);
  const before = await serveGroup(options);
  await before.commit(OUTSIDER, 5);
  await before.client.send(DeleteGroups, { groupsNames: [groupId] });
  await before.server.close();
  const { client, commit, committed } = await serveGroup(options);
  const request = { groupId, topics: [{ name: 't', partitionIndexes: [0] }] };
  const { topics } = await client.send(OffsetFetch, request, { versionMax: 7 });
  expect(topics[0]!.partitions).toMatchObject([{ errorCode: NONE, committedOffset: -1 }]);
  await commit(OUTSIDER, 2);
  expect(await committed()).toBe(2);
});

test('mqlab does not hide that a program neither fences nor persists offsets', async () => {
  const groups = `{
    generation: 0,
    join() { return { generation: ++this.generation }; },
    commit({ offset }) { this.offset = offset; },
    committed() { return { offset: this.offset ?? -1 }; },
  }`;
  const { rebalance, commit, committed, kill } = await serveGroup(solution(7, ['new Groups()', groups]));
  const old = await rebalance();
  await commit(await rebalance(old), 9);
  expect(await commit(old, 3)).toBe(NONE);
  expect(await committed()).toBe(3);
  await kill();
  expect(await committed()).toBe(-1);
});

test('if the program crashes in a join, the next commit repeats the join and is fenced', async () => {
  const crash = [
    '  join(request) {',
    '  join(request) { if (this.joined) process.exit(1); this.joined = true;',
  ] as const;
  const { rebalance, commit, output } = await serveGroup(solution(7, crash));
  const old = await rebalance();
  const current = await rebalance(old);
  await until(() => expect(output()).toContain('Restarted'));
  expect([await commit(old, 3), await commit(current, 9)]).toEqual([ILLEGAL_GENERATION, NONE]);
});
