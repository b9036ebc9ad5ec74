import { ACCEPTED, type Outcome, refused } from '../../controller/decision.ts';
import { addressText } from '../../ports/address.ts';
import { type Clock, sleep } from '../../ports/clock.ts';
import type { Address } from '../../ports/network.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { ApiVersions } from '../../protocol/messages/18-api-versions.ts';
import { UpdateRaftVoter } from '../../protocol/messages/82-update-raft-voter.ts';
import { ZERO_UUID } from '../../protocol/writer.ts';
import type { MetadataQuorum } from '../../quorum/metadata-quorum.ts';
import type { VoterChange } from '../../quorum/raft-voters.ts';
import { type Voter, type VoterListener, VoterSet } from '../../quorum/voters.ts';
import type { NodeLinks } from '../../rpc/node-links.ts';
import { RpcError } from '../../rpc/rpc-error.ts';
import { SOFTWARE_VERSION } from '../../rpc/software-version.ts';

/**
 * Handles requests to change the voters (KIP-853). It validates a request, and checks that a future voter is reachable.
 * The quorum then decides (`quorum/raft-voters.ts`).
 *
 * An operator's change waits a few seconds for what is only late, such as a controller that has just started.
 */
interface VoterChangesParts {
  readonly clock: Clock;
  readonly clusterId: string;
  readonly quorum: MetadataQuorum;
  /** The first of controller.listener.names, on which controllers connect to each other. */
  readonly listenerName: string;
  /** Returns new links on which every node id has that address. */
  readonly linksTo: (address: Address) => NodeLinks;
}

const WAIT_MS = 5000;
const RETRY_BACKOFF_MS = 100;
const PROBE_TIMEOUT_MS = 2000;

export class VoterChanges {
  private readonly parts: VoterChangesParts;

  constructor(parts: VoterChangesParts) {
    this.parts = parts;
  }

  async add(
    clusterId: string | null,
    voter: Voter,
    { timeoutMs, ackWhenCommitted }: { readonly timeoutMs: number; readonly ackWhenCommitted: boolean },
  ): Promise<Outcome> {
    const problem = this.keyProblem(clusterId, voter.nodeId, voter.directoryId) ?? this.listenerProblem(voter);
    if (problem !== null) return problem;
    const change: VoterChange = { kind: 'add', voter };
    const { quorum } = this.parts;
    return this.patiently(ackWhenCommitted ? Math.min(timeoutMs, WAIT_MS) : 0, async () => {
      // The leader connects only to an address that is given for one of its observers.
      const refusal = (await quorum.changeVoters(change, { validateOnly: true })) ?? (await this.probe(voter));
      return refusal ?? quorum.changeVoters(change, { waitsForCommit: ackWhenCommitted });
    });
  }

  async remove(clusterId: string | null, nodeId: number, directoryId: string): Promise<Outcome> {
    const attempt = () => this.parts.quorum.changeVoters({ kind: 'remove', nodeId, directoryId });
    return this.keyProblem(clusterId, nodeId, directoryId) ?? this.patiently(WAIT_MS, attempt);
  }

  async update(clusterId: string | null, epoch: number, voter: Voter): Promise<Outcome> {
    const { quorum } = this.parts;
    const problem = this.keyProblem(clusterId, voter.nodeId, voter.directoryId) ?? this.listenerProblem(voter);
    if (problem !== null) return problem;
    if (epoch !== quorum.leader.epoch) {
      const errorCode = epoch < quorum.leader.epoch ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.UNKNOWN_LEADER_EPOCH;
      return refused(errorCode, `The leader epoch is ${quorum.leader.epoch}.`);
    }
    // Kafka's static voters report to every new leader. This leader has the same facts from their fetches.
    if (quorum.isLeader && !quorum.isDynamic) return ACCEPTED;
    if (quorum.isLeader && hasListeners(quorum.voters, voter)) return ACCEPTED;
    return (await quorum.changeVoters({ kind: 'update', voter }, { waitsForCommit: false })) ?? ACCEPTED;
  }

  /** Raises kraft.version to 1. Every voter must be online, and support it. */
  upgrade(validateOnly: boolean): Promise<Outcome> {
    const { quorum, listenerName } = this.parts;
    return this.patiently(WAIT_MS, async () => {
      if (quorum.isDynamic) return null;
      for (const voter of quorum.voters.without(quorum.leader.leaderId).all) {
        const refusal = await this.probe(voter);
        if (refusal !== null) return refusal;
      }
      return quorum.changeVoters({ kind: 'upgrade', listenerName }, { validateOnly });
    });
  }

  private async patiently(waitMs: number, attempt: () => Promise<Outcome | null>): Promise<Outcome> {
    const { clock } = this.parts;
    const deadlineMs = clock.monotonic() + waitMs;
    for (;;) {
      const outcome = (await attempt()) ?? ACCEPTED;
      if (outcome.errorCode !== ErrorCode.REQUEST_TIMED_OUT || clock.monotonic() >= deadlineMs) return outcome;
      await sleep(clock, RETRY_BACKOFF_MS);
    }
  }

  private keyProblem(clusterId: string | null, nodeId: number, directoryId: string | undefined): Outcome | null {
    if (clusterId !== null && clusterId !== this.parts.clusterId) {
      return refused(ErrorCode.INCONSISTENT_CLUSTER_ID, `The cluster id is ${this.parts.clusterId}, not ${clusterId}.`);
    }
    if (nodeId >= 0 && directoryId !== ZERO_UUID) return null;
    return refused(ErrorCode.INVALID_REQUEST, 'A voter requires a node id and a directory id.');
  }

  private listenerProblem({ listeners = [] }: Voter): Outcome | null {
    const { listenerName } = this.parts;
    if (listeners.some(({ name, host, port }) => name === listenerName && host !== '' && port > 0)) return null;
    return refused(ErrorCode.INVALID_REQUEST, `A voter requires a host and port for the listener ${listenerName}.`);
  }

  /** Checks that a controller which supports dynamic quorums listens at the voter's address. */
  private async probe(voter: Voter): Promise<Outcome | null> {
    const address = new VoterSet([voter]).addressOf(voter.nodeId, this.parts.listenerName)!;
    const node = `Node ${voter.nodeId} at ${addressText(address)}`;
    const links = this.parts.linksTo(address);
    try {
      const body = { clientSoftwareName: 'mqlab', clientSoftwareVersion: SOFTWARE_VERSION };
      const { apiKeys } = await links.send(voter.nodeId, ApiVersions, body, { timeoutMs: PROBE_TIMEOUT_MS });
      if (apiKeys.some(({ apiKey }) => apiKey === UpdateRaftVoter.key)) return null;
      return refused(ErrorCode.INVALID_REQUEST, `${node} is not a controller that supports kraft.version 1.`);
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      return refused(ErrorCode.REQUEST_TIMED_OUT, `${node} is not reachable: ${error.message}`);
    } finally {
      links.close();
    }
  }
}

/** Whether `voters` has this voter, with exactly its listeners. */
export function hasListeners(voters: VoterSet, { nodeId, directoryId, listeners }: Voter): boolean {
  const text = (all: readonly VoterListener[] = []): string =>
    all
      .map((each) => `${each.name}://${addressText(each)}`)
      .sort()
      .join();
  return voters.isVoter(nodeId, directoryId) && text(voters.get(nodeId)?.listeners) === text(listeners);
}
