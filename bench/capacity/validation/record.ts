/** Runs the validation and appends the result to `recorded.json`: `node bench/capacity/validation/record.ts`. */
import { writeFileSync } from 'node:fs';
import { withCleanup } from '../../common/cleanup/with-cleanup.ts';
import { RECORDED_VALIDATION } from './recorded.ts';
import { cannotValidate, runValidation } from './validate.ts';

const obstacle = cannotValidate();
if (obstacle !== null) throw new Error(`Cannot run the validation. ${obstacle}`);
const run = await withCleanup(() => runValidation(console.error));
const recording = { ...RECORDED_VALIDATION, runs: [...RECORDED_VALIDATION.runs, run] };
writeFileSync(new URL('./recorded.json', import.meta.url), `${JSON.stringify(recording, null, 2)}\n`);
