/** `mqlab lab new`: copies a starter. It never replaces a file. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { called } from '@mqlab/core/cli/kit/called.ts';
import { say } from '@mqlab/core/cli/kit/output.ts';
import { readUserFile } from '@mqlab/core/ports/real/user-files.ts';
import { shellWord } from '@mqlab/core/support/shell-word.ts';
import { oneOf, UsageError } from '@mqlab/core/support/usage-error.ts';
import { LAB_FILE } from '../kit/any-lab.ts';
import { STARTERS, starterPath } from '../kit/user-lab/starters.ts';

export function newLab(file: string, flags: { readonly from: string }): void {
  const starter = oneOf('--from', flags.from, STARTERS);
  if (!LAB_FILE.test(file)) throw new UsageError(`${file}: expected a file name that ends with .mjs, .js or .ts`);
  try {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, readUserFile(starterPath(starter), 'source'), { flag: 'wx' });
  } catch (error) {
    const { code, path, message } = error as NodeJS.ErrnoException;
    throw new UsageError(code === 'EEXIST' ? `${path} already exists. Choose another name` : `${file}: ${message}`);
  }
  say(`Wrote ${file}. It has a bug and its fix. Run it, then change it:\n  ${called(`lab run ${shellWord(file)}`)}`);
}
