/** Follows a command through the scripts that start its programs, to the directories in which those may run. */
import { statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { attempt } from '@mqlab/core/support/errors.ts';
import { readHeadIfAny, readSearchedHead } from './text-file.ts';
import { scriptsOf } from './variables.ts';

interface Reach {
  readonly directories: readonly string[];
  /** The shell scripts, and the programs that they or the command name. */
  readonly scripts: ReturnType<typeof scriptsOf>;
}

const SCRIPT_BYTES_MAX = 16 * 1024;
const PLACES_MAX = 16;
/** Windows starts a batch file without its extension. */
const EXTENSIONS = process.platform === 'win32' ? ['', '.cmd', '.bat'] : [''];
const SHELL = /^#!.*\b(ba|da|z|k)?sh\b/;
/** A path may start with a variable or a substitution, such as `$(dirname "$0")/` or `%~dp0`. Only its rest is known. */
const EXPANSION_END = /(\$\w+|[)}`]|%\w+%)["']?[/\\]|%~dp0/g;
const PATH = /"([^"$`\n]+)"|'([^'\n]+)'|[^\s"'`;&|()<>=]+/g;

/** It does not interpret a script. Any word that names a directory counts, wherever the script has got to. */
export function reachOf(words: readonly string[], cwd: string): Reach {
  const directories = new Set([cwd]);
  const scripts = new Map(scriptsOf(words, cwd).map((each) => [each.path, each]));
  const followed = new Set<string>();
  const visit = (word: string): void => {
    const names = word === 'make' ? ['Makefile'] : EXTENSIONS.map((each) => word + each);
    for (const [base, name] of [...directories].flatMap((each) => names.map((name) => [each, name] as const))) {
      const path = resolve(base, name);
      const stat = attempt(() => statSync(path, { throwIfNoEntry: false }));
      if (stat === undefined || followed.has(path) || directories.size + followed.size >= PLACES_MAX) continue;
      if (stat.isDirectory()) {
        directories.add(path);
        continue;
      }
      const head = readHeadIfAny(path, SCRIPT_BYTES_MAX) ?? '';
      if (!SHELL.test(head) && !/(\.(sh|cmd|bat|ps1)|Makefile)$/i.test(path)) {
        for (const each of scriptsOf([path], base)) scripts.set(path, each);
        continue;
      }
      const text = (readSearchedHead(path, SCRIPT_BYTES_MAX) ?? '').replace(/^\s*#.*/gm, '');
      followed.add(path);
      directories.add(dirname(path));
      if (!scripts.has(path)) scripts.set(path, { path, text });
      for (const each of new Set(pathsIn(text))) visit(each);
    }
  };
  for (const word of new Set(words.flatMap((each) => [each, ...pathsIn(each)]))) visit(word);
  return { directories: [...directories], scripts: [...scripts.values()] };
}

function pathsIn(text: string): string[] {
  const paths = [...text.replace(EXPANSION_END, ' ').matchAll(PATH)];
  return paths.flatMap(([bare, double, quoted = double]) =>
    quoted === undefined ? bare : [quoted, ...pathsIn(quoted)],
  );
}
