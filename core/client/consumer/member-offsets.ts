import { ErrorCode, errorOf } from '../../protocol/errors.ts';
import { brokerError, ClientError, connectionError } from '../client-error.ts';
import {
  anonymousCommitter,
  type Committer,
  commitOffsets,
  type FetchedOffsets,
  fetchOffsets,
} from '../group-offsets.ts';
import type { CoordinatorLink } from './coordinator-link.ts';
import type { Membership } from './membership.ts';
import type { PartitionOffset } from './offsets.ts';
import type { TopicPartition } from './topic-partition.ts';

/**
 * Commits and fetches offsets under the current membership, with one attempt per call. `Commits` handles retries,
 * ordering and auto commit.
 *
 * Invariant: nothing is committed while the member is outside the group or rejoining. An error that shows the
 * membership has ended is passed on to `Membership`.
 */
export class MemberOffsets {
  private readonly link: CoordinatorLink;
  private readonly membership: Membership;

  constructor(link: CoordinatorLink, membership: Membership) {
    this.link = link;
    this.membership = membership;
  }

  /** Rejects with the ClientError of the request, or of the first rejected partition. */
  async commit(offsets: readonly PartitionOffset[], isGroupManaged: boolean): Promise<void> {
    const { membership } = this;
    // The commit would queue behind the JoinGroup, and then be rejected for its old generation.
    if (isGroupManaged && membership.isJoining) throw rebalancing();
    if (isGroupManaged && !membership.isMember) {
      if (!membership.isLost) throw rebalancing();
      throw commitFailed('this member is no longer part of the group');
    }
    const committer = isGroupManaged ? membership.committer : anonymousCommitter(this.link.groupId);
    let codes: ReadonlyMap<string, number>;
    try {
      codes = await commitOffsets(await this.link.get(), committer, offsets);
    } catch (error) {
      this.link.forget();
      throw connectionError(error, 'offset commit');
    }
    for (const [partition, code] of codes) {
      if (code !== ErrorCode.NONE) throw this.refusal(partition, code, committer);
    }
  }

  private refusal(partition: string, code: number, committer: Committer): ClientError {
    const context = `offset commit of ${partition}`;
    switch (code) {
      case ErrorCode.COORDINATOR_NOT_AVAILABLE:
      case ErrorCode.NOT_COORDINATOR:
        this.link.forget();
        return brokerError(code, context);
      case ErrorCode.REQUEST_TIMED_OUT:
        this.link.forget();
        return brokerError(code, context, 'unknown');
      case ErrorCode.REBALANCE_IN_PROGRESS:
        this.membership.onCommitRefused(code, committer);
        return rebalancing();
      case ErrorCode.STALE_MEMBER_EPOCH:
        // A heartbeat has bumped the member epoch, or soon will.
        return new ClientError('STALE_MEMBER_EPOCH', `${context}: ${errorOf(code).message}`, { code, retriable: true });
      case ErrorCode.ILLEGAL_GENERATION:
      case ErrorCode.FENCED_MEMBER_EPOCH:
      case ErrorCode.UNKNOWN_MEMBER_ID:
        this.membership.onCommitRefused(code, committer);
        return commitFailed(errorOf(code).name);
      default:
        return brokerError(code, context);
    }
  }

  /** Fetches the committed offsets. Rejects with ClientError. */
  async fetchCommitted(partitions: readonly TopicPartition[]): Promise<FetchedOffsets['offsets']> {
    const { groupId } = this.link;
    let fetched: FetchedOffsets;
    try {
      const link = await this.link.get();
      fetched = await fetchOffsets(link, groupId, partitions, true, this.membership.reader);
    } catch (error) {
      this.link.forget();
      throw connectionError(error, 'committed offsets');
    }
    const { errorCode, offsets } = fetched;
    if (errorCode === ErrorCode.NONE) return offsets;
    if (errorCode === ErrorCode.NOT_COORDINATOR || errorCode === ErrorCode.COORDINATOR_NOT_AVAILABLE)
      this.link.forget();
    if (errorCode === ErrorCode.STALE_MEMBER_EPOCH || errorCode === ErrorCode.UNKNOWN_MEMBER_ID)
      throw new ClientError(errorOf(errorCode).name, 'committed offsets', { code: errorCode, retriable: true });
    throw brokerError(errorCode, `committed offsets of group ${JSON.stringify(groupId)}`);
  }
}

function rebalancing(): ClientError {
  return new ClientError(
    'REBALANCE_IN_PROGRESS',
    'the group is rebalancing; call poll(), then commit the partitions that are still assigned',
    {
      code: ErrorCode.REBALANCE_IN_PROGRESS,
    },
  );
}

function commitFailed(why: string): ClientError {
  const message = `cannot commit offsets (${why}): the consumer was removed from the group, because the time between polls exceeded max.poll.interval.ms or heartbeats failed`;
  return new ClientError('COMMIT_FAILED', message);
}
