import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { ROOT } from './source-files.ts';

const require = createRequire(import.meta.url);

function resolves(specifier: string): boolean {
  try {
    return existsSync(require.resolve(specifier));
  } catch {
    return false;
  }
}

/** Reads a list whose lines have a path, then names. */
function readList(file: string): { path: string; names: string[] }[] {
  const text = readFileSync(new URL(file, import.meta.url), 'utf8');
  const lines = text.trim().split('\n');
  return lines.map((line) => line.split(' ')).map(([path, ...names]) => ({ path: path!, names }));
}

// Each list has the modules that its release added, by directory.
test.each(['3dd8182', '3f08882'])('every deep import of release %s resolves', (release) => {
  const specifiers = readList(`modules-${release}.txt`).flatMap(({ path, names }) =>
    names.map((name) => `@mqlab/${path}/${name}.ts`),
  );
  expect(specifiers.length).toBeGreaterThan(500);
  expect(specifiers.filter((specifier) => !resolves(specifier))).toEqual([]);
});

test.each([
  ['labs/check and bench/capacity', '3f08882'],
  ['the index.ts files', 'b052cdd'],
])('%s keep the runtime exports of release %s', async (_, release) => {
  const missing: string[] = [];
  for (const { path, names } of readList(`exports-${release}.txt`)) {
    const exported = await import(pathToFileURL(require.resolve(`@mqlab/${path}`)).href);
    missing.push(...names.filter((name) => exported[name] === undefined).map((name) => `${path}: ${name}`));
  }
  expect(missing).toEqual([]);
});

test.each(['core', 'labs', 'bench', 'reports'])(
  'every export alias in %s/package.json points to an existing path, and shadows no real file',
  (name) => {
    const manifest = JSON.parse(readFileSync(join(ROOT, name, 'package.json'), 'utf8'));
    const exists = (path: string) => existsSync(join(ROOT, name, path.replace(/\*$/, '')));
    const aliases = Object.entries<string>(manifest.exports).filter(([from]) => !['.', './*'].includes(from));
    expect(aliases.filter(([, to]) => !exists(to))).toEqual([]);
    expect(aliases.filter(([from]) => exists(from))).toEqual([]);
  },
);
