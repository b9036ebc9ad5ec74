/** Finds the grades that `mqlab exercise check` has stored in the learner's directories. It only reads. */

import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '@mqlab/core/support/errors.ts';
import { openWorkspace, STATE, type StoredGrade } from './workspace.ts';

type LastGrade = StoredGrade & { readonly directory: string };

/** The latest grade of each exercise, from `parent` and the directories directly in it. */
export function lastGrades(parent: string): ReadonlyMap<string, LastGrade> {
  const grades = new Map<string, LastGrade>();
  for (const name of ['.', ...(attempt(() => readdirSync(parent)) ?? [])]) {
    const directory = join(parent, name);
    const workspace = attempt(() => (statSync(join(directory, STATE)).isFile() ? openWorkspace(directory) : undefined));
    if (workspace?.grade === undefined) continue;
    const { exercise, grade } = workspace;
    if (grade.at > (grades.get(exercise.name)?.at ?? '')) grades.set(exercise.name, { ...grade, directory });
  }
  return grades;
}
