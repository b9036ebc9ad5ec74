/** Scales the CPU costs to the user's cluster, from a load test or from its metrics. */

import { sum } from '@mqlab/core/support/lists.ts';
import type { ObservedCpu } from '../input/prometheus/read-cpu.ts';
import { cpuBoundBroker, type LoadTestResult, questionOfTest } from '../load-test/result.ts';
import type { Calibration } from '../model/constants.ts';
import { demandOf, demandOn } from '../model/demand.ts';
import { type Question, scaled, type TopicLoad } from '../model/question.ts';
import { smallestWhere } from '../model/search.ts';
import { DEFAULT_BATCHING } from './batching.ts';
import { coresOfWork } from './limit/limit-model.ts';
import { workOfRates } from './limit/work.ts';
import { CPU_COSTS } from './usage/usage-model.ts';

/** What calibration needs of a load test's result. */
export interface TestedLoad extends Pick<LoadTestResult, 'topics' | 'limitedBy' | 'prediction'> {
  readonly cluster: Pick<LoadTestResult['cluster'], 'brokers' | 'tls'>;
  readonly schedule: Pick<LoadTestResult['schedule'], 'p99Ms'>;
  readonly sustained: { readonly factor: number };
  readonly failed: { readonly factor: number } | null;
}

/** The model's accepted error. A limit this close to a predicted one of the disk or the network is taken to be that. */
const PREDICTION_FACTOR = 1.5;

/** Returns the traffic of the peak with all brokers up, and with the fitted costs. */
function peakOf(question: Question, brokers: number) {
  const calibration = { scale: 1, cores: 0, source: '' };
  const unscaled = { ...question, constants: { ...question.constants, calibration } };
  return demandOn(unscaled, demandOf(unscaled), brokers, brokers).peak;
}

/**
 * If the cluster reached its limit, the highest sustained step needed all its cores. Otherwise it needed at most
 * these, which can only lower the costs.
 *
 * @param cores Per broker of the tested cluster.
 */
export function calibrationOfLoadTest(
  planned: Question,
  { topics, cluster, schedule, sustained, failed, limitedBy, prediction }: TestedLoad,
  cores: number,
): Omit<Calibration, 'source'> & { readonly isBound: boolean } {
  const tested = questionOfTest({ ...planned, p99Ms: schedule.p99Ms }, topics, cpuBoundBroker(cores), cluster.tls);
  const modeled = peakOf(scaled(tested, sustained.factor), cluster.brokers).cores;
  const isOtherLimit =
    prediction !== null &&
    prediction.limitedBy !== 'cpu' &&
    prediction.factor < (failed?.factor ?? 0) * PREDICTION_FACTOR;
  const isBound = limitedBy !== 'cluster' || isOtherLimit;
  const scale = Math.min(isBound ? 1 : Infinity, (cores * cluster.brokers) / modeled);
  return { scale, cores: modeled * scale, isBound };
}

/** Below this many cores per broker, the background work of a JVM hides the cost of the load. */
const BUSY_CORES_MIN = 2 * CPU_COSTS.idleBrokers;
const PRODUCERS_MAX = 10_000;
/** The model of `linger.ms` is about this exact. */
const REQUESTS_TOLERANCE = 0.8;

/** Returns the question with the load of the window in which the metrics were read. */
function atObservedLoad(question: Question, { bytesIn, brokers }: ObservedCpu): Question {
  return scaled(question, bytesIn / peakOf(question, brokers).ingress);
}

/**
 * Few producers cannot send many requests, because each waits for `linger.ms`. Returns the fewest producers per topic
 * that explain the observed requests, or null if the assumed ones do. Requests of many producers hardly merge.
 */
export function producersOf(question: Question, observed: ObservedCpu): number | null {
  if (observed.bytesIn === 0 || sum(question.topics, (each) => each.bytesPerSecond) === 0) return null;
  const loaded = atObservedLoad(question, observed);
  const requestsOf = (producers: number): number =>
    peakOf({ ...loaded, topics: withProducers(loaded.topics, producers) }, observed.brokers).requests;
  const wanted = Math.min(observed.produceRequests, requestsOf(PRODUCERS_MAX)) * REQUESTS_TOLERANCE;
  const producers = smallestWhere((count) => requestsOf(count) >= wanted, DEFAULT_BATCHING.producers, PRODUCERS_MAX);
  return producers > DEFAULT_BATCHING.producers ? producers : null;
}

export function withProducers(topics: readonly TopicLoad[], producers: number): TopicLoad[] {
  return topics.map((each) => ({ ...each, producers: each.producers ?? producers }));
}

/**
 * Compares the observed CPU time with the fitted cost of the observed requests and bytes. That gives the speed of the
 * machines, and not how far requests can still merge. Returns null if the brokers were nearly idle.
 */
export function calibrationOfMetrics(question: Question, observed: ObservedCpu): Omit<Calibration, 'source'> | null {
  const { brokers, cores, produceRequests, followerFetches, consumerFetches, bytesIn, bytesOut } = observed;
  if (cores < brokers * BUSY_CORES_MIN || bytesIn === 0) return null;
  const peak = peakOf(atObservedLoad(question, observed), brokers);
  const flows = {
    produced: bytesIn,
    replicated: observed.replicationBytes ?? peak.writes - peak.ingress,
    consumed: bytesOut,
  };
  // The metrics do not count partitions, so each fetch counts as one.
  const requests = { produceRequests, consumerFetches, partitionReads: followerFetches + consumerFetches };
  const modeled = coresOfWork(workOfRates(requests, flows, question.tls)) + CPU_COSTS.records * (observed.records ?? 0);
  // The cluster kept up with these cores, so the model must not need more for the same load.
  const scale = cores / Math.max(modeled, peak.cores);
  return Number.isFinite(scale) ? { scale, cores } : null;
}
