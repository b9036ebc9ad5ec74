import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { goBinaries } from '@mqlab/bench/common/toolchains/go.ts';
import { skipped } from '@mqlab/core/test/foreign/harness.ts';
import { afterAll, describe, expect, test } from 'vitest';
import { feedbackOf } from '../feedback/feedback.ts';
import { Grader } from '../grade/grader.ts';
import { buildProgram } from '../toolchains.ts';

const directory = join(import.meta.dirname, 'submitted');
const scratch = mkdtempSync(join(tmpdir(), 'mqlab-submitted-'));
afterAll(() => rmSync(scratch, { recursive: true, force: true }));
const go = await goBinaries(join(directory, 'go'));
const python = await buildProgram('python', join(directory, 'python'), scratch, 'en').catch(({ message }) => ({
  missing: message,
}));

/** Without arguments, the command lists its programs, with names such as `3-wrong-no-fsync`. */
function gradeEach(command: readonly string[], env: NodeJS.ProcessEnv): void {
  const names = execFileSync(command[0]!, command.slice(1), { cwd: directory, env, encoding: 'utf8' });
  gradeNamed(names.trim().split('\n'), (name) => [...command, name], env);
}

function gradeNamed(names: readonly string[], commandOf: (name: string) => string[], env: NodeJS.ProcessEnv): void {
  test.each(names)('%s gets the grade in its name, without random plans', async (name) => {
    const [stage, label] = name.split('-');
    const grader = new Grader({ directory, command: commandOf(name), env, timeoutMs: 60_000 }, true);
    const { failure } = await grader
      .grade(Number(stage), { seed: 1, runs: 0, breadth: label === 'correct' ? 0.25 : 1 })
      .finally(() => grader.close());
    if (label === 'correct') expect(failure && feedbackOf(failure, 'en').join('\n\n')).toBeNull();
    // A program that cannot even start must not count.
    else expect(failure?.timeline.some((step) => 'reply' in step)).toBe(true);
  });
}

describe('programs in Node', () => {
  const names = readdirSync(join(directory, 'node')).filter((name) => /^\d/.test(name));
  gradeNamed(names, (name) => [process.execPath, `node/${name}`], {});
});

describe('programs in Go', () => {
  if ('missing' in go) test.skipIf(skipped('the submitted programs in Go', go.missing))('are graded');
  else gradeEach([join(go.directory, 'attempts')], process.env);
});

describe('programs in Python', () => {
  const PYTHONPATH = join(import.meta.dirname, '../stages/0/python');
  if ('missing' in python) test.skipIf(skipped('the submitted programs in Python', python.missing))('are graded');
  else gradeEach(python.command.with(-1, 'python/attempts.py'), { ...python.env, PYTHONPATH });
});
