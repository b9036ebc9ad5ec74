/** What a plan does not know, and what the figures themselves say about how far to trust them. Pure. */
import { formatNumber } from '@mqlab/reports/format.ts';
import type { Figures } from './figures.ts';
import { isDisturbed } from './figures.ts';
import type { CapacityInputs } from './inputs.ts';
import { measuredSizes } from './write-model.ts';

export function limitsOf(inputs: CapacityInputs, figures: Readonly<Figures>, usesFallback = false): string[] {
  const limits = [
    "Measured was this project's broker. For Kafka's own figures run the same against your cluster: npx mqlab lab run capacity --target external --bootstrap-server HOST:PORT.",
    'Producer, broker and consumer shared the processors of this machine, over loopback: no network card and no second disk was measured.',
  ];
  const cores = inputs.cores ?? figures.cores?.value ?? 1;
  if (figures.cores === undefined && inputs.cores !== null)
    limits.push('The cores of a machine change nothing here: the figures are of whole brokers elsewhere.');
  else if (figures.cores !== undefined && cores > 1)
    limits.push(
      `That ${cores} cores take ${cores} times what one takes, less a tenth, is a model: npx mqlab bench cores tries it on this machine. Memory, disk and network are shared by all cores, and were not at their limit here.`,
    );
  if (inputs.replicas < 3)
    limits.push(
      `With ${inputs.replicas === 1 ? 'one replica a lost disk is lost data' : 'two replicas, while one broker is gone, either writes stop (min.insync.replicas=2) or they stand on one copy'}: the lab acks asks for 3, with min.insync.replicas=2.`,
    );
  if (inputs.replicas > 1)
    limits.push(
      'Replication was not measured: there is one machine here. A follower is taken to cost what a produce and a fetch cost, and one machine down leaves its load to the others.',
    );
  if (figures['fetch-1'] !== undefined)
    limits.push(
      "What a broker gives was taken from what one consumer could take: the client's limit at least as much as the broker's.",
    );
  const sizes = measuredSizes(figures);
  if (!sizes.some((size) => size.recordBytes === inputs.recordBytes))
    limits.push(
      `Records of ${inputs.recordBytes} B were not measured; measured sizes: ${sizes.map((size) => `${size.recordBytes} B`).join(', ')}.`,
    );
  limits.push(...disturbances(figures, usesFallback));
  return limits;
}

/** What the figures themselves say about how far to trust them. */
function disturbances(figures: Readonly<Figures>, usesFallback: boolean): string[] {
  const found: string[] = [];
  if (isDisturbed(figures))
    found.push(
      `Other programs used ${formatNumber(Number((figures['others-per-core']!.value * 100).toPrecision(2)))} % of this machine while it was measured, so what one core takes ${usesFallback ? 'comes from a recorded run' : 'is too low'}. Measure again when it is quiet.`,
    );
  for (const [name, { value }] of Object.entries(figures)) {
    const tag = /^ceiling-ratio-(.+)$/.exec(name)?.[1];
    if (tag === undefined) continue;
    const size = `Records of ${figures[`record-bytes-${tag}`]?.value ?? tag} B:`;
    if (value > 1)
      found.push(
        `${size} the broker came out quicker than the generator against a sink that keeps nothing. That cannot be: other work took the processors meanwhile. Measure again on a quiet machine.`,
      );
    else if (value > 0.8)
      found.push(`${size} the maximum lies near the generator's own ceiling: it is a floor of what the broker can do.`);
    const p99s = Object.entries(figures).flatMap(([each, figure]) => {
      const percent = new RegExp(`^p99-at-(\\d+)-${tag}$`).exec(each)?.[1];
      return percent === undefined ? [] : [{ percent: Number(percent), ms: figure.value }];
    });
    const isDisturbed = p99s.some((low) => p99s.some((high) => low.percent < high.percent && low.ms > 2 * high.ms));
    if (isDisturbed)
      found.push(
        `${size} latency was higher at a low load than at a high one: other work disturbed the open loops, and the knee cannot be read from this run.`,
      );
  }
  return found;
}
