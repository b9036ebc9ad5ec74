/** The options of `checkService`, which are also the flags of `mqlab check` and the keys of its config file. */

import type { ViolationKind, WarningKind } from './kinds.ts';
import type { Activity } from './symptom.ts';

/** What the service promises for each message. */
export type Guarantee = 'exactly-once' | 'at-least-once' | 'at-most-once';

/** One of several processes that handle a message together. */
export interface ServiceOptions {
  readonly command: string | readonly string[];
  /** Relative to the directory of the check. */
  readonly cwd?: string;
  /** Added to the `env` of the check. */
  readonly env?: Readonly<Record<string, string>>;
}

/** One message of a sequence. A field that is missing has the value of the option with that name. */
export interface StepOptions {
  readonly message: string;
  readonly task?: string;
  readonly topic?: string;
  readonly key?: string;
  readonly routingKey?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly schema?: string;
}

/** The response of `{http}` to one route. */
export interface StubOptions {
  /** Default: 200. */
  readonly status?: number;
  /** Text or JSON. `{FIELD}` is replaced by a field of the request's JSON body, path or query. Default: `{}`. */
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  /** Milliseconds until the response. */
  readonly delay?: number;
}

/** A topic that the service expects to exist. */
export interface TopicOptions {
  readonly name: string;
  /** Default: 1. */
  readonly partitions?: number;
  /** Topic configs, such as `{ 'cleanup.policy': 'compact' }`. */
  readonly configs?: Readonly<Record<string, string>>;
}

/** A known finding that does not fail the check. */
export interface AcceptEntry {
  readonly kind: ViolationKind | WarningKind;
  /** The exact name of one effect. `lost`, `duplicated` and `reordered` need this or `effects`, and no other kind does. */
  readonly effect?: string;
  /** Effects that one bug damages together. The name of a table, a key or a collection also covers its columns. */
  readonly effects?: readonly string[];
  /** For `lost` and `stuck`: accepts the finding only under these kinds of fault. Default: under all. */
  readonly faults?: readonly string[];
  /** Why the team accepts it. */
  readonly reason: string;
}

/** Where `--init` found the values of `secrets`. */
export interface SecretsOrigin {
  /** The Compose files. Default: those that Compose selects. */
  readonly compose?: readonly string[];
  /** Without it, only the project's `.env` is read. */
  readonly service?: string;
}

export interface ServiceCheck {
  /** The program and its arguments, or one line for the shell. Required unless `services` is given. */
  readonly command?: string | readonly string[];
  /** Several services by name, in place of `command`. `send` reaches the first one. */
  readonly services?: Readonly<Record<string, ServiceOptions>>;
  /** The directory in which all commands run. Default: the current directory. */
  readonly cwd?: string;
  /** Further environment variables. Placeholders such as `{bootstrap}`, `{port}` and `{http}` are replaced. */
  readonly env?: Readonly<Record<string, string>>;
  /** The environment variables that other options refer to as `${NAME}`. Their values are masked in the result. */
  readonly secrets?: readonly string[];
  /** The Compose service whose environment has the `secrets` that are not exported. */
  readonly secretsFrom?: SecretsOrigin;
  /** Config files with placeholders. Each instance finds a filled-in copy under the same name in its `{dir}`. */
  readonly template?: string | readonly string[];
  /** Also serves the broker on this port of localhost, for a service with a hard-coded address. */
  readonly port?: number;
  /**
   * Runs the service in a network namespace, where it reaches only the check's proxies and stubs. That needs Linux.
   * Where it is not available, the check does not start, unless this is `auto`. `false` turns it off. Default: true.
   */
  readonly isolate?: boolean | 'auto';
  /** Further servers that the service may reach, without faults or guards: `HOST:PORT`, or a Unix socket's path. */
  readonly allow?: string | readonly string[];

  /** The topic that the service consumes. With `send`, the topic that it writes to. Default: its subscription. */
  readonly topic?: string;
  /** The number of partitions of `topic`. Default: 2. */
  readonly partitions?: number;
  /** Topics that are created before the service starts. A string is `NAME` or `NAME:PARTITIONS`. */
  readonly topics?: readonly (string | TopicOptions)[];
  /** The message, with `{id}` in place of its id. Default: `{"id":"{id}"}`. */
  readonly message?: string;
  /** The Celery task, Dramatiq actor or NestJS pattern that gets each message. `message` then has only its arguments. */
  readonly task?: string;
  /** `celery`, `dramatiq`, `faststream`, `nestjs` or `spring`. Default: the one that mqlab recognizes. */
  readonly framework?: string;
  /** The headers of each message. `{id}` is replaced here too, and `{uuid}` by one UUID per message. */
  readonly headers?: Readonly<Record<string, string>>;
  /** A CSV, JSON or NDJSON file of messages. With `message`, its fields fill that template as `{FIELD}`. */
  readonly input?: string;
  /** The field of `input` that identifies a message. */
  readonly id?: string;
  /** The record key, with the same placeholders as `message`. Default: the id. */
  readonly key?: string;
  /** `string` (default), `long`, `int`, `uuid`, or a schema as `FILE[:TYPE]`. */
  readonly keyFormat?: string;
  /** `order-{n}` (default), `uuid`, `number`, `ulid`, `hex32` (or 16 to 128 digits), or another template with `{n}`. */
  readonly idFormat?: string;
  /** An `.avsc` or `.proto` file as `FILE[:TYPE]`. The JSON of `message` is encoded with it. */
  readonly schema?: string;
  /** Starts a Schema Registry at `{registry}`, and selects Confluent's wire format. */
  readonly registry?: boolean;
  /** A shell command that reads a message as JSON and writes its bytes. */
  readonly encode?: string;
  /** The messages of one entity, in place of `message`. They share an id, and the entity's final state is judged. */
  readonly sequence?: readonly StepOptions[];
  /** Prepares each entity before its messages: a shell command with `{id}`, or a message. */
  readonly setup?: string | StepOptions;
  /** Starts the group at the first message whatever `auto.offset.reset` says, as if it had committed before. */
  readonly existingGroup?: boolean;
  /** The offset of each partition's first record. Default: 0 if the stores are empty, and otherwise one that is new to them. */
  readonly firstOffset?: number;
  /** For producers: a shell command that hands `{id}` to the service. Exit code 0 is the acknowledgement. */
  readonly send?: string;

  /** Databases and downstream services: the name of a variable, and `HOST:PORT` or a URL. */
  readonly dependencies?: Readonly<Record<string, string>>;
  /** By dependency, a port of localhost on which its proxy also listens, for a service with a hard-coded address. */
  readonly dependencyPorts?: Readonly<Record<string, number>>;
  /** SQLite databases that the service writes to. */
  readonly sqlite?: string | readonly string[];
  /** By dependency, the address at which mqlab reads it, for example with a read-only user. */
  readonly readers?: Readonly<Record<string, string>>;
  /** The responses of `{http}` by route, such as `POST /charges` or `GET /users/{user}`. */
  readonly stubs?: Readonly<Record<string, StubOptions>>;
  /** A shell command or a function that returns one line per effect. Each line contains the message's id. */
  readonly effects?: string | ((job?: number) => Iterable<unknown> | Promise<Iterable<unknown>>);
  /** Each record in this topic is an effect. It is read with `read_committed`. */
  readonly effectsTopic?: string;
  /** Each request to the URL `{http}` is an effect. Requests with the same `Idempotency-Key` count once. */
  readonly effectsHttp?: boolean;
  /** Each line of the service's output that matches this regular expression is an effect. */
  readonly effectsStdout?: string;
  /** A shell command or a function that clears the effects and the service's state. */
  readonly reset?: string | ((job?: number) => unknown);
  /** A shell command or a function that adds test data. It runs when the service is up, after its migrations. */
  readonly seed?: string | ((job?: number) => unknown);

  /**
   * A guarantee for all effects, `NAME=GUARANTEE` for one, or several of these. Default: `exactly-once`, but
   * `at-least-once` for the topics and HTTP calls that mqlab has found by itself.
   */
  readonly expect?: Guarantee | `${string}=${Guarantee}` | readonly string[] | Readonly<Record<string, Guarantee>>;
  /** Effects that are not judged, such as an audit table. `*` matches any text. */
  readonly ignore?: string | readonly string[];
  /** Dead-letter topics that mqlab does not recognize by their use or their name. */
  readonly deadLetterTopic?: string | readonly string[];
  /** Also checks that the messages of one key have their first effects in order. */
  readonly ordered?: boolean;
  /** With `ordered`: the number of keys per partition. Default: 1. */
  readonly keys?: number;
  /** How many requests to `{http}` the service must have in flight at once while it drains a backlog. */
  readonly minConcurrency?: number;
  /** Makes every warning fail the check. */
  readonly strict?: boolean;
  /** Known findings and warnings. They are reported, but do not fail the check. */
  readonly accept?: readonly AcceptEntry[];
  /** `quick` tries only the faults that find the most bugs, in about a minute. */
  readonly profile?: 'quick' | 'default';
  /** `I/N`: runs part I of a default check that is divided among N jobs. Each job needs its own databases. */
  readonly shard?: string;
  /** Tries this many faults at once. `{job}` in an address or a command selects each job's own database. Default: 1. */
  readonly jobs?: number;
  /** Continues after a violation, and reports each distinct cause. */
  readonly all?: boolean;
  /** The kinds of fault to try. A name that starts with `-` excludes that kind. Default: all that apply. */
  readonly faults?: string | readonly string[];
  /** Seconds, or a duration such as `5m`. Default: 30 minutes. */
  readonly timeLimit?: number | string;
  /** How long a start may take. Seconds, or a duration. Default: 120 seconds, or 30 without a sign of life. */
  readonly startTimeout?: number | string;
  /** How long the service may make no progress after a fault. Seconds, or a duration. Default: 20 seconds. */
  readonly stuckTimeout?: number | string;
  /** How long a dependency or the broker is down. Seconds, or a duration. Default: 10 seconds. */
  readonly outage?: number | string;
  /** The messages in a backlog, and those that a producer gets while the broker is down. Default: up to 5,000. */
  readonly backlog?: number;
  /** What the fault `latency` adds to every call. Seconds, or a duration. Default: 0.3 seconds. */
  readonly latency?: number | string;
  /** How long to wait for a message in an outbox or a retry topic. Seconds, or a duration. Default: 90 seconds. */
  readonly lateTimeout?: number | string;
  /** After a pass, continues with random faults for this long. Seconds, or a duration such as `8h`. */
  readonly soak?: number | string;
  /** Runs only the fault of this replay token. */
  readonly replay?: string;

  /** `kafka` (default), `rabbitmq` to start an installed RabbitMQ, or the `amqp://` URL of a running server. */
  readonly broker?: string;
  /** On RabbitMQ: the queue that gets the messages. Default: the one that the service consumes. */
  readonly queue?: string;
  /** On RabbitMQ: the exchange with which the messages arrive. Default: that of the queue's binding. */
  readonly exchange?: string;
  /** On RabbitMQ: their routing key. Default: that of the queue's binding. */
  readonly routingKey?: string;
  /** On RabbitMQ: all of their properties, as JSON with the placeholders of `message`. */
  readonly properties?: string;
  /** On RabbitMQ: each message that the service publishes to this queue is an effect. */
  readonly effectsQueue?: string;
  /** On RabbitMQ: dead-letter queues. The first also gets the dead letters for which the service declares no route. */
  readonly deadLetterQueue?: string | readonly string[];
  /** On RabbitMQ: a file of `rabbitmqctl export_definitions`. Its queues, exchanges and bindings are created first. */
  readonly definitions?: string;

  /** A test cluster to use in place of the embedded broker. */
  readonly bootstrapServer?: string;
  /** A properties file with the TLS and SASL settings of that cluster. */
  readonly commandConfig?: string;
  /** The prefix of the topics and groups that are created on that cluster. Default: `mqlab-`. */
  readonly topicPrefix?: string;

  /** The language of each violation's headline, cause, fix and story. Causes, fixes and errors are in English. Default: `en`. */
  readonly lang?: 'en' | 'zh' | undefined;
  /** What stories call effects and dependencies, by their names, such as `{ DATABASE_URL: 'the database' }`. */
  readonly storyNames?: Readonly<Record<string, string>> | undefined;

  /** Called before each run, and during long waits. */
  readonly onProgress?: (progress: CheckProgress) => void;
}

/** What a run has shown, before it is confirmed. Only the result is a verdict. */
export interface EarlyFinding {
  readonly kind: ViolationKind;
  readonly text: string;
  /** Takes back the earlier finding of this kind. */
  readonly isWithdrawn: boolean;
}

export interface CheckProgress {
  /** Present in the one call that reports it. */
  readonly finding?: EarlyFinding;
  /** Says that the check cannot pass, and why, or takes that back. Present in the one call that reports it. */
  readonly notice?: string;
  readonly tried: number;
  /** 0 until the faults are known. */
  readonly total: number;
  readonly text: string;
  /** What `text` says, as data. */
  readonly activity?: Activity;
  /** An estimate for the remaining faults, once they are known. */
  readonly secondsLeft?: number;
}
