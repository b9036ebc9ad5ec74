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
    'partitions × replicas × one segment of 1 GiB: only whole segments are deleted',
  );
  const kept = derived(stored * replicas * days, 'bytes', 'stored a day × replicas × days');
  const total = derived((kept.value + rolled.value) / RULE_DISK_FILL, 'bytes', `(kept + unrolled) / ${RULE_DISK_FILL}`);
  return {
    lines: (notes: Figure): PlanLine[] => [
      line('bytes-per-day', 'values a day', derived(bytesPerDay, 'bytes', 'messages a day × bytes')),
      line(
        'disk-factor',
        `on disk for each byte, ${compression}`,
        factor ?? null,
        undefined,
        `bytes on disk with ${compression} were not measured: 1 is taken`,
      ),
      line(
        'stored-per-day',
        'stored a day',
        derived(stored, 'bytes', factor === undefined ? 'values a day × 1' : 'values a day × factor'),
      ),
      line('kept', 'kept, over all machines', kept),
      line('unrolled', 'segments not yet deleted, at most', rolled),
      line('disk-fill', 'disk that may be filled', borrowed(RULE_DISK_FILL * 100, '%', 'the notes')),
      line('disk', 'disk, over all machines', total, notes),
      line('disk-per-broker', 'disk of each machine', derived(total.value / brokers.count, 'bytes', 'disk / machines')),
    ],
  };
}
