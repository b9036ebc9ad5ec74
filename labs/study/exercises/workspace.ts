/**
 * The learner's directory. `exercise.json` in it names the exercise, counts the hints and keeps the last grade.
 *
 * Invariant: no file of the learner is overwritten or deleted.
 */

import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hasText } from '@mqlab/core/ports/real/user-files.ts';
import { EXERCISES, type Exercise, LANGUAGES, type Language } from './catalog.ts';
import type { Grade } from './grade.ts';
import { create, createFiles, isTaken, readState } from './learner-files.ts';
import { PROJECTS, sourcesOf } from './projects.ts';
import { LANGS, type Lang, textOf } from './text.ts';
import { wordsOf } from './words.ts';

export interface StoredGrade {
  readonly verdict: Grade['verdict'];
  /** An ISO 8601 time in UTC. */
  readonly at: string;
}

export interface Workspace {
  /** As the learner typed it. */
  readonly directory: string;
  readonly exercise: Exercise;
  readonly language: Language;
  readonly lang: Lang;
  /** How many hints have been shown. */
  readonly hints: number;
  /** The last one. */
  readonly grade?: StoredGrade;
}

export const STATE = 'exercise.json';
const CREATED_BY = 'mqlab exercise start';
const VERDICTS: readonly Grade['verdict'][] = ['pass', 'fail', 'inconclusive', 'error'];
export const README: Readonly<Record<Lang, string>> = { en: 'README.md', zh: 'README.zh.md' };

/** @throws UsageError if one of the files exists. Nothing is written then. */
export function createWorkspace(workspace: Workspace): void {
  const { directory, exercise, language, lang } = workspace;
  const files = new Map([
    ...sourcesOf(exercise, language, 'starter'),
    ...LANGS.map((each) => [README[each], readmeOf(workspace, each)] as const),
    ['.gitignore', `${PROJECTS[language].generated.join('\n')}\n`],
    [STATE, jsonOf({ exercise: exercise.name, language, lang, hints: workspace.hints })],
  ]);
  createFiles(directory, files, lang);
}

/** @throws UsageError if the directory holds no exercise. */
export function openWorkspace(directory: string): Workspace {
  const { field, hints, values } = readState(directory, STATE, CREATED_BY);
  const { verdict, at } = Object(values.grade);
  const name = field(
    'exercise',
    EXERCISES.map((each) => each.name),
  );
  return {
    directory,
    exercise: EXERCISES.find((each) => each.name === name)!,
    language: field('language', LANGUAGES),
    lang: field('lang', LANGS),
    hints,
    ...(VERDICTS.includes(verdict) && typeof at === 'string' && { grade: { verdict, at } }),
  };
}

/**
 * Changes only these fields. It reads the file again, because a check is long enough for a hint to be taken meanwhile.
 *
 * @throws UsageError if the directory no longer holds this exercise.
 */
export function updateWorkspace(
  { directory, exercise }: Workspace,
  change: Partial<Pick<Workspace, 'hints' | 'grade'>>,
): void {
  const { field, values } = readState(directory, STATE, CREATED_BY);
  field('exercise', [exercise.name]);
  writeFileSync(join(directory, STATE), jsonOf({ ...values, ...change }));
}

/** Writes the solution. Returns the new paths of the learner's files that it replaced. */
export function writeSolution({ directory, exercise, language }: Workspace): string[] {
  const kept: string[] = [];
  for (const [relative, text] of sourcesOf(exercise, language, 'solution')) {
    const path = join(directory, relative);
    if (hasText(path, text)) continue;
    if (isTaken(path)) {
      // The suffix comes last, so that a compiler ignores the file.
      let copy = `${path}.mine`;
      for (let count = 2; isTaken(copy); count++) copy = `${path}.mine${count}`;
      renameSync(path, copy);
      kept.push(copy);
    }
    create(path, text);
  }
  return kept;
}

function jsonOf(state: object): string {
  return `${JSON.stringify(state, null, 2)}\n`;
}

function readmeOf({ exercise, language }: Workspace, lang: Lang): string {
  const { title, ticket, requirements } = textOf(exercise, lang);
  const words = wordsOf(exercise, lang);
  const list = requirements.map((each) => `- ${each}`).join('\n');
  const blocks = [
    `# ${title}`,
    ticket,
    `## ${words.requirements}`,
    list,
    words.readme(PROJECTS[language].service, words.rules),
  ];
  return `${blocks.join('\n\n')}\n`;
}
