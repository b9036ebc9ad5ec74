/** Applies a load test's result (`--measured`) or a cluster's metrics (`--prometheus`) to the CPU costs of a plan. */
import {
  calibrationOfLoadTest,
  calibrationOfMetrics,
  producersOf,
  withProducers,
} from '@mqlab/bench/capacity/cpu/calibrate.ts';
import { RECORDED_CONSTANTS } from '@mqlab/bench/capacity/kafka/recorded.ts';
import { LOAD_TEST_SCHEMA, predictionOf, questionOfTest } from '@mqlab/bench/capacity/load-test/result.ts';
import { parseFile } from '@mqlab/bench/capacity/model/catalog.ts';
import { type Calibration, COMPRESSIONS } from '@mqlab/bench/capacity/model/constants.ts';
import type { Question } from '@mqlab/bench/capacity/model/question.ts';
import type { ObservedCpu } from '@mqlab/bench/capacity/prometheus/read-cpu.ts';
import { acksOf } from '@mqlab/bench/engine/generator.ts';
import { CAUSES, type Cause } from '@mqlab/bench/engine/judge.ts';
import { isBenchmark, savedBenchmark } from '@mqlab/bench/run/saved.ts';
import { shapeValue } from '@mqlab/bench/run/settings.ts';
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';
import { formatNumber } from '@mqlab/reports/format.ts';
import * as v from 'valibot';
import { counted } from '../text.ts';

export interface Calibrated {
  readonly question: Question;
  readonly notes: readonly string[];
}

const amount = v.pipe(v.number(), v.finite(), v.minValue(0));
const positive = v.pipe(v.number(), v.finite(), v.gtValue(0));
const step = v.nullable(v.object({ factor: positive, throttleMs: v.optional(amount) }));
const savedTest = v.object({
  cluster: v.object({
    ...v.entriesFromList(['system', 'bootstrap'], v.nullable(v.string())),
    ...{ brokers: positive, cores: v.nullable(positive), coresAre: v.string(), tls: v.boolean() },
  }),
  schedule: v.object({ p99Ms: positive }),
  topics: v.pipe(
    v.array(
      v.object({
        ...v.entriesFromList(
          ['partitions', 'replicas', 'recordBytes', 'producers', 'diskRatio', 'consumers'],
          positive,
        ),
        ...v.entriesFromList(['recordsPerSecond', 'batchBytes', 'lingerMs', 'consumerGroups'], amount),
        ...{ name: v.string(), isKeyed: v.boolean(), compression: v.picklist(COMPRESSIONS) },
      }),
    ),
    v.check((topics) => topics.some((each) => each.recordsPerSecond > 0), 'Expected a topic with traffic'),
  ),
  ...{ sustained: step, failed: step, limitedBy: v.nullable(v.picklist(CAUSES)) },
  prediction: v.nullable(v.object({ factor: amount, limitedBy: v.string() })),
});

export type SavedTest = v.InferOutput<typeof savedTest> & {
  readonly name: string;
  /** A benchmark has no plan. Unless it was told the cores, its brokers count as those of this plan. */
  readonly isBenchmark?: true;
};

/** CPUs do not differ by more than this. */
const SCALE_MAX = 10;
const OTHER_LIMITS: Readonly<Record<Exclude<Cause, 'cluster'>, string>> = {
  ...{ quota: 'a quota', setting: 'a client setting', generator: 'the load generator', error: 'an error' },
};

/** Of a sweep, it takes the first point that waited for all replicas, as a plan does. */
function testOfBenchmark(name: string, json: unknown): SavedTest {
  const { points, cluster } = savedBenchmark(name, json);
  const point = points.find(({ topic }) => acksOf(topic) === 'all');
  if (point === undefined) throw new UsageError(`${name}: a plan is for acks=all. Run the benchmark with that`);
  const { topic, settings, p99Ms, sustained, failed, isConfirmed } = point;
  const test = {
    cluster: { ...cluster, coresAre: cluster.cores === null ? 'assumed' : 'given' },
    topics: Array(shapeValue('topics', settings.topics ?? '1')).fill(topic),
    ...{ schedule: { p99Ms }, sustained: isConfirmed ? sustained : null, failed, prediction: null },
    limitedBy: failed?.limitedBy ?? null,
  };
  return { ...parseFile(name, savedTest, test), name, isBenchmark: true };
}

function onPlannedHardware(question: Question, test: SavedTest): SavedTest {
  const { cluster, topics, schedule } = test;
  const cores = cluster.cores ?? (question.hardware.rated === undefined ? question.hardware.cores : null);
  const hardware = { ...question.hardware, cores: cores ?? question.hardware.cores };
  const tested = questionOfTest({ ...question, p99Ms: schedule.p99Ms }, topics, hardware, cluster.tls);
  return { ...test, cluster: { ...cluster, cores }, prediction: predictionOf(tested, cluster.brokers) };
}

/** Returns null if the JSON is not the result of a load test or a benchmark. */
export function savedTestOf(name: string, json: unknown): SavedTest | null {
  if (isBenchmark(json)) return testOfBenchmark(name, json);
  const isTest = typeof json === 'object' && json !== null && 'schema' in json && json.schema === LOAD_TEST_SCHEMA;
  return isTest ? { ...parseFile(name, savedTest, json), name } : null;
}

function withCalibration(question: Question, calibration: Calibration): Question {
  return { ...question, constants: { ...question.constants, calibration } };
}

export function calibratedByTest(question: Question, saved: SavedTest): Calibrated {
  const test = saved.isBenchmark ? onPlannedHardware(question, saved) : saved;
  const { name, sustained, cluster, limitedBy } = test;
  const unused = (why: string): Calibrated => ({ question, notes: [`${name} is not used: ${why}.`] });
  if (sustained === null)
    throw new UsageError(`${name}: no step was sustained. Test again with a lower load or a longer --step-time`);
  if (cluster.cores === null) return unused('the provider manages the cores of the tested brokers');
  if (cluster.system?.startsWith('Apache Kafka') === false)
    return unused(`it tested ${cluster.system}, whose CPU time says nothing about Apache Kafka`);
  const { isBound, ...found } = calibrationOfLoadTest(question, { ...test, sustained }, cluster.cores);
  if (found.scale > SCALE_MAX)
    return unused(
      `its limit is ${Math.round(found.scale)} times below that of the CPUs, so it is not one of CPU. Give --disk-throughput and --network`,
    );
  // Results of release 0.6.0 and earlier have no throttle time.
  const suspects = test.failed?.throttleMs === undefined ? 'A quota, a disk or a link' : 'A disk or a link';
  const notes = [
    limitedBy !== null && limitedBy !== 'cluster' && `The load test was limited by ${OTHER_LIMITS[limitedBy]}.`,
    isBound
      ? `The load test reached no CPU limit, so it ${found.scale < 1 ? 'only bounds the CPU costs' : 'does not change this plan'}.${limitedBy === null && !test.isBenchmark ? ' Add higher --steps.' : ''}`
      : `The limit that the load test found counts as one of CPU. ${suspects} may have set it.`,
    cluster.coresAre === 'assumed' &&
      `The tested brokers are assumed to have ${counted(cluster.cores, 'core')}. If not, test again with ${test.isBenchmark ? '' : '--instance or '}--cores.`,
  ];
  const source = `the load test of ${cluster.bootstrap ?? `a local cluster of ${cluster.system}`}`;
  return { question: withCalibration(question, { ...found, source }), notes: notes.filter((each) => each !== false) };
}

/** A measurement that the user gave takes precedence over the metrics. */
export function calibratedByMetrics(given: Question, observed: ObservedCpu): Calibrated {
  const producers = given.topics.some((each) => each.producers === undefined) ? producersOf(given, observed) : null;
  const question = producers === null ? given : { ...given, topics: withProducers(given.topics, producers) };
  const requests = `${formatNumber(Math.round(observed.produceRequests))} produce requests per second`;
  const notes =
    producers === null
      ? []
      : [`The ${requests} in Prometheus need ${producers} producers per topic, or set --producers.`];
  if (given.constants !== RECORDED_CONSTANTS) return { question, notes };
  const found = calibrationOfMetrics(question, observed);
  const used = `${counted(Number(observed.cores.toPrecision(2)), 'core')} for ${requests}`;
  if (found === null)
    return { question, notes: [...notes, `The brokers used only ${used}, which is too little to calibrate CPU.`] };
  const source = `Prometheus, where the brokers used ${used}, assumed ${question.tls ? 'with' : 'without'} TLS`;
  return { question: withCalibration(question, { ...found, source }), notes };
}
