/** The parts of `bench goals`, in running order. Those that are most sensitive to earlier load come first. */
import { measureCeilings, nullRelay, nullSink } from '../../compare/ceiling.ts';
import { measureStartUps, measureWorkload } from '../../compare/compare.ts';
import { measureWithTools } from '../../compare/performance-tools.ts';
import type { System } from '../../compare/session.ts';
import { type CompareWorkload, loadWorkload, shortened } from '../../compare/workload.ts';
import { kafkaToolsMissing } from '../../peers/kafka/tools.ts';
import { FLUSH_PEER } from '../goals.ts';
import { only, type Part, type PartContext } from '../part.ts';
import { cores } from './cores.ts';
import { failover } from './failover.ts';
import { simulation } from './simulation.ts';
import { startWithPartitions } from './start-with-partitions.ts';
import { topics } from './topics.ts';

/** Enough records that the warm-up of the consumer's JVM is a small part of the run. */
const TOOL_RECORDS = { full: 2_000_000, quick: 50_000 };
const IDLE_MS = { full: 2_000, quick: 200 };

function workloadPart(
  name: string,
  about: string,
  systems: readonly string[],
  change: Partial<CompareWorkload>,
  beside: readonly System[] = [],
): Part {
  return {
    name,
    about,
    run: async (context) => {
      const asked = { ...loadWorkload(name), ...change };
      const workload = context.isQuick ? shortened(asked) : asked;
      await measureWorkload(
        { ...context, systems: [...only(context.systems, ...systems), ...beside] },
        workload,
        context,
      );
    },
  };
}

const tools: Part = {
  name: 'tools',
  about: 'ProducerPerformance and ConsumerPerformance against mqlab, Kafka and the null sink',
  run: async ({ systems, pairs, isQuick, progress, recorder, failures }) => {
    const missing = kafkaToolsMissing();
    if (missing !== null) {
      failures.push(`Kafka’s performance tools: ${missing}`);
      return;
    }
    const records = TOOL_RECORDS[isQuick ? 'quick' : 'full'];
    const setting = { pairs, records, recordBytes: 1024, endToEndRecords: 0, progress };
    await measureWithTools({ systems: [nullSink, ...only(systems, 'mqlab', 'kafka')], ...setting }, recorder, failures);
  },
};

const startUp: Part = {
  name: 'start-up',
  about: 'Time to the first acknowledged record, and idle memory',
  run: async (context) => {
    const { systems, isQuick } = context;
    const idleMs = IDLE_MS[isQuick ? 'quick' : 'full'];
    await measureStartUps({ ...context, systems: only(systems, 'mqlab', 'kafka'), idleMs }, context);
  },
};

const ceilings: Part = {
  name: 'ceilings',
  about: 'Throughput of the mqlab client against the null sink',
  run: async ({ pairs, isQuick, progress, recorder, failures }: PartContext) => {
    const asked = loadWorkload('records-100b');
    const workloads = [isQuick ? shortened(asked) : asked];
    await measureCeilings({ workloads, pairs: Math.min(pairs, 3), progress }, recorder, failures);
  },
};

export const parts: readonly Part[] = [
  // Must be first, because Kafka's indexes for 8,000 partitions need free memory. With 1,000 topics, Kafka kept 3 % of
  // its throughput after the other parts, and 92 % when this part ran alone.
  topics,
  tools,
  workloadPart('records-100b', 'Small records with the mqlab client', ['mqlab', 'kafka'], { backlogBytes: 0 }),
  workloadPart('steady-10k', 'End-to-end latency at 10,000 records per second', ['mqlab', 'kafka'], {}, [nullRelay]),
  workloadPart('flush', 'Throughput with an fsync before each acknowledgement', ['mqlab', 'kafka', FLUSH_PEER], {
    consumers: 0,
    backlogBytes: 0,
    equalRates: [],
  }),
  startUp,
  startWithPartitions,
  failover,
  cores,
  simulation,
  ceilings,
];
