import type { CommandMaker, CommandSet } from '@mqlab/core/cli/kit/command-set.ts';
import type { ReportWriter } from './report-writer.ts';

/** The `perf` and `bench` commands. `more` adds subcommands of `bench` that depend on higher layers. */
export function benchCommands(openReport: ReportWriter, more: readonly CommandMaker[] = []): CommandSet {
  return {
    commands: {
      'Measure:': {
        perf: async () => (await import('./perf.ts')).perfCommand(),
        bench: async () => {
          const { benchCommand } = await import('./bench.ts');
          return benchCommand(openReport, await Promise.all(more.map((make) => make())));
        },
      },
    },
    usageErrors: ['WorkloadError'],
  };
}
