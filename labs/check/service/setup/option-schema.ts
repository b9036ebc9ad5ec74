/**
 * The schema of the options. It validates them, and `npm run docs` generates the key reference and the JSON Schema from it.
 *
 * It has the keys and their types. `settings.ts` checks ranges and combinations, with errors that name the flag. The
 * limits in `metadata` are for editors and the reference.
 */

import { languages } from '@mqlab/reports/language/languages.ts';
import * as v from 'valibot';
import type {
  AcceptEntry,
  SecretsOrigin,
  ServiceCheck,
  ServiceOptions,
  StepOptions,
  StubOptions,
  TopicOptions,
} from '../options.ts';
import { GUARANTEES } from '../rig/expectations.ts';
import { HAS_EFFECT } from './accept.ts';
import { PROFILES } from './depth.ts';

/** The largest value of each option that is a positive integer. */
export const INTEGERS_MAX = { port: 65_535, partitions: 16, keys: 1000, minConcurrency: 1000, jobs: 16 } as const;
export const TOPIC_PARTITIONS_MAX = 1000;
/** The repeatable flags whose key has another name. A config file may use either. */
export const KEYS_OF_FLAGS = {
  dependency: 'dependencies',
  dependencyPort: 'dependencyPorts',
  header: 'headers',
  reader: 'readers',
  createTopic: 'topics',
} as const;

type Schema = v.GenericSchema;
type Entries<T> = Record<keyof T, Schema>;

/** A file has no functions. It has further spellings, which `cli/check-file.ts` converts to those of the API. */
export type Form = 'api' | 'file';

function blocksOf(form: Form) {
  const isFile = form === 'file';
  // Valibot's objects and records also accept an array.
  const mapping = (schema: Schema): Schema =>
    isFile
      ? schema
      : v.pipe(
          v.custom((value) => typeof value === 'object' && value !== null && !Array.isArray(value)),
          schema,
        );
  const either = (...options: Schema[]): Schema => v.union(options);
  const text = v.string();
  const word = isFile ? either(text, v.number(), v.boolean()) : text;
  const map = (value: Schema): Schema => mapping(v.record(text, value));
  return {
    ...{ either, text, map },
    key: (schema: Schema, description: string): Schema => v.optional(v.pipe(schema, v.description(description))),
    object: <T>(entries: Entries<T>): Schema => mapping(v.strictObject(entries as v.ObjectEntries)),
    integer: (maximum: number, minimum = 1): Schema =>
      v.pipe(v.number(), v.metadata({ type: 'integer', minimum, maximum })),
    oneOf: (names: readonly string[]): Schema => v.pipe(text, v.metadata({ enum: names })),
    pairs: (value: Schema = word): Schema => (isFile ? either(map(value), v.array(text), text) : map(value)),
    on: v.boolean(),
    texts: either(text, v.array(text)),
    duration: either(v.number(), text),
    command: either(v.array(word), text),
    script: isFile ? text : either(text, v.function()),
    message: isFile ? either(text, map(v.unknown()), v.array(v.unknown())) : text,
  };
}

function partsOf(form: Form) {
  const { key, object, text, command, pairs, message, integer, oneOf } = blocksOf(form);
  return {
    service: object<ServiceOptions>({
      command: key(command, 'The command of this service. Required.'),
      cwd: key(text, 'Its directory, relative to that of the check.'),
      env: key(pairs(), 'Variables that are added to the `env` of the check.'),
    }),
    origin: object<SecretsOrigin>({
      compose: key(v.array(text), 'The Compose files. Default: those that Compose selects.'),
      service: key(text, "The service. Without it, only the project's `.env` is read."),
    }),
    step: object<StepOptions>({
      message: key(message, 'The message of this step. Required.'),
      topic: key(text, 'Default: the `topic` of the check.'),
      key: key(text, 'Default: the `key` of the check.'),
      routingKey: key(text, 'On RabbitMQ. Default: the `routingKey` of the check.'),
      headers: key(pairs(), 'Headers that are added to those of the check.'),
      schema: key(text, 'Default: the `schema` of the check.'),
    }),
    stub: object<StubOptions>({
      status: key(integer(599, 200), 'The HTTP status. Default: 200.'),
      body: key(v.unknown(), "Text or JSON. `{FIELD}` is a field of the request's body, path or query. Default: `{}`."),
      headers: key(pairs(), 'The response headers.'),
      delay: key(v.number(), 'Milliseconds until the response, up to 10000.'),
    }),
    topic: object<TopicOptions>({
      name: key(text, 'The name of the topic. Required.'),
      partitions: key(integer(TOPIC_PARTITIONS_MAX), 'The number of partitions. Default: 1.'),
      configs: key(pairs(), 'Topic configs, such as `cleanup.policy: compact`.'),
    }),
    accepted: object<AcceptEntry>({
      kind: key(oneOf(Object.keys(HAS_EFFECT)), 'The kind of violation or warning. Required.'),
      effect: key(text, 'The exact name of one effect. Required for `lost`, `duplicated` and `reordered`.'),
      faults: key(v.array(text), 'For `lost` and `stuck`: accepts it only under these kinds of fault.'),
      reason: key(text, 'Why the team accepts it. Required.'),
    }),
  };
}

/** The keys, by their heading in the reference. */
export function keyGroups(form: Form) {
  const { key, either, map, integer, oneOf, pairs, text, texts, on, duration, command, script, message } =
    blocksOf(form);
  const { service, origin, step, stub, topic, accepted } = partsOf(form);
  return {
    Service: {
      command: key(
        command,
        'The program and its arguments, or one line for the shell. Required unless `services` is set.',
      ),
      services: key(map(service), 'Several services by name, in place of `command`. `send` reaches the first one.'),
      cwd: key(text, 'The directory in which all commands run. Default: that of the config file.'),
      env: key(
        pairs(),
        'Environment variables. Placeholders such as `{bootstrap}`, `{port}` and `{http}` are replaced.',
      ),
      secrets: key(
        v.array(text),
        `The environment variables that other keys refer to as \`\${NAME}\`. Results mask their values.`,
      ),
      secretsFrom: key(origin, 'The Compose service whose environment has the `secrets` that are not exported.'),
      template: key(texts, 'Config files with placeholders. Each instance finds a filled-in copy in `{dir}`.'),
      port: key(
        integer(INTEGERS_MAX.port),
        'Also serves the broker on this port of localhost, for a hard-coded address.',
      ),
    },
    Messages: {
      topic: key(text, 'The topic that the service consumes, or with `send` writes to. Default: its subscription.'),
      partitions: key(integer(INTEGERS_MAX.partitions), 'The number of partitions of `topic`. Default: 2.'),
      topics: key(
        v.array(either(text, topic)),
        'Topics that are created before the service starts. A string is `NAME` or `NAME:PARTITIONS`.',
      ),
      message: key(message, 'The message, with `{id}` in place of its id. Default: `{"id":"{id}"}`.'),
      headers: key(pairs(), 'The record headers, with the placeholders of `message`.'),
      key: key(text, 'The record key, with the placeholders of `message`. Default: the id.'),
      keyFormat: key(text, '`string` (default), `long`, `int`, `uuid`, or a schema as `FILE[:TYPE]`.'),
      idFormat: key(text, '`order-{n}` (default), `uuid`, `number`, or another template with `{n}`.'),
      input: key(text, 'A CSV, JSON or NDJSON file of messages. Its fields fill `message` as `{FIELD}`.'),
      id: key(text, 'The field of `input` that identifies a message.'),
      schema: key(text, 'An `.avsc` or `.proto` file as `FILE[:TYPE]`, with which `message` is encoded.'),
      registry: key(on, "Starts a Schema Registry at `{registry}`, and selects Confluent's wire format."),
      encode: key(text, 'A shell command that reads a message as JSON and writes its bytes.'),
      sequence: key(v.array(step), 'The messages of one entity, in place of `message`. They share an id.'),
      setup: key(
        either(text, step),
        'Prepares each entity before its messages: a shell command with `{id}`, or a message.',
      ),
      existingGroup: key(on, 'Starts the group at the first message, whatever `auto.offset.reset` says.'),
      send: key(text, 'For producers: a shell command that hands `{id}` to the service. Exit code 0 acknowledges it.'),
    },
    Dependencies: {
      dependencies: key(
        pairs(),
        'The addresses of databases and downstream services, by the variable that the service reads.',
      ),
      dependencyPorts: key(
        pairs(integer(INTEGERS_MAX.port)),
        'By dependency, a port of localhost on which its proxy also listens, for a hard-coded address.',
      ),
      sqlite: key(texts, 'The SQLite databases that the service writes to.'),
      readers: key(pairs(), 'By dependency, the address at which mqlab reads it, for example with a read-only user.'),
      stubs: key(map(stub), 'The responses of `{http}` by route, such as `POST /charges` or `GET /users/{user}`.'),
      seed: key(script, "A shell command that adds test data. It runs after the service's migrations."),
      reset: key(script, "A shell command that clears the effects and the service's state."),
    },
    Verdict: {
      effects: key(script, "A shell command that prints one line per effect. Each line contains a message's id."),
      effectsTopic: key(text, 'Each committed record in this topic is an effect.'),
      effectsHttp: key(on, 'Each request to `{http}` is an effect. Those with one `Idempotency-Key` count once.'),
      effectsStdout: key(text, "Each line of the service's output that matches this regular expression is an effect."),
      expect: key(
        either(text, v.array(text), map(oneOf(GUARANTEES))),
        '`exactly-once`, `at-least-once` or `at-most-once`, for all effects or by the name of an effect.',
      ),
      ignore: key(texts, 'Effects that are not judged, such as an audit table. `*` matches any text.'),
      deadLetterTopic: key(texts, 'Dead-letter topics that mqlab does not recognize by their use or their name.'),
      ordered: key(on, 'Also checks that the messages of one key take effect in order.'),
      keys: key(integer(INTEGERS_MAX.keys), 'With `ordered`: the number of keys per partition. Default: 1.'),
      minConcurrency: key(
        integer(INTEGERS_MAX.minConcurrency),
        'How many requests to `{http}` must be in flight at once during a backlog.',
      ),
      strict: key(on, 'Makes every warning fail the check.'),
      accept: key(v.array(accepted), 'Known findings and warnings. They are reported, but do not fail the check.'),
    },
    Search: {
      profile: key(oneOf(PROFILES), '`quick` tries only the faults that find the most bugs.'),
      shard: key(
        text,
        '`I/N` runs part I of a default check that is divided among N jobs, each with its own databases.',
      ),
      jobs: key(
        integer(INTEGERS_MAX.jobs),
        'Tries this many faults at once. `{job}` gives each job its own databases. Default: 1.',
      ),
      faults: key(texts, 'The kinds of fault to try. A name that starts with `-` excludes that kind. Default: all.'),
      all: key(on, 'Continues after a violation, and reports each distinct cause.'),
      timeLimit: key(duration, 'Ends the search after this time. Default: `30m`.'),
      stuckTimeout: key(duration, 'How long the service may make no progress after a fault. Default: `20s`.'),
      lateTimeout: key(duration, 'How long to wait for a message in an outbox or a retry topic. Default: `90s`.'),
      outage: key(duration, 'How long a dependency or the broker is down. Default: `10s`.'),
      soak: key(duration, 'After a pass, continues with random faults for this long.'),
      replay: key(text, 'Runs only the fault of this replay token.'),
    },
    Cluster: {
      bootstrapServer: key(text, 'A test cluster to use in place of the embedded broker.'),
      commandConfig: key(text, 'A properties file with the TLS and SASL settings of that cluster.'),
      topicPrefix: key(
        text,
        'The prefix of the topics and groups that are created on that cluster. Default: `mqlab-`.',
      ),
    },
    RabbitMQ: {
      broker: key(text, '`kafka` (default), `rabbitmq` to start an installed server, or the URL of a running server.'),
      queue: key(text, 'The queue that gets the messages. Default: the one that the service consumes.'),
      exchange: key(text, "The exchange with which the messages arrive. Default: that of the queue's binding."),
      routingKey: key(text, "Their routing key. Default: that of the queue's binding."),
      effectsQueue: key(text, 'Each message that the service publishes to this queue is an effect.'),
      deadLetterQueue: key(
        texts,
        'Dead-letter queues. The first also gets the dead letters that have no declared route.',
      ),
      definitions: key(
        text,
        'A file of `rabbitmqctl export_definitions`. Its queues, exchanges and bindings are created first.',
      ),
    },
    Stories: {
      lang: key(oneOf(languages), "The language of each violation's headline and story. Default: `en`."),
      storyNames: key(map(text), 'What stories call effects and dependencies, such as `DATABASE_URL: the database`.'),
    },
    Output: {
      out: key(text, 'The report directory. Default: `mqlab-reports`.'),
      junit: key(text, 'A file to which the result is also written as JUnit XML.'),
      json: key(on, 'Prints the result as one line of JSON.'),
    },
  };
}

/** @param hasOutput For the command line, which also says where the result goes. */
export function optionsSchema(hasOutput = false): Schema {
  const { Service, Messages, Dependencies, Verdict, Search, Cluster, RabbitMQ, Stories, Output } = keyGroups('api');
  const shared = {
    ...Service,
    ...Messages,
    ...Dependencies,
    ...Verdict,
    ...Search,
    ...Cluster,
    ...RabbitMQ,
    ...Stories,
  };
  const { object } = blocksOf('api');
  return hasOutput
    ? object({ ...shared, ...Output })
    : object<ServiceCheck>({ ...shared, onProgress: v.optional(v.function()) });
}
