import { benchCommands } from '@mqlab/bench/cli/bench-commands.ts';
import { coreCommands } from '@mqlab/core/cli/core-commands.ts';
import type { CommandSet } from '@mqlab/core/cli/kit/command-set.ts';
import { labCommands } from './lab-commands.ts';
import { openReport } from './write-reports.ts';

/** The commands of all workspaces, which together form the `mqlab` program. */
export const allCommands: readonly CommandSet[] = [
  labCommands,
  coreCommands,
  benchCommands(openReport, [async () => (await import('./bench-sim.ts')).benchSimCommand()]),
];
