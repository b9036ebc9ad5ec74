import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { manifestOf, releaseName } from './release.ts';

const ROOT = resolve(import.meta.dirname, '../../..');
const CONFIG = ['user.name=Test', 'user.email=test@example.com', 'commit.gpgsign=false', 'core.hooksPath=none'];
const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('GIT_')));

afterEach(() => void vi.unstubAllEnvs());

const releaseIn = (root: string) => releaseName(manifestOf(pathToFileURL(join(root, 'core/'))));
const git = (cwd: string, ...args: string[]) =>
  execFileSync('git', [...CONFIG.flatMap((each) => ['-c', each]), ...args], { cwd, env, stdio: 'pipe' });

function directory(): string {
  const path = mkdtempSync(join(tmpdir(), 'mqlab release-'));
  onTestFinished(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

function sources(root = directory(), manifest: object = {}): string {
  mkdirSync(join(root, 'core/cli'), { recursive: true });
  writeFileSync(join(root, 'core/package.json'), JSON.stringify({ version: '1.2.3', ...manifest }));
  for (const name of ['mqlab.js', 'main.ts']) writeFileSync(join(root, 'core/cli', name), '');
  for (const name of ['.gitattributes', '.archive-commit']) cpSync(join(ROOT, name), join(root, name));
  return root;
}

function commitAll(root: string): string {
  git(root, 'init');
  git(root, 'add', '.');
  git(root, 'commit', '--allow-empty', '-m', 'Test');
  return git(root, 'rev-parse', 'HEAD').toString().slice(0, 7);
}

function archiveOf(root: string): string {
  const cwd = directory();
  execFileSync('tar', ['-xf', '-'], { cwd, input: git(root, 'archive', 'HEAD') });
  return cwd;
}

test('a checkout and its archive report the commit, and a modified checkout says so', () => {
  const root = sources();
  const commit = commitAll(root);
  expect([root, archiveOf(root)].map(releaseIn)).toEqual([`1.2.3+${commit}`, `1.2.3+${commit}`]);
  writeFileSync(join(root, 'core/cli/main.ts'), '// changed');
  expect(releaseIn(root)).toBe(`1.2.3+${commit}.changed`);
});

test('without a repository, a commit or git, the release is the plain version', () => {
  const root = sources();
  expect(releaseIn(root)).toBe('1.2.3');
  git(root, 'init');
  expect(releaseIn(root)).toBe('1.2.3');
  commitAll(root);
  vi.stubEnv('PATH', directory());
  expect(releaseIn(root)).toBe('1.2.3');
});

test('the commit of an enclosing repository is not reported, also in its archive and in its hooks', () => {
  const project = directory();
  const copied = sources(join(project, 'vendor'));
  const installed = sources(join(project, 'installed'), { commit: 'abc1234' });
  commitAll(project);
  expect(releaseIn(copied)).toBe('1.2.3');
  expect(releaseIn(installed)).toBe('1.2.3+abc1234');
  expect(releaseIn(join(archiveOf(project), 'vendor'))).toBe('1.2.3');
  expect(releaseIn(sources(project))).toBe('1.2.3');
  const checkout = sources(join(project, 'clone'));
  const commit = commitAll(checkout);
  vi.stubEnv('GIT_DIR', join(project, '.git'));
  expect([copied, checkout].map(releaseIn)).toEqual(['1.2.3', `1.2.3+${commit}`]);
});

test('the help lists --version, and the program and the broker print the version and the commit', () => {
  const mqlab = (...args: string[]) =>
    execFileSync(process.execPath, [join(ROOT, 'core/cli/mqlab.js'), ...args], { encoding: 'utf8' });
  const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const expected = `mqlab ${version}+${git(ROOT, 'rev-parse', 'HEAD').toString().slice(0, 7)}\n`;
  expect(mqlab('--version').replace('.changed', '')).toBe(expected);
  expect(mqlab('broker', '--version').replace('.changed', '')).toBe(expected);
  expect(mqlab('--help')).toMatch(/^ +--version +Print the version/m);
});
