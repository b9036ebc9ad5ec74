/** The flags of `mqlab check`. `check-run.ts` runs it. */
import { TOPIC_PREFIX_HELP } from '@mqlab/bench/cleanup/topic-prefix.ts';
import { command, flag } from '@mqlab/core/cli/kit/flags.ts';
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';
import type { Command } from 'commander';
import { FAULTS } from '../check/service/faults/list.ts';
import type { CheckFlags } from './check-options.ts';

export function checkCommand(): Command {
  const ofService = [
    flag(
      '--broker <name|url>',
      'kafka (default), rabbitmq to start an installed RabbitMQ, or the amqp:// URL of a running server',
    ),
    flag(
      '--topic <name>',
      'On Kafka: the topic that the service consumes (default: its subscription), or with --send the one that it writes to',
    ),
    flag(
      '--dependency <name=address>',
      'A database or downstream service, as HOST:PORT, a URL or a connection string. The service gets the address of a proxy in the variable NAME. Repeatable',
    ).many(),
    flag(
      '--dependency-port <name=port>',
      'Also serve the proxy of a dependency on this port of localhost, for a hard-coded address. Repeatable',
    ).many(),
    flag(
      '--create-topic <name[:partitions]>',
      'On Kafka: a topic that the service expects to exist. Repeatable',
    ).many(),
    flag('--sqlite <file>', 'An SQLite database that the service writes to. Repeatable').many(),
    flag(
      '--env <name=value>',
      'A variable for the service. {bootstrap}, {amqp}, {port}, {dir}, {http} and {registry} are replaced. Repeatable',
    ).many(),
    flag(
      '--template <file>',
      'A config file with the placeholders of --env. The service finds a filled-in copy in {dir}. Repeatable',
    ).many(),
    flag('--message <template>', 'The message, with {id} or {uuid} in place of its id (default: {"id":"{id}"})').not(
      '--send',
    ),
    flag('--header <name=value>', 'A header of each message, with the placeholders of --message. Repeatable')
      .many()
      .not('--send'),
    flag('--key <template>', 'The key of each message (default: {id})').not('--send'),
    flag('--key-format <format>', 'string (default), long, int, uuid, or a schema as FILE[:TYPE]').not('--send'),
    flag('--id-format <format>', 'order-{n} (default), uuid, number, or another template with {n}'),
    flag('--schema <file[:type]>', 'Encode --message with this Avro or Protobuf schema').not('--send', '--encode'),
    flag('--registry', "Start a Schema Registry at {registry}, and use Confluent's wire format"),
    flag('--encode <command>', 'A shell command that reads a message as JSON and writes its bytes').not('--send'),
    flag('--input <file>', 'Take the messages from a CSV, JSON or NDJSON file').not('--send'),
    flag('--id <field>', 'The field of --input that identifies a message'),
    flag(
      '--send <command>',
      'For producers: a shell command that hands {id} to the service. Exit code 0 is the acknowledgement',
    ),
    flag('--seed <command>', 'A shell command that adds test data, after the migrations of the service'),
    flag(
      '--expect <[name=]guarantee>',
      'exactly-once, at-least-once or at-most-once, for all effects or for one. Repeatable',
    ).many(),
    flag('--ignore <name>', 'An effect that is not judged, such as an audit table. Repeatable').many(),
    flag('--ordered', 'Also check the order of the messages of each key'),
    flag('--keys <n>', 'With --ordered: the number of keys per partition (default: 1)'),
    flag('--min-concurrency <n>', 'The number of requests to {http} that must be in flight at once during a backlog'),
    flag(
      '--dead-letter-topic <name>',
      'On Kafka: a dead-letter topic that mqlab does not recognize. Repeatable',
    ).many(),
    flag(
      '--reader <name=address>',
      'The address at which mqlab reads a dependency, such as one with a read-only user. Repeatable',
    ).many(),
    flag(
      '--effects <command>',
      'For other stores: a shell command that prints one line per effect, with the id of its message',
    ),
    flag('--effects-topic <name>', 'On Kafka: each record in this topic is an effect (read_committed)'),
    flag('--effects-http', 'Each request to the URL {http} is an effect'),
    flag('--effects-stdout <regex>', 'Each matching line of the output is an effect'),
    flag('--reset <command>', 'A shell command that clears the effects and the state of the service'),
    flag('--port <n>', 'Also serve the broker on this port of localhost, for a hard-coded address'),
    flag('--partitions <n>', 'On Kafka: the number of partitions of --topic (default: 2)'),
    flag(
      '--existing-group',
      'On Kafka: start at the first message even with auto.offset.reset=latest, like a group that has committed before',
    ).not('--send'),
    flag(
      '--faults <kinds>',
      `Try only these kinds, or all but those that start with "-": ${Object.keys(FAULTS).join(', ')}`,
    ).not('--replay'),
    flag('--profile <name>', 'quick: the faults that find the most bugs, in about a minute. default: all faults').not(
      '--replay',
    ),
    flag(
      '--shard <i/n>',
      'Run part I of a default check that is divided among N jobs, each with its own databases',
    ).not('--replay'),
    flag('--jobs <n>', 'Try N faults at once. Put {job} in the address of each database (default: 1)'),
    flag('--all', 'Continue after a violation, and report each distinct cause'),
    flag('--strict', 'Fail on warnings, such as a poison message'),
    flag('--outage <duration>', 'How long a dependency or the broker is down (default: 10s)'),
    flag('--soak <duration>', 'After a pass, continue with new random faults and longer outages, such as for 1h').not(
      '--replay',
    ),
    flag('--time-limit <duration>', 'End the search after this time, such as 90s or 5m (default: 30m)'),
    flag('--stuck-timeout <duration>', 'How long the service may make no progress after a fault (default: 20s)'),
    flag('--late-timeout <duration>', 'How long to wait for a message in an outbox or a retry topic (default: 90s)'),
    flag('--replay <token>', 'Run only the fault of a violation again'),
    flag(
      '--config <file>',
      'A YAML or JSON file with these options (default: mqlab.yaml, if it exists). Flags override it',
    ),
    flag('--init', 'Write mqlab.yaml from the flags and from what mqlab finds, and check nothing').not(
      '--replay',
      '--config',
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
    flag('--bootstrap-server <servers>', 'Use this test cluster through a proxy, in place of the embedded broker'),
    flag('--command-config <file>', 'The TLS and SASL settings for --bootstrap-server or --sample-from'),
    flag('--topic-prefix <prefix>', TOPIC_PREFIX_HELP).with('--bootstrap-server'),
    flag(
      '--queue <name>',
      'On RabbitMQ: the queue that gets the messages (default: the one that the service consumes)',
    ),
    flag('--exchange <name>', "On RabbitMQ: the exchange of the messages (default: that of the queue's binding)"),
    flag('--routing-key <key>', "On RabbitMQ: the routing key of the messages (default: that of the queue's binding)"),
    flag('--effects-queue <name>', 'On RabbitMQ: each message that the service publishes to this queue is an effect'),
    flag(
      '--dead-letter-queue <name>',
      'On RabbitMQ: a dead-letter queue that the service does not declare, or mqlab does not recognize. Repeatable',
    ).many(),
    flag(
      '--definitions <file>',
      'On RabbitMQ: exported queues, exchanges and bindings that exist before the service starts',
    ),
    flag('--junit <file>', 'Also write the result as JUnit XML'),
  ];
  return command({
    name: 'check',
    about: 'Run your own service under faults, and find the message that it loses or duplicates',
    examples: [
      'mqlab check --example',
      'mqlab check --dependency DATABASE_URL=postgres://app@localhost/shop -- python ledger.py',
      'mqlab check --broker rabbitmq --dependency DATABASE_URL=postgres://app@localhost/shop -- python ledger.py',
    ],
    flags: [
      flag('--example', 'Check a bundled service that has a bug, and then its fix').not(
        ...ofService.map(({ long }) => long!),
      ),
      ...ofService,
      flag(
        '--judge <file>',
        'Judge a saved check-history.json again, without running the service. Accepts --expect and --ignore',
      ).not(
        '--example',
        ...ofService.map(({ long }) => long!).filter((each) => each !== '--expect' && each !== '--ignore'),
      ),
      flag('--print-schema', 'Print the JSON Schema of mqlab.yaml, for an editor').not(
        '--example',
        '--judge',
        '--out',
        '--json',
        '--lang',
        ...ofService.map(({ long }) => long!),
      ),
      flag('--lang <language>', 'The language of the stories: en (default) or zh'),
      flag('--out <dir>', 'The report directory (default: mqlab-reports)'),
      flag('--json', 'Print the result as one line of JSON'),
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
