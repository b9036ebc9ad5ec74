/** Finds the grades that `mqlab exercise check` has stored in the learner's directories. It only reads. */

import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { openWorkspace, STATE, type StoredGrade } from './workspace.ts';

export type LastGrade = StoredGrade & { readonly directory: string };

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

/** Most entries are not exercises, and one that is unreadable or damaged must not hide the others. */
function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
