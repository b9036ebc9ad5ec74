/** Re-exported for existing deep imports. */
export * from '@mqlab/bench/release.ts';
