/**
 * Reads a topic's replication state and stored batch headers, including the producer id, epoch and sequence that
 * clients hide.
 *
 * It uses separate connections that no fault affects, and skips brokers that are down or not the leader.
 */
import { addressOf } from '@mqlab/core/client/client-config.ts';
import type { ClientPorts } from '@mqlab/core/client/connections.ts';
import type { Address } from '@mqlab/core/ports/network.ts';
import { ControlType, endTxnMarkerOf } from '@mqlab/core/protocol/control-record.ts';
import { Fetch } from '@mqlab/core/protocol/messages/01-fetch.ts';
import { ListOffsets } from '@mqlab/core/protocol/messages/02-list-offsets.ts';
import { recordsOf } from '@mqlab/core/protocol/record.ts';
import { batchesIn, type RecordBatch } from '@mqlab/core/protocol/record-batch.ts';
import { RpcClient } from '@mqlab/core/rpc/rpc-client.ts';
import { RpcError } from '@mqlab/core/rpc/rpc-error.ts';

const LATEST = -1;
const FETCH_BYTES = 1 << 20;
/** The last version that uses topic names. */
const FETCH_VERSION_MAX = 12;
/** The last version that only the leader serves (KIP-392). */
const LEADER_FETCH_VERSION_MAX = 10;
const CONNECT_MS_MAX = 5000;

export interface StoredBatch {
  readonly partition: number;
  readonly offset: number;
  readonly producerId: number;
  readonly epoch: number;
  readonly sequence: number;
  readonly isTransactional: boolean;
  /** The transaction result, for a control batch. */
  readonly end: 'commit' | 'abort' | null;
  /** Empty for a control batch. */
  readonly values: readonly string[];
}

export class RawLog {
  readonly #ports: ClientPorts;
  readonly #addresses: readonly Address[];
  readonly #clients = new Map<Address, RpcClient>();
  readonly #topic: string;
  readonly #partitions: number;

  constructor(ports: ClientPorts, bootstrap: string, topic: string, partitions: number) {
    this.#ports = ports;
    this.#addresses = bootstrap.split(',').map(addressOf);
    this.#topic = topic;
    this.#partitions = partitions;
  }

  /** The total number of records below the high watermarks. */
  async replicated(): Promise<number> {
    let total = 0;
    for (let partitionIndex = 0; partitionIndex < this.#partitions; partitionIndex++) {
      total += await this.#ask(async (client) => {
        const { topics } = await client.send(ListOffsets, {
          replicaId: -1,
          isolationLevel: 0,
          topics: [{ name: this.#topic, partitions: [{ partitionIndex, timestamp: LATEST }] }],
          timeoutMs: 1000,
        });
        const answer = topics[0]?.partitions[0];
        return answer?.errorCode === 0 ? answer.offset : null;
      }, 0);
    }
    return total;
  }

  /**
   * Every stored batch, partition by partition. Use `fromLeader` on real brokers, where a follower's high watermark can
   * lag behind an acknowledged write.
   */
  async batches(fromLeader = false): Promise<readonly StoredBatch[]> {
    const versionMax = fromLeader ? LEADER_FETCH_VERSION_MAX : FETCH_VERSION_MAX;
    const stored: StoredBatch[] = [];
    for (let partition = 0; partition < this.#partitions; partition++) {
      for (let fetchOffset = 0; ;) {
        const found = await this.#ask((client) => this.#fetch(client, partition, fetchOffset, versionMax), []);
        const last = found.at(-1);
        if (last === undefined) break;
        for (const batch of found) {
          stored.push({
            partition,
            offset: batch.baseOffset,
            producerId: batch.producerId,
            epoch: batch.producerEpoch,
            sequence: batch.baseSequence,
            isTransactional: batch.isTransactional,
            end: endOf(batch),
            values: batch.isControl ? [] : [...recordsOf(batch)].map(({ value }) => value?.toString() ?? ''),
          });
        }
        fetchOffset = last.lastOffset + 1;
      }
    }
    return stored;
  }

  async #fetch(
    client: RpcClient,
    partition: number,
    fetchOffset: number,
    versionMax: number,
  ): Promise<readonly RecordBatch[] | null> {
    const wish = [{ topic: this.#topic, partitions: [{ partition, fetchOffset, partitionMaxBytes: FETCH_BYTES }] }];
    const { responses } = await client.send(
      Fetch,
      {
        maxWaitMs: 0,
        minBytes: 0,
        isolationLevel: 0,
        sessionId: 0,
        sessionEpoch: -1,
        topics: wish,
        forgottenTopicsData: [],
        rackId: '',
      },
      { versionMax },
    );
    const answer = responses[0]?.partitions[0];
    if (answer?.errorCode !== 0) return null;
    return answer.records === null ? [] : [...batchesIn(answer.records as Buffer)];
  }

  close(): void {
    for (const client of this.#clients.values()) client.close();
    this.#clients.clear();
  }

  /** The first non-null response from any broker. */
  async #ask<T>(question: (client: RpcClient) => Promise<T | null>, otherwise: T): Promise<T> {
    for (const address of this.#addresses) {
      const known = this.#clients.get(address);
      try {
        const client = known?.isClosed === false ? known : await this.#connect(address);
        const answer = await question(client);
        if (answer !== null) return answer;
      } catch (error) {
        // This broker is down, so try the next.
        if (!(error instanceof RpcError)) throw error;
      }
    }
    return otherwise;
  }

  async #connect(address: Address): Promise<RpcClient> {
    const client = await RpcClient.connect(this.#ports, address, { connectTimeoutMs: CONNECT_MS_MAX });
    this.#clients.set(address, client);
    return client;
  }
}

function endOf(batch: RecordBatch): StoredBatch['end'] {
  const marker = batch.isControl ? endTxnMarkerOf(batch) : undefined;
  if (marker === undefined) return null;
  return marker.type === ControlType.COMMIT ? 'commit' : 'abort';
}
