/** @deprecated The model is in `@mqlab/bench/capacity`. Its old deep imports resolve to this file. */
import type { Figures } from '@mqlab/bench/capacity/estimate/figures.ts';
import type { CapacityInputs } from '@mqlab/bench/capacity/estimate/inputs.ts';
import { planCapacity } from '@mqlab/bench/capacity/estimate/plan.ts';

export * from '@mqlab/bench/capacity/estimate/inputs.ts';
export {
  EXAMPLE_INPUT_NAMES as NOTES_SAY_INPUTS,
  EXAMPLE_INPUTS as NOTES_INPUTS,
} from '@mqlab/bench/capacity/estimate/inputs.ts';
export {
  RULE_BROKER_BYTES_PER_SECOND as NOTES_BROKER_BYTES_PER_SECOND,
  RULE_CACHED_SHARE as NOTES_CACHED_SHARE,
  RULE_DISK_FILL as NOTES_DISK_FILL,
  RULE_HEAP_BYTES as NOTES_HEAP_BYTES,
  RULE_SEGMENT_BYTES as NOTES_SEGMENT_BYTES,
  type RuleOfThumb as NotesFormula,
  ruleOfThumb as notesFormula,
} from '@mqlab/bench/capacity/estimate/rule-of-thumb.ts';
export * from '@mqlab/bench/capacity/estimate/write-model.ts';

/** @deprecated Use the `limits` of `planCapacity`. */
export function limitsOf(inputs: CapacityInputs, figures: Readonly<Figures>): string[] {
  return [...planCapacity(inputs, figures).limits];
}

/** @deprecated Use `planCapacity` or `sizeCluster`. */
export function brokersOf(inputs: CapacityInputs, figures: Readonly<Figures>) {
  const { brokers, sections } = planCapacity(inputs, figures);
  const lines = sections.flatMap((section) => section.lines);
  const of = (name: string) => lines.find((line) => line.name === name)!.figure!;
  // An external cluster is measured as whole brokers.
  const cores = figures.cores === undefined ? null : of('cores').value;
  const knee = of(cores === null ? 'machine' : 'knee');
  return {
    count: brokers,
    writeBytesPerSecond: knee.value,
    write: of(cores === null ? 'machine-write' : 'broker-write'),
    ceiling: lines.find(({ name }) => name === 'generator-ceiling')!.figure,
    knee,
    cores,
    machine: of('machine'),
    planned: of('broker-planned'),
    busy: of('busy'),
    byThroughput: of('brokers-by-throughput'),
    bySafety: of('brokers-by-safety'),
    figure: of('brokers'),
    utilization: of('utilization'),
    utilizationOneDown: of('utilization-one-down'),
  };
}

/** @deprecated Use `Plan`. */
export type Brokers = ReturnType<typeof brokersOf>;
