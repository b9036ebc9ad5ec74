import { ConsumerGroupHeartbeat } from '../../protocol/messages/68-consumer-group-heartbeat.ts';
import type { Link } from '../../rpc/link.ts';
import type { ConsumerConfig } from '../client-config.ts';
import type { AssignedTopic, HeartbeatProtocol, HeartbeatResponse } from './epoch-membership.ts';

/**
 * The state that a member reports in ConsumerGroupHeartbeat (KIP-848): all fields on joining, then only those that
 * changed.
 */
interface ConsumerMemberState {
  /** Sorted. */
  topics(): readonly string[];
  /** An RE2 pattern for the broker to match, or null. */
  regex(): string | null;
  /** The partitions that the member owns, after any revocation. */
  owned(): readonly AssignedTopic[];
}

const LEAVE = -1;
const LEAVE_FOR_A_WHILE = -2;

export class ConsumerHeartbeats implements HeartbeatProtocol {
  readonly leaveEpoch: number;
  private readonly groupId: string;
  private readonly config: ConsumerConfig;
  private readonly wishes: ConsumerMemberState;
  private sent = { topics: '', regex: null as string | null, owned: '' };

  constructor(groupId: string, config: ConsumerConfig, wishes: ConsumerMemberState) {
    this.groupId = groupId;
    this.config = config;
    this.wishes = wishes;
    this.leaveEpoch = config['group.instance.id'] === null ? LEAVE : LEAVE_FOR_A_WHILE;
  }

  async beat(link: Link, memberId: string, memberEpoch: number, isWhole: boolean): Promise<HeartbeatResponse> {
    const { config, wishes, groupId } = this;
    const instanceId = config['group.instance.id'];
    if (memberEpoch < 0) {
      return link.request(ConsumerGroupHeartbeat, { groupId, memberId, memberEpoch, instanceId });
    }
    const topics = wishes.topics();
    const regex = wishes.regex();
    const owned = wishes.owned();
    const next = { topics: topics.join(), regex, owned: JSON.stringify(owned) };
    const { sent } = this;
    const response = await link.request(
      ConsumerGroupHeartbeat,
      {
        groupId,
        memberId,
        memberEpoch,
        instanceId,
        rackId: isWhole && config['client.rack'] !== '' ? config['client.rack'] : null,
        rebalanceTimeoutMs: isWhole ? config['max.poll.interval.ms'] : -1,
        subscribedTopicNames: isWhole || next.topics !== sent.topics ? topics : null,
        // An empty string clears the previous pattern.
        subscribedTopicRegex: isWhole || regex !== sent.regex ? (regex ?? (sent.regex === null ? null : '')) : null,
        serverAssignor: isWhole ? config['group.remote.assignor'] : null,
        topicPartitions: isWhole || next.owned !== sent.owned ? owned : null,
      },
      { versionMin: regex === null ? 0 : 1 },
    );
    this.sent = next;
    return response;
  }
}
