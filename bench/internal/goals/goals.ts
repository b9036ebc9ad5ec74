/**
 * The performance goals, and the other results that `bench goals` reports. `parts/` collects their samples.
 *
 * Invariant: every goal is a ratio, because absolute values depend on the machine.
 */
import { NEUTRAL, NEUTRAL_LARGE_BATCHES } from '../compare/performance-tools.ts';
import { START_UP } from '../compare/start-up.ts';
import { DRAIN_CPU, LIVE_CPU, PRODUCE_CPU, RECORD_CPU } from '../compare/tools/tool-run.ts';
import type { Demand, Goal } from './goal.ts';

/** Names that only the goals use. */
export const START_WITH_PARTITIONS = 'start-up-1000-partitions';
export const FAILOVER = 'failover';
export const SIMULATION = 'simulation';
export const CORES = 'cores';
export const ONE_RECORD_BATCHES = 'one-record-batches';
export const FIRST_REQUESTS = 'first-requests';
export const TOPIC_COUNTS = [64, 1000] as const;
export function topicsWorkload(topics: number): string {
  return `topics-${topics}`;
}

const signOf = (bound: Demand['bound']): string => (bound === 'at least' ? '≥' : '≤');

function toKafka(bound: Demand['bound'], than: number): Demand {
  return { of: { ratioTo: 'kafka' }, bound, than, words: `${signOf(bound)} ${than} × Kafka` };
}

function toFloor(than: number): Demand {
  return { of: 'floor', bound: 'at most', than, words: `≤ ${than} × the floor` };
}

const NEAR_FLOOR = toFloor(1.25);
const BELOW_KFAKE: Demand = { of: { ratioTo: 'kfake' }, bound: 'at most', than: 0.8, words: '≤ 0.8 × kfake in memory' };

/** For samples that are percentages. */
function percent(bound: Demand['bound'], than: number, of: string): Demand {
  return { of: 'value', bound, than, words: `${signOf(bound)} ${than} % ${of}` };
}

/** A workload's name in the samples, its description, and the section of the performance manual that covers it. */
type Workload = readonly [name: string, about: string, section: string];

const TOOLS = '1 KiB, 1 partition, acks=1, Kafka’s performance tools';
const ORDERS = '1 KB of JSON, 6 partitions, acks=all, batch.size=65536, Kafka’s performance tools';
const PLAIN: Workload = [NEUTRAL, TOOLS, 'broker'];
const LARGE: Workload = [NEUTRAL_LARGE_BATCHES, `${TOOLS} with batch.size=65536`, 'broker'];
const REPLICATED: Workload = ['replicated', `${ORDERS}, 3 replicas`, 'replication'];
const TLS: Workload = ['tls', `${ORDERS}, TLS`, 'tls'];
const ZSTD: Workload = ['zstd', `${ORDERS}, zstd`, 'compression'];
const LZ4: Workload = ['lz4', `${ORDERS}, lz4`, 'compression'];
const TOGETHER: Workload = [
  'all-together',
  `${ORDERS}, 3 replicas, TLS, zstd, a consumer group`,
  'production-workloads',
];
const ONE_RECORD: Workload = [
  ONE_RECORD_BATCHES,
  '1 KB of JSON, 1 partition, acks=all, one record per batch, Kafka’s performance tools',
  'kfake',
];
const PACED: Workload = ['steady-10k', '1 KiB, 10,000/s, open loop', 'client'];
const EMPTY: Workload = [START_UP, 'an empty data directory', 'startup'];
const KILLS: Workload = [FAILOVER, '3 brokers, 1,000 partitions, the slowest partition of each kill', 'broker'];

function row(what: string, [name, about, section]: Workload, metric: string, demand?: Demand): Goal {
  const evidence = `bench/docs/performance.md#${section}`;
  return { what, workload: about, samples: { workload: name, metric }, evidence, ...(demand && { demand }) };
}

const CPU = 'broker CPU seconds per GB';
const START = 'start to first acknowledged produce';

export const GOALS: readonly Goal[] = [
  row(`${CPU}, produce, 3 replicas`, REPLICATED, PRODUCE_CPU, toKafka('at most', 0.25)),
  row(`${CPU}, produce, 3 replicas, against the floor`, REPLICATED, PRODUCE_CPU, toFloor(2.5)),
  row('broker CPU time per request, one record per batch', ONE_RECORD, RECORD_CPU, BELOW_KFAKE),
  row(
    'acknowledged p50 at full speed, all together',
    TOGETHER,
    'acknowledged p50 by ProducerPerformance',
    toKafka('at most', 1),
  ),
  row(`${CPU}, produce, TLS`, TLS, PRODUCE_CPU, toKafka('at most', 0.45)),
  row(`${CPU}, fetch, TLS`, TLS, DRAIN_CPU, toKafka('at most', 0.33)),
  row(`${CPU}, produce, zstd`, ZSTD, PRODUCE_CPU, NEAR_FLOOR),
  row(`${CPU}, produce, lz4`, LZ4, PRODUCE_CPU, NEAR_FLOOR),
  row(`${CPU}, produce`, PLAIN, PRODUCE_CPU, NEAR_FLOOR),
  row(`${CPU}, produce, larger batches`, LARGE, PRODUCE_CPU, NEAR_FLOOR),
  row(`${CPU}, fetch`, PLAIN, DRAIN_CPU, toKafka('at most', 0.33)),
  row('end to end p50', PACED, 'end to end p50 at 10,000/s', toKafka('at most', 0.5)),
  row('end to end p99', PACED, 'end to end p99 at 10,000/s', toKafka('at most', 0.5)),
  row(
    'flush before ack',
    ['flush', '1 KiB, flush.messages=1, eight producers', 'broker'],
    'produce rate',
    toKafka('at least', 4),
  ),
  row(`${START}, empty`, EMPTY, START, toKafka('at most', 0.05)),
  row('memory, loaded', PLAIN, 'memory peak', toKafka('at most', 0.1)),
  row(
    'topics 64 → 1,000 (× 8 partitions)',
    [topicsWorkload(TOPIC_COUNTS[1]), 'total throughput', 'broker'],
    'throughput kept',
    percent('at least', 90, 'kept'),
  ),
  // That is 0.5 s beyond a session timeout of 3 s.
  row(
    'leader killed → producing again',
    KILLS,
    'outage relative to the session timeout',
    percent('at most', 117, 'of the session timeout'),
  ),
  row(
    'a machine with N cores',
    [CORES, 'one broker per core; CPU time per GB with one broker busy / with all brokers busy', 'broker'],
    'throughput kept',
    percent('at least', 90, 'of linear scaling'),
  ),
];

/** Results without a goal. They are listed only if their part was run. */
export const OTHER_RESULTS: readonly Goal[] = [
  row(`${CPU}, all together`, TOGETHER, LIVE_CPU),
  row('memory, all together', TOGETHER, 'memory peak'),
  row('produce, MB/s, all together', TOGETHER, 'produce throughput'),
  row('produce, MB/s, 3 replicas', REPLICATED, 'produce throughput'),
  row('produce, MB/s, TLS', TLS, 'produce throughput'),
  row('produce, MB/s', PLAIN, 'produce throughput'),
  row('produce, MB/s, larger batches', LARGE, 'produce throughput'),
  row('fetch, MB/s, cached', PLAIN, 'drain throughput'),
  row('produce, records/s', ['records-100b', '100 B, mqlab client, batched', 'client'], 'produce rate'),
  row(
    'broker CPU time per request, after a start',
    [FIRST_REQUESTS, 'the first 10,000 batches of one record', 'kfake'],
    RECORD_CPU,
  ),
  row('produce, records/s, one record per batch', ONE_RECORD, 'produce rate'),
  row('memory, one record per batch', ONE_RECORD, 'memory peak'),
  row('memory, idle', EMPTY, 'memory idle'),
  row(
    `${START}, 1,000 partitions`,
    [START_WITH_PARTITIONS, 'a data directory with 1,000 partitions, after a clean shutdown', 'broker'],
    START,
  ),
  row(
    'leader killed → producing again, beyond the session timeout',
    KILLS,
    'acknowledged again beyond the session timeout',
  ),
  row(
    'simulation, events per second',
    [SIMULATION, 'three brokers and their clients under frequent faults, one core', 'simulator'],
    'simulated events',
  ),
];
