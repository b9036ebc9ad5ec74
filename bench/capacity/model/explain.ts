/**
 * Lists every value of a plan with its formula or origin, for `--explain`, `--json` and the report.
 *
 * Invariant: the names of the lines are part of the JSON output and never change.
 */

import { sum } from '@mqlab/core/support/lists.ts';
import { DAY_SECONDS } from '@mqlab/core/support/units.ts';
import { formatQuantity } from '@mqlab/reports/format.ts';
import { borrowed, derived, given } from '../estimate/figures.ts';
import { calc, line, type PlanLine, type PlanSection, thumb } from '../estimate/plan-line.ts';
import { RULE_CACHED_SHARE, RULE_HEAP_BYTES, RULE_SEGMENT_BYTES, ruleOfThumb } from '../estimate/rule-of-thumb.ts';
import { cacheBytes, heapBytes } from './constraints.ts';
import { MONTH_HOURS } from './cost.ts';
import { PARTITION_DISK_SHARE } from './demand.ts';
import { brokerLines, cpuLimitLines, cpuLines, cpuUseLines } from './explain-brokers.ts';
import { controllerSection, inputLines, type Origins } from './explain-inputs.ts';
import type { Question } from './question.ts';
import type { Recovery } from './recovery.ts';
import type { ClusterPlan } from './size-cluster.ts';

export function explainPlan(question: Question, plan: ClusterPlan, origins: Origins): PlanSection[] {
  return [
    { title: 'Inputs', claim: '', lines: inputLines(question, origins) },
    { title: 'Load', claim: 'C80', lines: loadLines(question, plan) },
    { title: 'Machines', claim: 'C81', lines: [...brokerLines(question, plan, origins), ...cpuLimitLines(question)] },
    controllerSection(),
    { title: 'Disk', claim: 'C82', lines: diskLines(question, plan, origins) },
    { title: 'Memory per machine', claim: 'C83', lines: memoryLines(question, plan) },
    { title: 'Partitions and consumers', claim: 'C84', lines: partitionLines(question, plan, origins) },
    { title: 'CPU', claim: 'C81', lines: cpuLines(question, plan, origins) },
    { title: 'CPU use', claim: 'C81', lines: cpuUseLines(question, plan) },
    { title: 'Recovery', claim: '', lines: recoveryLines(plan) },
    { title: 'Cost per month', claim: '', lines: costLines(question, plan, origins) },
  ];
}

function loadLines({ topics }: Question, { demand }: ClusterPlan): PlanLine[] {
  const records = sum(topics, (each) => each.bytesPerSecond / each.recordBytes);
  const peakRecords = sum(topics, (each) => (each.bytesPerSecond / each.recordBytes) * each.peakFactor);
  const [average, peak] = [sum(topics, (t) => t.bytesPerSecond), sum(topics, (t) => t.bytesPerSecond * t.peakFactor)];
  return [
    calc('records-per-day', 'messages per day', records * DAY_SECONDS, 'count', 'average rate × 86,400 s'),
    calc('records-per-second', 'average rate', records, 'records/s', 'from the workload'),
    calc('bytes-per-second', 'average throughput', average, 'bytes/s', 'average rate × message size'),
    calc('peak-records-per-second', 'peak rate', peakRecords, 'records/s', 'average × peak factor'),
    calc('peak-bytes-per-second', 'peak throughput', peak, 'bytes/s', 'average × peak factor'),
    calc(
      'peak-ingress',
      'peak ingress',
      demand.peak.ingress,
      'bytes/s',
      'peak throughput × log bytes per payload byte',
    ),
    calc('peak-writes', 'peak writes', demand.peak.writes, 'bytes/s', 'peak ingress × replicas'),
  ];
}

function diskLines(
  { topics, diskFill, constants }: Question,
  { demand, brokers }: ClusterPlan,
  origins: Origins,
): PlanLine[] {
  const payload = sum(topics, (each) => each.bytesPerSecond);
  const total = (demand.retainedBytes + demand.expiredBytes) / diskFill;
  const ratio = `${constants.cluster === undefined ? constants.system : 'your cluster'} with ${constants.payload}; the record overhead is scaled to the message size`;
  const factor = payload === 0 ? 1 : demand.average.ingress / payload;
  const known = topics.filter(({ compressionRatio }) => compressionRatio !== undefined).length;
  const diskFactor =
    known === topics.length
      ? given(factor, 'ratio', '1 / the specified compression ratio')
      : derived(factor, 'ratio', known === 0 ? ratio : `1 / the compression ratio where specified, or else ${ratio}`);
  const rule = thumb(
    ruleOfThumb(origins.ruleInputs ?? origins.inputs).diskBytes,
    'bytes',
    'payload per day × replicas × days / 0.7',
  );
  return [
    calc('bytes-per-day', 'payload per day', payload * DAY_SECONDS, 'bytes', 'messages per day × message size'),
    line('disk-factor', 'log bytes per payload byte', diskFactor),
    calc(
      'stored-per-day',
      'stored per day',
      demand.average.ingress * DAY_SECONDS,
      'bytes',
      'payload per day × log bytes per payload byte',
    ),
    calc(
      'kept',
      'retained, all brokers',
      demand.retainedBytes,
      'bytes',
      'stored per day × replicas × days on the brokers, or less with retention.bytes or compaction',
    ),
    calc(
      'unrolled',
      'awaiting deletion, at most',
      demand.expiredBytes,
      'bytes',
      'one 1 GiB segment per partition replica',
    ),
    line(
      'disk-fill',
      'maximum fill',
      origins.isSpecified('diskFill')
        ? given(diskFill * 100, '%', 'specified')
        : borrowed(diskFill * 100, '%', 'a common rule of thumb'),
    ),
    calc('disk', 'disk needed, all brokers', total, 'bytes', '(retained + awaiting deletion) / maximum fill', rule),
    calc('disk-per-broker', 'disk needed per broker', total / brokers, 'bytes', 'disk needed / brokers'),
    calc(
      'tiered',
      'tiered storage',
      demand.tieredBytes,
      'bytes',
      'stored per day × days, for topics with a local retention',
    ),
  ];
}

function memoryLines(
  { hardware, lagSeconds }: Question,
  { demand, survivors, partitions, brokers }: ClusterPlan,
): PlanLine[] {
  const ruleCache = Math.ceil(partitions / brokers) * RULE_SEGMENT_BYTES * RULE_CACHED_SHARE;
  const cache = (demand.peak.writes / survivors) * lagSeconds;
  const heap = borrowed(
    heapBytes(hardware),
    'bytes',
    "6 GiB as in Apache Kafka's operations guide, or half of the memory",
  );
  return [
    line('heap', 'heap', heap, thumb(RULE_HEAP_BYTES.min, 'bytes', 'the lower end of a 10 to 15 GB heap')),
    line(
      'kafka-heap',
      'Apache Kafka default heap',
      borrowed(2 ** 30, 'bytes', "KAFKA_HEAP_OPTS of Kafka's start script"),
    ),
    calc(
      'page-cache',
      'page cache that covers the lag',
      cache,
      'bytes',
      'peak writes / surviving brokers × lag',
      thumb(ruleCache, 'bytes', 'leader partitions per broker × 1 GiB × 25 %'),
    ),
    calc('page-cache-available', 'page cache available', cacheBytes(hardware), 'bytes', 'memory per broker − heap'),
    calc(
      'memory',
      'memory that avoids reads from disk',
      heap.value + cache,
      'bytes',
      'heap + page cache that covers the lag',
      thumb(RULE_HEAP_BYTES.min + ruleCache, 'bytes', 'heap + page cache'),
    ),
  ];
}

function partitionLines(question: Question, { demand, partitions }: ClusterPlan, origins: Origins): PlanLine[] {
  const { partitionBytesPerSecond: perPartition, topics } = question;
  const rates = topics.map((t) =>
    t.consumerMsPerRecord === null ? perPartition / t.recordBytes : 1000 / t.consumerMsPerRecord,
  );
  const slowest = rates.reduce((least, rate) => Math.min(least, rate), Number.POSITIVE_INFINITY);
  return [
    line(
      'per-partition',
      'throughput per partition',
      origins.isSpecified('partitionBytesPerSecond')
        ? given(perPartition, 'bytes/s', 'specified')
        : borrowed(perPartition, 'bytes/s', 'a cautious rule of thumb'),
    ),
    calc(
      'per-consumer',
      topics.length === 1 ? 'throughput per consumer' : 'throughput per consumer, lowest of all topics',
      slowest,
      'records/s',
      '1 / processing time, or else the throughput of one partition',
    ),
    calc(
      'partitions-by-writes',
      'partitions for produce throughput',
      sum(demand.topics, (t) => t.partitionsByWrites),
      'count',
      'peak ingress / throughput per partition / target',
    ),
    calc(
      'consumers',
      'consumers per group for the peak',
      sum(demand.topics, (t) => t.consumers),
      'count',
      'peak rate × processing time / target, or else one per partition',
    ),
    calc(
      'partitions-by-size',
      'partitions for disk size',
      sum(demand.topics, (t) => t.partitionsBySize),
      'count',
      `one copy of the retained data / ${PARTITION_DISK_SHARE * 100} % of a disk`,
    ),
    calc(
      'partitions',
      'partitions',
      partitions,
      'count',
      `per topic, the highest of these unless given; for a large topic, a multiple of the brokers${(question.hardware.disks ?? 1) > 1 ? ' with a replica on every disk' : ''}`,
    ),
  ];
}

function recoveryLines({ rebuild, drain, drainByBrokers }: ClusterPlan): PlanLine[] {
  const time = (name: string, words: string, recovery: Recovery | null, what: string): PlanLine => {
    if (recovery === null || recovery.seconds === null)
      return line(name, words, null, undefined, recovery === null ? 'does not apply' : 'never catches up');
    const formula = `${formatQuantity(recovery.bytes, 'bytes')} ${what} / what the average load leaves of: ${recovery.limitedBy}`;
    return calc(name, words, recovery.seconds, 's', formula);
  };
  return [
    time('rebuild', 'rebuild a broker', rebuild, 'per broker'),
    time('drain', 'drain the backlog', drain, 'of backlog'),
    time('drain-by-brokers', 'the same, if only the brokers limit it', drainByBrokers, 'of backlog'),
  ];
}

function costLines(
  { prices, hardware }: Question,
  { cost, demand }: ClusterPlan,
  { pricesSource }: Origins,
): PlanLine[] {
  const dollars = (name: string, words: string, value: number | null, formula: string): PlanLine =>
    line(name, words, value === null ? null : derived(value, 'USD', formula), undefined, 'use --broker-price');
  const crossing = 'average ingress × (share of producers, followers and consumers in another zone than their source)';
  return [
    calc('cross-zone', 'average traffic between zones', demand.average.crossZone, 'bytes/s', crossing),
    calc(
      'cross-zone-replication',
      'of which replication',
      demand.average.crossZoneReplication,
      'bytes/s',
      'average ingress × followers in another zone',
    ),
    dollars('cost-brokers', 'brokers', cost.brokers, `brokers × $${hardware.dollarsPerHour} × ${MONTH_HOURS} h`),
    dollars(
      'cost-disks',
      'disks',
      cost.disks,
      `${hardware.rated ? 'one copy of the data' : hardware.hasLocalDisk ? 'local disks are included, or else' : 'brokers × disk size'} × $${prices.diskPerGibMonth} per GiB (${pricesSource})`,
    ),
    dollars('cost-tiered', 'tiered storage', cost.tieredStorage, `$${prices.tieredPerGibMonth} per GiB`),
    dollars(
      'cost-cross-zone',
      'traffic between zones',
      cost.crossZone,
      `$${prices.crossZonePerGib} per GiB, ${hardware.freeReplication ? 'without replication, which is not billed' : 'including replication'}`,
    ),
    ...[
      dollars(
        'cost-throughput',
        'provisioned throughput',
        cost.provisionedThroughput,
        'brokers × the price of a volume',
      ),
      dollars('cost-ingress', 'data in', cost.ingress, `$${prices.ingressPerGib} per GiB that producers write`),
      dollars(
        'cost-controllers',
        'controllers',
        cost.controllers,
        `3 × $${prices.controllerPerHour} × ${MONTH_HOURS} h`,
      ),
    ].filter(({ figure }) => figure!.value > 0),
    dollars('cost', 'total', cost.total, 'the sum of these'),
  ];
}
