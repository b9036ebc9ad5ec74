import { ErrorCode } from '../protocol/errors.ts';
import { ZERO_UUID } from '../protocol/writer.ts';
import type { LeaderRole, Replica } from './leader.ts';
import type { Raft } from './raft.ts';
import { dynamicVoter, type Voter, VoterSet } from './voters.ts';

/**
 * The leader's pure decisions about changes of the voter set (KIP-853). The caller appends the resulting VotersRecord
 * before the next step.
 *
 * Invariant: a change adds or removes at most one voter, and starts only when the previous change and a record of this
 * epoch are committed. Any two majorities that can be in use at one time therefore share a voter.
 */
export type VoterChange =
  | { readonly kind: 'add'; readonly voter: Voter }
  | { readonly kind: 'remove'; readonly nodeId: number; readonly directoryId: string }
  /** New listeners for a voter. */
  | { readonly kind: 'update'; readonly voter: Voter }
  /** Makes a static quorum dynamic, with the same voters. */
  | { readonly kind: 'upgrade'; readonly listenerName: string };

/** REQUEST_TIMED_OUT means that the same change may succeed later. */
export interface VoterRefusal {
  readonly errorCode: number;
  readonly errorMessage: string;
}

export function decideVoterChange(raft: Raft, change: VoterChange): VoterSet | VoterRefusal {
  const { role, log, highWatermark } = raft;
  if (role.kind !== 'leader') return NOT_LEADER;
  if (!raft.isLeader) return notYet('The leader has not committed a record of its epoch.');
  if ((log.latestVoters?.offset ?? -1) >= highWatermark) return notYet('The previous voter change is not committed.');
  if (!raft.isVoter) return NOT_LEADER;
  return changedVoters(raft, role, change);
}

/** The result of a change, whether or not another is in progress. */
export function changedVoters(raft: Raft, role: LeaderRole, change: VoterChange): VoterSet | VoterRefusal {
  const voters = raft.log.latestVoters?.voters;
  if (change.kind === 'upgrade') return voters ?? upgraded(raft, role, change.listenerName);
  if (voters === undefined) return STATIC_QUORUM;
  if (change.kind === 'add') return added(raft, role, voters, change.voter);
  const { nodeId, directoryId } = change.kind === 'remove' ? change : change.voter;
  if (!voters.isVoter(nodeId, directoryId)) {
    const errorMessage = `Node ${nodeId} with directory id ${directoryId} is not a voter. ${listed(voters)}`;
    return { errorCode: ErrorCode.VOTER_NOT_FOUND, errorMessage };
  }
  return change.kind === 'remove' ? removed(raft, role, voters, nodeId) : voters.with(change.voter);
}

export const NOT_LEADER: VoterRefusal = {
  errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
  errorMessage: 'This node is not the leader of the quorum. If it has just resigned, the change may still commit.',
};

const STATIC_QUORUM: VoterRefusal = {
  errorCode: ErrorCode.UNSUPPORTED_VERSION,
  errorMessage: 'The voters cannot change, because kraft.version is 0. Upgrade that feature to 1 first.',
};

function notYet(errorMessage: string): VoterRefusal {
  return { errorCode: ErrorCode.REQUEST_TIMED_OUT, errorMessage };
}

function listed({ all }: VoterSet): string {
  return `The voters are ${all.map(({ nodeId, directoryId }) => `${nodeId} (${directoryId})`).join(', ')}.`;
}

function isRecent(raft: Raft, timeMs: number): boolean {
  return timeMs >= 0 && raft.nowMs - timeMs <= raft.settings.fetchTimeoutMs;
}

function added(raft: Raft, role: LeaderRole, voters: VoterSet, voter: Voter): VoterSet | VoterRefusal {
  const { nodeId, directoryId } = voter;
  if (voters.has(nodeId)) {
    const earlier = voters.get(nodeId)!.directoryId;
    const errorMessage =
      earlier === directoryId
        ? `Node ${nodeId} is already a voter.`
        : `Node ${nodeId} is already a voter, with directory id ${earlier}. If that disk is lost, remove that voter first. Otherwise use another node.id.`;
    return { errorCode: ErrorCode.DUPLICATE_VOTER, errorMessage };
  }
  const observer = role.observers.get(nodeId);
  if (observer === undefined || observer.directoryId !== directoryId) {
    return notYet(
      `Node ${nodeId} with directory id ${directoryId} is not an observer of this quorum. It must be running, and formatted with --no-initial-controllers. With --standalone it leads a cluster of its own.`,
    );
  }
  if (!isRecent(raft, observer.lastCaughtUpMs)) return notYet(`Node ${nodeId} is lagging behind the leader.`);
  return voters.with(voter);
}

/** Unlike Kafka, this rejects a removal that the remaining voters cannot commit, because it would stop the quorum. */
function removed(raft: Raft, role: LeaderRole, voters: VoterSet, nodeId: number): VoterSet | VoterRefusal {
  const rest = voters.without(nodeId);
  if (rest.ids.length === 0) {
    return { errorCode: ErrorCode.VOTER_NOT_FOUND, errorMessage: `Node ${nodeId} is the only voter.` };
  }
  const silent = rest.except(raft.self).filter((id) => !isRecent(raft, role.voters.get(id)?.lastFetchMs ?? -1));
  if (rest.ids.length - silent.length >= rest.majority) return rest;
  return notYet(
    `Without node ${nodeId} the quorum has no majority. First start or remove the voters that are offline: ${silent.join(', ')}.`,
  );
}

/** The voters' directory ids come from their fetches. */
function upgraded(raft: Raft, role: LeaderRole, name: string): VoterSet | VoterRefusal {
  const idOf = (replica: Replica): string => (isRecent(raft, replica.lastFetchMs) ? replica.directoryId : ZERO_UUID);
  const voters: Voter[] = [];
  for (const { nodeId, address } of raft.voters.all) {
    const directoryId = nodeId === raft.self ? raft.directoryId : idOf(role.voters.get(nodeId)!);
    if (directoryId === ZERO_UUID) return notYet(`Controller ${nodeId} is offline.`);
    if (address === null) {
      const errorMessage = 'A dynamic quorum requires controller.quorum.bootstrap.servers and a controller listener.';
      return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage };
    }
    voters.push(dynamicVoter(nodeId, directoryId, [{ name, ...address }]));
  }
  return new VoterSet(voters);
}
