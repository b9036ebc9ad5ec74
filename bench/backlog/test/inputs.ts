/** The inputs of a forecast when the user gives no optional flag. */
import type { Goal } from '../model/advice.ts';
import type { Given } from '../situation.ts';

export const NOTHING_GIVEN: Given = {
  consumeRate: null,
  retentionSeconds: null,
  retentionBytes: null,
  recordBytes: null,
  keys: null,
};

export const NO_GOAL: Omit<Goal, 'freeDiskBytes'> = {
  withinSeconds: null,
  downstreamRate: Infinity,
  dispatcherRate: 25_000,
  isCpuBound: false,
  chosen: null,
};
