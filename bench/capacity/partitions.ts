/** The section of a plan on partitions and consumers. */
import type { Brokers } from './brokers.ts';
import { derived, type Figures } from './figures.ts';
import type { CapacityInputs } from './inputs.ts';
import { line } from './plan-line.ts';
import { ruleOfThumb } from './rule-of-thumb.ts';

export function parallelOf(inputs: CapacityInputs, figures: Readonly<Figures>, brokers: Brokers) {
  const { writeBytesPerSecond } = brokers;
  const { targetUtilization, consumerMsPerRecord, consumerGroups } = inputs;
  const { peakRecordsPerSecond: peakRecords, peakBytesPerSecond: peak } = ruleOfThumb(inputs);
  const perPartition = derived(
    writeBytesPerSecond,
    'bytes/s',
    brokers.cores === null
      ? 'the sustained produce rate of one broker'
      : 'the sustained produce rate of the core that leads it',
  );
  const byWrites = Math.max(1, Math.ceil(peak / (writeBytesPerSecond * targetUtilization) - 1e-9));
  const reading = figures['fetch-records-1'];
  const processing =
    consumerMsPerRecord === null
      ? null
      : derived(1000 / consumerMsPerRecord, 'records/s', `1 s / ${consumerMsPerRecord} ms per record`);
  const rates = [reading?.value, processing?.value].filter((rate): rate is number => rate !== undefined);
  const perConsumer =
    rates.length === 0 ? null : processing !== null && processing.value <= Math.min(...rates) ? processing : reading!;
  const consumers =
    perConsumer === null ? null : Math.max(1, Math.ceil(peakRecords / (perConsumer.value * targetUtilization) - 1e-9));
  const partitions = Math.max(byWrites, consumers ?? 1, brokers.count * (brokers.cores ?? 1));
  const share = `/ ${targetUtilization}, rounded up`;
  return {
    partitions,
    lines: [
      line('per-partition', 'throughput per partition', perPartition),
      line(
        'per-consumer',
        'throughput per consumer',
        perConsumer,
        undefined,
        'no consumer was measured; use --consumer-ms-per-record',
      ),
      line(
        'partitions-by-writes',
        'partitions for produce throughput',
        derived(byWrites, 'count', `peak / throughput per partition ${share}`),
      ),
      line(
        'consumers',
        consumerGroups === 1 ? 'consumers' : `consumers in each of ${consumerGroups} groups`,
        consumers === null ? null : derived(consumers, 'count', `peak / throughput per consumer ${share}`),
      ),
      line(
        'partitions',
        'partitions',
        derived(
          partitions,
          'count',
          `max(partitions for produce throughput, consumers, ${brokers.cores === null ? 'machines' : 'cores of all machines'})`,
        ),
      ),
    ],
  };
}
