/** The flags of `mqlab check`. `check-run.ts` runs it. */
import { TOPIC_PREFIX_HELP } from '@mqlab/bench/cleanup/topic-prefix.ts';
import { command, flag } from '@mqlab/core/cli/kit/flags.ts';
import type { Command } from 'commander';
import { FAULT_KINDS } from '../check/service/search/fault.ts';
import type { CheckFlags } from './check-options.ts';

export function checkCommand(): Command {
  const ofService = [
    flag('--topic <name>', 'The topic that the service consumes, or with --send the topic that it writes to'),
    flag(
      '--dependency <name=address>',
      'A database or downstream service, as HOST:PORT or a URL. The service gets the address of a proxy in the variable NAME. Repeatable',
    ).many(),
    flag(
      '--effects <command>',
      'A shell command that prints one line per effect. Each line contains the id of its message',
    ),
    flag('--effects-topic <name>', 'Each record in this topic is an effect (read_committed)'),
    flag('--effects-http', 'Each request to the URL {http} is an effect'),
    flag('--effects-stdout <regex>', 'Each matching line of the output is an effect'),
    flag('--reset <command>', 'A shell command that clears the effects and the state of the service'),
    flag('--expect <guarantee>', 'exactly-once (default), at-least-once or at-most-once'),
    flag('--ordered', 'Also check the order of the messages of each key'),
    flag('--message <template>', 'The message, with {id} in place of its id (default: {"id":"{id}"})').not(
      '--input',
      '--send',
    ),
    flag('--header <name=value>', 'A header of each message. {id} and {uuid} are replaced, as in --message. Repeatable')
      .many()
      .not('--send'),
    flag('--input <file>', 'Take the messages from a CSV, JSON or NDJSON file').not('--send'),
    flag('--id <field>', 'The field of --input that identifies a message'),
    flag(
      '--send <command>',
      'For producers: a shell command that hands {id} to the service. Exit code 0 is the acknowledgement',
    ),
    flag(
      '--env <name=value>',
      'A variable for the service. {bootstrap}, {port} and {http} are replaced. Repeatable',
    ).many(),
    flag('--port <n>', 'Also serve Kafka on this port of localhost, for a hard-coded address'),
    flag('--partitions <n>', 'The number of partitions of --topic (default: 2)'),
    flag(
      '--existing-group',
      'Start at the first message even with auto.offset.reset=latest, like a group that has committed before',
    ).not('--send'),
    flag(
      '--faults <kinds>',
      `Try only these kinds, or all but those that start with "-": ${Object.keys(FAULT_KINDS).join(', ')}`,
    ).not('--replay'),
    flag('--time-limit <duration>', 'End the search after this time, such as 90s or 5m (default: 15m)'),
    flag('--stuck-timeout <duration>', 'How long the service may make no progress after a fault (default: 20s)'),
    flag('--replay <token>', 'Run only the fault of a violation again'),
    flag('--config <file>', 'A JSON file with these options. Flags override it'),
    flag('--bootstrap-server <servers>', 'Use this test cluster through a proxy, in place of the embedded broker'),
    flag('--command-config <file>', 'The TLS and SASL settings for that cluster').with('--bootstrap-server'),
    flag('--topic-prefix <prefix>', TOPIC_PREFIX_HELP).with('--bootstrap-server'),
    flag('--junit <file>', 'Also write the result as JUnit XML'),
  ];
  return command({
    name: 'check',
    about: 'Run your own service under faults, and find the message that it loses or duplicates',
    examples: [
      'mqlab check --example',
      "mqlab check --topic orders --dependency REDIS_ADDR=127.0.0.1:6379 --reset 'redis-cli del paid' --effects 'redis-cli smembers paid' -- python billing.py",
    ],
    flags: [
      flag('--example', 'Check a bundled service that has a bug, and then its fix').not(
        ...ofService.map(({ long }) => long!),
      ),
      ...ofService,
      flag('--out <dir>', 'The report directory (default: mqlab-reports)'),
      flag('--json', 'Print the result as one line of JSON'),
    ],
  })
    .usage('[options] -- COMMAND…')
    .argument('[command...]', 'The service. It gets KAFKA_BOOTSTRAP_SERVERS and SPRING_KAFKA_BOOTSTRAP_SERVERS')
    .action(async (words: string[], flags: CheckFlags) => (await import('./check-run.ts')).runCheck(words, flags));
}
