import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { definitionOf, FAULTS, SENTENCES } from './list.ts';

test('a definition refers only to kinds that exist, and shares only a cost that is a number', () => {
  for (const [kind, { cost, weakerForms = [], parts = {} }] of Object.entries(FAULTS)) {
    expect(Object.keys(FAULTS), kind).toEqual(expect.arrayContaining([...weakerForms, ...Object.values(parts).flat()]));
    const seconds = typeof cost === 'number' ? cost : definitionOf(Object.values(cost)[0]!)?.cost;
    expect(seconds, kind).toBeTypeOf('number');
  }
});

test('every sentence is listed in the definition of a kind', () => {
  const files = globSync('**/*.ts', { cwd: import.meta.dirname, exclude: ['**/*.test.ts'] });
  const texts = files.map((path) => readFileSync(join(import.meta.dirname, path), 'utf8'));
  const written = texts.flatMap((text) => [...text.matchAll(/= sentence\('([\w-]+)'/g)].map(([, type]) => type));
  expect(SENTENCES.map(({ type }) => type).sort()).toEqual(written.sort());
});
