import { ShareGroupHeartbeat } from '../../protocol/messages/76-share-group-heartbeat.ts';
import type { Link } from '../../rpc/link.ts';
import type { HeartbeatProtocol, HeartbeatResponse } from '../consumer/epoch-membership.ts';

/** Sends ShareGroupHeartbeat (KIP-932), with the subscribed topics whenever they change. */
export class ShareHeartbeats implements HeartbeatProtocol {
  readonly leaveEpoch = -1;
  private readonly groupId: string;
  private readonly rackId: string | null;
  /** Sorted. */
  private readonly topics: () => readonly string[];
  private sent = '';

  constructor(groupId: string, rackId: string | null, topics: () => readonly string[]) {
    this.groupId = groupId;
    this.rackId = rackId;
    this.topics = topics;
  }

  async beat(link: Link, memberId: string, memberEpoch: number, isWhole: boolean): Promise<HeartbeatResponse> {
    const { groupId } = this;
    if (memberEpoch < 0) return link.request(ShareGroupHeartbeat, { groupId, memberId, memberEpoch });
    const topics = this.topics();
    const next = topics.join();
    const response = await link.request(ShareGroupHeartbeat, {
      groupId,
      memberId,
      memberEpoch,
      rackId: isWhole ? this.rackId : null,
      subscribedTopicNames: isWhole || next !== this.sent ? topics : null,
    });
    this.sent = next;
    return response;
  }
}
