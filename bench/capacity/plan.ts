/**
 * The plan of the `capacity` lab: machines, disk, memory, partitions and consumers from the lab's throughput
 * measurements. It counts machines by CPU only. `mqlab capacity` uses `model/` instead. The function is pure.
 *
 * Invariant: every number is labeled as given, measured, recorded, derived or borrowed. Derived numbers include their
 * formula and borrowed ones their source. A value that was not measured is null and has a reason.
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
  /** The machines needed for throughput, without a spare. */
  readonly brokersByThroughput: number;
  readonly limits: readonly string[];
}

const GUIDE = "Apache Kafka's operations guide";
/** Three controllers keep a majority after one failure. */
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
  const rule = ruleOfThumb(ruleInputs);
  const fromRule = (value: number, unit: string, source: string): Figure =>
    borrowed(value, unit, `a common rule of thumb: ${source}`);
  const load = ruleOfThumb(inputs);
  const brokers = brokersOf(inputs, figures);
  const disk = diskOf(inputs, figures, brokers);
  const parallel = parallelOf(inputs, figures, brokers);
  const rss = figures['rss-peak'];
  const writtenPerBroker = (load.peakBytesPerSecond * inputs.replicas) / brokers.count;
  const unit = brokers.cores === null ? 'per broker' : 'per core';
  const leadersPerBroker = Math.ceil(parallel.partitions / brokers.count);
  const cache = derived(
    writtenPerBroker * inputs.lagSeconds,
    'bytes',
    `peak write rate per machine × ${inputs.lagSeconds} s of consumer lag (${GUIDE} suggests 30 s)`,
  );

  const sections: PlanSection[] = [
    {
      title: 'Inputs',
      claim: '',
      lines: givenLines(inputs, (name) => (said === undefined || said.has(name) ? 'specified' : 'default')),
    },
    {
      title: 'Load',
      claim: 'C80',
      lines: [
        line('records-per-day', 'messages per day', derived(rule.recordsPerDay, 'count', 'users × messages')),
        line(
          'records-per-second',
          'average rate',
          derived(rule.recordsPerSecond, 'records/s', 'messages per day / 86,400 s'),
        ),
        line(
          'bytes-per-second',
          'average throughput',
          derived(rule.bytesPerSecond, 'bytes/s', 'average × message size'),
        ),
        line(
          'peak-records-per-second',
          'peak rate',
          derived(rule.peakRecordsPerSecond, 'records/s', 'average × peak factor'),
        ),
        line(
          'peak-bytes-per-second',
          'peak throughput',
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
          `sustained produce rate ${unit}`,
          brokers.knee,
          borrowed(RULE_BROKER_BYTES_PER_SECOND, 'bytes/s', 'a common rule of thumb: throughput per broker'),
        ),
        line('machine', 'sustained produce rate per machine', brokers.machine),
        line('broker-planned', 'planned produce rate per machine', brokers.planned),
        line('broker-write', `maximum produce rate ${unit}`, brokers.write),
        ...(figures['max-all-cores'] === undefined
          ? []
          : [line('machine-write', 'maximum of all cores, with local producers', figures['max-all-cores'])]),
        line('generator-ceiling', 'load generator limit', brokers.ceiling, undefined, 'not measured'),
        line('broker-fetch', `fetch rate ${unit}, one consumer`, figures['fetch-1'] ?? null, undefined, 'not measured'),
        line('busy', 'fully loaded machines at peak', brokers.busy),
        line('brokers-by-throughput', 'machines for throughput', brokers.byThroughput),
        line('brokers-by-safety', 'machines for fault tolerance', brokers.bySafety),
        line(
          'brokers',
          'machines',
          brokers.figure,
          fromRule(rule.brokers, 'count', '2 × (peak MB/s × replicas / 100) + 1, not rounded'),
        ),
        line('utilization', 'utilization at peak', brokers.utilization),
        ...(inputs.replicas > 1
          ? [line('utilization-one-down', 'utilization with one machine down', brokers.utilizationOneDown)]
          : []),
        ...networkLines(inputs, load.peakBytesPerSecond, brokers.count),
      ],
    },
    controllerSection(),
    {
      title: 'Disk',
      claim: 'C82',
      lines: disk.lines(fromRule(rule.diskBytes, 'bytes', 'payload per day × replicas × days / 0.7')),
    },
    {
      title: 'Memory per machine',
      claim: 'C83',
      lines: [
        line(
          'heap',
          'Apache Kafka heap',
          borrowed(KAFKA_HEAP_BYTES, 'bytes', `${GUIDE}: the setting of a busy cluster (-Xmx6g)`),
          fromRule(RULE_HEAP_BYTES.min, 'bytes', 'the lower end of a 10 to 15 GB heap'),
        ),
        line(
          'kafka-heap',
          'Apache Kafka default heap',
          borrowed(SCRIPT_HEAP_BYTES, 'bytes', "KAFKA_HEAP_OPTS of Kafka's start script"),
        ),
        line(
          'own-process',
          brokers.cores === null ? 'peak RSS of the mqlab broker' : 'peak RSS of all mqlab brokers',
          rss ?? null,
          undefined,
          'the broker does not run on this machine',
        ),
        line(
          'page-cache',
          'page cache for lagging consumers',
          cache,
          fromRule(leadersPerBroker * rule.cacheBytesPerLeader, 'bytes', 'leader partitions per broker × 1 GiB × 25 %'),
        ),
        line(
          'memory',
          'memory',
          derived(KAFKA_HEAP_BYTES + cache.value, 'bytes', 'heap + page cache; add some for the operating system'),
          fromRule(RULE_HEAP_BYTES.min + leadersPerBroker * rule.cacheBytesPerLeader, 'bytes', 'heap + page cache'),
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

export function controllerSection(): PlanSection {
  return {
    title: 'Dedicated controllers',
    claim: 'C81',
    lines: [
      line(
        'controllers',
        'controllers',
        borrowed(CONTROLLERS, 'count', `${GUIDE}: 3 or 5, separate from the brokers; 3 tolerate one failure`),
      ),
      line(
        'controller-memory',
        'memory per controller',
        borrowed(CONTROLLER_BYTES, 'bytes', `${GUIDE}, for a typical cluster`),
      ),
      line(
        'controller-disk',
        'disk per controller',
        borrowed(CONTROLLER_BYTES, 'bytes', `${GUIDE}, for a typical cluster`),
      ),
    ],
  };
}

export function givenLines(inputs: CapacityInputs, from: (name: keyof CapacityInputs) => string): PlanLine[] {
  const input = (name: keyof CapacityInputs & string, words: string, unit: string, factor = 1): PlanLine =>
    line(name, words, given((inputs[name] as number) * factor, unit, from(name)));
  return [
    input('users', 'daily users', 'count'),
    input('messagesPerUser', 'messages per user per day', 'count'),
    input('recordBytes', 'message size', 'B'),
    input('peakFactor', 'peak-to-average ratio', 'ratio'),
    input('replicas', 'replication factor', 'count'),
    ...(inputs.cores === null ? [] : [input('cores', 'cores per machine', 'count')]),
    input('retentionSeconds', 'retention', 'days', 1 / DAY_SECONDS),
    input('targetUtilization', 'target utilization', '%', 100),
    input('consumerGroups', 'consumer groups', 'count'),
    ...(inputs.consumerMsPerRecord === null ? [] : [input('consumerMsPerRecord', 'processing time per record', 'ms')]),
    input('lagSeconds', 'lag served from page cache', 's'),
  ];
}

/** The network must carry the peak with one broker down. */
function networkLines({ replicas, consumerGroups }: CapacityInputs, peak: number, brokers: number): PlanLine[] {
  const left = replicas === 1 ? brokers : Math.max(1, brokers - 1);
  const sharedBy = left === brokers ? 'machines' : '(machines − 1)';
  return [
    line(
      'network-in',
      'network in per machine, worst case',
      derived((peak * replicas) / left, 'bytes/s', `peak × replicas / ${sharedBy}`),
    ),
    line(
      'network-out',
      'network out per machine, worst case',
      derived(
        (peak * (replicas - 1 + consumerGroups)) / left,
        'bytes/s',
        `peak × (replicas − 1 + consumer groups) / ${sharedBy}`,
      ),
    ),
  ];
}
