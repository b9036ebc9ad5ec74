/** The disk section of a plan. */
import type { Figure } from '@mqlab/reports/run-data.ts';
import type { Brokers } from './brokers.ts';
import { borrowed, derived, type Figures } from './figures.ts';
import { type CapacityInputs, DAY_SECONDS } from './inputs.ts';
import { parallelOf } from './partitions.ts';
import { line, type PlanLine } from './plan-line.ts';
import { RULE_DISK_FILL, RULE_SEGMENT_BYTES, ruleOfThumb } from './rule-of-thumb.ts';

export function diskOf(inputs: CapacityInputs, figures: Readonly<Figures>, brokers: Brokers) {
  const { replicas, retentionSeconds, compression } = inputs;
  const { bytesPerDay } = ruleOfThumb(inputs);
  const days = retentionSeconds / DAY_SECONDS;
  const factor = figures[`disk-factor-${compression}`];
  const stored = bytesPerDay * (factor?.value ?? 1);
  const partitions = parallelOf(inputs, figures, brokers).partitions;
  const rolled = derived(
    partitions * replicas * RULE_SEGMENT_BYTES,
    'bytes',
    'partitions × replicas × 1 GiB, because retention deletes whole segments',
  );
  const kept = derived(stored * replicas * days, 'bytes', 'stored per day × replicas × days');
  const total = derived(
    (kept.value + rolled.value) / RULE_DISK_FILL,
    'bytes',
    `(retained + awaiting deletion) / ${RULE_DISK_FILL}`,
  );
  return {
    lines: (notes: Figure): PlanLine[] => [
      line('bytes-per-day', 'payload per day', derived(bytesPerDay, 'bytes', 'messages per day × message size')),
      line(
        'disk-factor',
        `disk bytes per payload byte (${compression})`,
        factor ?? null,
        undefined,
        `compression=${compression} was not measured, so 1 is assumed`,
      ),
      line(
        'stored-per-day',
        'stored per day',
        derived(
          stored,
          'bytes',
          factor === undefined ? 'payload per day × 1' : 'payload per day × disk bytes per payload byte',
        ),
      ),
      line('kept', 'retained data, all machines', kept),
      line('unrolled', 'segments awaiting deletion, at most', rolled),
      line('disk-fill', 'maximum disk utilization', borrowed(RULE_DISK_FILL * 100, '%', 'a common rule of thumb')),
      line('disk', 'disk, all machines', total, notes),
      line('disk-per-broker', 'disk per machine', derived(total.value / brokers.count, 'bytes', 'disk / machines')),
    ],
  };
}
