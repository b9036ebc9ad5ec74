/** The lines of a plan on the number of brokers and on CPU. */
import { cpuScaleOf, LIMIT_COSTS } from '../cpu/limit/limit-model.ts';
import { CPU_COSTS, idleCoresOf } from '../cpu/usage/usage-model.ts';
import { calc, line, type PlanLine, thumb } from '../estimate/plan-line.ts';
import { RULE_BROKER_BYTES_PER_SECOND, ruleOfThumb } from '../estimate/rule-of-thumb.ts';
import type { Compression, Constant } from './constants.ts';
import { type ConstraintName, diskReadsOf } from './constraints.ts';
import type { Origins } from './explain-inputs.ts';
import type { Question } from './question.ts';
import type { ClusterPlan } from './size-cluster.ts';

const FORMULAS: Readonly<Record<ConstraintName, string>> = {
  'disk-size': '(retained + awaiting deletion) / brokers ≤ disk size × maximum fill',
  'disk-throughput': '(peak writes + reads from disk + compaction) / surviving brokers ≤ target × disk throughput',
  network: 'max(network in, network out) ≤ target × link speed × link efficiency',
  cpu: 'needed cores / surviving brokers ≤ target × cores',
  partitions: 'partitions × replicas / brokers ≤ the limit per broker',
  availability: 'brokers ≥ replicas, and surviving brokers ≥ min.insync.replicas',
};

const RATED = "peak ingress and peak egress / brokers ≤ target × the provider's rating";

/** The brokers that are needed if availability does not matter. */
export function brokersForLoad({ constraints, brokers, survivors }: ClusterPlan): number {
  const needed = constraints.map(({ name, unit, utilization, limit }) =>
    name === 'availability' ? 1 : (utilization / limit) * (unit === 'bytes' || unit === 'count' ? brokers : survivors),
  );
  return Math.ceil(Math.max(...needed) - 1e-9);
}

export function brokerLines(
  question: Question,
  plan: ClusterPlan,
  { inputs, ruleInputs = inputs }: Origins,
): PlanLine[] {
  const { brokers, survivors, constraints, demand } = plan;
  const busiest = Math.max(...constraints.filter(({ unit }) => /\/s|cores/.test(unit)).map((c) => c.utilization));
  const out = 'peak ingress × (replicas − 1 + consumer groups, + 1 with tiered storage) / surviving brokers';
  const misses = 'one group × the share of its lag that the page cache does not cover';
  const rule = thumb(ruleOfThumb(ruleInputs).brokersBracketUp, 'count', '2 × ⌈peak MB/s × replicas / 100⌉ + 1');
  return [
    ...constraints.map(({ name, brokers: needed }) =>
      calc(
        name === 'availability' ? 'brokers-by-safety' : `brokers-by-${name}`,
        `brokers for ${name}`,
        needed,
        'count',
        name === 'network' && question.hardware.rated ? RATED : FORMULAS[name],
      ),
    ),
    calc(
      'brokers',
      'brokers',
      brokers,
      'count',
      'the highest of these, rounded up to a multiple of the zones, unless given',
      rule,
    ),
    calc('survivors', 'surviving brokers', survivors, 'count', 'brokers − the tolerated failure, and at least 1'),
    calc(
      'network-in',
      'network in per broker',
      demand.peak.writes / survivors,
      'bytes/s',
      'peak writes / surviving brokers',
    ),
    calc('network-out', 'network out per broker', demand.peak.outbound / survivors, 'bytes/s', out),
    calc('disk-reads', 'reads from disk, all brokers', diskReadsOf(question, demand, survivors), 'bytes/s', misses),
    calc(
      'utilization-one-down',
      'utilization after the failure',
      busiest * 100,
      '%',
      'the highest of disk throughput, network and CPU',
    ),
    calc('busy', 'fully loaded brokers at peak', busiest * survivors, 'count', 'that utilization × surviving brokers'),
    calc(
      'utilization',
      'utilization with all brokers up',
      (busiest * survivors * 100) / brokers,
      '%',
      'fully loaded brokers / brokers',
    ),
    calc(
      'brokers-by-throughput',
      'brokers for the load alone',
      brokersForLoad(plan),
      'count',
      'without a spare for the failure',
    ),
  ];
}

export function cpuLimitLines({ constants, tls, hardware, targetUtilization }: Question): PlanLine[] {
  const costs = tls ? constants.tls : constants.plaintext;
  const perCore = 1e9 / costs.produce.median;
  const rule = thumb(RULE_BROKER_BYTES_PER_SECOND, 'bytes/s', 'throughput per broker');
  return [
    calc('knee', 'CPU limit of produce per core', perCore, 'bytes/s', '1 / produce cost', rule),
    calc('broker-write', 'the same, at the lowest cost', 1e9 / costs.produce.min, 'bytes/s', '1 / lowest produce cost'),
    calc('machine', 'CPU limit of produce per broker', perCore * hardware.cores, 'bytes/s', 'limit per core × cores'),
    calc(
      'broker-planned',
      'the same, at the target utilization',
      perCore * hardware.cores * targetUtilization,
      'bytes/s',
      'limit per broker × target',
    ),
    calc(
      'machine-write',
      'the same, at 100 % and the lowest cost',
      (1e9 / costs.produce.min) * hardware.cores,
      'bytes/s',
      'cores / lowest produce cost',
    ),
    calc('broker-fetch', 'CPU limit of fetch per core', 1e9 / costs.fetch.median, 'bytes/s', '1 / fetch cost'),
  ];
}

export function cpuLines(question: Question, { demand }: ClusterPlan, origins: Origins): PlanLine[] {
  const { constants, tls } = question;
  const costs = tls ? constants.tls : constants.plaintext;
  const cost = (name: string, words: string, { median, min, max }: Constant, withTls = tls): PlanLine => {
    const source = `${constants.system}, ${withTls ? 'with' : 'without'} TLS, in full 64 KiB batches; range ${min} to ${max}`;
    return line(name, words, { value: median, unit: 'CPU s/GB', label: origins.constantsLabel, source, min, max });
  };
  const limit = (name: keyof typeof LIMIT_COSTS, words: string): PlanLine =>
    fittedLine(`cpu-limit-${name}`, words, LIMIT_COSTS[name]);
  const scale = 'your measurement / the model for its workload, or 1';
  const formula = '(requests at peak, merged up to the latency goal, and bytes) × their costs × the scale';
  return [
    cost('cpu-produce', 'produce', costs.produce),
    ...codecsOf(question).map((codec) =>
      cost(`cpu-produce-${codec}`, `produce with ${codec}, per GB of payload`, constants.codecs[codec].produce, false),
    ),
    cost('cpu-replication', 'replication, per follower', costs.replication),
    cost('cpu-fetch', 'fetch, per consumer group', costs.fetch),
    limit('produceRequests', 'per produce request'),
    limit('consumerFetches', "per consumer's fetch"),
    limit('partitionReads', 'per partition with data in a fetch'),
    limit('writtenBytes', 'written bytes, where a follower counts 0.69'),
    limit('consumedBytes', 'bytes per consumer group'),
    ...(tls ? [limit('tlsRequests', "TLS, per client's request"), limit('tlsBytes', 'TLS, per broker')] : []),
    usageLine('records', 'per record'),
    ...codecsOf(question).map((codec) => usageLine(codec, `${codec}, per GB of payload`)),
    calc('cpu-scale', 'scale of these costs', cpuScaleOf(question), 'ratio', scale),
    calc('cpu-cores', 'cores that the peak needs, all brokers', demand.peak.cores, 'count', formula),
  ];
}

function codecsOf({ topics }: Question): Exclude<Compression, 'none'>[] {
  return [...new Set(topics.map(({ compression }) => compression))].filter((codec) => codec !== 'none');
}

function fittedLine(name: string, words: string, seconds: number): PlanLine {
  const isPerEvent = /Requests|Fetches|Batches|Reads|records|Seconds/.test(name);
  const [factor, unit] = isPerEvent ? [1e6, 'us'] : [1e9, 'CPU s/GB'];
  return line(name, words, { value: seconds * factor, unit, label: 'recorded', source: 'fitted on Apache Kafka' });
}

function usageLine(name: keyof typeof CPU_COSTS, words: string): PlanLine {
  return fittedLine(`cpu-cost-${name}`, words, CPU_COSTS[name]);
}

/** The CPU time of brokers that have enough. */
export function cpuUseLines(question: Question, { demand }: ClusterPlan): PlanLine[] {
  const requests = 'messages / those that a producer collects within linger.ms, up to batch.size';
  const formula = '(requests and bytes at peak × their costs − the fetches that followers combine) × the scale';
  const hasKeys = question.topics.some(({ isKeyed }) => isKeyed);
  return [
    calc('produce-requests', 'produce requests per second at peak', demand.peak.requests, 'count', requests),
    usageLine('produceRequests', 'per produce request'),
    usageLine('followerFetches', 'per request and follower'),
    usageLine('fetchSeconds', 'time in which a follower combines fetches'),
    usageLine('consumerFetches', 'per request and consumer group'),
    ...(hasKeys ? [usageLine('moreBatches', 'per further batch and replica')] : []),
    usageLine('producedBytes', 'produced bytes'),
    usageLine('replicatedBytes', 'bytes per follower'),
    usageLine('consumedBytes', 'bytes per consumer group'),
    ...(question.tls
      ? [usageLine('tlsRequests', 'TLS, per request and broker'), usageLine('tlsBytes', 'TLS, per broker')]
      : []),
    calc('cpu-idle', 'cores of an idle broker', idleCoresOf(question), 'count', 'fitted on Apache Kafka'),
    calc('cpu-used', 'cores used at peak if available, all brokers', demand.peak.usedCores, 'count', formula),
  ];
}
