import type { CommandSet } from '@mqlab/core/cli/kit/command-set.ts';

/** The commands that this workspace provides. */
export const labCommands: CommandSet = {
  commands: {
    'Test your own service:': {
      check: async () => (await import('./check.ts')).checkCommand(),
    },
    'Learn:': {
      exercise: async () => (await import('./exercise.ts')).exerciseCommand(),
      course: async () => (await import('./course.ts')).courseCommand(),
      lab: async () => (await import('./lab-command.ts')).labCommand(),
      report: async () => (await import('./report.ts')).reportCommand(),
    },
    'Work with a cluster, this one or any Kafka:': {
      console: async () => (await import('./console.ts')).consoleCommand(),
    },
    'Measure:': {
      backlog: async () => (await import('./backlog.ts')).backlogCommand(),
      capacity: async () => (await import('@mqlab/bench/cli/capacity.ts')).capacityCommand(),
    },
  },
  usageErrors: [
    'UnknownLabError',
    'LabFileError',
    'InputError',
    'ReplayTokenError',
    'OutputError',
    'CheckSetupError',
    'RunDataError',
  ],
};
