/** The linter finds a declaration that its own file does not use, but only if it is not exported. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { importsOf, isTest, ROOT, type SourceFile, sourceFiles, targetOf } from './source-files.ts';

const ENGINE = 'labs/check/service/';
const DECLARED = /^export (?:async |abstract )*(?:function\*?|const|let|class|interface|type) (\w+)/gm;
const LISTED = /^export (?:type )?\{([^}]*)\}/gm;
const COMMENT = /\/\*\*[\s\S]*?\*\/|^\s*\/\/.*/gm;
/** The types of release 3f08882 that no other file names. `exports-3f08882.txt` has only the runtime exports. */
const RELEASED_TYPES: Readonly<Record<string, readonly string[]>> = {
  'deprecated/confirm.ts': ['Confirmed'],
  'deprecated/settle.ts': ['Settled'],
  'deprecated/effects.ts': ['Effect', 'EffectSource'],
  'deprecated/judge.ts': ['Sighting'],
  'deprecated/launch.ts': ['Surroundings'],
  'deprecated/scripts.ts': ['Moment'],
  'report/clients.ts': ['ClientFixes'],
  'rig/conversation.ts': ['Traits'],
  'rig/real/processes.ts': ['CommandResult'],
  'search/search.ts': ['Attempted'],
};

function exportsOf({ text }: SourceFile): string[] {
  const listed = [...text.matchAll(LISTED)].flatMap(([, list]) => list!.match(/\w+(?=\s*(,|$))/g) ?? []);
  return [...[...text.matchAll(DECLARED)].map(([, name]) => name!), ...listed];
}

/** An export is used if a file that imports its module has its name outside a comment. A test counts too. */
function unusedIn(files: readonly SourceFile[], released: ReadonlyMap<string, readonly string[]>): string[] {
  const used = new Map([...released].map(([path, names]) => [path, [new Set(names)]]));
  for (const file of files) {
    const targets = importsOf(file).flatMap((specifier) => targetOf(file, specifier) ?? []);
    const own = targets.filter((path) => path.startsWith(ENGINE));
    const words = new Set(own.length === 0 ? [] : file.text.replace(COMMENT, '').match(/\w+/g));
    for (const path of own) used.set(path, [...(used.get(path) ?? []), words]);
  }
  const modules = files.filter(({ path }) => path.startsWith(ENGINE) && !isTest(path));
  return modules.flatMap((file) =>
    exportsOf(file)
      .filter((name) => !used.get(file.path)?.some((words) => words.has(name)))
      .map((name) => `${file.path}: ${name}`),
  );
}

/** By the file that has them now. */
function releasedExports(): Map<string, string[]> {
  const { exports } = JSON.parse(readFileSync(join(ROOT, 'labs/package.json'), 'utf8'));
  const lines = readFileSync(new URL('exports-3f08882.txt', import.meta.url), 'utf8').split('\n');
  return new Map(
    lines.map((line) => {
      const [path, ...names] = line.split(' ') as [string, ...string[]];
      const current: string = exports[path.replace(/^labs/, '.')]?.replace(/^\./, 'labs') ?? path;
      return [current, [...names, ...(RELEASED_TYPES[current.slice(ENGINE.length)] ?? [])]];
    }),
  );
}

test('the engine of mqlab check exports only what another file uses, or a release had', () => {
  expect(unusedIn(sourceFiles(), releasedExports())).toEqual([]);
});

test('an export is unused if only a comment, or a file that does not import it, has its name', () => {
  const files = Object.entries({
    'a.ts': 'export const used = 1;\nexport function dead() {}\nexport { old, type Gone };',
    'b.ts': "/** Not dead. */\nimport { used } from './a.ts';",
    'c.ts': 'type Gone = 1;',
  }).map(([name, text]) => ({ path: ENGINE + name, text }));
  const released = new Map([[`${ENGINE}a.ts`, ['old']]]);
  expect(unusedIn(files, released)).toEqual([`${ENGINE}a.ts: dead`, `${ENGINE}a.ts: Gone`]);
});
