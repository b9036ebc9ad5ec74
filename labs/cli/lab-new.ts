/** `mqlab lab new`: copies the bug and the fix of a lab. It never replaces a file. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { called } from '@mqlab/core/cli/kit/called.ts';
import { say } from '@mqlab/core/cli/kit/output.ts';
import { readUserFile } from '@mqlab/core/ports/real/user-files.ts';
import { shellWord } from '@mqlab/core/support/shell-word.ts';
import { oneOf, UsageError } from '@mqlab/core/support/usage-error.ts';
import { withoutMarks } from '@mqlab/reports/code-excerpt.ts';
import { LAB_FILE } from '../kit/any-lab.ts';
import { labModule, labNames } from '../kit/catalog/directories.ts';
import { STARTERS, starterPath } from '../kit/user-lab/starters.ts';

/** The file of each lab that has a bug and a fix, by name. */
export function copiableLabs(): Map<string, string> {
  const paths = labNames().map((name) => [name, fileURLToPath(new URL('lab.ts', labModule(name)))] as const);
  const files = paths.filter(([, path]) => existsSync(path) && sourceOf(path).includes('defineLab('));
  return new Map([...STARTERS.map((name) => [name, starterPath(name)] as const), ...files]);
}

const sourceOf = (path: string): string => String(readUserFile(path, 'source'));

/** Without the marks of excerpts, and without types unless the copy is TypeScript. */
async function copyOf(path: string, file: string): Promise<string> {
  const source = withoutMarks(sourceOf(path));
  if (/ts$/.test(file) || !/ts$/.test(path)) return source;
  const { transform } = await import('../kit/user-lab/file/sucrase.ts');
  const { code } = transform(source, { transforms: ['typescript'], disableESTransforms: true });
  // Sucrase keeps the lines and the spaces around what it removes.
  return code
    .replace(/^import \{[^}]*\} from 'mqlab'/m, "import { defineLab } from 'mqlab'")
    .replace(/(?<=[^\s;]) +(?=[,;)])| +$/gm, '')
    .replace(/\n{3,}/g, '\n\n');
}

export async function newLab(file: string, flags: { readonly from: string }): Promise<void> {
  const labs = copiableLabs();
  if (labNames().includes(flags.from) && !labs.has(flags.from))
    throw new UsageError(
      `--from ${flags.from}: this lab is a measurement, and has no bug and fix to copy. "${called(`lab show ${flags.from}`)}" lists its parameters`,
    );
  const copy = await copyOf(labs.get(oneOf('--from', flags.from, [...labs.keys()].sort()))!, file);
  if (!LAB_FILE.test(file)) throw new UsageError(`${file}: expected a file name that ends with .mjs, .js or .ts`);
  try {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, copy, { flag: 'wx' });
  } catch (error) {
    const { code, path, message } = error as NodeJS.ErrnoException;
    throw new UsageError(code === 'EEXIST' ? `${path} already exists. Choose another name` : `${file}: ${message}`);
  }
  say(`Wrote ${file}. It has a bug and its fix. Run it, then change it:\n  ${called(`lab run ${shellWord(file)}`)}`);
}
