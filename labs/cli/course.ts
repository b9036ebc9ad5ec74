/** The subcommands and flags of `mqlab course`. */
import { command, flag } from '@mqlab/core/cli/kit/flags.ts';
import { Command } from 'commander';
import type { CheckFlags } from './course-check.ts';
import type { CourseFlags } from './course-run.ts';
import { serveCommand } from './course-serve.ts';
import { directoryAndCommand, langFlag, timeoutFlag } from './learner-flags.ts';

const DIRECTORY = ['[dir]', 'The directory of your queue', '.'] as const;
const load = () => import('./course-run.ts');

export function courseCommand(): Command {
  const start = command({
    name: 'start',
    about: 'Write the starter and the texts of the stages to a directory. No file is overwritten',
    examples: ['mqlab course start my-queue --language java'],
    flags: [
      flag(
        '--language <language>',
        'The programming language: java, python, node, or other for Go and the rest. Required',
      ),
      langFlag('en'),
    ],
  })
    .argument('[dir]', 'The directory', 'my-queue')
    .action(async (dir: string, flags: CourseFlags) => (await load()).start(dir, flags));
  const check = command({
    name: 'check',
    about: 'Grade the stages up to the current one, and open the next',
    flags: [
      flag('--stage <n>', 'Grade only this stage, and leave your progress as it is'),
      flag('--seed <n>', 'The seed of the random plans, and of the choice of derived ones (default: 1)'),
      flag(
        '--runs <n>',
        'Random plans per stage. Over 5 also adds derived plans, and 0 leaves only a few (default: 1 for the last stage, 0 before it)',
      ),
      flag('--replay <token>', 'Run only the plan of an earlier failure'),
      flag('--trace', 'With --replay: print every line that your program reads and writes, to stderr'),
      timeoutFlag(),
      langFlag(),
      flag('--json', 'Print the grade as one line of JSON'),
    ],
  })
    .usage('[options] [dir] [-- COMMAND…]')
    .argument(...DIRECTORY)
    .argument('[command...]', 'Your program, in any language. It runs in the directory')
    .action(async (dir: string, words: string[], flags: CheckFlags) =>
      (await import('./course-check.ts')).check(...directoryAndCommand(dir, words), flags),
    );
  const hint = command({
    name: 'hint',
    about: 'Show one more hint, starting with the one for the last failure',
    flags: [flag('--stage <n>', 'Show all hints of this stage'), langFlag()],
  })
    .argument(...DIRECTORY)
    .action(async (dir: string, flags: CourseFlags) => (await load()).hint(dir, flags));
  const solution = command({
    name: 'solution',
    about: 'Write a solution to a new directory under solutions/, and explain it',
    flags: [
      flag('--stage <n>', 'The stage (default: the current one)'),
      flag('--language <language>', 'java, python or node (default: yours, or else node)'),
      langFlag(),
    ],
  })
    .argument(...DIRECTORY)
    .action(async (dir: string, flags: CourseFlags) => (await load()).solution(dir, flags));
  const course = new Command('course').description('Build your own message queue, in nine graded stages');
  for (const each of [start, check, hint, solution, serveCommand()]) course.addCommand(each);
  return course;
}
