/**
 * Raw requests for an operator: find and abort hanging transactions, and send a delayed commit over a separate
 * connection.
 */
import { addressOf } from '@mqlab/core/client/client-config.ts';
import type { ClientPorts } from '@mqlab/core/client/connections.ts';
import { errorOf } from '@mqlab/core/protocol/errors.ts';
import { ListOffsets } from '@mqlab/core/protocol/messages/02-list-offsets.ts';
import { FindCoordinator } from '@mqlab/core/protocol/messages/10-find-coordinator.ts';
import { InitProducerId } from '@mqlab/core/protocol/messages/22-init-producer-id.ts';
import { EndTxn } from '@mqlab/core/protocol/messages/26-end-txn.ts';
import { DescribeTransactions } from '@mqlab/core/protocol/messages/65-describe-transactions.ts';
import { ListTransactions } from '@mqlab/core/protocol/messages/66-list-transactions.ts';
import { RpcClient } from '@mqlab/core/rpc/rpc-client.ts';

/** The state of a transactional id at its coordinator. */
export interface KnownTransaction {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** Before KIP-890, EndTxn did not bump the epoch. Version 4 selects that behavior. */
const END_BEFORE_KIP_890 = 4;

const TRANSACTION_KEY = 1;

export class Operator {
  readonly #clients: readonly RpcClient[];

  private constructor(clients: readonly RpcClient[]) {
    this.#clients = clients;
  }

  /** `bootstrap` lists every broker. */
  static async connect(ports: ClientPorts, bootstrap: string): Promise<Operator> {
    const clients: RpcClient[] = [];
    for (const server of bootstrap.split(',')) {
      clients.push(await RpcClient.connect(ports, addressOf(server), { clientId: 'operator' }));
    }
    return new Operator(clients);
  }

  /** Sends a request to the coordinator of a transactional id. */
  #atCoordinator<T>(transactionalId: string, send: (client: RpcClient) => Promise<T>): Promise<T> {
    const first = this.#clients[0]!;
    if (this.#clients.length === 1) return send(first);
    const request = { key: transactionalId, keyType: TRANSACTION_KEY };
    return first
      .send(FindCoordinator, request, { versionMax: 3 })
      .then(({ port }) => send(this.#clients.find(({ address }) => address.port === port) ?? first));
  }

  async describe(transactionalId: string): Promise<KnownTransaction | null> {
    const { transactionStates } = await this.#atCoordinator(transactionalId, (client) =>
      client.send(DescribeTransactions, { transactionalIds: [transactionalId] }),
    );
    const [state] = transactionStates;
    if (state === undefined || state.errorCode !== 0) return null;
    return { transactionalId, producerId: state.producerId, producerEpoch: state.producerEpoch };
  }

  /** The ids whose transaction has been open for longer than `ms`. */
  async openFor(ms: number): Promise<readonly string[]> {
    const request = { stateFilters: ['Ongoing'], producerIdFilters: [], durationFilter: ms };
    const ids: string[] = [];
    for (const client of this.#clients) {
      const { transactionStates } = await client.send(ListTransactions, request);
      ids.push(...transactionStates.map(({ transactionalId }) => transactionalId));
    }
    return ids;
  }

  /** Initializes the id, which aborts its open transaction, like Kafka's fenceProducers. */
  async abort(transactionalId: string): Promise<void> {
    await this.#atCoordinator(transactionalId, (client) =>
      client.send(InitProducerId, {
        transactionalId,
        transactionTimeoutMs: 60_000,
        producerId: -1,
        producerEpoch: -1,
      }),
    );
  }

  /** Sends the delayed commit. Resolves with the name of the error code. */
  async commitLate(transaction: KnownTransaction, isBeforeKip890: boolean): Promise<string> {
    const { errorCode } = await this.#atCoordinator(transaction.transactionalId, (client) =>
      client.send(
        EndTxn,
        { ...transaction, committed: true },
        isBeforeKip890 ? { versionMax: END_BEFORE_KIP_890 } : {},
      ),
    );
    return errorOf(errorCode).name;
  }

  /** High watermark and last stable offset of a partition that the first broker leads. */
  async ends(
    topic: string,
    partition: number,
  ): Promise<{ readonly highWatermark: number; readonly lastStable: number }> {
    const latest = async (isolationLevel: number): Promise<number> => {
      const { topics } = await this.#clients[0]!.send(ListOffsets, {
        replicaId: -1,
        isolationLevel,
        topics: [{ name: topic, partitions: [{ partitionIndex: partition, timestamp: -1 }] }],
        timeoutMs: 1000,
      });
      return topics[0]?.partitions[0]?.offset ?? -1;
    };
    // Read the last stable offset first, so that it cannot exceed the high watermark.
    const lastStable = await latest(1);
    return { highWatermark: await latest(0), lastStable };
  }

  close(): void {
    for (const client of this.#clients) client.close();
  }
}
