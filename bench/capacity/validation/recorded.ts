/** Every run of the validation, oldest first. The first is the calibration run. No run is ever removed. */
import type { ValidationRun } from './cases.ts';
import data from './recorded.json' with { type: 'json' };

export const RECORDED_VALIDATION = data as Omit<typeof data, 'runs'> & { readonly runs: readonly ValidationRun[] };
