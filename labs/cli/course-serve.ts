/** The flags of `mqlab course serve`. `course-serve-run.ts` runs it. */
import { command, flag } from '@mqlab/core/cli/kit/flags.ts';
import type { Command } from 'commander';
import type { ServeFlags } from './course-serve-run.ts';
import { directoryAndCommand, langFlag, timeoutFlag } from './learner-flags.ts';

export function serveCommand(): Command {
  return command({
    name: 'serve',
    about: 'Accept Kafka clients, and let your program store their records',
    flags: [
      flag('--port <n>', 'Listen on this port of 127.0.0.1, or 0 for a free port (default: 9092)'),
      flag('--data-dir <path>', 'A new or empty directory, or that of an earlier run (default: DIR/data/stage-N)'),
      flag('--retention <records>', 'From stage 5: the records to keep per partition (default: 1000000)'),
      flag('--partitions <n>', 'From stage 7: the default number of partitions of a new topic (default: 1)'),
      timeoutFlag(),
      langFlag(),
    ],
  })
    .usage('[options] [dir] [-- COMMAND…]')
    .argument('[dir]', 'The directory of your queue', '.')
    .argument('[command...]', 'Your program, in any language. It runs in the directory')
    .action(async (dir: string, words: string[], flags: ServeFlags) =>
      (await import('./course-serve-run.ts')).serve(...directoryAndCommand(dir, words), flags),
    );
}
