import { type ClientFlags, clientSettings, serverFlags } from '@mqlab/core/cli/kit/client-options.ts';
import { command, flag } from '@mqlab/core/cli/kit/flags.ts';
import { onNpxEnd } from '@mqlab/core/cli/kit/npx-end.ts';
import { note, say } from '@mqlab/core/cli/kit/output.ts';
import { UsageError, wholeNumber } from '@mqlab/core/support/usage-error.ts';
import { REPORTS_OUT } from '@mqlab/reports/output-directory.ts';
import type { Command } from 'commander';

/** `mqlab console` prints one line to stdout, `ready URL`. It logs changes to the cluster to stderr. */
interface Flags extends ClientFlags {
  readonly port: string;
  readonly host: string;
  readonly token?: string;
  readonly interval: string;
  readonly allowChanges?: boolean;
}

const SERVER_DEFAULT = 'localhost:9092';
const TOKEN_CHARACTERS_MIN = 16;
const TOKEN_VARIABLE = 'MQLAB_CONSOLE_TOKEN';

export function consoleCommand(): Command {
  return command({
    name: 'console',
    about: 'Serve a web console for a Kafka cluster: lag, groups, topics, messages and warnings',
    flags: [
      ...serverFlags(),
      flag('--port <n>', 'The HTTP port, or 0 for any free port').default('8090'),
      flag('--host <address>', 'The address to listen on. A non-loopback address requires a token').default(
        '127.0.0.1',
      ),
      flag(
        '--token <text>',
        `The access token that clients must present. Other users can read a command line, so prefer ${TOKEN_VARIABLE} (default: a random token if the console has credentials, or if --host is not loopback)`,
      ),
      flag('--interval <seconds>', 'The minimum time between polls of the cluster').default('1'),
      flag(
        '--allow-changes',
        'Allow changes after a preview: reset offsets, manage topics, delete groups, produce records',
      ),
    ],
  }).action(run);
}

async function run(flags: Flags): Promise<void> {
  const port = wholeNumber('--port', flags.port, 0, 65_535);
  const intervalMs = wholeNumber('--interval', flags.interval, 1, 3600) * 1000;
  const token = flags.token ?? process.env[TOKEN_VARIABLE] ?? null;
  if (token !== null && !new RegExp(`^[\\w.-]{${TOKEN_CHARACTERS_MIN},}$`).test(token))
    throw new UsageError(
      `${flags.token === undefined ? TOKEN_VARIABLE : '--token'}: expected at least ${TOKEN_CHARACTERS_MIN} letters, digits, dots, dashes or underscores`,
    );
  const settingsOf = (kind: 'admin' | 'consumer' | 'producer') => clientSettings(kind, flags, {}, SERVER_DEFAULT);
  const { 'group.id': _, ...consumer } = settingsOf('consumer');
  const { startConsole } = await import('../console/console.ts');
  const console = await startConsole({
    clients: { admin: settingsOf('admin'), consumer, producer: settingsOf('producer') },
    host: flags.host,
    port,
    token,
    intervalMs,
    allowsChanges: flags.allowChanges ?? false,
    reports: REPORTS_OUT,
    log: (line) => note(`${new Date().toISOString()} ${line}`),
  });
  say(`ready ${console.url}`);
  const stop = (): void => void console.close().then(() => process.exit(0));
  process.once('SIGINT', stop);
  process.once('SIGTERM', stop);
  onNpxEnd(() => process.exit(0));
}
