/** npm's `version` script. It copies the version in the root package.json to every file that repeats it. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

const TOP = resolve(import.meta.dirname, '../..');
/** The version of one of our packages, or of a dependency on one. */
const IN_JSON = /(?<="name": "(?:mqlab|@mqlab\/\w+)",[^{}]*"version": "|"@mqlab\/\w+": ")[^"]+/g;
const IN_SOURCE = /(?<=SOFTWARE_VERSION = ')[^']+/;

const read = (path: string): string => readFileSync(join(TOP, path), 'utf8');
const root = JSON.parse(read('package.json')) as { version: string; workspaces: string[] };

/** Returns the new text of each file that has another version. */
export function staleFiles(version = root.version): Record<string, string> {
  const manifests = root.workspaces.map((name) => `${name}/package.json`);
  return Object.fromEntries(
    [...manifests, 'package-lock.json', 'core/rpc/software-version.ts'].flatMap((path) => {
      const before = read(path);
      const after = before.replace(path.endsWith('.json') ? IN_JSON : IN_SOURCE, version);
      return after === before ? [] : [[path, after]];
    }),
  );
}

if (process.argv[1] === import.meta.filename) {
  for (const [path, text] of Object.entries(staleFiles())) writeFileSync(join(TOP, path), text);
}
