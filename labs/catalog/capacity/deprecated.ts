/** @deprecated The model is in `@mqlab/bench/capacity`. Its old deep imports resolve to this file. */
export * from '@mqlab/bench/capacity/brokers.ts';
export * from '@mqlab/bench/capacity/inputs.ts';
export {
  EXAMPLE_INPUT_NAMES as NOTES_SAY_INPUTS,
  EXAMPLE_INPUTS as NOTES_INPUTS,
} from '@mqlab/bench/capacity/inputs.ts';
export * from '@mqlab/bench/capacity/plan-limits.ts';
export {
  RULE_BROKER_BYTES_PER_SECOND as NOTES_BROKER_BYTES_PER_SECOND,
  RULE_CACHED_SHARE as NOTES_CACHED_SHARE,
  RULE_DISK_FILL as NOTES_DISK_FILL,
  RULE_HEAP_BYTES as NOTES_HEAP_BYTES,
  RULE_SEGMENT_BYTES as NOTES_SEGMENT_BYTES,
  type RuleOfThumb as NotesFormula,
  ruleOfThumb as notesFormula,
} from '@mqlab/bench/capacity/rule-of-thumb.ts';
export * from '@mqlab/bench/capacity/write-model.ts';
