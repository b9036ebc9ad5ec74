/** Re-exported for existing deep imports. */
export * from '@mqlab/bench/common/measure/release.ts';
