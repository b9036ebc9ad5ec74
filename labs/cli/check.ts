/** The flags of `mqlab check`: those of the table of options, and its own. `check-run.ts` runs it. */
import { command, type Flag, flag } from '@mqlab/core/cli/kit/flags.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import type { Command } from 'commander';
import { alternativesOf, type Option } from '../check/service/setup/option.ts';
import { descriptionOf, flagOf, GROUPS, OPTIONS, type OptionKey } from '../check/service/setup/option-table.ts';
import type { CheckFlags } from './check-options.ts';

export function checkCommand(): Command {
  const ofOptions = Object.entries(GROUPS).flatMap(([heading, options]) =>
    Object.entries(options).flatMap(
      ([key, option]) => flagFor(key as OptionKey, option)?.helpGroup(`${heading}:`) ?? [],
    ),
  );
  const ofFile = [
    flag(
      '--config <file>',
      'A YAML or JSON file with these options (default: mqlab.yaml, if it exists). Flags override it',
    ),
    flag(
      '--init',
      'Write mqlab.yaml from the flags and from what mqlab finds. It may start the service, but injects no fault',
    ).not('--replay', '--config'),
    flag(
      '--capture <command>',
      "Take the message from its producer. This shell command gets the service's addresses, and runs twice",
    )
      .with('--init')
      .not(
        '--message',
        '--task',
        '--header',
        '--key',
        '--properties',
        '--input',
        '--encode',
        '--send',
        '--sample-from',
      ),
    flag(
      '--compose <file>',
      "Take the service's environment from this Compose file (default: the nearest in the repository). Repeatable",
    )
      .many()
      .with('--init'),
    flag('--compose-service <name>', 'The service of the Compose file that the command starts').with('--init'),
    flag('--ignore-compose', 'Do not read a Compose file').with('--init').not('--compose', '--compose-service'),
    flag(
      '--sample-from <servers>',
      'Take the format of the messages from the newest records of --topic on this cluster',
    ).with('--init'),
  ];
  const rejectedBy = (mode: string): string[] => [
    ...OPTIONS.flatMap(([key, { value, alsoWith }]) =>
      value === undefined || alsoWith?.some((each) => each === mode) ? [] : flagOf(key),
    ),
    ...ofFile.map(({ long }) => long!),
  ];
  return command({
    name: 'check',
    about: 'Run your own service under faults, and find the message that it loses or duplicates',
    examples: [
      'mqlab check --example',
      'mqlab check --dependency DATABASE_URL=postgres://app@localhost/shop -- python ledger.py',
      'mqlab check --init --capture "python send_order.py" -- python ledger.py',
      'mqlab check --broker rabbitmq --dependency DATABASE_URL=postgres://app@localhost/shop -- python ledger.py',
    ],
    flags: [
      flag('--example', 'Check a bundled service that has a bug, and then its fix').not(...rejectedBy('--example')),
      ...ofFile,
      flag(
        '--judge <file>',
        'Judge a saved check-history.json again, without running the service. Accepts --expect and --ignore',
      ).not('--example', ...rejectedBy('--judge')),
      flag('--print-schema', 'Print the JSON Schema of mqlab.yaml, for an editor').not(
        '--example',
        '--judge',
        ...rejectedBy('--print-schema'),
      ),
      ...ofOptions,
    ],
  })
    .usage('[options] -- COMMAND…')
    .argument(
      '[command...]',
      'The service. It gets KAFKA_BOOTSTRAP_SERVERS and SPRING_KAFKA_BOOTSTRAP_SERVERS, or AMQP_URL, RABBITMQ_URL and SPRING_RABBITMQ_ADDRESSES',
    )
    .action(async (words: string[], flags: CheckFlags) => {
      if (flags.init) return (await import('./check-init.ts')).runInit(words, flags);
      if (!flags.printSchema) return (await import('./check-run.ts')).runCheck(words, flags);
      if (words.length > 0) throw new UsageError('--print-schema cannot be used with a command');
      process.stdout.write((await import('./check-schema.ts')).schemaText());
    });
}

function flagFor(key: OptionKey, option: Option): Flag | undefined {
  const { type, value, only, listed, isSingle, not = [], needs } = option;
  if (value === undefined) return undefined;
  const isList = !isSingle && alternativesOf(type).some(({ kind }) => kind === 'list' || kind === 'map');
  const sentence = descriptionOf(option)
    .replace(/`(.*?)`/g, (_, word) => (OPTIONS.some(([each]) => each === word) ? flagOf(word) : word))
    .replace(/\. Default: (.*)\.$/, ' (default: $1)')
    .replace(/\.$/, '');
  const text = [sentence, only && `Only on ${only}`, listed && `Values: ${listed.join(', ')}`, isList && 'Repeatable'];
  const made = flag(`${flagOf(key)} ${value}`.trim(), text.filter(Boolean).join('. ')).not(...not);
  if (needs !== undefined) made.with(needs);
  return isList ? made.many() : made;
}
