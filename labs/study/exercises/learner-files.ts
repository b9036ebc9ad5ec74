/** Creates files in a learner's directory without overwriting any, and reads the file that holds the progress. */

import { existsSync, lstatSync, mkdirSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { FileLimitError } from '@mqlab/core/ports/real/file-limits.ts';
import { readUserText } from '@mqlab/core/ports/real/user-files.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import type { Lang } from './text.ts';
import { WORDS } from './words.ts';

interface State {
  /** @throws UsageError if the value is not allowed. */
  field<T>(key: string, allowed: readonly T[]): T;
  readonly hints: number;
  /** Not validated. */
  readonly values: Readonly<Record<string, unknown>>;
}

/** @throws UsageError if one of the files exists. Nothing is written then. */
export function createFiles(directory: string, files: ReadonlyMap<string, string>, lang: Lang): void {
  const taken = [...new Set([...files.keys()].flatMap((path) => obstacleOf(join(directory, path)) ?? []))];
  if (taken.length > 0) throw new UsageError(WORDS[lang].taken(taken));
  for (const [path, text] of files) create(join(directory, path), text);
}

/** @throws UsageError if the file, which `command` creates, is missing or is not JSON. */
export function readState(directory: string, name: string, command: string): State {
  const file = join(directory, name);
  if (!existsSync(file))
    throw new UsageError(`${directory} has no ${name}. Expected a directory that "${command}" created.`);
  const invalid = (problem: string): never => {
    throw new UsageError(`${file}: ${problem}`);
  };
  let state: Record<string, unknown> = {};
  try {
    state = Object(JSON.parse(readUserText(file, 'settings').trim()));
  } catch (error) {
    invalid(error instanceof FileLimitError ? error.reason : (error as Error).message);
  }
  const field = <T>(key: string, allowed: readonly T[]): T =>
    allowed.find((each) => each === state[key]) ?? invalid(`expected "${key}" to be one of ${allowed.join(', ')}`);
  return { field, values: state, hints: Math.max(0, Math.trunc(Number(state.hints)) || 0) };
}

/** A symbolic link counts, even if it is broken. */
export function isTaken(path: string): boolean {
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

export function create(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, { flag: 'wx' });
}
