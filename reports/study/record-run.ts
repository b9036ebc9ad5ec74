/**
 * Part of `npm run record`. Records the results that the questions quote, from `reports/out/data` or the given
 * directory.
 */
import { QUESTIONS_DIRECTORY } from '../content.ts';
import { readRunDataDir } from '../load-run-data.ts';
import { type LabRunData, labRunSchema } from '../run-data.ts';
import { loadQuestions } from './load-questions.ts';
import { record } from './record.ts';

const runs = readRunDataDir(process.argv[2] ?? 'reports/out/data');
const labs = runs.filter((run): run is LabRunData => run.schema === labRunSchema);
for (const file of record(labs, loadQuestions().written, QUESTIONS_DIRECTORY)) console.log(file);
