import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type Command, CommanderError, Option } from 'commander';

/** Returns the package version, in a checkout or an installed package. */
function packageVersion(): string {
  for (let folder = import.meta.dirname; ; folder = dirname(folder)) {
    const manifest = join(folder, 'package.json');
    if (existsSync(manifest)) {
      const { name, version } = JSON.parse(readFileSync(manifest, 'utf8')) as { name: string; version: string };
      if (name === 'mqlab') return version;
    }
    if (folder === dirname(folder)) return 'unknown';
  }
}

/** Adds `--version`, which takes precedence over all other flags, as in Kafka's scripts. */
export function withVersion(command: Command): Command {
  command.addOption(new Option('--version', 'Print the version').hideHelp());
  return command.on('option:version', () => {
    const text = `mqlab ${packageVersion()}`;
    process.stdout.write(`${text}\n`);
    throw new CommanderError(0, 'commander.version', text);
  });
}
