/**
 * The plan: from inputs and measured figures to machines, disk, memory, partitions and consumers, with the notes' formula beside it.
 *
 * Invariant: every number is a Figure that says whether it was measured, derived (with its formula), borrowed (from whom) or given. Pure: the same inputs and
 * figures give the same plan. A figure that no run took leaves its line without a number and with the reason.
 */
import type { Figure } from '@mqlab/reports/run-data.ts';
import { brokersOf } from './brokers.ts';
import { diskOf } from './disk.ts';
import { borrowed, derived, type Figures, given, withFallback } from './figures.ts';
import { type CapacityInputs, DAY_SECONDS } from './inputs.ts';
import { parallelOf } from './partitions.ts';
import { limitsOf } from './plan-limits.ts';
import { line, type PlanLine } from './plan-line.ts';
import { RULE_BROKER_BYTES_PER_SECOND, RULE_HEAP_BYTES, ruleOfThumb } from './rule-of-thumb.ts';

export interface PlanSection {
  readonly title: string;
  readonly claim: string;
  readonly lines: readonly PlanLine[];
}

export interface Plan {
  readonly sections: readonly PlanSection[];
  readonly brokers: number;
  /** By throughput alone, without the loss of one. */
  readonly brokersByThroughput: number;
  readonly limits: readonly string[];
}

const GUIDE = "Apache Kafka's operations guide";
/** Two of three controllers still are a majority when one is lost. */
const CONTROLLERS = 3;
const CONTROLLER_BYTES = 5e9;
export const KAFKA_HEAP_BYTES = 6 * 2 ** 30;
const SCRIPT_HEAP_BYTES = 2 ** 30;

export interface PlanOptions {
  /** The inputs that the user gave. The others are reported as defaults. Default: all. */
  readonly said?: ReadonlySet<keyof CapacityInputs> | undefined;
  /** The inputs of the rule of thumb that is shown for comparison. Default: those of the plan. */
  readonly ruleInputs?: CapacityInputs | undefined;
  /** Recorded throughput, used if other programs disturbed the measurement. */
  readonly fallback?: Readonly<Figures>;
}

/**
 * Sizes a cluster for a workload.
 *
 * @param taken The `figures` of a run of the capacity lab.
 * @throws Error if `taken` has no produce throughput.
 */
export function planCapacity(inputs: CapacityInputs, taken: Readonly<Figures>, options: PlanOptions = {}): Plan {
  const { said, ruleInputs = inputs, fallback } = options;
  const figures = withFallback(taken, fallback);
  const notes = ruleOfThumb(ruleInputs);
  const fromRule = (value: number, unit: string, source: string): Figure =>
    borrowed(value, unit, `the notes: ${source}`);
  const load = ruleOfThumb(inputs);
  const brokers = brokersOf(inputs, figures);
  const disk = diskOf(inputs, figures, brokers);
  const parallel = parallelOf(inputs, figures, brokers);
  const rss = figures['rss-peak'];
  const writtenPerBroker = (load.peakBytesPerSecond * inputs.replicas) / brokers.count;
  const one = brokers.cores === null ? 'one broker' : 'one core';
  const leadersPerBroker = Math.ceil(parallel.partitions / brokers.count);
  const cache = derived(
    writtenPerBroker * inputs.lagSeconds,
    'bytes',
    `peak written per machine × ${inputs.lagSeconds} s that a consumer may lag (${GUIDE}: 30 s at least)`,
  );

  const sections: PlanSection[] = [
    {
      title: 'Given',
      claim: '',
      lines: givenLines(inputs, (name) => (said === undefined || said.has(name) ? 'as asked' : 'default')),
    },
    {
      title: 'Load',
      claim: 'C80',
      lines: [
        line('records-per-day', 'messages a day', derived(notes.recordsPerDay, 'count', 'users × messages')),
        line('records-per-second', 'average', derived(notes.recordsPerSecond, 'records/s', 'a day / 86,400 s')),
        line(
          'bytes-per-second',
          'average, bytes',
          derived(notes.bytesPerSecond, 'bytes/s', 'average × bytes of a message'),
        ),
        line(
          'peak-records-per-second',
          'peak',
          derived(notes.peakRecordsPerSecond, 'records/s', 'average × peak factor'),
        ),
        line(
          'peak-bytes-per-second',
          'peak, bytes',
          derived(load.peakBytesPerSecond, 'bytes/s', 'average × peak factor'),
        ),
      ],
    },
    {
      title: 'Machines',
      claim: 'C81',
      lines: [
        line(
          'knee',
          `${one} keeps up with`,
          brokers.knee,
          borrowed(RULE_BROKER_BYTES_PER_SECOND, 'bytes/s', 'the notes: what one broker carries'),
        ),
        line('machine', 'one machine keeps up with', brokers.machine),
        line('broker-planned', 'of that the plan uses', brokers.planned),
        line('broker-write', `${one} takes flat out, with a queue`, brokers.write),
        ...(figures['max-all-cores'] === undefined
          ? []
          : [line('machine-write', 'all cores took, with the generator on them', figures['max-all-cores'])]),
        line(
          'generator-ceiling',
          "the load generator's own ceiling",
          brokers.ceiling,
          undefined,
          'no ceiling was measured',
        ),
        line(
          'broker-fetch',
          `${one} gives, to one consumer`,
          figures['fetch-1'] ?? null,
          undefined,
          'no fetch was measured',
        ),
        line('busy', 'machines at their knee that the peak would fill', brokers.busy),
        line('brokers-by-throughput', 'machines, by throughput', brokers.byThroughput),
        line('brokers-by-safety', 'machines, to lose one', brokers.bySafety),
        line(
          'brokers',
          'machines',
          brokers.figure,
          fromRule(notes.brokers, 'count', '2 × (peak MB/s × replicas / 100) + 1, not rounded'),
        ),
        line('utilization', 'busy share of each, at the peak', brokers.utilization),
        ...(inputs.replicas > 1
          ? [line('utilization-one-down', 'the same with one machine down', brokers.utilizationOneDown)]
          : []),
        ...networkLines(inputs, load.peakBytesPerSecond, brokers.count),
      ],
    },
    {
      title: 'Controllers, on machines of their own',
      claim: 'C81',
      lines: [
        line(
          'controllers',
          'controllers',
          borrowed(CONTROLLERS, 'count', `${GUIDE}: 3 or 5, apart from the brokers; 3 bear the loss of one`),
        ),
        line(
          'controller-memory',
          'memory of each',
          borrowed(CONTROLLER_BYTES, 'bytes', `${GUIDE}, for a typical cluster`),
        ),
        line('controller-disk', 'disk of each', borrowed(CONTROLLER_BYTES, 'bytes', `${GUIDE}, for a typical cluster`)),
      ],
    },
    {
      title: 'Disk',
      claim: 'C82',
      lines: disk.lines(fromRule(notes.diskBytes, 'bytes', 'a day × replicas × days / 0.7')),
    },
    {
      title: 'Memory of each machine',
      claim: 'C83',
      lines: [
        line(
          'heap',
          'heap of Apache Kafka',
          borrowed(KAFKA_HEAP_BYTES, 'bytes', `${GUIDE}: what busy clusters run with (-Xmx6g)`),
          fromRule(RULE_HEAP_BYTES.min, 'bytes', 'heap of 10 to 15 GB; the lower end'),
        ),
        line(
          'kafka-heap',
          'its default, for a test machine',
          borrowed(SCRIPT_HEAP_BYTES, 'bytes', "KAFKA_HEAP_OPTS of Kafka's start script"),
        ),
        line(
          'own-process',
          brokers.cores === null
            ? "this project's broker took, in the run"
            : "this project's brokers took, of all cores",
          rss ?? null,
          undefined,
          'the broker is no process of this machine',
        ),
        line(
          'page-cache',
          'page cache, to read what is lagging from memory',
          cache,
          fromRule(
            leadersPerBroker * notes.cacheBytesPerLeader,
            'bytes',
            'leader partitions of a broker × 1 GiB × 25 %',
          ),
        ),
        line(
          'memory',
          'memory',
          derived(KAFKA_HEAP_BYTES + cache.value, 'bytes', 'heap + page cache; the system wants some more'),
          fromRule(RULE_HEAP_BYTES.min + leadersPerBroker * notes.cacheBytesPerLeader, 'bytes', 'heap + page cache'),
        ),
      ],
    },
    { title: 'Partitions and consumers', claim: 'C84', lines: parallel.lines },
  ];
  return {
    sections,
    brokers: brokers.count,
    brokersByThroughput: brokers.byThroughput.value,
    limits: limitsOf(inputs, taken, figures !== taken),
  };
}

function givenLines(inputs: CapacityInputs, from: (name: keyof CapacityInputs) => string): PlanLine[] {
  const input = (name: keyof CapacityInputs & string, words: string, unit: string, factor = 1): PlanLine =>
    line(name, words, given((inputs[name] as number) * factor, unit, from(name)));
  return [
    input('users', 'users a day', 'count'),
    input('messagesPerUser', 'messages of each user', 'count'),
    input('recordBytes', 'bytes of a message', 'B'),
    input('peakFactor', 'peak over the average', 'ratio'),
    input('replicas', 'replicas', 'count'),
    ...(inputs.cores === null ? [] : [input('cores', 'cores of each machine', 'count')]),
    input('retentionSeconds', 'retention', 'days', 1 / DAY_SECONDS),
    input('targetUtilization', 'target utilization', '%', 100),
    input('consumerGroups', 'consumer groups that read everything', 'count'),
    ...(inputs.consumerMsPerRecord === null ? [] : [input('consumerMsPerRecord', 'processing of one record', 'ms')]),
    input('lagSeconds', 'lag to be read from memory', 's'),
  ];
}

/** A network card is chosen for the peak, with the load of a lost broker on the others. */
function networkLines({ replicas, consumerGroups }: CapacityInputs, peak: number, brokers: number): PlanLine[] {
  const left = replicas === 1 ? brokers : Math.max(1, brokers - 1);
  const sharedBy = left === brokers ? 'machines' : '(machines − 1)';
  return [
    line(
      'network-in',
      'network into each, at worst',
      derived((peak * replicas) / left, 'bytes/s', `peak × replicas / ${sharedBy}`),
    ),
    line(
      'network-out',
      'network out of each, at worst',
      derived(
        (peak * (replicas - 1 + consumerGroups)) / left,
        'bytes/s',
        `peak × (replicas − 1 + consumer groups) / ${sharedBy}`,
      ),
    ),
  ];
}
