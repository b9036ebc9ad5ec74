/**
 * The plan: from inputs and measured figures to machines, disk, memory, partitions and consumers, with the notes' formula beside it.
 *
 * Invariant: every number is a Figure that says whether it was measured, derived (with its formula), borrowed (from whom) or given. Pure: the same inputs and
 * figures give the same plan. A figure that no run took leaves its line without a number and with the reason.
 */
import type { Figure } from '@mqlab/reports/run-data.ts';
import { type Brokers, brokersOf } from './brokers.ts';
import { type CapacityInputs, DAY_SECONDS } from './inputs.ts';
import { borrowed, derived, type Figures, given } from './measured-figures.ts';
import {
  NOTES_BROKER_BYTES_PER_SECOND,
  NOTES_DISK_FILL,
  NOTES_HEAP_BYTES,
  NOTES_SEGMENT_BYTES,
  notesFormula,
} from './notes-formula.ts';
import { limitsOf } from './plan-limits.ts';
import { figuresToPlanWith } from './recorded.ts';

export interface PlanLine {
  /** Stable, for scripts: `brokers`. */
  readonly name: string;
  readonly words: string;
  /** null: no run took it; `missing` says why. */
  readonly figure: Figure | null;
  readonly missing?: string;
  /** What the notes' formula says of the same. */
  readonly notes?: Figure;
}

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

/**
 * `said`: which inputs the user gave; the others are this tool's defaults. All, when it is left out. `notesInputs`: what the notes' formula is fed
 * with, where that is another example than the plan's.
 */
export function planCapacity(
  inputs: CapacityInputs,
  taken: Readonly<Figures>,
  said?: ReadonlySet<keyof CapacityInputs>,
  notesInputs: CapacityInputs = inputs,
): Plan {
  const figures = figuresToPlanWith(taken);
  const notes = notesFormula(notesInputs);
  const fromNotes = (value: number, unit: string, source: string): Figure =>
    borrowed(value, unit, `the notes: ${source}`);
  const load = loadOf(inputs);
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
          borrowed(NOTES_BROKER_BYTES_PER_SECOND, 'bytes/s', 'the notes: what one broker carries'),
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
          fromNotes(notes.brokers, 'count', '2 × (peak MB/s × replicas / 100) + 1, not rounded'),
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
      lines: disk.lines(fromNotes(notes.diskBytes, 'bytes', 'a day × replicas × days / 0.7')),
    },
    {
      title: 'Memory of each machine',
      claim: 'C83',
      lines: [
        line(
          'heap',
          'heap of Apache Kafka',
          borrowed(KAFKA_HEAP_BYTES, 'bytes', `${GUIDE}: what busy clusters run with (-Xmx6g)`),
          fromNotes(NOTES_HEAP_BYTES.min, 'bytes', 'heap of 10 to 15 GB; the lower end'),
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
          fromNotes(
            leadersPerBroker * notes.cacheBytesPerLeader,
            'bytes',
            'leader partitions of a broker × 1 GiB × 25 %',
          ),
        ),
        line(
          'memory',
          'memory',
          derived(KAFKA_HEAP_BYTES + cache.value, 'bytes', 'heap + page cache; the system wants some more'),
          fromNotes(NOTES_HEAP_BYTES.min + leadersPerBroker * notes.cacheBytesPerLeader, 'bytes', 'heap + page cache'),
        ),
      ],
    },
    { title: 'Partitions and consumers', claim: 'C84', lines: parallel.lines },
  ];
  return {
    sections,
    brokers: brokers.count,
    brokersByThroughput: brokers.byThroughput.value,
    limits: limitsOf(inputs, taken),
  };
}

function line(name: string, words: string, figure: Figure | null, notes?: Figure, missing?: string): PlanLine {
  return {
    name,
    words,
    figure,
    ...(notes === undefined ? {} : { notes }),
    ...(figure === null ? { missing: missing ?? 'no run measured it' } : {}),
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

function loadOf(inputs: CapacityInputs): { readonly recordsPerSecond: number; readonly peakBytesPerSecond: number } {
  const { peakRecordsPerSecond, peakBytesPerSecond } = notesFormula(inputs);
  return { recordsPerSecond: peakRecordsPerSecond, peakBytesPerSecond };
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

function diskOf(inputs: CapacityInputs, figures: Readonly<Figures>, brokers: Brokers) {
  const { replicas, retentionSeconds, compression } = inputs;
  const { bytesPerDay } = notesFormula(inputs);
  const days = retentionSeconds / DAY_SECONDS;
  const factor = figures[`disk-factor-${compression}`];
  const stored = bytesPerDay * (factor?.value ?? 1);
  const partitions = parallelOf(inputs, figures, brokers).partitions;
  const rolled = derived(
    partitions * replicas * NOTES_SEGMENT_BYTES,
    'bytes',
    'partitions × replicas × one segment of 1 GiB: only whole segments are deleted',
  );
  const kept = derived(stored * replicas * days, 'bytes', 'stored a day × replicas × days');
  const total = derived(
    (kept.value + rolled.value) / NOTES_DISK_FILL,
    'bytes',
    `(kept + unrolled) / ${NOTES_DISK_FILL}`,
  );
  return {
    lines: (notes: Figure): PlanLine[] => [
      line('bytes-per-day', 'values a day', derived(bytesPerDay, 'bytes', 'messages a day × bytes')),
      line(
        'disk-factor',
        `on disk for each byte, ${compression}`,
        factor ?? null,
        undefined,
        `bytes on disk with ${compression} were not measured: 1 is taken`,
      ),
      line(
        'stored-per-day',
        'stored a day',
        derived(stored, 'bytes', factor === undefined ? 'values a day × 1' : 'values a day × factor'),
      ),
      line('kept', 'kept, over all machines', kept),
      line('unrolled', 'segments not yet deleted, at most', rolled),
      line('disk-fill', 'disk that may be filled', borrowed(NOTES_DISK_FILL * 100, '%', 'the notes')),
      line('disk', 'disk, over all machines', total, notes),
      line('disk-per-broker', 'disk of each machine', derived(total.value / brokers.count, 'bytes', 'disk / machines')),
    ],
  };
}

function parallelOf(inputs: CapacityInputs, figures: Readonly<Figures>, brokers: Brokers) {
  const { writeBytesPerSecond } = brokers;
  const { targetUtilization, consumerMsPerRecord, consumerGroups } = inputs;
  const { recordsPerSecond: peakRecords, peakBytesPerSecond: peak } = loadOf(inputs);
  const perPartition = derived(
    writeBytesPerSecond,
    'bytes/s',
    brokers.cores === null
      ? 'one partition on one broker alone, as above'
      : 'one core leads it, and keeps up with as above',
  );
  const byWrites = Math.max(1, Math.ceil(peak / (writeBytesPerSecond * targetUtilization) - 1e-9));
  const reading = figures['fetch-records-1'];
  const processing =
    consumerMsPerRecord === null
      ? null
      : derived(1000 / consumerMsPerRecord, 'records/s', `a second / ${consumerMsPerRecord} ms for each record`);
  const rates = [reading?.value, processing?.value].filter((rate): rate is number => rate !== undefined);
  const perConsumer =
    rates.length === 0 ? null : processing !== null && processing.value <= Math.min(...rates) ? processing : reading!;
  const consumers =
    perConsumer === null ? null : Math.max(1, Math.ceil(peakRecords / (perConsumer.value * targetUtilization) - 1e-9));
  const partitions = Math.max(byWrites, consumers ?? 1, brokers.count * (brokers.cores ?? 1));
  const share = `/ ${targetUtilization}, rounded up`;
  return {
    partitions,
    lines: [
      line('per-partition', 'one partition takes', perPartition),
      line(
        'per-consumer',
        'one consumer takes',
        perConsumer,
        undefined,
        'no consumer was measured; say --consumer-ms-per-record',
      ),
      line(
        'partitions-by-writes',
        'partitions, by writing',
        derived(byWrites, 'count', `peak / one partition ${share}`),
      ),
      line(
        'consumers',
        consumerGroups === 1 ? 'consumers' : `consumers of each of ${consumerGroups} groups`,
        consumers === null ? null : derived(consumers, 'count', `peak / one consumer ${share}`),
      ),
      line(
        'partitions',
        'partitions',
        derived(
          partitions,
          'count',
          `the largest of both and of ${brokers.cores === null ? 'machines: a consumer has one at least, and each broker' : 'all cores: a consumer has one at least, and each core'} leads one`,
        ),
      ),
    ],
  };
}
