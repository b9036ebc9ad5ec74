import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, relative, sep } from 'node:path';
import { promisify } from 'node:util';
import {
  importsOf,
  isTest,
  ROOT,
  type SourceFile,
  sourceFiles,
  targetOf,
} from '@mqlab/core/test/architecture/source-files.ts';
import { expect, onTestFinished, test } from 'vitest';
import { kindOf, LEVELS, type Level } from './levels.ts';

/** Third-party clients, and the modules that find or start other programs. */
const INTEROP_MODULES = [
  /^(kafkajs|@platformatic\/kafka|playwright-core|ioredis|pg)$/,
  /^bench\/common\/toolchains\//,
  /^core\/test\/foreign\/(java|kcat|python|apache-kafka)\.ts$/,
  /^labs\/kit\/test\/(postgres|redis|mariadb|mongo)-server\.ts$/,
  /^reports\/page\/chromium\.ts$/,
];
const INTEROP_CALL =
  /\b(?:spawn|execFile)(?:Sync)?\(\s*'(java|mvn|go|python3?|kcat|curl|openssl|fincore|mount)'|\b(kafkaClasspath)\(|\('(kafkajs)\//;

const files = sourceFiles();
const tests = files.filter(({ path }) => path.endsWith('.test.ts'));
const isInterop = ({ path }: SourceFile): boolean => /\.(interop|platforms)\.test\.ts$/.test(path);

/** What a test uses besides Node.js, directly or through test helpers. */
function outsideNeeds(start: SourceFile): string[] {
  const needs: string[] = [];
  const reached = new Set([start]);
  for (const file of reached) {
    const call = INTEROP_CALL.exec(file.text)?.slice(1).join('');
    if (call !== undefined) needs.push(call);
    const text = file.text.replaceAll(/^import type [^;]*;/gm, '');
    for (const specifier of importsOf({ ...file, text })) {
      const target = targetOf(file, specifier) ?? specifier;
      if (INTEROP_MODULES.some((pattern) => pattern.test(target))) needs.push(target);
      else if (isTest(target)) reached.add(files.find(({ path }) => path === target) ?? start);
    }
  }
  return needs;
}

function vitest(args: readonly string[]): Promise<{ stdout: string }> {
  return promisify(execFile)(process.execPath, [join(ROOT, 'node_modules/vitest/vitest.mjs'), ...args], {
    cwd: ROOT,
    env: { ...process.env, MQLAB_TEST_COSTS: undefined, FORCE_COLOR: undefined, NO_COLOR: '1' },
  });
}

test('every test file is run once, at the level and with the isolation that its name gives', async () => {
  const { stdout } = await vitest(['list', '--filesOnly', '--config', '.vitest.config.ts', '--json']);
  const listed = (JSON.parse(stdout) as { file: string; projectName: string }[]).map(
    ({ file, projectName }) => `${relative(ROOT, file).split(sep).join('/')} ${projectName}`,
  );
  expect(listed.sort()).toEqual(tests.map(({ path }) => `${path} ${kindOf(path)!.name}`));
  // A misspelled or misplaced suffix would be ignored.
  expect(tests.map(({ path }) => basename(path, kindOf(path)!.suffix)).filter((name) => name.includes('.'))).toEqual(
    [],
  );
});

test('.ci/run runs every level', () => {
  const read = (path: string) => readFileSync(join(ROOT, path), 'utf8');
  const { scripts } = JSON.parse(read('package.json'));
  const steps = [...read('.ci/run').matchAll(/^test_step npm (?:run )?(\S+)/gm)];
  expect(steps.flatMap(([, name]) => scripts[name!].split(' ').at(-1).split(','))).toEqual(LEVELS);
});

test('every module with a slow test also has a quick one', () => {
  const modulesOf = (level: Level) =>
    new Set(tests.flatMap(({ path }) => (kindOf(path)!.level === level ? dirname(path).split('/', 2).join('/') : [])));
  expect([...modulesOf('slow').difference(modulesOf('quick'))]).toEqual([]);
});

test('a test that needs a third-party client or an external program is named *.interop.test.ts', () => {
  const unitTests = tests.filter((file) => !isInterop(file) && !file.path.endsWith('test/levels.test.ts'));
  expect(unitTests.flatMap((file) => outsideNeeds(file).map((need) => `${file.path} uses ${need}`))).toEqual([]);
});

test('the scan for external dependencies finds those that a test uses directly or through a helper', () => {
  const needs = (text: string) => outsideNeeds({ path: 'core/test/x.test.ts', text });
  expect(needs("import { Kafka } from 'kafkajs';\nspawn('java');")).toEqual(['java', 'kafkajs']);
  expect(needs("import { dumpFolder } from './foreign/data-folder.ts';")).toContain('core/test/foreign/java.ts');
});

test('the CI reporter fails a run that has skipped or todo tests, and lists each of them', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-no-skips-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const source = `test('passes', () => {});
    test.skipIf(true)('skipIf', () => {});
    test.runIf(false)('runIf', () => {});
    test.todo('todo');
    test('context', ({ skip }) => skip('a reason'));
    describe.skip('suite', () => test('inside', () => {}));
    describe.todo('empty');`;
  writeFileSync(join(directory, 'a.test.js'), source);
  const reporter = join(ROOT, 'core/test/architecture/no-skips.ts');
  const names = ['empty', 'skipIf', 'runIf', 'todo', 'context (a reason)', 'suite > inside'];
  await expect(vitest(['run', '--root', directory, '--globals', '--reporter', reporter])).rejects.toMatchObject({
    code: 1,
    stderr: expect.stringContaining(`did not run:\n${names.map((name) => `  a.test.js > ${name}\n`).join('')}`),
  });
});

test('the summary shows failures with their output and the reasons for skips, and nothing of a passed test', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-summary-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const source = `console.warn('skipped: no kcat');
    test('passes', () => console.log('noise'));
    test('skips', ({ skip }) => skip('no Java'));\n\n\n
    test('fails', () => { console.log('a' + ' clue'); throw new Error('broken'); });`;
  writeFileSync(join(directory, 'a.test.js'), source);
  const reporter = join(import.meta.dirname, 'summary.ts');
  const run = await vitest(['run', '--root', directory, '--globals', '--reporter', reporter]).catch((error) => error);
  expect(run.code).toBe(1);
  for (const text of ['no kcat', 'no Java', 'a clue', 'Error: broken']) expect(run.stdout + run.stderr).toContain(text);
  expect(run.stdout + run.stderr).not.toContain('noise');
});
