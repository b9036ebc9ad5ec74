/** Predicts the highest sustained load of a measured workload, as `--load-test` does. */

import { cpuBoundBroker, predictionOf, questionOfTest } from '../../load-test/result.ts';
import { RECORDED_CONSTANTS } from '../../measurement/kafka/recorded.ts';
import { CATALOG } from '../../model/catalog.ts';
import { DEFAULT_POLICY } from '../../model/question.ts';
import { type LimitWorkload, topicsOf } from './workloads.ts';

/** Returns payload bytes per second, to three digits. */
export function predictedLimit(workload: LimitWorkload, brokers: number, cores: number): number {
  const hardware = cpuBoundBroker(cores / brokers);
  const base = { ...DEFAULT_POLICY, topics: [], hardware, prices: CATALOG.prices, constants: RECORDED_CONSTANTS };
  const { factor } = predictionOf(questionOfTest(base, topicsOf(workload, 1e6), hardware, workload.tls), brokers)!;
  return Number((factor * 1e6).toPrecision(3));
}
