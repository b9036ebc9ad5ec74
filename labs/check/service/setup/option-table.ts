/**
 * Every option of a check. The flags and their help, the keys of `mqlab.yaml`, the type checks, the JSON Schema and the
 * reference all come from this table. `settings.ts` checks what a type cannot say, such as combinations.
 */
import { TOPIC_PREFIX_DEFAULT } from '@mqlab/bench/common/cleanup/topic-prefix.ts';
import { languages } from '@mqlab/reports/language/languages.ts';
import { KAFKA, RABBITMQ } from '../broker-terms.ts';
import { BACKLOG_MAX } from '../faults/dose.ts';
import { FAULTS } from '../faults/list.ts';
import { FRAMEWORKS } from '../frameworks/list.ts';
import type * as Api from '../options.ts';
import { GUARANTEES } from '../rig/expectations.ts';
import { DEFAULT_OUTAGE_MS, START_MS_MAX } from '../timing.ts';
import { HAS_EFFECT } from './accept.ts';
import * as t from './option.ts';
import { flag, key, type Option, text, texts } from './option.ts';

/** Where the command line puts the result. */
export interface Output {
  readonly out?: string | undefined;
  readonly junit?: string | undefined;
  readonly json?: boolean | undefined;
  readonly verbose?: boolean | undefined;
}

type Values = Omit<Api.ServiceCheck, 'onProgress'> & Output;

export const PORT_MAX = 65_535;
export const PARTITIONS_MAX = 16;
export const TOPIC_PARTITIONS_MAX = 1000;
const NOT_SENT = { not: ['--send'] };
const NOT_REPLAYED = { not: ['--replay'] };

const service = t.object<Api.ServiceOptions>({
  command: key(t.command, 'The command of this service. Required.'),
  cwd: key(text, 'Its directory, relative to that of the check.'),
  env: key(t.pairs(), 'Variables that are added to the `env` of the check.'),
});
const origin = t.object<Api.SecretsOrigin>({
  compose: key(t.list(text), 'The Compose files. Default: those that Compose selects.'),
  service: key(text, "The service. Without it, only the project's `.env` is read."),
});
const step = t.object<Api.StepOptions>({
  message: key(t.json, 'The message of this step. Required.'),
  task: key(text, 'Default: the `task` of the check.'),
  topic: key(text, 'Default: the `topic` of the check.'),
  key: key(text, 'Default: the `key` of the check.'),
  routingKey: key(text, 'On RabbitMQ. Default: the `routingKey` of the check.'),
  headers: key(t.pairs(), 'Headers that are added to those of the check.'),
  schema: key(text, 'Default: the `schema` of the check.'),
});
const stub = t.object<Api.StubOptions>({
  status: key(t.integer(599, 200), 'The HTTP status. Default: 200.'),
  body: key({ kind: 'any' }, "Text or JSON. `{FIELD}` is a field of the request's body, path or query. Default: `{}`."),
  headers: key(t.pairs(), 'The response headers.'),
  delay: key(t.number, 'Milliseconds until the response, up to 10000.'),
});
const topic = t.object<Api.TopicOptions>({
  name: key(text, 'The name of the topic. Required.'),
  partitions: key(t.integer(TOPIC_PARTITIONS_MAX), 'The number of partitions. Default: 1.'),
  configs: key(t.pairs(), 'Topic configs, such as `cleanup.policy: compact`.'),
});
const accepted = t.object<Api.AcceptEntry>({
  kind: key(t.oneOf(Object.keys(HAS_EFFECT)), 'The kind of violation or warning. Required.'),
  effect: key(text, 'The exact name of one effect. `lost`, `duplicated` and `reordered` need this or `effects`.'),
  effects: key(t.list(text), 'Effects that one bug damages together. The name of a table also covers its columns.'),
  faults: key(t.list(text), 'For `lost` and `stuck`: accepts it only under these kinds of fault.'),
  reason: key(text, 'Why the team accepts it. Required.'),
});

/** By their heading in the help and in the reference. */
export const GROUPS = {
  Service: {
    command: key(
      t.command,
      'The program and its arguments, or one line for the shell. Required unless `services` is set.',
    ),
    services: key(t.map(service), 'Several services by name, in place of `command`. `send` reaches the first one.'),
    cwd: key(text, 'The directory in which all commands run. Default: that of the config file.'),
    framework: flag(t.oneOf(FRAMEWORKS.map(({ id }) => id)), '<name>').about(
      `The framework, if a script hides it: ${FRAMEWORKS.map(({ id }) => `\`${id}\``).join(', ')}.`,
    ),
    env: flag(t.pairs(), '<name=value>').about(
      'Variables for the service. `{bootstrap}`, `{amqp}`, `{port}`, `{dir}`, `{http}`, `{smtp}` and `{registry}` are replaced.',
    ),
    secrets: key(
      t.list(text),
      `The environment variables that other keys refer to as \`\${NAME}\`. Results mask their values.`,
    ),
    secretsFrom: key(origin, 'The Compose service whose environment has the `secrets` that are not exported.'),
    template: flag(texts, '<file>', { path: 'check' }).about(
      'Config files with the placeholders of `env`. Each instance finds a filled-in copy in `{dir}`.',
    ),
    port: flag(t.integer(PORT_MAX), '<n>').about(
      'Also serves the broker on this port of localhost, for a hard-coded address.',
    ),
    isolate: flag(t.either(t.on, t.oneOf(['auto'])), '[auto|false]', { alsoWith: ['--example'] }).about(
      "By default, the service reaches only the check's proxies and stubs. That needs Linux, but not root. `auto` agrees to continue where isolation is not available, and `false` turns it off.",
    ),
    allow: flag(texts, '<host:port>', { isAdded: true }).about(
      'Further addresses or Unix sockets that the service may reach, without faults or guards.',
    ),
  },
  Messages: {
    topic: flag(text, '<name>', { only: KAFKA }).about(
      'The topic that the service consumes, or with `send` writes to. Default: its subscription.',
    ),
    partitions: flag(t.integer(PARTITIONS_MAX), '<n>', { only: KAFKA, default: 2 }).about(
      'The number of partitions of `topic`.',
    ),
    topics: flag(t.list(t.either(text, topic)), '<name[:partitions]>', {
      flag: '--create-topic',
      isAdded: true,
      only: KAFKA,
    }).about('Topics that are created before the service starts. A string is `NAME` or `NAME:PARTITIONS`.'),
    message: flag(t.json, '<template>', NOT_SENT).about(
      'The message, with `{id}` or `{uuid}` in place of its id. Default: `{"id":"{id}"}`.',
    ),
    task: flag(text, '<name>', NOT_SENT).about(
      'The Celery task, Dramatiq actor or NestJS pattern. `message` then has only its arguments.',
    ),
    headers: flag(t.pairs(), '<name=value>', { ...NOT_SENT, flag: '--header' }).about(
      'The headers of each message, with the placeholders of `message`.',
    ),
    key: flag(text, '<template>', { ...NOT_SENT, only: KAFKA }).about(
      'The record key, with the placeholders of `message`. Default: the id.',
    ),
    keyFormat: flag(text, '<format>', { ...NOT_SENT, only: KAFKA }).about(
      '`string` (default), `long`, `int`, `uuid`, or a schema as `FILE[:TYPE]`.',
    ),
    idFormat: flag(text, '<format>').about(
      '`order-{n}` (default), `uuid`, `number`, `ulid`, `hex32` (or 16 to 128 digits), or another template with `{n}`.',
    ),
    input: flag(text, '<file>', NOT_SENT).about(
      'A CSV, JSON or NDJSON file of messages. Its fields fill `message` as `{FIELD}`.',
    ),
    id: flag(text, '<field>').about('The field of `input` that identifies a message.'),
    schema: flag(text, '<file[:type]>', { not: ['--send', '--encode'], path: 'check' }).about(
      'An Avro (`.avsc`) or Protobuf (`.proto`) file as `FILE[:TYPE]`, with which `message` is encoded.',
    ),
    registry: flag(t.on).about("Starts a Schema Registry at `{registry}`, and selects Confluent's wire format."),
    encode: flag(text, '<command>', NOT_SENT).about(
      'A shell command that reads a message as JSON and writes its bytes.',
    ),
    sequence: key(t.list(step), 'The messages of one entity, in place of `message`. They share an id.'),
    setup: flag(t.either(text, step), '<command>').about(
      'Prepares each entity before its messages: a shell command with `{id}`, or a message.',
    ),
    existingGroup: flag(t.on, '', { ...NOT_SENT, only: KAFKA }).about(
      'Starts the group at the first message whatever `auto.offset.reset` says, as if it had committed before.',
    ),
    firstOffset: flag(t.integer(10 ** 15, 0), '<n>', { only: KAFKA }).about(
      'The offset at which each partition starts. Default: 0 for empty stores, and otherwise one that is new to them.',
    ),
    send: flag(text, '<command>').about(
      'For producers: a shell command that hands `{id}` to the service. Exit code 0 acknowledges it.',
    ),
  },
  Dependencies: {
    dependencies: flag(t.pairs(), '<name=address>', { flag: '--dependency' }).about(
      "Databases and downstream services, as `HOST:PORT`, a URL or a connection string. The service gets a proxy's address in the variable with that name. For a separate host and port, put `{NAME.host}` and `{NAME.port}` in `env`.",
    ),
    dependencyPorts: flag(t.pairs(t.integer(PORT_MAX)), '<name=port>', { flag: '--dependency-port' }).about(
      'By dependency, a port of localhost on which its proxy also listens, for a hard-coded address.',
    ),
    sqlite: flag(texts, '<file>', { path: 'check' }).about('The SQLite databases that the service writes to.'),
    readers: flag(t.pairs(), '<name=address>', { flag: '--reader' }).about(
      'By dependency, the address at which mqlab reads it, for example with a read-only user.',
    ),
    stubs: key(t.map(stub), 'The responses of `{http}` by route, such as `POST /charges` or `GET /users/{user}`.'),
    seed: flag(t.script, '<command>').about(
      "A shell command that adds test data. It runs after the service's migrations.",
    ),
    reset: flag(t.script, '<command>').about("A shell command that clears the effects and the service's state."),
  },
  Verdict: {
    effects: flag(t.script, '<command>').about(
      "For other stores: a shell command that prints one line per effect. Each line contains a message's id.",
    ),
    effectsTopic: flag(text, '<name>', { only: KAFKA }).about('Each committed record in this topic is an effect.'),
    effectsHttp: flag(t.on).about(
      'Each request to `{http}` is an effect. Those with one `Idempotency-Key` count once.',
    ),
    effectsStdout: flag(text, '<regex>').about(
      "Each line of the service's output that matches this regular expression is an effect.",
    ),
    expect: flag(t.either(text, t.list(text), t.map(t.oneOf(GUARANTEES))), '<[name=]guarantee>', {
      alsoWith: ['--judge'],
    }).about('`exactly-once`, `at-least-once` or `at-most-once`, for all effects or by the name of an effect.'),
    ignore: flag(texts, '<name>', { isAdded: true, alsoWith: ['--judge'] }).about(
      'Effects that are not judged, such as an audit table. `*` matches any text.',
    ),
    deadLetterTopic: flag(texts, '<name>', { only: KAFKA }).about(
      'Dead-letter topics that mqlab does not recognize by their use or their name.',
    ),
    ordered: flag(t.on).about('Also checks that the messages of one key have their first effects in order.'),
    keys: flag(t.integer(1000), '<n>', { default: 1 }).about('With `ordered`: the number of keys per partition.'),
    minConcurrency: flag(t.integer(1000), '<n>').about(
      'How many requests to `{http}` must be in flight at once during a backlog.',
    ),
    strict: flag(t.on).about('Makes every warning fail the check, such as that of a poison message.'),
    accept: key(t.list(accepted), 'Known findings and warnings. They are reported, but do not fail the check.'),
  },
  Search: {
    profile: flag(t.oneOf(['quick', 'default']), '<name>', NOT_REPLAYED).about(
      '`quick` tries only the faults that find the most bugs, in about a minute. `default` tries all.',
    ),
    shard: flag(text, '<i/n>', NOT_REPLAYED).about(
      '`I/N` runs part I of a default check that is divided among N jobs, each with its own databases.',
    ),
    jobs: flag(t.integer(16), '<n>', { default: 1 }).about(
      'Tries this many faults at once. `{job}` in an address gives each job its own database.',
    ),
    faults: flag(texts, '<kinds>', { ...NOT_REPLAYED, isSingle: true, listed: Object.keys(FAULTS) }).about(
      'The kinds of fault to try. A name that starts with `-` excludes that kind. Default: all.',
    ),
    all: flag(t.on).about('Continues after a violation, and reports each distinct cause.'),
    timeLimit: flag(t.duration, '<duration>', { default: '30m' }).about(
      'Ends the search after this time, such as `90s` or `5m`.',
    ),
    startTimeout: flag(t.duration, '<duration>', { default: `${START_MS_MAX / 1000}s` }).about(
      'How long the service may take to start. If it is set, the service may be idle for that long.',
    ),
    stuckTimeout: flag(t.duration, '<duration>', { default: '20s' }).about(
      'How long the service may make no progress after a fault.',
    ),
    lateTimeout: flag(t.duration, '<duration>', { default: '90s' }).about(
      'How long to wait for a message in an outbox or a retry topic.',
    ),
    outage: flag(t.duration, '<duration>', { default: `${DEFAULT_OUTAGE_MS / 1000}s` }).about(
      'How long a dependency or the broker is down.',
    ),
    backlog: flag(t.integer(BACKLOG_MAX), '<n>').about(
      'The messages in a backlog, and those that a producer gets while the broker is down. Default: up to 5,000.',
    ),
    latency: flag(t.duration, '<duration>').about(
      'What a slow network adds to every call, for long enough to outlast the poll interval. Default: 0.3 s, for 12 s.',
    ),
    soak: flag(t.duration, '<duration>', NOT_REPLAYED).about(
      'After a pass, continues for this long with new random faults and longer outages.',
    ),
    replay: flag(text, '<token>').about('Runs only the fault of this replay token.'),
  },
  Cluster: {
    bootstrapServer: flag(text, '<servers>', { only: KAFKA }).about(
      'A test cluster to use through a proxy, in place of the embedded broker.',
    ),
    commandConfig: flag(text, '<file>', { only: KAFKA, path: 'process' }).about(
      'A properties file with the TLS and SASL settings for `bootstrapServer` or `--sample-from`.',
    ),
    topicPrefix: flag(text, '<prefix>', { only: KAFKA, needs: '--bootstrap-server' }).about(
      `The prefix of the topics, groups and transactional ids on that cluster. Default: \`${TOPIC_PREFIX_DEFAULT}\`.`,
    ),
  },
  RabbitMQ: {
    broker: flag(text, '<name|url>').about(
      '`kafka` (default), `rabbitmq` to start an installed server, or the `amqp://` URL of a running server.',
    ),
    queue: flag(text, '<name>', { only: RABBITMQ }).about(
      'The queue that gets the messages. Default: the one that the service consumes.',
    ),
    exchange: flag(text, '<name>', { only: RABBITMQ }).about(
      "The exchange with which the messages arrive. Default: that of the queue's binding.",
    ),
    routingKey: flag(text, '<key>', { only: RABBITMQ }).about(
      "The routing key of the messages. Default: that of the queue's binding.",
    ),
    properties: flag(t.json, '<json>', { ...NOT_SENT, only: RABBITMQ }).about(
      'All AMQP properties of each message, in place of the default content_type and message_id.',
    ),
    effectsQueue: flag(text, '<name>', { only: RABBITMQ }).about(
      'Each message that the service publishes to this queue is an effect.',
    ),
    deadLetterQueue: flag(texts, '<name>', { only: RABBITMQ }).about(
      'Dead-letter queues that mqlab does not recognize. The first also gets dead letters without a declared route.',
    ),
    definitions: flag(text, '<file>', { only: RABBITMQ, path: 'check' }).about(
      'A file of `rabbitmqctl export_definitions`. Its queues, exchanges and bindings are created first.',
    ),
  },
  Stories: {
    lang: flag(t.oneOf(languages), '<language>', { alsoWith: ['--example', '--judge'] }).about(
      "The language of each violation's headline, cause, fix and story: `en` (default) or `zh`.",
    ),
    storyNames: key(t.map(text), 'What stories call effects and dependencies, such as `DATABASE_URL: the database`.'),
  },
  Output: {
    out: flag(text, '<dir>', { default: 'mqlab-reports', path: 'process', alsoWith: ['--example', '--judge'] }).about(
      'The report directory.',
    ),
    junit: flag(text, '<file>', { path: 'process' }).about('A file to which the result is also written as JUnit XML.'),
    json: flag(t.on, '', { alsoWith: ['--example', '--judge'] }).about('Prints the result as one line of JSON.'),
    verbose: flag(t.on, '', { alsoWith: ['--example', '--judge'] }).about(
      'Also prints the details of the report: every fault, request and story, and the entries that accept a finding.',
    ),
  },
} satisfies Record<string, Partial<Record<keyof Values, Option>>>;

export type OptionKey = { [Group in keyof typeof GROUPS]: keyof (typeof GROUPS)[Group] }[keyof typeof GROUPS];

const all: Record<OptionKey, Option> = Object.assign({}, ...Object.values(GROUPS));
/** This does not compile if `ServiceCheck` has an option that the table lacks. */
export const OPTIONS = Object.entries(all satisfies Record<keyof Values, Option>) as [OptionKey, Option][];

export function optionOf(key: string): Option | undefined {
  return OPTIONS.find(([each]) => each === key)?.[1];
}

export function flagOf(key: OptionKey): string {
  return all[key].flag ?? `--${key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

export function givenOrDefault<Key extends OptionKey>(options: Values, key: Key): NonNullable<Values[Key]> {
  return (options[key] ?? all[key].default) as NonNullable<Values[Key]>;
}

export function descriptionOf({ description, default: value }: Option): string {
  return value === undefined
    ? description
    : `${description} Default: ${typeof value === 'number' ? value : `\`${value}\``}.`;
}
