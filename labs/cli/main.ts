import { commandsOf, usageErrorsOf } from '@mqlab/core/cli/kit/command-set.ts';
import { endQuietly, say } from '@mqlab/core/cli/kit/output.ts';
import { runProgram } from '@mqlab/core/cli/kit/program.ts';
import { allCommands } from './all-commands.ts';
import { intro } from './intro.ts';

/** The entry point of the `mqlab` program, started by `core/cli/mqlab.js`. */
const name = process.argv[2];
if (name === undefined) {
  endQuietly();
  say(intro());
} else {
  const commands = name === '--version' ? [] : await commandsOf(allCommands, name);
  await runProgram(commands, usageErrorsOf(allCommands));
}
