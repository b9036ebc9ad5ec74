import type { Command } from 'commander';

/** Loads a command's module and creates a new instance. Instances cannot be reused, because they keep parsed values. */
export type CommandMaker = () => Promise<Command>;

/** The commands that one workspace contributes. `labs` combines all sets into the program. */
export interface CommandSet {
  /** By section of `mqlab --help`, then by name. */
  readonly commands: Readonly<Partial<Record<HelpGroup, Readonly<Record<string, CommandMaker>>>>>;
  /** Names of the error classes that mean exit code 2. Names are used because their modules are loaded lazily. */
  readonly usageErrors?: readonly string[];
}

/** The sections of `mqlab --help`, in order. */
const HELP_GROUPS = [
  'Test your own service:',
  'Learn:',
  'Run a broker:',
  'Work with a cluster, this one or any Kafka:',
  'Operate a cluster:',
  'Measure:',
] as const;

type HelpGroup = (typeof HELP_GROUPS)[number];

/**
 * Loads only the command called `name`, which takes less than half the time of loading all. Loads all commands if none
 * has that name. Within a help section, commands appear in the order of `sets`.
 */
export async function commandsOf(sets: readonly CommandSet[], name?: string): Promise<Command[]> {
  const makers = HELP_GROUPS.flatMap((title) =>
    sets.flatMap(({ commands }) =>
      Object.entries(commands[title] ?? {}).map(([own, make]) => ({
        own,
        make: async () => (await make()).helpGroup(title),
      })),
    ),
  );
  const wanted = makers.filter(({ own }) => own === name);
  return Promise.all((wanted.length > 0 ? wanted : makers).map(({ make }) => make()));
}

export function usageErrorsOf(sets: readonly CommandSet[]): string[] {
  return sets.flatMap(({ usageErrors = [] }) => usageErrors);
}
