/**
 * Measures workloads with replication, TLS and compression on clusters of the Kafka-compatible systems.
 *
 * The plaintext workloads share one cluster per system, and the TLS workloads another. A cluster has as many brokers as
 * the largest replication factor among its workloads.
 */

import type { Payload } from '../../../common/workload/payload.ts';
import type { KafkaTools } from '../../peers/kafka/tools.ts';
import type { Findings } from '../compare.ts';
import { REFERENCE } from '../samples.ts';
import { Session, type System } from '../session.ts';
import { rehearseStart } from '../start-up.ts';
import { measureFloors } from './floors.ts';
import { measureToolRounds, stepOf } from './tool-rounds.ts';
import type { ToolWorkload } from './tool-workload.ts';

interface ProductionOptions {
  readonly tools: KafkaTools;
  readonly workloads: readonly ToolWorkload[];
  readonly payload: Payload;
  readonly systems: readonly System[];
  /** Default: every system runs every workload. */
  readonly runs?: (system: System, workload: ToolWorkload) => boolean;
  readonly pairs: number;
  readonly progress: (text: string) => void;
}

/** The key of the payload's name in the settings of a run. */
export const PAYLOAD_SETTING = 'payload of the production workloads';

export async function measureProduction(options: ProductionOptions, findings: Findings): Promise<void> {
  const { tools, payload, pairs, progress, runs = () => true } = options;
  const systems = options.systems.filter(({ peer }) => peer.startNode !== undefined);
  // After a change of its source, mqlab's first start builds its startup image, which nodes cannot do concurrently.
  for (const system of systems) if (system.peer.name !== REFERENCE) await rehearseStart(system);
  const loads = options.workloads.map((workload) => ({ tools, workload, payload }));
  for (const [tls, some] of Map.groupBy(loads, ({ workload }) => workload.tls)) {
    const brokers = Math.max(...some.map(({ workload }) => workload.replicationFactor));
    const steps = some.map((load) => ({
      ...stepOf(`Workload ${load.workload.name}`, load),
      isFor: (system: System) => runs(system, load.workload),
    }));
    const open = (system: System): Promise<Session> => Session.openCluster(system, { brokers, tls });
    await measureToolRounds({ systems, open, steps, pairs, progress }, findings);
  }
  await measureFloors(loads, findings, progress);
}
