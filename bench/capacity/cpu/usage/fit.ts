/** Fits the CPU time per unit of work to measurements of Apache Kafka, and predicts others with it. */

import { mean } from '@mqlab/core/support/statistics.ts';
import { RECORDED_CONSTANTS } from '../../measurement/kafka/recorded.ts';
import type { TopicLoad } from '../../model/question.ts';
import { leastSquares } from '../least-squares.ts';
import type { Measurement } from './measure.ts';
import { type CpuCosts, combinedShare, WORK_NAMES, type Work, workOf } from './work.ts';

const FETCH_SECONDS = [0.0005, 0.001, 0.002, 0.004, 0.008, 0.016, 0.032];
/** A longer fetch time lowers the estimate for busy clusters, so the shortest that fits nearly as well is taken. */
const ERROR_TOLERANCE = 1.1;

function meanOf({ rounds }: Measurement, field: keyof Measurement['rounds'][number]): number {
  return mean(rounds.map((round) => round[field]!));
}

export const measuredCores = (each: Measurement): number => meanOf(each, 'cores');

/** Uses the workload's settings and the rate that it reached, and no count of requests. */
export function topicOfMeasurement(each: Measurement): TopicLoad {
  const bytesPerSecond = meanOf(each, 'payloadBytes');
  return {
    ...{ ...each, bytesPerSecond, recordBytes: bytesPerSecond / meanOf(each, 'records'), isKeyed: each.keyed },
    ...{ peakFactor: 1, retentionSeconds: 0, consumerMsPerRecord: null },
    diskRatio: RECORDED_CONSTANTS.codecs[each.compression].diskRatio.median,
  };
}

/** @param requests Replaces the produce requests that the settings imply. */
function workOfMeasurement(each: Measurement, brokers: number, fetchSeconds: number, requests?: number): Work {
  const topic = topicOfMeasurement(each);
  const { bytesPerSecond, diskRatio = 1 } = topic;
  const work = workOf(topic, { ...each, bytesPerSecond, diskRatio, leaders: brokers });
  const share = (requests ?? work.produceRequests) / work.produceRequests;
  for (const name of ['produceRequests', 'followerFetches', 'consumerFetches', 'tlsRequests'] as const)
    work[name] *= share;
  const combined = work.followerFetches * combinedShare(work.followerFetches, brokers, fetchSeconds);
  work.followerFetches -= combined;
  work.moreBatches += combined;
  if (each.tls) work.tlsRequests -= 2 * combined;
  return work;
}

export function predictedCores(costs: CpuCosts, each: Measurement, brokers: number): number {
  const work = workOfMeasurement(each, brokers, costs.fetchSeconds);
  return WORK_NAMES.reduce((total, name) => total + costs[name] * work[name], costs.idleBrokers * brokers);
}

/** Minimizes the squared relative error with costs that are not negative. */
function fitWork(fitted: readonly Measurement[], brokers: number, idleCores: number, fetchSeconds: number) {
  // Producers that compete for a core send fewer requests than their settings imply, so the fit uses their count.
  const work = fitted.map((each) => workOfMeasurement(each, brokers, fetchSeconds, meanOf(each, 'requests')));
  const columns = WORK_NAMES.map((name) => fitted.map((each, row) => work[row]![name] / measuredCores(each)));
  const targets = fitted.map((each) => 1 - idleCores / measuredCores(each));
  const { weights, error } = leastSquares(columns, targets);
  return { costs: weights, fetchSeconds, error };
}

/** The idle cost is measured, not fitted. As a free term, it would absorb the small costs of the codecs. */
export function fitCosts(measurements: readonly Measurement[], brokers: number): CpuCosts {
  const fitted = measurements.filter(({ use }) => use === 'fit');
  const idleCores = measuredCores(fitted.find(({ name }) => name === 'idle')!);
  const fits = FETCH_SECONDS.map((seconds) => fitWork(fitted, brokers, idleCores, seconds));
  const errorMin = Math.min(...fits.map(({ error }) => error));
  const { costs, fetchSeconds } = fits.find(({ error }) => error <= errorMin * ERROR_TOLERANCE)!;
  const rounded = (value: number): number => Number(value.toPrecision(3));
  const work = Object.fromEntries(WORK_NAMES.map((name, at) => [name, rounded(costs[at]!)])) as Work;
  return { ...work, idleBrokers: rounded(idleCores / brokers), fetchSeconds };
}
