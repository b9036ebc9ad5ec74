/** The timers that span a coordinator's load, both protocols or the topic metadata. README.md lists them all. */
import { expect, test } from 'vitest';
import { sleep } from '../ports/clock.ts';
import { SimWorld } from '../ports/sim/world.ts';
import { ErrorCode } from '../protocol/errors.ts';
import type { JoinEvent } from './classic-join.ts';
import type { ConsumerHeartbeat, HeartbeatResult } from './consumer-heartbeat.ts';
import { GroupCoordinator } from './group-coordinator.ts';
import { NO_STATE_KEEPER } from './share-state-keeper.ts';
import { COORDINATOR_CONFIG, GROUP_CONFIG, MemoryLog } from './test/helpers.ts';
import type { TopicsView } from './topic-partitions.ts';

const { NONE, REBALANCE_IN_PROGRESS } = ErrorCode;
const idOf = (topic: string): string => Buffer.alloc(16, topic).toString('base64url');
const owning = (...partitions: number[]) => ({ owned: new Map([[idOf('t'), new Set(partitions)]]) });

/** The group `g` on a simulated clock. Members subscribe to `t`, and have a rebalance timeout of 5 s. */
class Fixture {
  readonly world = new SimWorld({ seed: 1 });
  readonly names = ['t'];
  assignmentIntervalMs = 0;
  groups: GroupCoordinator;
  private readonly ports = this.world.process('broker').ports;
  private readonly log = new MemoryLog(this.world);
  private readonly epochs = new Map<string, number>();

  constructor() {
    this.groups = this.start(100);
  }

  private start(sizeMax: number): GroupCoordinator {
    const topics: TopicsView = {
      byName: (name) => (this.names.includes(name) ? { topicId: idOf(name), partitionCount: 6 } : undefined),
      nameOf: (id) => this.names.find((name) => idOf(name) === id),
      names: () => this.names,
    };
    const groups = new GroupCoordinator({
      ...this.ports,
      config: { ...COORDINATOR_CONFIG, sizeMax },
      topics,
      configOf: () => ({ ...GROUP_CONFIG, consumerAssignmentIntervalMs: this.assignmentIntervalMs }),
      shareStates: NO_STATE_KEEPER,
    });
    groups.elected(0, 0, () => this.log);
    return groups;
  }

  failOver(sizeMax = 100): void {
    this.groups.close();
    this.groups = this.start(sizeMax);
  }

  reload(): void {
    this.groups.resigned(0);
    this.groups.elected(0, 1, () => this.log);
  }

  pause = (ms: number) => sleep(this.ports.clock, ms);
  members = () => this.groups.describeConsumerGroup('g').members.map(({ memberId }) => memberId);

  async join(memberId = '', more: Partial<JoinEvent> = {}) {
    const joined = await this.groups.joinGroup('g', {
      ...{ memberId, groupInstanceId: null, clientId: 'c', clientHost: '/h', protocolType: 'consumer' },
      ...{ sessionTimeoutMs: 20_000, rebalanceTimeoutMs: 5000, requireKnownMemberId: false },
      protocols: [{ name: 'range', metadata: Buffer.from([0, 0, 0, 0, 0, 1, 0, 1, 0x74, 0, 0, 0, 0]) }],
      supportsSkipAssignment: false,
      ...more,
    });
    return { memberId: joined.memberId, generationId: joined.generationId, groupInstanceId: null };
  }

  async sync(member: Awaited<ReturnType<Fixture['join']>>): Promise<number> {
    const request = { ...member, protocolType: null, protocolName: null, assignments: [] };
    return (await this.groups.syncGroup('g', request)).errorCode;
  }

  /** A heartbeat of the consumer protocol. A member's first one joins the group. */
  async heartbeat(memberId: string, more: Partial<ConsumerHeartbeat> = {}): Promise<HeartbeatResult> {
    const memberEpoch = this.epochs.get(memberId) ?? 0;
    const response = await this.groups.consumerGroupHeartbeat('g', {
      ...{ memberId, memberEpoch, instanceId: null, rackId: null, clientId: 'c', clientHost: '/h' },
      ...{ rebalanceTimeoutMs: 5000, subscribedTopicNames: ['t'], subscribedTopicRegex: null, serverAssignor: 'range' },
      ...{ owned: memberEpoch === 0 ? new Map() : null, requiresMemberId: true },
      ...more,
    });
    expect(response.errorCode).toBe(NONE);
    this.epochs.set(memberId, (response as HeartbeatResult).memberEpoch);
    return response as HeartbeatResult;
  }
}

function simulated(title: string, scenario: (f: Fixture) => Promise<void>): void {
  test(title, async () => {
    const f = new Fixture();
    await f.world.settle(scenario(f), { untilTimeMs: 1_000_000 });
  });
}

simulated('a loaded classic group above group.max.size rebalances', async (f) => {
  const [leader] = await Promise.all([f.join(), f.join()]);
  await f.sync(leader);
  f.failOver(2);
  expect(f.groups.heartbeat('g', leader)).toBe(NONE);
  f.failOver(1);
  expect(f.groups.heartbeat('g', leader)).toBe(REBALANCE_IN_PROGRESS);
});

simulated('a heartbeat with a shorter session timeout than before advances the expiry', async (f) => {
  const instance = { groupInstanceId: 'one', rebalanceTimeoutMs: 60_000 };
  await f.sync(await f.join('', instance));
  const restarted = await f.join('', { ...instance, sessionTimeoutMs: 1000 });
  f.groups.heartbeat('g', restarted);
  await f.pause(1001);
  expect(f.groups.describeGroup('g').state).toBe('Empty');
});

simulated('a pending member does not keep a consumer protocol member from using an empty group', async (f) => {
  await f.join('', { requireKnownMemberId: true });
  await f.heartbeat('a');
  expect(f.members()).toEqual(['a']);
});

simulated('the expiration check runs one interval after the load, and ignores pending members', async (f) => {
  await f.pause(9000);
  f.reload();
  await f.join('', { requireKnownMemberId: true });
  await f.pause(9999);
  expect(f.groups.describeGroup('g').state).toBe('Empty');
  await f.pause(2);
  expect(f.groups.describeGroup('g').state).toBe('Dead');
});

simulated('a second revocation in the same epoch has its own rebalance timeout', async (f) => {
  await f.heartbeat('a');
  await f.heartbeat('b');
  const kept = [...(await f.heartbeat('a', owning(0, 1, 2, 3, 4, 5))).assignment!.get(idOf('t'))!];
  await f.heartbeat('c');
  await f.pause(4000);
  await f.heartbeat('a', owning(...kept));
  await f.pause(4900);
  expect(f.members()).toEqual(['a', 'b', 'c']);
  await f.pause(200);
  expect(f.members()).toEqual(['b', 'c']);
});

simulated('a load restarts the rebalance timeout of a member that is revoking', async (f) => {
  for (const id of ['a', 'b', 'a']) await f.heartbeat(id);
  await f.pause(4000);
  f.failOver();
  await f.pause(4999);
  expect(f.members()).toEqual(['a', 'b']);
  await f.pause(2);
  expect(f.members()).toEqual(['b']);
});

simulated('after a load, a classic member of a consumer group has group.consumer.session.timeout.ms', async (f) => {
  await f.heartbeat('a');
  await f.sync(await f.join());
  f.failOver();
  await f.pause(44_999);
  expect(f.members()).toHaveLength(2);
  await f.pause(2);
  expect(f.members()).toEqual([]);
});

simulated('SyncGroup does not cancel the join timeout of a classic member of a consumer group', async (f) => {
  await f.heartbeat('a');
  const classic = await f.join();
  await f.heartbeat('a');
  await f.heartbeat('a', owning());
  expect([f.groups.heartbeat('g', classic), await f.sync(classic)]).toEqual([REBALANCE_IN_PROGRESS, NONE]);
  await f.pause(5001);
  expect(f.members()).toEqual(['a']);
});

simulated('a classic member of a consumer group must rejoin only once there is a new target', async (f) => {
  f.assignmentIntervalMs = 1000;
  await f.heartbeat('a');
  const classic = await f.join();
  expect([await f.sync(classic), f.groups.heartbeat('g', classic)]).toEqual([NONE, NONE]);
  await f.pause(1000);
  await f.heartbeat('a');
  expect(f.groups.heartbeat('g', classic)).toBe(REBALANCE_IN_PROGRESS);
});

simulated('the first assignment after an upgrade does not wait for the assignment interval', async (f) => {
  f.assignmentIntervalMs = 1000;
  await f.sync(await f.join());
  expect((await f.heartbeat('a')).assignment?.get(idOf('t'))?.size).toBe(3);
});

simulated('LeaveGroup removes a static consumer protocol member before its session expires', async (f) => {
  await f.heartbeat('a', { instanceId: 'one' });
  await f.heartbeat('a', { instanceId: 'one', memberEpoch: -2 });
  await f.groups.leaveGroup('g', [{ memberId: '', groupInstanceId: 'one' }]);
  expect(f.members()).toEqual([]);
});

simulated(
  'a pattern matches a new topic 10 s after the last refresh, and a newly allowed one after 10 min',
  async (f) => {
    let hidden = 'u';
    const pattern = { subscribedTopicNames: [], subscribedTopicRegex: '.', maySee: (name: string) => name !== hidden };
    const topicsAfter = async (ms: number) => {
      await f.pause(ms);
      return (await f.heartbeat('a', { ...pattern, ...(ms > 0 && owning()) })).assignment?.size;
    };
    expect(await topicsAfter(0)).toBe(1);
    f.names.push('u', 'v');
    f.groups.metadataChanged(true);
    expect([await topicsAfter(9900), await topicsAfter(200)]).toEqual([1, 2]);
    hidden = '';
    f.groups.metadataChanged(false);
    for (let i = 0; i < 19; i++) expect(await topicsAfter(30_000)).toBe(2);
    expect(await topicsAfter(30_000)).toBe(3);
  },
);
