/** Grades the text of a lab file, as the page does. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SEED_DEFAULT } from '../../../kit/engine/search.ts';
import type { Setup } from '../../../kit/user-lab/file/definition.ts';
import { Program } from '../../../kit/user-lab/file/program.ts';
import { searchSide } from '../../../kit/user-lab/search/search.ts';
import { inThisThread, type TrialSummary } from '../../../kit/user-lab/search/task.ts';
import { isBroken, verdictOf } from '../../../kit/user-lab/search/verdict.ts';
import { gradingSetup } from '../grading.ts';

let files = 0;

export function programOf(directory: string, source: string): Program {
  const path = join(directory, `lab-${++files}.ts`);
  writeFileSync(path, source);
  return new Program(path);
}

export const setupIn = (directory: string, task: string, attempt: string): Setup =>
  gradingSetup(programOf(directory, task), programOf(directory, attempt));

/**
 * It stops at the first failing run, and does not shrink it.
 *
 * @returns `pass`, `inconclusive`, or `fail` with the violation.
 */
export async function gradeOf(setup: Setup, runs = 100, isHasty = false): Promise<string> {
  const { whole, summary } = inThisThread(setup);
  const unlessBroken = <Run extends Pick<TrialSummary, 'outcome' | 'goals'>>(run: Run): Run => {
    if (isBroken(run)) throw `fail ${run.outcome.violations[0]}`;
    return run;
  };
  const runner: ReturnType<typeof inThisThread> = {
    threads: 0,
    whole: (task) => whole(task).then(unlessBroken),
    summary: (task) => summary(task).then(unlessBroken),
  };
  return searchSide(setup, 'fix', { seed: SEED_DEFAULT, runs, runner, isHasty }).then(verdictOf, (thrown) => {
    if (typeof thrown !== 'string') throw thrown;
    return thrown;
  });
}
