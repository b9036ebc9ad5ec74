/** Derives the planner's constants from Apache Kafka's results in the production workloads. */
import type { BenchRunData } from '@mqlab/reports/run-data.ts';
import { BACKGROUND_LOAD } from '../../../internal/compare/report.ts';
import { REFERENCE } from '../../../internal/compare/samples.ts';
import { PAYLOAD_SETTING } from '../../../internal/compare/tools/production.ts';
import { DRAIN_CPU, LOG_RATIO, PRODUCE_CPU, WITHOUT_JIT } from '../../../internal/compare/tools/tool-run.ts';
import { COMPRESSIONS, type Constant, type Constants, type CpuCosts } from '../../model/constants.ts';

const PRODUCE = PRODUCE_CPU + WITHOUT_JIT;
const DRAIN = DRAIN_CPU + WITHOUT_JIT;
const BASELINE = 'json';
/** The workloads with one and with three replicas. */
const PLAINTEXT = [BASELINE, 'replicated'] as const;
const TLS = ['tls', 'tls-replicated'] as const;
const FOLLOWERS = 2;

/** The production workloads that the constants need. */
export const PLANNER_WORKLOADS: readonly string[] = [...PLAINTEXT, ...TLS, ...COMPRESSIONS.slice(1)];

/** @throws Error if the run is a quick one, or lacks one of `PLANNER_WORKLOADS` for Kafka. */
export function constantsOfRun(run: BenchRunData): Constants {
  if (run.settings.size === 'quick') throw new Error('a run with --quick is too short to measure CPU costs');
  const result = (workload: string, metric: string): Constant => {
    const found = run.results.find(
      (each) => each.system === REFERENCE && each.workload === workload && each.metric === metric,
    );
    if (found !== undefined) return found;
    throw new Error(
      `Apache Kafka's result "${metric}" is missing in the workload ${workload}. ` +
        'The planner needs the built-in production workloads. Run: npx mqlab bench compare --workload production --system kafka',
    );
  };
  const scaled = ({ median, min, max }: Constant, factor = 1): Constant =>
    constantOf(median * factor, min * factor, max * factor);
  const costsOf = ([single, replicated]: readonly [string, string]): CpuCosts => {
    const perLogByte = 1 / result(single, LOG_RATIO).median;
    const [one, three] = [result(single, PRODUCE), result(replicated, PRODUCE)];
    const followers = { median: three.median - one.median, min: three.min - one.max, max: three.max - one.min };
    return {
      produce: scaled(one, perLogByte),
      replication: scaled(followers, perLogByte / FOLLOWERS),
      fetch: scaled(result(single, DRAIN), perLogByte),
    };
  };
  const codecs = COMPRESSIONS.map((codec) => {
    const workload = codec === 'none' ? BASELINE : codec;
    return [codec, { produce: scaled(result(workload, PRODUCE)), diskRatio: scaled(result(workload, LOG_RATIO)) }];
  });
  return {
    system: `Apache Kafka ${run.versions[REFERENCE]}`,
    machine: run.machine,
    at: run.startedAt,
    command: run.replay,
    method:
      'Three brokers on loopback with a 1 GiB heap. ProducerPerformance (acks=all, batch.size=65536) writes to six ' +
      'partitions at full speed, and ConsumerPerformance reads them from the page cache. CPU time is that of the ' +
      'brokers that hold the topic, except their JIT compilers. Replication is the cost with three replicas minus the ' +
      `cost with one, per follower. Each value is the median of ${run.settings.rounds} rounds, after two warm-up rounds.`,
    payload: run.settings[PAYLOAD_SETTING] ?? 'unknown records',
    recordBytes: Math.round(result(BASELINE, 'produce throughput').median / result(BASELINE, 'produce rate').median),
    backgroundLoad: rounded((run.figures[BACKGROUND_LOAD]?.value ?? 0) / 100),
    plaintext: costsOf(PLAINTEXT),
    tls: costsOf(TLS),
    codecs: Object.fromEntries(codecs) as Constants['codecs'],
  };
}

export function constantOf(median: number, min = median, max = median): Constant {
  return { median: rounded(median), min: rounded(min), max: rounded(max) };
}

/** A difference of two noisy costs can be negative. */
function rounded(value: number): number {
  return Number(Math.max(0, value).toPrecision(4));
}
