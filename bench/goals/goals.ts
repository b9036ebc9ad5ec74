/** The performance goals. `parts/` collects their samples. */
import { NEUTRAL, NEUTRAL_LARGE_BATCHES } from '../compare/performance-tools.ts';
import { START_UP } from '../compare/start-up.ts';
import type { Demand, Goal } from './goal.ts';

const MB = 1e6;

function ratioTo(peer: string, title: string, bound: Demand['bound'], than: number): Demand {
  return { of: { ratioTo: peer }, bound, than, words: `${sign(bound)} ${than} × ${title}` };
}

const toKafka = (bound: Demand['bound'], than: number): Demand => ratioTo('kafka', 'Kafka', bound, than);
/** No broker can exceed the load generator's throughput against the null sink. */
const toSink = (than: number): Demand => ratioTo('null-sink', 'null sink', 'at least', than);
/** No broker can have a lower end-to-end latency than the null relay. */
const toRelay = (than: number): Demand => ratioTo('null-relay', 'null relay', 'at most', than);

function value(bound: Demand['bound'], than: number, words: string): Demand {
  return { of: 'value', bound, than, words: `${sign(bound)} ${words}` };
}

function sign(bound: Demand['bound']): string {
  return bound === 'at least' ? '≥' : '≤';
}

/** Names that only the goals use. */
export const FLUSH_PEER = 'rabbitmq-quorum';
export const START_WITH_PARTITIONS = 'start-up-1000-partitions';
export const FAILOVER = 'failover';
export const SIMULATION = 'simulation';
export const CORES = 'cores';
/** Twice the events per CPU second that the simulator ran when the goal was set. */
const SIMULATED_EVENTS = 2 * 41_765;
export const TOPIC_COUNTS = [64, 1000] as const;
export function topicsWorkload(topics: number): string {
  return `topics-${topics}`;
}

const TOOLS = '1 KiB, 1 partition, acks=1, Kafka’s performance tools';
const LARGE = `${TOOLS} with batch.size=65536`;
const BROKER = 'bench/docs/performance.md#broker';
const CLIENT = 'bench/docs/performance.md#client';
const SIM = 'bench/docs/performance.md#simulator';
const PACED = '1 KiB, 10,000/s, open loop';

export const GOALS: readonly Goal[] = [
  {
    what: 'produce, MB/s',
    workload: TOOLS,
    samples: { workload: NEUTRAL, metric: 'produce throughput' },
    demands: [toKafka('at least', 1.5), toSink(0.9)],
    evidence: BROKER,
  },
  {
    what: 'produce, MB/s, larger batches',
    workload: LARGE,
    samples: { workload: NEUTRAL_LARGE_BATCHES, metric: 'produce throughput' },
    demands: [toKafka('at least', 1.25), toSink(0.9)],
    evidence: BROKER,
  },
  {
    what: 'produce, records/s',
    workload: '100 B, mqlab client, batched',
    samples: { workload: 'records-100b', metric: 'produce rate' },
    demands: [value('at least', 3_000_000, '3,000,000/s')],
    evidence: CLIENT,
  },
  {
    what: 'fetch, MB/s, cached',
    workload: TOOLS,
    samples: { workload: NEUTRAL, metric: 'drain throughput' },
    demands: [toKafka('at least', 1.35)],
    evidence: BROKER,
  },
  {
    what: 'broker CPU seconds per GB, produce',
    workload: TOOLS,
    samples: { workload: NEUTRAL, metric: 'produce CPU time per GB' },
    demands: [toKafka('at most', 0.4)],
    evidence: BROKER,
  },
  {
    what: 'broker CPU seconds per GB, produce, larger batches',
    workload: LARGE,
    samples: { workload: NEUTRAL_LARGE_BATCHES, metric: 'produce CPU time per GB' },
    demands: [toKafka('at most', 0.4)],
    evidence: BROKER,
  },
  {
    what: 'broker CPU seconds per GB, fetch',
    workload: TOOLS,
    samples: { workload: NEUTRAL, metric: 'drain CPU time per GB' },
    demands: [toKafka('at most', 0.33)],
    evidence: BROKER,
  },
  {
    what: 'end to end p50',
    workload: PACED,
    samples: { workload: 'steady-10k', metric: 'end to end p50 at 10,000/s' },
    demands: [toKafka('at most', 0.5), toRelay(1.1)],
    evidence: CLIENT,
  },
  {
    what: 'end to end p99',
    workload: PACED,
    samples: { workload: 'steady-10k', metric: 'end to end p99 at 10,000/s' },
    demands: [toKafka('at most', 0.5), toRelay(1.3)],
    evidence: CLIENT,
  },
  {
    what: 'flush before ack',
    workload: '1 KiB, flush.messages=1, eight producers',
    samples: { workload: 'flush', metric: 'produce rate' },
    demands: [toKafka('at least', 4), ratioTo(FLUSH_PEER, 'RabbitMQ’s quorum queues', 'at least', 4)],
    evidence: BROKER,
  },
  ...TOPIC_COUNTS.slice(1).map(
    (topics): Goal => ({
      what: `topics 64 → ${topics.toLocaleString('en-US')} (× 8 partitions)`,
      workload: 'total throughput',
      samples: { workload: topicsWorkload(topics), metric: 'throughput kept' },
      demands: [value('at least', 90, '90 % kept')],
      evidence: BROKER,
    }),
  ),
  {
    what: 'start to first acknowledged produce, empty',
    workload: 'an empty data directory',
    samples: { workload: START_UP, metric: 'start to first acknowledged produce' },
    demands: [value('at most', 150, '150 ms')],
    evidence: BROKER,
  },
  {
    what: 'start to first acknowledged produce, 1,000 partitions',
    workload: 'a data directory with 1,000 partitions, after a clean shutdown',
    samples: { workload: START_WITH_PARTITIONS, metric: 'start to first acknowledged produce' },
    demands: [value('at most', 300, '300 ms')],
    evidence: BROKER,
  },
  {
    what: 'memory, idle',
    workload: 'RSS, one topic',
    samples: { workload: START_UP, metric: 'memory idle' },
    demands: [value('at most', 75 * MB, '75 MB')],
    evidence: BROKER,
  },
  {
    what: 'memory, loaded',
    workload: 'peak RSS under Kafka’s performance tools',
    samples: { workload: NEUTRAL, metric: 'memory peak' },
    demands: [value('at most', 100 * MB, '100 MB')],
    evidence: BROKER,
  },
  {
    what: 'leader killed → producing again, beyond the session timeout',
    workload: '3 brokers, 1,000 partitions, the slowest partition of each kill',
    samples: { workload: FAILOVER, metric: 'acknowledged again beyond the session timeout' },
    demands: [value('at most', 500, '0.5 s')],
    evidence: BROKER,
  },
  {
    what: 'simulation, events per second',
    workload: 'three brokers and their clients under frequent faults, one core',
    samples: { workload: SIMULATION, metric: 'simulated events' },
    demands: [value('at least', SIMULATED_EVENTS, SIMULATED_EVENTS.toLocaleString('en-US'))],
    evidence: SIM,
  },
  {
    what: 'a machine with N cores',
    workload: 'one broker per core; CPU time per GB with one broker busy / with all brokers busy',
    samples: { workload: CORES, metric: 'throughput kept' },
    demands: [value('at least', 90, '90 % of linear scaling')],
    evidence: BROKER,
  },
];
