import { existsSync } from 'node:fs';
import { type Command, CommanderError, Option } from 'commander';
import { manifestOf, releaseName } from './release.ts';

/** Searches upwards for core's manifest, because the start image is not stored where this file is. */
function release(): string {
  for (let directory = new URL('./', import.meta.url); ; directory = new URL('../', directory)) {
    if (existsSync(new URL('package.json', directory))) return releaseName(manifestOf(directory));
    if (directory.href === new URL('../', directory).href) return 'unknown';
  }
}

/**
 * Adds `--version`, which takes precedence over all other flags, as in Kafka's scripts.
 *
 * @param isListed Whether the help shows it. Every command accepts it, but only the program's help lists it.
 */
export function withVersion(command: Command, isListed = false): Command {
  command.addOption(new Option('--version', 'Print the version and the commit').hideHelp(!isListed));
  return command.on('option:version', () => {
    const text = `mqlab ${release()}`;
    process.stdout.write(`${text}\n`);
    throw new CommanderError(0, 'commander.version', text);
  });
}
