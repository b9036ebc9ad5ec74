/** Reads schema files, and finds the files that they refer to. */

import { type Dirent, readdirSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { readUserText } from '@mqlab/core/ports/real/user-files.ts';
import { attempt } from '@mqlab/core/support/errors.ts';
import { ancestorsOf } from '../ancestors.ts';

const ENTRIES_MAX = 20_000;
/** Dependencies, and the output of builds. */
const SKIPPED = /^(\..*|node_modules|target|build|dist|venv|__pycache__)$/;

export function readSchemaFile(path: string): string {
  return readUserText(path, 'schema');
}

/**
 * The files with this extension near `file`, nearest first. It searches the file's directory and its ancestors within
 * `cwd`. For a file elsewhere, it searches the directory and its parent.
 */
export function filesNear(file: string, cwd: string, extension: string): string[] {
  const ancestors = ancestorsOf(dirname(file));
  const roots = ancestors.slice(0, file.startsWith(cwd + sep) ? ancestors.indexOf(cwd) + 1 : 2);
  const found: string[] = [];
  let entries = 0;
  for (const root of roots) {
    const directories = [root];
    for (const directory of directories) {
      for (const entry of entriesOf(directory)) {
        if (++entries > ENTRIES_MAX) return found;
        const path = join(directory, entry.name);
        if (entry.name.endsWith(extension)) found.push(path);
        else if (entry.isDirectory() && !SKIPPED.test(entry.name) && !roots.includes(path)) directories.push(path);
      }
    }
  }
  return found;
}

function entriesOf(directory: string): Dirent[] {
  const entries = attempt(() => readdirSync(directory, { withFileTypes: true })) ?? [];
  return entries.sort((a, b) => (a.name < b.name ? -1 : 1));
}

/**
 * Selects the message type of a file.
 * @param wanted A full or simple name, or undefined.
 * @param candidates The types that can be selected without a name.
 */
export function selectType(all: readonly string[], wanted: string | undefined, candidates: readonly string[]): string {
  const named = all.includes(wanted!) ? [wanted!] : all.filter((name) => name.endsWith(`.${wanted}`));
  const matches = wanted === undefined ? candidates : named;
  if (matches.length === 1) return matches[0]!;
  if (all.length === 0) throw new Error('it defines no message type');
  const names = matches.length > 1 ? matches : all;
  const list = `${names.slice(0, 20).join(', ')}${names.length > 20 ? ', …' : ''}`;
  if (wanted !== undefined && matches.length === 0) throw new Error(`it has no type ${wanted}. Its types are ${list}`);
  throw new Error(`it has several types. Write FILE:TYPE with one of ${list}`);
}
