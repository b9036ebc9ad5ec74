import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { areUnchanged, type ImageManifest, type ImageSource, sourceOf } from './start-image.ts';

test('the startup bundle is fresh while the size and modification time of every source are unchanged', () => {
  const [path, bytes, changedMs] = sourceOf('cli/broker-main.ts')!;
  const other = sourceOf('broker/broker.ts')!;
  const fresh = (...sources: ImageSource[]): boolean => areUnchanged([other, ...sources]);
  expect(fresh([path, bytes, changedMs])).toBe(true);
  expect(fresh([path, bytes + 1, changedMs])).toBe(false);
  expect(fresh([path, bytes, changedMs - 1])).toBe(false);
  expect(fresh(['cli/gone.ts', bytes, changedMs])).toBe(false);
});

test('the bundler writes the broker command as one module, and lists its sources', () => {
  // Native modules resolve from here, as for the real image.
  const modules = join(import.meta.dirname, '..', 'node_modules');
  mkdirSync(modules, { recursive: true });
  const directory = mkdtempSync(join(modules, 'start-image-'));
  try {
    const bundler = join(import.meta.dirname, 'start-image-maker.ts');
    expect(spawnSync(process.execPath, [bundler, directory]).status).toBe(0);
    const { image, sources } = JSON.parse(readFileSync(join(directory, 'broker.json'), 'utf8')) as ImageManifest;
    expect(sources.map(([path]) => path)).toContain('broker/handlers/00-produce.ts');
    expect(areUnchanged(sources)).toBe(true);
    const code = readFileSync(join(directory, image), 'utf8');
    // These modules load fetch, which would add a third to the startup time.
    expect(code).toMatch(/^let node_fs = require\("node:fs"\)/m);
    expect(code).not.toMatch(/^let .* = require\("node:https?"\)/m);
    expect(code).toMatch(/^[\0-\x7f]*$/);
    const run = (...args: string[]) =>
      spawnSync(process.execPath, [join(directory, image), 'broker', ...args], { encoding: 'utf8' });
    expect(run('--help').stdout).toContain('--set <key=value>');
    expect(run('--set', 'num.partition=1', '--set', `log.dirs=${join(tmpdir(), 'never')}`)).toMatchObject({
      status: 2,
      stderr: expect.stringContaining('num.partition;'),
    });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
});
