/**
 * Runs the checks of the CI manual on the tutorial's service, with few faults. The package test runs the manual's
 * install command.
 */
import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { pythonEnvironment } from '@mqlab/bench/common/toolchains/python.ts';
import { expect, test } from 'vitest';
import { startPostgres, whyNoPostgres } from '../../kit/postgres-server.ts';
import { CONFIG, githubScript, gitlabScript } from './ci-recipes.ts';
import { ROOT, read } from './markdown.ts';

const LEDGER = 'labs/check/service/example/ledger';
const REQUIREMENTS = 'labs/check/test/corpus/python/requirements.txt';

test('the ledger needs only libraries that the corpus installs, in the same versions', () => {
  expect(read(REQUIREMENTS).split('\n')).toEqual(
    expect.arrayContaining(read(`${LEDGER}/requirements.txt`).split('\n')),
  );
});

test.for([
  ['push', 'mqlab-quick'],
  ['pull_request', 'mqlab-merge'],
  ['schedule', 'mqlab-soak'],
] as const)('on %s, GitHub Actions runs the commands of the GitLab job %s', ([event, job]) => {
  const script = gitlabScript(job).filter((line) => !line.startsWith('apt-get'));
  expect(script.map((line) => line.replace('CI_NODE_INDEX', 'SHARD'))).toEqual(githubScript(event).slice(0, -1));
});

test.concurrent.for([
  ['push', 'ledger_fixed.py', 0, /^# PASS: .*\n\n\*\*Next step:.*\*\*Gap:\*\* The quick profile/s],
  ['pull_request', 'ledger_fixed.py', 0, /^# PASS: .*\n\n\*\*Next step:.*\*\*Gap:\*\* This is shard 1\/4/s],
  ['schedule', 'ledger.py', 1, /^# FAIL: ledger.py duplicated/],
] as const)(
  'on %s, the check of %s exits with %i, and leaves a job summary and JUnit XML',
  async ([event, program, code, summary], { skip, onTestFinished }) => {
    const built = await pythonEnvironment(join(ROOT, REQUIREMENTS));
    if ('missing' in built) return skip(built.missing);
    if (whyNoPostgres() !== null) return skip(whyNoPostgres()!);
    const database = await startPostgres();
    const cwd = mkdtempSync(join(tmpdir(), 'mqlab-recipe-'));
    onTestFinished(() => database.stop().then(() => rmSync(cwd, { recursive: true, force: true })));
    cpSync(join(ROOT, LEDGER, program), join(cwd, 'ledger.py'));
    symlinkSync(join(built.python, '../..'), join(cwd, '.venv'));
    writeFileSync(join(cwd, 'mqlab.yaml'), `${CONFIG}faults: duplicate,dependency-error\n`);
    const env = {
      PATH: [join(ROOT, 'node_modules/.bin'), process.env.PATH].join(delimiter),
      NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
      XDG_CACHE_HOME: cwd,
      DATABASE_URL: database.url,
      SHARD: '1',
      GITHUB_STEP_SUMMARY: 'summary.md',
    };
    const run = (line: string) =>
      new Promise<[unknown, string]>((resolve) => {
        execFile('bash', ['-ec', line], { cwd, env }, (error, out, errors) =>
          resolve([error?.code ?? 0, out + errors]),
        );
      });
    const [check, summarize] = githubScript(event).slice(-2);
    const [exitCode, output] = await run(check!);
    expect(exitCode, output).toBe(code);
    await run(summarize!);
    expect(readFileSync(join(cwd, 'summary.md'), 'utf8')).toMatch(summary);
    expect(readFileSync(join(cwd, 'mqlab-reports/junit.xml'), 'utf8').includes('<failure')).toBe(code === 1);
  },
);
