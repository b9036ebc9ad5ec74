// Sends raw requests to the coordinators of a simulated cluster whose internal topics have one partition each.
import { FindCoordinator } from '../../protocol/messages/10-find-coordinator.ts';
import type { Api, Fields, RequestInput, ResponseOf } from '../../protocol/schema.ts';
import type { SimTestCluster } from '../../sim-cluster/test-cluster.ts';

export const GROUPS = ['g', 'h'];
export const TOPICS = ['s', 't'];
export const PARTITIONS = [0, 1];
export const TRANSACTIONAL_IDS = ['x', 'y'];

const KEY_TYPES = { group: 0, transaction: 1 } as const;
type CoordinatorKind = keyof typeof KEY_TYPES;

export class Coordinators {
  readonly cluster: SimTestCluster;
  private readonly nodeIds: Record<CoordinatorKind, number> = { group: 1, transaction: 1 };

  constructor(cluster: SimTestCluster) {
    this.cluster = cluster;
  }

  /** Call it after every restart. */
  async find(): Promise<void> {
    for (const kind of ['group', 'transaction'] as const) {
      await this.cluster.until(async () => {
        const { coordinators } = await this.send(kind, FindCoordinator, {
          keyType: KEY_TYPES[kind],
          coordinatorKeys: ['any'],
        });
        const { errorCode, nodeId } = coordinators[0]!;
        if (errorCode === 0) this.nodeIds[kind] = nodeId;
        return errorCode === 0;
      });
    }
  }

  /** Each request gets a connection, so that concurrent requests overlap in the coordinator. */
  async send<Req extends Fields, Res extends Fields>(
    kind: CoordinatorKind,
    api: Api<Req, Res>,
    body: RequestInput<Api<Req, Res>>,
    versionMax?: number,
  ): Promise<ResponseOf<Api<Req, Res>>> {
    const client = await this.cluster.connect(this.nodeIds[kind]);
    try {
      return await client.send(api, body, versionMax === undefined ? {} : { versionMax });
    } finally {
      client.close();
    }
  }
}
