// Every import path and every export that a release has promised still exists.
// @usesEveryFile
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { ROOT } from '../architecture/source-files.ts';
import { readReleased } from './released.ts';
import { type Exports, Surface, WORKSPACES } from './surface.ts';

const released = readReleased();
const current = new Surface(ROOT);
const valuesOf = (names: Exports): string[] => [...names.keys()].filter((name) => names.get(name) === 'value');

function missingFrom(surface: Surface, promised: ReadonlyMap<string, Exports>): string[] {
  return [...promised].flatMap(([path, names]) => {
    const file = surface.fileOf(path);
    if (file === undefined) return [path];
    const exported = surface.exportsOf(file);
    const missing = [...names].filter(([name, kind]) => exported.get(name) !== kind && exported.get(name) !== 'value');
    return missing.map(([name]) => `${path}: ${name}`);
  });
}

test('every released module resolves, and exports its released values and types', () => {
  expect([...released.values()].flatMap(valuesOf).length).toBeGreaterThan(5000);
  expect(missingFrom(current, released)).toEqual([]);
});

test.each([...released].filter(([path]) => path.endsWith('/index.ts')))(
  '%s loads, and defines its released values',
  async (path, names) => {
    const exported = await import(pathToFileURL(current.fileOf(path)!).href);
    expect(valuesOf(names).filter((name) => exported[name] === undefined)).toEqual([]);
  },
);

test('an export is missing if it is private, only a type, or gone from the module that it is re-exported from', () => {
  const root = mkdtempSync(join(tmpdir(), 'mqlab-surface-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, 'core'));
  const files = {
    'package.json': JSON.stringify({ name: '@mqlab/core', exports: { './*': './*', './old.ts': './a.ts' } }),
    'a.ts': "export * from './b.ts'; export type * from './c.ts'; export { moved } from './c.ts'; const hidden = 1;",
    'b.ts': 'export const kept = 1; export interface Erased {}',
    'c.ts': 'export class Typed {}',
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(root, 'core', name), text);
  const gone = ['Erased', 'Typed', 'moved', 'hidden'];
  const names: Exports = new Map(['kept', ...gone].map((name) => [name, 'value']));
  const promised = new Map(['core/old.ts', 'core/deleted.ts'].map((path) => [path, names]));
  expect(missingFrom(new Surface(root), promised)).toEqual([
    ...gone.map((name) => `core/old.ts: ${name}`),
    'core/deleted.ts',
  ]);
});

test.each(WORKSPACES)(
  'every export alias in %s/package.json points to an existing path, and shadows no real file',
  (name) => {
    const manifest = JSON.parse(readFileSync(join(ROOT, name, 'package.json'), 'utf8'));
    const exists = (path: string) => existsSync(join(ROOT, name, path.replace(/\*$/, '')));
    const aliases = Object.entries<string>(manifest.exports).filter(([from]) => !['.', './*'].includes(from));
    expect(aliases.filter(([, to]) => !exists(to))).toEqual([]);
    expect(aliases.filter(([from]) => exists(from))).toEqual([]);
  },
);
