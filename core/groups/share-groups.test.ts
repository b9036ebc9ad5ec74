import { expect, test } from 'vitest';
import { sleep } from '../ports/clock.ts';
import { SimWorld } from '../ports/sim/world.ts';
import { ErrorCode } from '../protocol/errors.ts';
import { GroupCoordinator } from './group-coordinator.ts';
import {
  NO_STATE_KEEPER,
  type SharePartitionName,
  type ShareStateKeeper,
  type StateResult,
} from './share-state-keeper.ts';
import { GROUP_CONFIG, MemoryLog } from './test/helpers.ts';
import type { TopicsView } from './topic-partitions.ts';

const TOPIC_ID = Buffer.alloc(16, 't').toString('base64url');
const TOPICS: TopicsView = {
  byName: (name) => (name === 't' ? { topicId: TOPIC_ID, partitionCount: 2 } : undefined),
  nameOf: (id) => (id === TOPIC_ID ? 't' : undefined),
  names: () => ['t'],
};
const TIMES = { sessionTimeoutMs: 1000, heartbeatIntervalMs: 500, assignmentIntervalMs: 0 };

/** A coordinator with an in-memory log, and a state store that returns scripted results after 5 ms. */
function open() {
  const world = new SimWorld({ seed: 1 });
  const { ports } = world.process('broker');
  const log = new MemoryLog(world);
  const stateStore = { errorCode: ErrorCode.NONE as number, calls: [] as string[], takesMs: 5 };
  const scriptedResults = async (call: string, partitions: readonly SharePartitionName[]): Promise<StateResult[]> => {
    stateStore.calls.push(`${call} ${partitions.map(({ partition }) => partition).join()}`);
    const { errorCode } = stateStore;
    await sleep(ports.clock, stateStore.takesMs);
    return partitions.map(({ topicId, partition }) => ({ topicId, partition, errorCode, errorMessage: null }));
  };
  const shareStates: ShareStateKeeper = {
    ...NO_STATE_KEEPER,
    initializeState: (_, partitions) => scriptedResults('initialize', partitions),
    deleteState: (_, partitions) => scriptedResults('delete', partitions),
  };
  const start = (): GroupCoordinator => {
    const groups = new GroupCoordinator({
      clock: ports.clock,
      random: ports.random,
      config: {
        initialRebalanceDelayMs: 0,
        sessionTimeoutMinMs: 1,
        sessionTimeoutMaxMs: 60_000,
        sizeMax: 9,
        offsetsPartitions: () => 1,
        offsetMetadataLengthMax: 16,
        offsetsRetentionMs: 60_000,
        offsetsRetentionCheckIntervalMs: 10_000,
        consumer: {
          ...TIMES,
          regexRefreshIntervalMs: 600_000,
          sizeMax: 9,
          migrationPolicy: 'disabled',
          assignors: ['uniform'],
        },
        share: { sizeMax: 9, initializeRetryMs: 30_000 },
      },
      topics: TOPICS,
      configOf: () => ({ ...GROUP_CONFIG, shareSessionTimeoutMs: 1000, shareHeartbeatIntervalMs: 500 }),
      shareStates,
    });
    groups.elected(0, 0, () => log);
    return groups;
  };
  return {
    log,
    stateStore,
    start,
    pause: (ms: number) => sleep(ports.clock, ms),
    nowMs: () => ports.clock.monotonic(),
    run: (scenario: () => Promise<void>) => world.settle(scenario(), { untilTimeMs: 1_000_000 }),
  };
}

const sendHeartbeat = async (
  groups: GroupCoordinator,
  memberId: string,
  memberEpoch: number,
  topics: string[] | null = null,
) => {
  const request = {
    memberId,
    memberEpoch,
    rackId: null,
    clientId: 'c',
    clientHost: '/h',
    subscribedTopicNames: topics,
  };
  const response = await groups.shares.heartbeat('g', request);
  return 'memberId' in response
    ? { ...response, assignment: [...(response.assignment?.get(TOPIC_ID) ?? [])] }
    : response;
};

test('a share heartbeat does not wait for state initialization, which is retried on failure', async () => {
  const { stateStore, start, pause, nowMs, run } = open();
  await run(async () => {
    const groups = start();
    stateStore.errorCode = ErrorCode.COORDINATOR_NOT_AVAILABLE;
    stateStore.takesMs = 50;
    const before = nowMs();
    expect(await sendHeartbeat(groups, 'm', 0, ['t'])).toMatchObject({ memberEpoch: 2, assignment: [] });
    expect(nowMs() - before).toBeLessThan(stateStore.takesMs);
    await pause(100);
    stateStore.errorCode = ErrorCode.NONE;
    expect(await sendHeartbeat(groups, 'm', 2)).toMatchObject({ memberEpoch: 2 });
    await pause(100);
    expect(stateStore.calls).toEqual(['initialize 0,1', 'initialize 0,1']);
    expect(await sendHeartbeat(groups, 'm', 2)).toMatchObject({ memberEpoch: 3, assignment: [0, 1] });
    groups.close();
  });
});

test('after a crash, an interrupted share state initialization is retried after group.share.initialize.retry.interval.ms', async () => {
  const { stateStore, start, pause, run } = open();
  await run(async () => {
    const first = start();
    stateStore.takesMs = 500;
    await sendHeartbeat(first, 'm', 0, ['t']);
    first.close();
    const second = start();
    for (let waitedMs = 0; waitedMs < 30_000; waitedMs += 500) {
      expect(await sendHeartbeat(second, 'm', 2)).toMatchObject({ memberEpoch: 2 });
      expect(stateStore.calls.length).toBe(1);
      await pause(500);
    }
    await sendHeartbeat(second, 'm', 2);
    expect(stateStore.calls.length).toBe(2);
    await pause(600);
    expect(await sendHeartbeat(second, 'm', 2)).toMatchObject({ memberEpoch: 3, assignment: [0, 1] });
    second.close();
  });
});

test('if the log append fails, a share group heartbeat returns the error and neither creates the group nor adds the member', async () => {
  const { log, stateStore, start, pause, run } = open();
  await run(async () => {
    const groups = start();
    log.errorCode = ErrorCode.NOT_COORDINATOR;
    expect(await sendHeartbeat(groups, 'm', 0, ['t'])).toMatchObject({ errorCode: ErrorCode.NOT_COORDINATOR });
    expect(groups.shares.describe('g').errorCode).toBe(ErrorCode.GROUP_ID_NOT_FOUND);
    expect(stateStore.calls).toEqual([]);
    log.errorCode = ErrorCode.NONE;
    await sendHeartbeat(groups, 'm', 0, ['t']);
    await pause(50);
    log.errorCode = ErrorCode.NOT_COORDINATOR;
    expect(await sendHeartbeat(groups, 'n', 0, ['t'])).toMatchObject({ errorCode: ErrorCode.NOT_COORDINATOR });
    log.errorCode = ErrorCode.NONE;
    expect(groups.shares.describe('g').members.map((each) => each.memberId)).toEqual(['m']);
    groups.close();
  });
});

test('a share group member expires after its session timeout, even across a coordinator change', async () => {
  const { start, pause, run } = open();
  await run(async () => {
    const first = start();
    await sendHeartbeat(first, 'm', 0, ['t']);
    await sendHeartbeat(first, 'n', 0, ['t']);
    await pause(900);
    await sendHeartbeat(first, 'm', 2);
    await pause(200);
    expect(first.shares.describe('g').members.map((each) => each.memberId)).toEqual(['m']);
    first.close();
    const second = start();
    await pause(900);
    expect(second.shares.describe('g').groupState).toBe('Stable');
    await pause(200);
    expect(second.shares.describe('g').groupState).toBe('Empty');
    second.close();
  });
});

test('DeleteGroups removes a share group only after its partition state is deleted, and returns NON_EMPTY_GROUP if a member joins meanwhile', async () => {
  const { log, stateStore, start, pause, run } = open();
  await run(async () => {
    const groups = start();
    await sendHeartbeat(groups, 'm', 0, ['t']);
    await pause(50);
    expect(await groups.deleteGroup('g')).toBe(ErrorCode.NON_EMPTY_GROUP);
    await sendHeartbeat(groups, 'm', -1);
    stateStore.errorCode = ErrorCode.COORDINATOR_NOT_AVAILABLE;
    expect(await groups.deleteGroup('g')).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    expect(groups.shares.describe('g').errorCode).toBe(ErrorCode.NONE);
    stateStore.errorCode = ErrorCode.NONE;
    stateStore.takesMs = 50;
    const deleting = groups.deleteGroup('g');
    await pause(20);
    expect((await sendHeartbeat(groups, 'm', 0, ['t'])).errorCode).toBe(ErrorCode.NONE);
    expect(await deleting).toBe(ErrorCode.NON_EMPTY_GROUP);
    await pause(100);
    await sendHeartbeat(groups, 'm', -1);
    expect(await groups.deleteGroup('g')).toBe(ErrorCode.NONE);
    expect(stateStore.calls.filter((each) => each === 'delete 0,1').length).toBe(3);
    expect(await groups.deleteGroup('g')).toBe(ErrorCode.GROUP_ID_NOT_FOUND);
    groups.close();
    // The tombstones prevent the group from being loaded again.
    expect(start().listGroups().groups).toEqual([]);
    expect(log.records.at(-1)!.value).toBeNull();
  });
});
