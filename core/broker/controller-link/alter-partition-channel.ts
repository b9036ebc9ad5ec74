import type { Clock } from '../../ports/clock.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { AlterPartition } from '../../protocol/messages/56-alter-partition.ts';
import { RpcError } from '../../rpc/rpc-error.ts';
import { groupBy } from '../../support/lists.ts';
import type { ControllerGateway } from './controller-gateway.ts';

/**
 * Sends ISR changes to the controller (KIP-497): those that arrive during a request are batched into the next one.
 *
 * Invariant: each partition has at most one pending change, so the queue is bounded by the number of partitions that
 * this broker leads. A request that fails is reported as NETWORK_EXCEPTION or NOT_CONTROLLER; the partition decides
 * whether to retry.
 */
interface InSyncReplicaChange {
  readonly topicId: string;
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly inSyncReplicas: readonly { readonly brokerId: number; readonly brokerEpoch: number }[];
  /** 0 recovered, 1 recovering from an unclean election. */
  readonly leaderRecoveryState?: number;
}

interface InSyncReplicaResult {
  readonly errorCode: number;
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly inSyncReplicas: readonly number[];
  readonly partitionEpoch: number;
}

interface Waiting {
  readonly change: InSyncReplicaChange;
  readonly answer: (answer: InSyncReplicaResult) => void;
}

const TIMEOUT_MS = 10_000;
/** The most changes in one request. */
const BATCH_MAX = 5_000;

export class AlterPartitionChannel {
  private readonly clock: Clock;
  private readonly gateway: ControllerGateway;
  private readonly nodeId: number;
  private readonly brokerEpoch: () => number;
  private waiting: Waiting[] = [];
  private isAsking = false;
  private isClosed = false;

  constructor(parts: {
    readonly clock: Clock;
    readonly gateway: ControllerGateway;
    readonly nodeId: number;
    readonly brokerEpoch: () => number;
  }) {
    this.clock = parts.clock;
    this.gateway = parts.gateway;
    this.nodeId = parts.nodeId;
    this.brokerEpoch = parts.brokerEpoch;
  }

  /** Never rejects. */
  change(change: InSyncReplicaChange): Promise<InSyncReplicaResult> {
    return new Promise((answer) => {
      this.waiting.push({ change, answer });
      // Changes of the same tick go into one request.
      if (!this.isAsking) {
        this.isAsking = true;
        this.clock.defer(() => void this.askAll());
      }
    });
  }

  close(): void {
    this.isClosed = true;
    for (const { answer } of this.waiting.splice(0)) answer(failed(ErrorCode.NOT_CONTROLLER));
  }

  private async askAll(): Promise<void> {
    while (this.waiting.length > 0 && !this.isClosed) {
      const batch = this.waiting.splice(0, BATCH_MAX);
      const answers = await this.askOnce(batch.map((each) => each.change));
      batch.forEach(({ answer }, at) => {
        answer(answers[at]!);
      });
    }
    this.isAsking = false;
  }

  private async askOnce(changes: readonly InSyncReplicaChange[]): Promise<readonly InSyncReplicaResult[]> {
    const byTopic = groupBy(changes, ({ topicId }) => topicId);
    const topics = [...byTopic].map(([topicId, partitions]) => ({
      topicId,
      partitions: partitions.map((each) => ({
        partitionIndex: each.partition,
        leaderEpoch: each.leaderEpoch,
        newIsr: each.inSyncReplicas.map(({ brokerId }) => brokerId),
        newIsrWithEpochs: each.inSyncReplicas,
        leaderRecoveryState: each.leaderRecoveryState ?? 0,
        partitionEpoch: each.partitionEpoch,
      })),
    }));
    try {
      const body = { brokerId: this.nodeId, brokerEpoch: this.brokerEpoch(), topics };
      const answer = await this.gateway.ask(AlterPartition, body, { timeoutMs: TIMEOUT_MS });
      if (answer.errorCode !== ErrorCode.NONE) return changes.map(() => failed(answer.errorCode));
      const found = new Map(
        answer.topics.flatMap(({ topicId, partitions }) =>
          partitions.map((each) => [`${topicId}:${each.partitionIndex}`, each] as const),
        ),
      );
      return changes.map(({ topicId, partition }) => {
        const each = found.get(`${topicId}:${partition}`);
        if (each === undefined) return failed(ErrorCode.UNKNOWN_SERVER_ERROR);
        const { errorCode, leaderId, leaderEpoch, isr, partitionEpoch } = each;
        return { errorCode, leader: leaderId, leaderEpoch, inSyncReplicas: isr, partitionEpoch };
      });
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      return changes.map(() => failed(ErrorCode.NETWORK_EXCEPTION));
    }
  }
}

function failed(errorCode: number): InSyncReplicaResult {
  return { errorCode, leader: -1, leaderEpoch: -1, inSyncReplicas: [], partitionEpoch: -1 };
}
