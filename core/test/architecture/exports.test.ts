import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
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

test('every deep import of release 3dd8182 resolves', () => {
  // One line per directory: its path, then its modules.
  const lines = readFileSync(new URL('./modules-3dd8182.txt', import.meta.url), 'utf8').trim();
  const specifiers = lines.split('\n').flatMap((line) => {
    const [directory, ...modules] = line.split(' ');
    return modules.map((name) => `@mqlab/${directory}/${name}.ts`);
  });
  expect(specifiers.length).toBeGreaterThan(1000);
  expect(specifiers.filter((specifier) => !resolves(specifier))).toEqual([]);
});

test.each(['core', 'labs', 'bench', 'reports'])('the export aliases of %s have a target and hide no file', (name) => {
  const manifest = JSON.parse(readFileSync(join(ROOT, name, 'package.json'), 'utf8'));
  const exists = (path: string) => existsSync(join(ROOT, name, path.replace(/\*$/, '')));
  const aliases = Object.entries<string>(manifest.exports).filter(([from]) => !['.', './*'].includes(from));
  expect(aliases.filter(([, to]) => !exists(to))).toEqual([]);
  expect(aliases.filter(([from]) => exists(from))).toEqual([]);
});
