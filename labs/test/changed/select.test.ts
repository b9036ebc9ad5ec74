import { execFileSync } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { ROOT } from '@mqlab/core/test/architecture/source-files.ts';
import { describe, expect, onTestFinished, test } from 'vitest';
import { kindOf } from '../levels.ts';
import { changesSince } from './git.ts';
import { TestSelector } from './select.ts';

describe('in this repository', () => {
  const exclude = ({ name }: { name: string }) => name === 'node_modules' || name === 'out';
  const paths = globSync(['{core,labs,bench,reports}/**', '.vitest.config.ts'], {
    cwd: ROOT,
    withFileTypes: true,
    exclude,
  })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(ROOT, join(parentPath, name)).replaceAll('\\', '/'));
  const selector = new TestSelector(paths, (path) => readFileSync(join(ROOT, path), 'utf8'));
  const selectedBy = (path: string) => [...selector.select([path]).keys()];
  const tests = paths.filter(kindOf);

  test.each([
    ['a command that it starts', 'core/log/segment.ts', 'foreign/kcat.interop'],
    ['a command that a helper starts', 'labs/check/service/run/learn.ts', 'corpus/corpus.alone'],
    ['a lab that is found by its name', 'labs/catalog/poison/run.ts', 'kit/labs.slow'],
    ['a source in another language', 'core/test/foreign/python/kafka_python_suite.py', 'proxied-kafka-python'],
    ['data with a computed path', 'labs/study/course/stages/5/java/Log.java', 'test/languages.interop'],
    ['a manual whose examples it runs', 'labs/docs/check-recipes.md', 'test/recipes.interop'],
    ['the package that it builds', 'README.md', 'package/package.interop'],
    ['an unknown file beside a module that it uses', 'core/log/table.bin', 'foreign/kcat.interop'],
  ])('a test is selected by a change to %s', (_, changed, name) => {
    expect(selectedBy(changed)).toContainEqual(expect.stringContaining(name));
  });

  test('a change to the check selects no client suite of the broker', () => {
    expect(selectedBy('labs/check/service/run/learn.ts').filter((path) => /foreign\/.*interop/.test(path))).toEqual([]);
  });

  test.each(['package-lock.json', 'core/package.json', '.vitest.config.ts', 'labs/test/setup.ts'])(
    'a change to %s selects every test',
    (changed) => expect(selectedBy(changed)).toEqual(tests),
  );

  test.each(['labs/catalog/poison/run.ts', 'labs/study/course/grade/ledger.ts', 'bench/capacity/estimate/plan.ts'])(
    'a change to %s selects the quick level, but no client suite, sample service or exercise',
    (changed) => {
      const isQuick = (path: string) => kindOf(path)!.level === 'quick';
      const selected = selectedBy(changed);
      expect(selected.filter(isQuick)).toEqual(tests.filter(isQuick));
      expect(selected.filter((path) => /(foreign|corpus|exercises)\/.*interop/.test(path))).toEqual([]);
    },
  );
});

test('the changes of a branch include commits, edits, untracked files and both names of a renamed file', () => {
  const cwd = mkdtempSync(join(tmpdir(), 'mqlab-changed-'));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
  const settings = ['user.name=test', 'user.email=test@example.org', 'commit.gpgsign=false'].flatMap((each) => [
    '-c',
    each,
  ]);
  const git = (...args: string[]) => execFileSync('git', [...settings, ...args], { cwd, stdio: 'pipe' });
  const commit = (...names: string[]) => {
    for (const name of names) writeFileSync(join(cwd, name), name);
    git('add', '.');
    git('commit', '-m', 'step');
  };
  git('init', '-b', 'main');
  commit('same', 'edited', 'old');
  commit('only on main');
  git('checkout', '-b', 'work', 'HEAD~1');
  renameSync(join(cwd, 'old'), join(cwd, 'new'));
  commit();
  for (const name of ['edited', '未跟踪 file']) writeFileSync(join(cwd, name), 'changed');
  expect(changesSince(cwd, 'main').changed).toEqual(['edited', 'new', 'old', '未跟踪 file']);
  expect(changesSince(cwd, 'main').paths).toContain('old');
  expect(changesSince(cwd, 'HEAD').changed).toEqual(['edited', '未跟踪 file']);
  expect(() => changesSince(cwd, 'mian')).toThrow('Cannot compare with "mian". Expected a commit or branch.');
});
