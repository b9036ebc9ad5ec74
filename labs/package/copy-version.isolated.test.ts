import { expect, test } from 'vitest';
import { staleFiles } from './copy-version.ts';

test('the workspaces, the lock file and the client have the version of the root package.json', () => {
  expect(Object.keys(staleFiles())).toEqual([]);
});

test('a new version reaches every workspace and their dependencies on each other, and no third-party package', () => {
  const version = '987.0.0';
  const files = staleFiles(version);
  const { packages } = JSON.parse(files['package-lock.json']!);
  const changed = Object.keys(packages).filter((path) => packages[path].version === version);
  expect(changed).toEqual(['', 'bench', 'core', 'labs', 'reports']);
  for (const name of changed.slice(1)) expect(JSON.parse(files[`${name}/package.json`]!).version).toBe(version);
  expect(JSON.parse(files['labs/package.json']!).dependencies['@mqlab/core']).toBe(version);
  expect(packages.labs.dependencies['@mqlab/core']).toBe(version);
  expect(files['core/rpc/software-version.ts']).toContain(`'${version}'`);
});
