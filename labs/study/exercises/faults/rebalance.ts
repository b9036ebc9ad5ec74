/**
 * A rebalance in the middle of a batch. The instance stays a member, so its commit is accepted, unlike after `evict`.
 * The checker's `join` would start a second instance, which the tickets do not have.
 */

import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { addressText } from '@mqlab/core/ports/address.ts';
import { JoinGroup } from '@mqlab/core/protocol/messages/11-join-group.ts';
import type { KafkaBroker } from '../../../check/service/brokers/kafka/broker.ts';
import { CLOSED, errorsOf, failing, quietlySlow } from '../../../check/service/faults/conditions/calls.ts';
import { under } from '../../../check/service/faults/conditions/condition.ts';
import { stageOf } from '../../../check/service/faults/conditions/stage.ts';
import { type FaultPlugin, isWorkload, type Scene } from '../../../check/service/faults/plugin.ts';
import { FULL_SIZE, isWork, messageMsOf } from '../../../check/service/faults/profile.ts';
import { requestName, withTraffic } from '../../../check/service/faults/steps.ts';
import type { Member } from '../../../check/service/rig/instance.ts';
import { HANDLER_SILENCE_MS, REACTION_MS, SESSION_MS } from '../../../check/service/timing.ts';
import { attemptsOf } from './steps.ts';

/** A subscription of version 0, without topics or user data. */
const NO_TOPICS = Buffer.alloc(10);
const BACKLOG_MAX = 300;
const DELAY_MS = 100;

export const rebalance: FaultPlugin = {
  description: 'Another member joins the group and leaves again, while a call keeps failing or a backlog drains.',
  phase: 'no restart',
  points: ({ hasGroup, calls }) => (hasGroup ? [...calls.slice(0, 1), { point: 'backlog', phase: 'waiting' }] : []),
  size: ({ profile }, { point }) =>
    isWorkload(point) ? Math.min(BACKLOG_MAX, Math.ceil(REACTION_MS / messageMsOf(profile))) : FULL_SIZE,

  inject(moment) {
    const { call, message } = moment;
    const { action, label, cause } = errorsOf(call)[0] ?? CLOSED;
    const stage = stageOf(moment);
    stage.note(call, label, { type: 'kept-failing', request: requestName(moment), cause });
    stage.noteFailure(call);
    const errors = failing(attemptsOf(call, message), () => ({ action, label, cause }));
    moment.track(under({ ...stage, note: () => {} }, errors, () => disturb(moment)));
    return action;
  },

  async load(scene) {
    const { rig, feed, size, profile } = scene;
    await under(stageOf(scene), quietlySlow(isWork, DELAY_MS), async () => {
      scene.give(feed.create(size));
      await rig.until(() => rig.conversation.firstDeliveryAtMs !== null, profile.stuckMs);
      await withTraffic(scene, () => disturb(scene));
    });
  },
};

/** Returns when the instance has had time for its next heartbeat, and for a retry after that. */
async function disturb(scene: Scene): Promise<void> {
  const { rig } = scene;
  const { cluster } = rig.broker as KafkaBroker;
  const members = rig.running.flatMap((each) => [...cluster.sessionOf(each).members.values()]);
  rig.conversation.noteFault('Kafka', 'rebalance', { type: 'rebalanced' });
  for (const member of new Map(members.map((each) => [each.groupId, each])).values()) await visit(scene, member);
  await rig.wait(REACTION_MS);
}

async function visit({ rig }: Scene, member: Member): Promise<void> {
  const { cluster } = rig.broker as KafkaBroker;
  // A KIP-848 group revokes only the partitions that move.
  if (member.type !== 'Classic') return cluster.evict(member);
  const groupId = cluster.nameOf(member.groupId);
  const [{ assignor } = { assignor: '' }] = await cluster.admin.describeGroups([groupId]);
  // A JoinGroup request blocks its connection.
  const visitor = new Admin(cluster.ports, { 'bootstrap.servers': cluster.bootstrap.map(addressText).join() });
  let memberId = '';
  const protocols = [{ name: assignor, metadata: NO_TOPICS }];
  const request = {
    groupId,
    sessionTimeoutMs: SESSION_MS,
    rebalanceTimeoutMs: HANDLER_SILENCE_MS,
    protocolType: 'consumer',
    protocols,
  };
  const join = (): Promise<void> =>
    visitor.calls.atCoordinator('group', groupId, async (link) => {
      const response = await visitor.calls.at(link, JoinGroup, { ...request, memberId });
      memberId ||= response.memberId;
    });
  try {
    // The first request only gets a member id (KIP-394).
    await join();
    join().catch(() => {});
    const isListed = async (): Promise<boolean> =>
      (await cluster.admin.describeGroups([groupId]))[0]!.members.some((each) => each.memberId === memberId);
    for (const endMs = rig.now() + HANDLER_SILENCE_MS; rig.now() < endMs && !(await isListed());) await rig.tick();
    await cluster.evict({ ...member, memberId, groupInstanceId: null });
  } finally {
    await visitor.close();
  }
}
