/** The linter finds a declaration that its own file does not use, but only if it is not exported. */
import { relative, sep } from 'node:path';
import { expect, test } from 'vitest';
import { readReleased } from '../surface/released.ts';
import { Surface } from '../surface/surface.ts';
import { importsOf, isTest, ROOT, type SourceFile, sourceFiles, targetOf } from './source-files.ts';

const ENGINE = 'labs/check/service/';
const DECLARED = /^export (?:async |abstract )*(?:function\*?|const|let|class|interface|type) (\w+)/gm;
const LISTED = /^export (?:type )?\{([^}]*)\}/gm;
const COMMENT = /\/\*\*[\s\S]*?\*\/|^\s*\/\/.*/gm;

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
  const surface = new Surface(ROOT);
  const byFile = new Map<string, string[]>();
  for (const [path, names] of readReleased()) {
    const file = path.startsWith(ENGINE) ? surface.fileOf(path) : undefined;
    if (file === undefined) continue;
    const current = relative(ROOT, file).replaceAll(sep, '/');
    byFile.set(current, [...(byFile.get(current) ?? []), ...names.keys()]);
  }
  return byFile;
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
