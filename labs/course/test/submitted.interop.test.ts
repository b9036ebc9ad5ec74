import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { goBinaries } from '@mqlab/bench/toolchains/go.ts';
import { describe, expect, test } from 'vitest';
import { skipped } from '../../../core/test/foreign/harness.ts';
import { feedbackOf } from '../feedback/feedback.ts';
import { Grader } from '../grade/grader.ts';

const directory = join(import.meta.dirname, 'submitted');
const go = await goBinaries(join(directory, 'go'));

/** Without arguments, the command lists its programs, with names such as `3-wrong-no-fsync`. */
function gradeEach(...command: string[]): void {
  const names = execFileSync(command[0]!, command.slice(1), { cwd: directory, encoding: 'utf8' }).trim().split('\n');
  test.each(names)('%s gets the grade in its name, without random plans', async (name) => {
    const [stage, label] = name.split('-');
    const grader = new Grader({ directory, command: [...command, name], env: process.env, timeoutMs: 60_000 });
    const { failure } = await grader
      .grade(Number(stage), { seed: 1, runs: 0, sweeps: true })
      .finally(() => grader.close());
    if (label === 'correct') expect(failure && feedbackOf(failure, 'en').join('\n\n')).toBeNull();
    else expect(failure?.timeline.length).toBeGreaterThan(1);
  });
}

describe('programs in Go', () => {
  if ('missing' in go) test.skipIf(skipped('the submitted programs in Go', go.missing))('are graded');
  else gradeEach(join(go.directory, 'attempts'));
});
