/** The learner's program, as `mqlab course check` and `mqlab course serve` start it. */

import { resolve } from 'node:path';
import { called } from '@mqlab/core/cli/kit/called.ts';
import { scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { shellWord } from '@mqlab/core/support/shell-word.ts';
import { UsageError, wholeNumber } from '@mqlab/core/support/usage-error.ts';
import { COURSE_WORDS } from '../study/course/feedback/words.ts';
import type { Launch } from '../study/course/host/program.ts';
import { buildProgram } from '../study/course/toolchains.ts';
import type { Course } from '../study/course/workspace.ts';

/** Builds the program, unless its command is `given`. Call it within `withCleanup`, which deletes the build. */
export async function launchOf(course: Course, given: readonly string[], timeout = '10'): Promise<Launch> {
  const { language, lang } = course;
  const [directory, timeoutMs] = [resolve(course.directory), wholeNumber('--timeout', timeout, 1, 86_400) * 1000];
  if (given[0] === '') throw new UsageError('The command after -- is empty. Expected a program, such as ./broker');
  if (given.length > 0) return { directory, timeoutMs, command: given, env: process.env };
  if (language === 'other') throw new UsageError(COURSE_WORDS[lang].needsCommand('-- ./broker'));
  const scratch = scratchDirectory('course');
  return { directory, timeoutMs, ...(await buildProgram(language, directory, scratch, lang)) };
}

/** A command to copy. `given` is the learner's own command, for the subcommands that run the program. */
export function courseCommandLine(
  name: string,
  directory: string,
  flags: readonly string[] = [],
  given: readonly string[] = [],
): string {
  const words = [directory, ...flags, ...(given.length > 0 ? ['--', ...given] : [])];
  return called(`course ${name} ${words.map(shellWord).join(' ')}`);
}
