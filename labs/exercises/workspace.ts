/**
 * The learner's directory. `exercise.json` in it names the exercise and counts the hints.
 *
 * Invariant: no file of the learner is overwritten or deleted.
 */

import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hasText } from '@mqlab/core/ports/real/user-files.ts';
import { EXERCISES, type Exercise, LANGUAGES, type Language } from './catalog.ts';
import { create, createFiles, isTaken, readState } from './learner-files.ts';
import { PROJECTS, sourcesOf } from './projects.ts';
import { LANGS, type Lang, textOf } from './text.ts';
import { wordsOf } from './words.ts';

export interface Workspace {
  /** As the learner typed it. */
  readonly directory: string;
  readonly exercise: Exercise;
  readonly language: Language;
  readonly lang: Lang;
  /** How many hints have been shown. */
  readonly hints: number;
}

const STATE = 'exercise.json';
export const README: Readonly<Record<Lang, string>> = { en: 'README.md', zh: 'README.zh.md' };

/** @throws UsageError if one of the files exists. Nothing is written then. */
export function createWorkspace(workspace: Workspace): void {
  const { directory, exercise, language, lang } = workspace;
  const files = new Map([
    ...sourcesOf(exercise, language, 'starter'),
    ...LANGS.map((each) => [README[each], readmeOf(workspace, each)] as const),
    ['.gitignore', `${PROJECTS[language].generated.join('\n')}\n`],
    [STATE, stateOf(workspace)],
  ]);
  createFiles(directory, files, lang);
}

/** @throws UsageError if the directory holds no exercise. */
export function openWorkspace(directory: string): Workspace {
  const { field, hints } = readState(directory, STATE, 'mqlab exercise start');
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
  };
}

export function saveWorkspace(workspace: Workspace): void {
  writeFileSync(join(workspace.directory, STATE), stateOf(workspace));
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

function stateOf({ exercise, language, lang, hints }: Workspace): string {
  return `${JSON.stringify({ exercise: exercise.name, language, lang, hints }, null, 2)}\n`;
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
