/**
 * Measures the cost per request. Kafka's ProducerPerformance sends each record in a separate batch to one partition, so
 * each record is a request. kfake is the fastest test broker, and the reference here.
 */
import { Session } from '../../compare/session.ts';
import { measureToolRounds, stepOf } from '../../compare/tools/tool-rounds.ts';
import { TOOL_CLIENT, type ToolWorkload } from '../../compare/tools/tool-workload.ts';
import { orderPayload } from '../../orders.ts';
import { kfake, kfakeOnDisk } from '../../peers/kfake/peers.ts';
import { ONE_RECORD_BATCHES } from '../goals.ts';
import { needTools, only, type Part } from '../part.ts';

const MEGABYTES = { full: 60, quick: 2 };

const WORKLOAD: Omit<ToolWorkload, 'megabytes'> = {
  name: ONE_RECORD_BATCHES,
  about: 'One record per batch, next to kfake in memory and on disk',
  client: TOOL_CLIENT,
  partitions: 1,
  replicationFactor: 1,
  tls: false,
  compression: 'none',
  acks: 'all',
  batchBytes: 1,
  lingerMs: 0,
  consumer: 'none',
  recordsPerSecond: 'max',
};

export const oneRecordBatches: Part = {
  name: WORKLOAD.name,
  about: WORKLOAD.about,
  peers: [kfake, kfakeOnDisk],
  async run(context) {
    needTools();
    const { tools, isQuick } = context;
    const workload = { ...WORKLOAD, megabytes: MEGABYTES[isQuick ? 'quick' : 'full'] };
    await measureToolRounds(
      {
        ...context,
        systems: only(context.systems, 'mqlab', kfake.name, kfakeOnDisk.name),
        open: (system) => Session.open(system, false),
        steps: [stepOf(`Workload ${workload.name}`, { tools, workload, payload: orderPayload() })],
      },
      context,
    );
  },
};
