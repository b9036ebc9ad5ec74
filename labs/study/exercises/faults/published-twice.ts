import { duplicate } from '../../../check/service/faults/duplicate.ts';
import type { FaultPlugin } from '../../../check/service/faults/plugin.ts';

/** The checker's `duplicate`, after the kills. The first grade of a starter then shows the loss that its ticket reports. */
export const publishedTwice: FaultPlugin = { ...duplicate, phase: 'restart' };
