// Installs the last commit as a git dependency, which npm builds with the `prepare` script.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { thisRelease } from '@mqlab/bench/common/measure/release.ts';
import { expect, onTestFinished, test } from 'vitest';
import { required, runAsUser, systemNode } from './test/run-as-user.ts';

const ROOT = resolve(import.meta.dirname, '../..');

// npm installs all development dependencies first, which takes minutes beside the other tests.
test('an install from git builds the package', { timeout: 900_000 }, async ({ skip }) => {
  // This path also makes `test:changed` select the test when the build changes.
  expect(JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')).scripts.prepare).toContain(
    'labs/package/prepare.js',
  );
  const cwd = mkdtempSync(join(tmpdir(), 'mqlab-from-git-'));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
  if (required === undefined)
    skip((await runAsUser('npm', ['view', 'koffi', 'version'], cwd)).code !== 0, 'the npm registry is unreachable');
  const run = async (command: string, ...args: string[]) => {
    const { code, output, errors } = await runAsUser(command, args, cwd);
    expect(code, errors).toBe(0);
    return output;
  };
  writeFileSync(join(cwd, 'package.json'), '{ "private": true }');
  // npm clones the repository three times, so it gets one without the history.
  const repository = join(cwd, 'mqlab.git');
  await run('git', 'init', '--bare', '--initial-branch=main', repository);
  await run('git', '--git-dir', repository, 'fetch', '--depth=1', `file://${ROOT}`, 'HEAD:refs/heads/main');
  await run('npm', 'install', '--prefer-offline', `git+file://${repository}`);
  const mqlab = (...args: string[]) => run(systemNode, 'node_modules/.bin/mqlab', ...args);
  // This project has no Kafka client, which some starters import.
  expect(await mqlab('lab', 'list')).toMatch(/^dedup .*^kafkajs .*^platformatic /ms);
  expect(await mqlab('--version')).toBe(`mqlab ${thisRelease().replace('.changed', '')}\n`);
});
