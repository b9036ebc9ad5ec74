/** Evicts group members by leaving the group on their behalf, so that it works on any cluster. */
import type { Admin } from '../../client/admin/admin.ts';
import type { GroupDescription, GroupMemberDescription } from '../../client/admin/groups.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { LeaveGroup } from '../../protocol/messages/13-leave-group.ts';
import { ConsumerGroupHeartbeat } from '../../protocol/messages/68-consumer-group-heartbeat.ts';
import { ShareGroupHeartbeat } from '../../protocol/messages/76-share-group-heartbeat.ts';
import { ControlError } from './fault-host.ts';

const LEAVE_EPOCH = -1;
/** The first version of LeaveGroup that can remove static members (Kafka 2.4). */
const BATCHED_LEAVE = { versionMin: 3 };

export async function groupOf(admin: Admin, groupId: string): Promise<GroupDescription> {
  const [group] = await admin.describeGroups([groupId]);
  if (group!.state === 'Dead') throw new ControlError(404, `Unknown group "${groupId}"`, 'group');
  return group!;
}

/** `member` is a member ID, a `group.instance.id` or a client ID. Returns the IDs of the evicted members. */
export async function evict(admin: Admin, groupId: string, member?: string): Promise<string[]> {
  const group = await groupOf(admin, groupId);
  if (group.members.length === 0) throw new ControlError(409, `Group "${groupId}" has no members`);
  const chosen = group.members.filter(
    (each) => member === undefined || [each.memberId, each.groupInstanceId, each.clientId].includes(member),
  );
  if (chosen.length === 0) {
    const members = group.members.map(({ memberId }) => memberId).join(', ');
    const message = `"member" must be the member ID, instance ID or client ID of one of ${members}; got "${member}"`;
    throw new ControlError(400, message, 'member');
  }
  for (const each of chosen) await removeMember(admin, group, each);
  return chosen.map(({ memberId }) => memberId);
}

/** Also removes a member that is still joining, which the group's description does not list. */
export function removeMember(
  { calls }: Admin,
  { groupId, type }: Pick<GroupDescription, 'groupId' | 'type'>,
  member: Pick<GroupMemberDescription, 'memberId' | 'groupInstanceId'>,
): Promise<void> {
  const { memberId, groupInstanceId } = member;
  const heartbeat = { groupId, memberId, memberEpoch: LEAVE_EPOCH };
  return calls.atCoordinator('group', groupId, async (link) => {
    let code: number;
    if (type === 'Share') code = (await calls.at(link, ShareGroupHeartbeat, heartbeat)).errorCode;
    else {
      const members = [{ memberId, groupInstanceId }];
      const left = await calls.at(link, LeaveGroup, { groupId, members }, BATCHED_LEAVE);
      code = left.errorCode || (left.members[0]?.errorCode ?? ErrorCode.NONE);
      // A KIP-848 group can hold members of both protocols, and its description does not say which is which.
      if (type === 'Consumer' && code === ErrorCode.UNKNOWN_MEMBER_ID) {
        code = (await calls.at(link, ConsumerGroupHeartbeat, heartbeat)).errorCode;
      }
    }
    // The member may have left in the meantime.
    if (code !== ErrorCode.UNKNOWN_MEMBER_ID) calls.check(code, `member ${memberId} of group ${groupId}`);
  });
}
