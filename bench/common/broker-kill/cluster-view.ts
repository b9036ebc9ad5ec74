/**
 * Queries a cluster for partition leaders, ISRs and the active controller, over connections that no fault affects.
 *
 * All reachable nodes are queried in parallel, for at most `ANSWER_MS_MAX`. The response with the highest epoch wins,
 * and the lowest node id breaks ties.
 */
import type { Address } from '@mqlab/core/ports/network.ts';
import type { Ports } from '@mqlab/core/ports/ports.ts';
import { Metadata } from '@mqlab/core/protocol/messages/03-metadata.ts';
import { DescribeQuorum } from '@mqlab/core/protocol/messages/55-describe-quorum.ts';
import { NodeLinks } from '@mqlab/core/rpc/node-links.ts';

/** A partition as the cluster's metadata describes it. */
export interface PartitionState {
  /** Null if there is no leader. */
  readonly leader: number | null;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  readonly inSyncReplicas: readonly number[];
}

const ANSWER_MS_MAX = 1000;
const METADATA_TOPIC = '__cluster_metadata';
const CLIENT_ID = 'mqlab-kit';

export class ClusterView {
  readonly #links: NodeLinks;
  readonly #reachable: () => readonly number[];

  /** `reachable` returns the ids of the brokers to query. */
  constructor(ports: Ports, addressOf: (id: number) => Address | null, reachable: () => readonly number[]) {
    this.#links = new NodeLinks(ports, { addressOf, clientId: CLIENT_ID });
    this.#reachable = reachable;
  }

  async partition(topic: string, partition: number): Promise<PartitionState | null> {
    const states = await this.#ask(async (id) => {
      const answer = await this.#links.send(
        id,
        Metadata,
        { topics: [{ name: topic }], allowAutoTopicCreation: false },
        // Later versions use topic ids instead of names.
        { timeoutMs: ANSWER_MS_MAX, versionMax: 9 },
      );
      const found = answer.topics[0]?.partitions.find((each) => each.partitionIndex === partition);
      if (found === undefined) return null;
      return {
        leader: found.leaderId < 0 ? null : found.leaderId,
        leaderEpoch: found.leaderEpoch,
        replicas: found.replicaNodes,
        inSyncReplicas: found.isrNodes,
      };
    });
    return newest(states, (state) => state.leaderEpoch);
  }

  /** Whether a broker responds and lists itself as registered and unfenced. */
  async isLive(id: number): Promise<boolean> {
    const options = { timeoutMs: ANSWER_MS_MAX, versionMax: 9 };
    const asked = this.#links.send(id, Metadata, { topics: [], allowAutoTopicCreation: false }, options);
    const answer = await asked.catch(() => null);
    return answer?.brokers.some(({ nodeId }) => nodeId === id) ?? false;
  }

  /** The leader of the metadata log. */
  async controller(): Promise<number | null> {
    const states = await this.#ask(async (id) => {
      const answer = await this.#links.send(
        id,
        DescribeQuorum,
        { topics: [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }] },
        { timeoutMs: ANSWER_MS_MAX },
      );
      const found = answer.topics[0]?.partitions[0];
      return answer.errorCode !== 0 || found === undefined || found.errorCode !== 0 || found.leaderId < 0
        ? null
        : found;
    });
    return newest(states, (state) => state.leaderEpoch)?.leaderId ?? null;
  }

  /** Discards the connections to a node that has restarted. */
  drop(id: number): void {
    this.#links.drop(id);
  }

  close(): void {
    this.#links.close();
  }

  async #ask<State>(one: (id: number) => Promise<State | null>): Promise<State[]> {
    const answers = await Promise.all(this.#reachable().map((id) => one(id).catch(() => null)));
    return answers.filter((answer) => answer !== null);
  }
}

function newest<State>(states: readonly State[], epochOf: (state: State) => number): State | null {
  return states.reduce<State | null>(
    (best, state) => (best === null || epochOf(state) > epochOf(best) ? state : best),
    null,
  );
}
