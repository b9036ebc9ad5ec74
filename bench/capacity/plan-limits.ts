/** Lists the limits of a plan, including signs that its measurements were disturbed. */
import { formatNumber } from '@mqlab/reports/format.ts';
import type { Figures } from './figures.ts';
import { isDisturbed } from './figures.ts';
import type { CapacityInputs } from './inputs.ts';
import { measuredSizes } from './write-model.ts';

export function limitsOf(inputs: CapacityInputs, figures: Readonly<Figures>, usesFallback = false): string[] {
  const limits = [
    'This machine count is based on the measured throughput only, by default that of the mqlab broker. To size Apache Kafka by disk, network and CPU, run: npx mqlab capacity',
    'A local measurement runs producer, broker and consumer on the same CPUs, over loopback. Network and disk bandwidth are not measured.',
  ];
  const cores = inputs.cores ?? figures.cores?.value ?? 1;
  if (figures.cores === undefined && inputs.cores !== null)
    limits.push('--cores has no effect, because whole brokers of an external cluster were measured.');
  else if (figures.cores !== undefined && cores > 1)
    limits.push(
      `The plan assumes that ${cores} cores deliver 90 % of ${cores} times the throughput of one. Check this with npx mqlab bench cores. All cores share memory, disk and network.`,
    );
  if (inputs.replicas < 3)
    limits.push(
      `With ${inputs.replicas === 1 ? 'one replica, a failed disk loses data' : 'two replicas and one broker down, writes either stop (min.insync.replicas=2) or have only one copy'}. The acks lab recommends 3 replicas with min.insync.replicas=2.`,
    );
  if (inputs.replicas > 1)
    limits.push(
      'Replication was not measured. A follower is assumed to cost one produce and one fetch, and the load of a failed machine moves to the others.',
    );
  if (figures['fetch-1'] !== undefined)
    limits.push(
      "The fetch rate was measured with one consumer, so the limit may be the client's and not the broker's.",
    );
  const sizes = measuredSizes(figures);
  if (!sizes.some((size) => size.recordBytes === inputs.recordBytes))
    limits.push(
      `Records of ${inputs.recordBytes} B were not measured. Measured sizes: ${sizes.map((size) => `${size.recordBytes} B`).join(', ')}.`,
    );
  limits.push(...disturbances(figures, usesFallback));
  return limits;
}

/** Returns warnings about measurements that are implausible or were disturbed. */
function disturbances(figures: Readonly<Figures>, usesFallback: boolean): string[] {
  const found: string[] = [];
  if (isDisturbed(figures))
    found.push(
      `Other programs used ${formatNumber(Number((figures['others-per-core']!.value * 100).toPrecision(2)))} % of the CPUs during the measurement, so the throughput per core ${usesFallback ? 'comes from a recorded run' : 'is too low'}. Measure again on an idle machine.`,
    );
  for (const [name, { value }] of Object.entries(figures)) {
    const tag = /^ceiling-ratio-(.+)$/.exec(name)?.[1];
    if (tag === undefined) continue;
    const size = `Records of ${figures[`record-bytes-${tag}`]?.value ?? tag} B:`;
    if (value > 1)
      found.push(
        `${size} the broker was faster than a server that discards all records. Other programs must have disturbed the run. Measure again on an idle machine.`,
      );
    else if (value > 0.8)
      found.push(`${size} the maximum is close to the load generator's limit, so it is a lower bound for the broker.`);
    const p99s = Object.entries(figures).flatMap(([each, figure]) => {
      const percent = new RegExp(`^p99-at-(\\d+)-${tag}$`).exec(each)?.[1];
      return percent === undefined ? [] : [{ percent: Number(percent), ms: figure.value }];
    });
    const isDisturbed = p99s.some((low) => p99s.some((high) => low.percent < high.percent && low.ms > 2 * high.ms));
    if (isDisturbed)
      found.push(
        `${size} latency was higher at a low load than at a high load. Other programs disturbed the run, and the sustained rate is unreliable.`,
      );
  }
  return found;
}
