/**
 * The learner's directory. `exercise.json` in it names the exercise and counts the hints.
 *
 * Invariant: no file of the learner is overwritten or deleted.
 */
import { existsSync, lstatSync, mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { MIB, readBounded } from '@mqlab/core/cli/kit/bounded-input.ts';
import { decodeText } from '@mqlab/core/cli/kit/text-file.ts';
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';
import { EXERCISES, type Exercise, LANGUAGES, type Language } from './catalog.ts';
import { PROJECTS, sourcesOf } from './projects.ts';
import { LANGS, type Lang, textOf } from './text.ts';
import { WORDS, wordsOf } from './words.ts';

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
  const taken = [...new Set([...files.keys()].flatMap((path) => obstacleOf(join(directory, path)) ?? []))];
  if (taken.length > 0) throw new UsageError(WORDS[lang].taken(taken));
  for (const [path, text] of files) create(join(directory, path), text);
}

/** @throws UsageError if the directory holds no exercise. */
export function openWorkspace(directory: string): Workspace {
  const file = join(directory, STATE);
  if (!existsSync(file))
    throw new UsageError(`${directory} has no ${STATE}. Expected a directory that "mqlab exercise start" created.`);
  const invalid = (problem: string): never => {
    throw new UsageError(`${file}: ${problem}`);
  };
  let state: Record<string, unknown> = {};
  try {
    state = Object(JSON.parse(decodeText(readBounded(file, MIB)).trim()));
  } catch (error) {
    invalid((error as Error).message);
  }
  const field = <T>(name: string, allowed: readonly T[]): T =>
    allowed.find((each) => each === state[name]) ?? invalid(`expected "${name}" to be one of ${allowed.join(', ')}`);
  const name = field(
    'exercise',
    EXERCISES.map((each) => each.name),
  );
  return {
    directory,
    exercise: EXERCISES.find((each) => each.name === name)!,
    language: field('language', LANGUAGES),
    lang: field('lang', LANGS),
    hints: Math.max(0, Math.trunc(Number(state.hints)) || 0),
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
    if (existsSync(path) && readFileSync(path, 'utf8') === text) continue;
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

/** A symbolic link counts, even if it is broken. */
function isTaken(path: string): boolean {
  try {
    return lstatSync(path, { throwIfNoEntry: false }) !== undefined;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOTDIR') return false;
    throw error;
  }
}

/** The path if it exists, or a file that is in the place of one of its directories. */
function obstacleOf(path: string): string | null {
  if (isTaken(path)) return path;
  let parent = dirname(path);
  while (!isTaken(parent)) parent = dirname(parent);
  return statSync(parent, { throwIfNoEntry: false })?.isDirectory() ? null : parent;
}

function create(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, { flag: 'wx' });
}
