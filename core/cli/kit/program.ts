import { Command, CommanderError } from 'commander';
import { visible } from '../../support/visible.ts';
import { watchAddons } from './addon-notice.ts';
import { endQuietly } from './output.ts';
import { withVersion } from './version.ts';

/**
 * Runs the command line and maps errors to exit codes: 0 success, 1 failure or unexpected verdict, 2 usage error, 3
 * inconclusive.
 */
const EXIT_FAILED = 1;
const EXIT_USAGE = 2;

/** Matched by name, because the client modules are loaded lazily. */
export const USAGE_ERRORS = ['UsageError', 'ConfigError', 'FileLimitError'];

/** `usageErrors` lists the names of further error classes that mean exit code 2. */
export async function runProgram(commands: readonly Command[], usageErrors: readonly string[] = []): Promise<void> {
  const program = new Command('mqlab')
    .description('A Kafka-compatible broker and a workbench for testing, sizing and studying message queues')
    .showHelpAfterError('(run mqlab --help to list the commands)')
    .configureHelp({ showGlobalOptions: false })
    .hook('preAction', watchAddons)
    .addHelpCommand(
      new Command('help').argument('[command]').description('Show help for a command').helpGroup('Learn:'),
    );
  for (const command of commands) program.addCommand(command);
  withVersion(program, true);
  configure(program);
  endQuietly();
  try {
    await program.parseAsync(process.argv);
  } catch (error) {
    const code = exitCodeFor(error, [...USAGE_ERRORS, ...usageErrors]);
    // Exit even if the failed command left clients or brokers open.
    process.stdout.write('', () => process.exit(code));
  }
}

function configure(command: Command): void {
  command.exitOverride().helpOption('-h, --help', 'Show this help');
  if (command.parent !== null && command.commands.length > 0)
    command.helpCommand('help [command]', 'Show help for a command');
  for (const each of command.commands) configure(each);
}

function exitCodeFor(error: unknown, usageErrors: readonly string[]): number {
  if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : EXIT_USAGE;
  if (error instanceof Error && usageErrors.includes(error.name)) {
    process.stderr.write(`mqlab: ${visible(error.message)}\n`);
    return EXIT_USAGE;
  }
  process.stderr.write(
    `mqlab: ${visible(error instanceof Error ? String(process.env.MQLAB_DEBUG ? error.stack : error.message) : String(error))}\n`,
  );
  return EXIT_FAILED;
}
