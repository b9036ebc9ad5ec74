import { coreCommands } from './core-commands.ts';
import { commandsOf } from './kit/command-set.ts';
import { runProgram } from './kit/program.ts';

/** Runs only the core commands. The full program is `labs/cli/main.ts`. */
await runProgram(await commandsOf([coreCommands], process.argv[2]));
