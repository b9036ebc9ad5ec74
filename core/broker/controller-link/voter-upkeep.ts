import { newId } from '../../controller/controller.ts';
import type { ClusterImage } from '../../controller/image.ts';
import type { Clock, Timer } from '../../ports/clock.ts';
import type { Random } from '../../ports/random.ts';
import { ErrorCode, errorOf } from '../../protocol/errors.ts';
import { ControllerRegistration } from '../../protocol/messages/70-controller-registration.ts';
import { AddRaftVoter } from '../../protocol/messages/80-add-raft-voter.ts';
import { RemoveRaftVoter } from '../../protocol/messages/81-remove-raft-voter.ts';
import { UpdateRaftVoter } from '../../protocol/messages/82-update-raft-voter.ts';
import { KRAFT_VERSIONS } from '../../quorum/control-batches.ts';
import type { MetadataQuorum } from '../../quorum/metadata-quorum.ts';
import { dynamicVoter } from '../../quorum/voters.ts';
import { RpcError } from '../../rpc/rpc-error.ts';
import { protocolNumber } from '../config/security-settings.ts';
import type { ConfigValues } from '../config/values.ts';
import { supportedRanges } from '../features.ts';
import type { ControllerGateway } from './controller-gateway.ts';
import { hasListeners } from './voter-changes.ts';

/**
 * Keeps a controller's own entries current, where no static voter list names it.
 *
 * Every controller registers in the metadata (KIP-919), which is how observers are known. In a dynamic voter set, a voter
 * also reports its listeners when they change. With controller.quorum.auto.join.enable, an observer removes the voter
 * that it was on an earlier disk, and adds itself.
 */
interface VoterUpkeepParts {
  readonly clock: Clock;
  readonly random: Random;
  readonly config: ConfigValues;
  readonly image: ClusterImage;
  readonly nodeId: number;
  readonly clusterId: string;
  readonly directoryId: string;
  readonly quorum: MetadataQuorum;
  readonly gateway: ControllerGateway;
  readonly joinsAutomatically: boolean;
  readonly onProblem: (message: string) => void;
}

type Outcome = Promise<{ readonly errorCode: number; readonly errorMessage?: string | null }>;

const INTERVAL_MS = 1000;
const TIMEOUT_MS = 10_000;
const OPTIONS = { timeoutMs: TIMEOUT_MS, channel: 'voters' };

export class VoterUpkeep {
  private readonly parts: VoterUpkeepParts;
  private timer: Timer | null = null;
  private isStopped = false;
  private incarnationId: string | undefined;
  private readonly lastProblems = new Map<string, string>();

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
    await this.attempt('as a voter', () => this.updateVoter());
    await this.attempt('with the active controller', () => this.register());
    this.start();
  }

  /** `request` returns null if there is nothing to change. */
  private async attempt(purpose: string, request: () => Outcome | null): Promise<void> {
    if (this.isStopped || this.parts.quorum.leader.leaderId < 0) return;
    try {
      const { errorCode = ErrorCode.NONE, errorMessage } = (await request()) ?? {};
      const { name, retriable } = errorOf(errorCode);
      // DUPLICATE_VOTER means that this node has yet to fetch its own addition.
      const isPassing = errorCode === ErrorCode.NONE || errorCode === ErrorCode.DUPLICATE_VOTER || retriable;
      if (!isPassing) this.report(purpose, errorMessage ? `${name}: ${errorMessage}` : name);
    } catch (error) {
      if (!(error instanceof RpcError)) this.report(purpose, String(error));
    }
  }

  private report(purpose: string, problem: string): void {
    const isNew = problem !== this.lastProblems.get(purpose);
    if (isNew) this.parts.onProblem(`this controller cannot register ${purpose}: ${problem}`);
    this.lastProblems.set(purpose, problem);
  }

  private register(): Outcome | null {
    const { random, config, image, quorum, gateway, nodeId: controllerId } = this.parts;
    this.incarnationId ??= newId(random);
    const { incarnationId } = this;
    if (image.controllers.get(controllerId)?.incarnationId === incarnationId) return null;
    const listeners = quorum.addresses.own.map((each) => ({
      ...each,
      securityProtocol: protocolNumber(config, each.name),
    }));
    const body = { controllerId, incarnationId, zkMigrationReady: false, listeners, features: supportedRanges() };
    return gateway.ask(ControllerRegistration, body, OPTIONS);
  }

  private updateVoter(): Outcome | null {
    const { quorum, gateway, clusterId, nodeId: voterId, directoryId: voterDirectoryId } = this.parts;
    const { voters, leader } = quorum;
    if (!quorum.isDynamic) return null;
    const listeners = quorum.addresses.own;
    const self = { clusterId, voterId, voterDirectoryId, listeners };
    if (quorum.isVoter) {
      if (hasListeners(voters, dynamicVoter(voterId, voterDirectoryId, listeners))) return null;
      const body = { ...self, currentLeaderEpoch: leader.epoch, kRaftVersionFeature: KRAFT_VERSIONS };
      return gateway.ask(UpdateRaftVoter, body, OPTIONS);
    }
    if (!this.parts.joinsAutomatically) return null;
    const earlier = voters.get(voterId)?.directoryId;
    if (earlier === undefined) {
      return gateway.ask(AddRaftVoter, { ...self, timeoutMs: TIMEOUT_MS, ackWhenCommitted: false }, OPTIONS);
    }
    return gateway.ask(RemoveRaftVoter, { clusterId, voterId, voterDirectoryId: earlier }, OPTIONS);
  }
}
