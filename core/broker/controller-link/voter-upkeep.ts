import type { Clock, Timer } from '../../ports/clock.ts';
import { ErrorCode, errorOf } from '../../protocol/errors.ts';
import { AddRaftVoter } from '../../protocol/messages/80-add-raft-voter.ts';
import { RemoveRaftVoter } from '../../protocol/messages/81-remove-raft-voter.ts';
import { UpdateRaftVoter } from '../../protocol/messages/82-update-raft-voter.ts';
import { KRAFT_VERSIONS } from '../../quorum/control-batches.ts';
import type { MetadataQuorum } from '../../quorum/metadata-quorum.ts';
import { dynamicVoter } from '../../quorum/voters.ts';
import { RpcError } from '../../rpc/rpc-error.ts';
import type { ControllerGateway } from './controller-gateway.ts';
import { hasListeners } from './voter-changes.ts';

/**
 * Keeps a controller's own entry in a dynamic voter set current. A voter reports its listeners when they change. With
 * controller.quorum.auto.join.enable, an observer removes the voter that it was on an earlier disk, and adds itself.
 */
export interface VoterUpkeepParts {
  readonly clock: Clock;
  readonly nodeId: number;
  readonly clusterId: string;
  readonly directoryId: string;
  readonly quorum: MetadataQuorum;
  readonly gateway: ControllerGateway;
  readonly joinsAutomatically: boolean;
  readonly onProblem: (message: string) => void;
}

const INTERVAL_MS = 1000;
const TIMEOUT_MS = 10_000;

export class VoterUpkeep {
  private readonly parts: VoterUpkeepParts;
  private timer: Timer | null = null;
  private isStopped = false;
  private lastProblem = '';

  constructor(parts: VoterUpkeepParts) {
    this.parts = parts;
  }

  start(): void {
    if (!this.isStopped) this.timer = this.parts.clock.setTimer(INTERVAL_MS, () => void this.check());
  }

  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
  }

  private async check(): Promise<void> {
    try {
      const { errorCode = ErrorCode.NONE, errorMessage } = (await this.request()) ?? {};
      const { name, retriable } = errorOf(errorCode);
      // DUPLICATE_VOTER means that this node has yet to fetch its own addition.
      const isPassing = errorCode === ErrorCode.NONE || errorCode === ErrorCode.DUPLICATE_VOTER || retriable;
      if (!isPassing) this.report(errorMessage ? `${name}: ${errorMessage}` : name);
    } catch (error) {
      if (!(error instanceof RpcError)) this.report(String(error));
    }
    this.start();
  }

  private report(problem: string): void {
    if (problem !== this.lastProblem) this.parts.onProblem(`this controller cannot register as a voter: ${problem}`);
    this.lastProblem = problem;
  }

  /** Returns null if there is nothing to change. */
  private request(): Promise<{ readonly errorCode: number; readonly errorMessage?: string | null }> | null {
    const { quorum, gateway, clusterId, nodeId: voterId, directoryId: voterDirectoryId } = this.parts;
    const { voters, leader } = quorum;
    if (!quorum.isDynamic || leader.leaderId < 0) return null;
    const listeners = quorum.addresses.own;
    const self = { clusterId, voterId, voterDirectoryId, listeners };
    const options = { timeoutMs: TIMEOUT_MS, channel: 'voters' };
    if (quorum.isVoter) {
      if (hasListeners(voters, dynamicVoter(voterId, voterDirectoryId, listeners))) return null;
      const body = { ...self, currentLeaderEpoch: leader.epoch, kRaftVersionFeature: KRAFT_VERSIONS };
      return gateway.ask(UpdateRaftVoter, body, options);
    }
    if (!this.parts.joinsAutomatically) return null;
    const earlier = voters.get(voterId)?.directoryId;
    if (earlier === undefined) {
      return gateway.ask(AddRaftVoter, { ...self, timeoutMs: TIMEOUT_MS, ackWhenCommitted: false }, options);
    }
    return gateway.ask(RemoveRaftVoter, { clusterId, voterId, voterDirectoryId: earlier }, options);
  }
}
