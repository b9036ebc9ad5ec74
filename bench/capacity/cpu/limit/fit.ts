/** Fits the costs with which the highest sustained load of each workload needs exactly the cores that it had. */
import { P99_MS_DEFAULT } from '../../../engine/latency-goal.ts';
import { leastSquares } from '../least-squares.ts';
import usageCosts from '../usage/costs.json' with { type: 'json' };
import { MEASURED_CORES, validationCores } from './limit-model.ts';
import type { LimitMeasurement } from './measure.ts';
import { LIMIT_WORK_NAMES, type LimitWork, limitWorkOf } from './work.ts';

/** The payload bytes per second of the highest step that was sustained, or 0 if none was. */
export function sustainedOf({ steps }: LimitMeasurement): number {
  return steps.findLast(({ shortfall }) => shortfall === null)?.bytesPerSecond ?? 0;
}

export function fitLimitCosts(measurements: readonly LimitMeasurement[], brokers: number): LimitWork {
  // Merging does not make a byte cheaper. Without this bound, the cost of fetches would absorb that of their bytes.
  const floorOf = (name: keyof LimitWork): number => (name === 'consumedBytes' ? usageCosts.consumedBytes : 0);
  const rows = measurements.map((each) => {
    const { workload } = each;
    const { topics, partitions } = workload;
    const [bytesPerSecond, leaders] = [sustainedOf(each) / topics, Math.min(brokers, partitions)];
    const work = limitWorkOf(workload, { ...workload, bytesPerSecond, leaders, consumers: 1, p99Ms: P99_MS_DEFAULT });
    const known = validationCores(workload, bytesPerSecond) + floorOf('consumedBytes') * work.consumedBytes;
    const share = topics / MEASURED_CORES;
    return { work: LIMIT_WORK_NAMES.map((name) => work[name] * share), target: 1 - known * share };
  });
  const columns = LIMIT_WORK_NAMES.map((_, at) => rows.map(({ work }) => work[at]!));
  const targets = rows.map(({ target }) => target);
  const { weights } = leastSquares(columns, targets);
  const costs = LIMIT_WORK_NAMES.map((name, at) => [name, Number((weights[at]! + floorOf(name)).toPrecision(3))]);
  return Object.fromEntries(costs) as LimitWork;
}
