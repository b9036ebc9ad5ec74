import { sleep } from '../ports/clock.ts';
import type { Ports } from '../ports/ports.ts';
import type { SimRandom } from '../ports/sim/random.ts';
import { ErrorCode } from '../protocol/errors.ts';
import { Produce } from '../protocol/messages/00-produce.ts';
import { buildBatch } from '../protocol/record-batch-builder.ts';
import { NodeLinks } from '../rpc/node-links.ts';
import { InvariantError } from './invariants.ts';
import type { ReplicaCluster } from './replica-cluster.ts';
import { TOPIC_ID } from './test-controller.ts';

export interface AckedRecord {
  readonly partition: number;
  readonly offset: number;
  readonly id: string;
}

/** An idempotent producer for one partition. It sends one batch at a time and retries it until it is stored. */
export class PlanProducer {
  readonly acked: AckedRecord[] = [];
  /** The batch in flight is the last one. */
  isEnding = false;
  isStopped = false;
  private readonly cluster: ReplicaCluster;
  private readonly random: SimRandom;
  private readonly partition: number;

  constructor(cluster: ReplicaCluster, random: SimRandom, partition: number) {
    this.cluster = cluster;
    this.random = random;
    this.partition = partition;
  }

  start(): void {
    const { partition } = this;
    this.cluster.world.process('client').spawn(async (ports) => {
      const addressOf = (id: number) => ({ host: `b${id}`, port: 9092 });
      const links = new NodeLinks(ports, { addressOf, reconnectBackoffMs: 10, reconnectBackoffMsMax: 50 });
      let sequence = 0;
      for (let batch = 0; !this.isStopped; batch++) {
        const ids = Array.from({ length: 1 + (batch % 3) }, (_, i) => `p${partition}-${batch}.${i}`);
        const offset = await this.store(ports, links, ids, sequence);
        if (offset === null) return;
        sequence += ids.length;
        if (this.isEnding) break;
        await sleep(ports.clock, this.random.integer(60));
      }
    });
  }

  private async store(
    ports: Ports,
    links: NodeLinks,
    ids: readonly string[],
    baseSequence: number,
  ): Promise<number | null> {
    const { cluster, partition } = this;
    const { controller, invariants } = cluster;
    const value = (id: string) => ({ timestamp: ports.clock.now(), key: null, value: Buffer.from(id) });
    const batch = buildBatch({ producerId: 1000 + partition, producerEpoch: 0, baseSequence, records: ids.map(value) });
    for (;;) {
      const { leader } = controller.partitions[partition]!;
      if (leader >= 0) {
        const records = Buffer.from(batch);
        const data = { name: 't', topicId: TOPIC_ID, partitionData: [{ index: partition, records: [records] }] };
        const request = { transactionalId: null, acks: -1, timeoutMs: 400, topicData: [data] };
        try {
          const response = await links.send(leader, Produce, request, { timeoutMs: 600, channel: `p${partition}` });
          const answer = response.responses[0]!.partitionResponses[0]!;
          if (answer.errorCode === ErrorCode.NONE) {
            cluster.guard(() => {
              cluster.look();
              invariants.acked(partition, answer.baseOffset, ids);
            });
            ids.forEach((id, i) => void this.acked.push({ partition, offset: answer.baseOffset + i, id }));
            return answer.baseOffset;
          }
          if (answer.errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER) {
            cluster.guard(() => {
              throw new InvariantError('producerState', `${ids[0]} is out of order`);
            });
            return null;
          }
        } catch {
          // Retry after a lost connection.
        }
      }
      await sleep(ports.clock, 5 + this.random.integer(30));
    }
  }
}
