/** Applies a load test's result (`--measured`) or a cluster's metrics (`--prometheus`) to the CPU costs of a plan. */
import {
  calibrationOfLoadTest,
  calibrationOfMetrics,
  producersOf,
  withProducers,
} from '@mqlab/bench/capacity/cpu/calibrate.ts';
import { RECORDED_CONSTANTS } from '@mqlab/bench/capacity/kafka/recorded.ts';
import { LOAD_TEST_SCHEMA } from '@mqlab/bench/capacity/load-test/result.ts';
import { parseFile } from '@mqlab/bench/capacity/model/catalog.ts';
import { type Calibration, COMPRESSIONS } from '@mqlab/bench/capacity/model/constants.ts';
import type { Question } from '@mqlab/bench/capacity/model/question.ts';
import type { ObservedCpu } from '@mqlab/bench/capacity/prometheus/read-cpu.ts';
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
const step = v.nullable(v.object({ factor: positive }));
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
  ...{ sustained: step, failed: step, limitedBy: v.nullable(v.picklist(['cluster', 'generator'])) },
  prediction: v.nullable(v.object({ factor: amount, limitedBy: v.string() })),
});

export type SavedTest = v.InferOutput<typeof savedTest> & { readonly name: string };

/** Returns null if the JSON is not the result of a load test. */
export function savedTestOf(name: string, json: unknown): SavedTest | null {
  const isTest = typeof json === 'object' && json !== null && 'schema' in json && json.schema === LOAD_TEST_SCHEMA;
  return isTest ? { ...parseFile(name, savedTest, json), name } : null;
}

function withCalibration(question: Question, calibration: Calibration): Question {
  return { ...question, constants: { ...question.constants, calibration } };
}

export function calibratedByTest(question: Question, test: SavedTest): Calibrated {
  const { name, sustained, cluster } = test;
  const unused = (why: string): Calibrated => ({ question, notes: [`${name} is not used: ${why}.`] });
  if (sustained === null)
    throw new UsageError(`${name}: no step was sustained. Test again with lower --steps or a longer --step-time`);
  if (cluster.cores === null) return unused('the provider manages the cores of the tested brokers');
  if (cluster.system?.startsWith('Apache Kafka') === false)
    return unused(`it tested ${cluster.system}, whose CPU time says nothing about Apache Kafka`);
  const { isBound, ...found } = calibrationOfLoadTest(question, { ...test, sustained }, cluster.cores);
  const notes = [
    isBound
      ? `The load test reached no CPU limit, so it ${found.scale < 1 ? 'only bounds the CPU costs' : 'does not change this plan'}. Add higher --steps.`
      : 'The limit that the load test found counts as one of CPU. A quota, a disk or a link may have set it.',
    cluster.coresAre === 'assumed' &&
      `The tested brokers are assumed to have ${counted(cluster.cores, 'core')}. If not, test again with --instance or --cores.`,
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
