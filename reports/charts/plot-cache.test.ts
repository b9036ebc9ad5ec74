import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { cachedPlot, withSavedPlots } from './plot-cache.ts';

const directory = mkdtempSync(join(tmpdir(), 'mqlab-plots-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const plotWith = (file: string, key: string): string => withSavedPlots(file, () => cachedPlot(key, () => 'drawn'));

test('a saved plot is used only if the same code saved it', () => {
  const file = join(directory, 'cache', 'plots.json');
  plotWith(file, 'first');
  const { version, plots } = JSON.parse(readFileSync(file, 'utf8'));
  expect(plots).toContainEqual(['first', 'drawn']);
  writeFileSync(file, JSON.stringify({ version, plots: [['second', 'saved']] }));
  expect(plotWith(file, 'second')).toBe('saved');
  writeFileSync(file, JSON.stringify({ version: 'other', plots: [['third', 'saved']] }));
  expect(plotWith(file, 'third')).toBe('drawn');
});

test('a corrupt file and a path that cannot be written are ignored', () => {
  const file = join(directory, 'corrupt.json');
  writeFileSync(file, '{"version":');
  expect(plotWith(file, 'fourth')).toBe('drawn');
  expect(plotWith(join(file, 'plots.json'), 'fifth')).toBe('drawn');
});
