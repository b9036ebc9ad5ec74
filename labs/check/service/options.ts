/** The options of `checkService`, which are also the flags of `mqlab check` and the keys of its JSON file. */

/** What the service promises for each message. */
export type Guarantee = 'exactly-once' | 'at-least-once' | 'at-most-once';

export interface ServiceCheck {
  /** The program and its arguments, or one line for the shell. */
  readonly command: string | readonly string[];
  /** The directory in which all commands run. Default: the current directory. */
  readonly cwd?: string;
  /** Further environment variables. `{bootstrap}`, `{port}`, `{http}` and `{NAME}` of a dependency are replaced. */
  readonly env?: Readonly<Record<string, string>>;
  /** Also serves Kafka on this port of localhost, for a service with a hard-coded address. */
  readonly port?: number;

  /** The topic that the service consumes. With `send`, the topic that it writes to. */
  readonly topic?: string;
  /** The number of partitions of `topic`. Default: 2. */
  readonly partitions?: number;
  /** The message, with `{id}` in place of its id. Default: `{"id":"{id}"}`. */
  readonly message?: string;
  /** The headers of each message. `{id}` is replaced here too, and `{uuid}` by one UUID per message. */
  readonly headers?: Readonly<Record<string, string>>;
  /** A CSV, JSON or NDJSON file of messages, in place of `message`. */
  readonly input?: string;
  /** The field of `input` that identifies a message. */
  readonly id?: string;
  /** Starts the group at the first message whatever `auto.offset.reset` says, as if it had committed before. */
  readonly existingGroup?: boolean;
  /** For producers: a shell command that hands `{id}` to the service. Exit code 0 is the acknowledgement. */
  readonly send?: string;

  /** Databases and downstream services: the name of a variable, and `HOST:PORT` or a URL. */
  readonly dependencies?: Readonly<Record<string, string>>;
  /** A shell command or a function that returns one line per effect. Each line contains the message's id. */
  readonly effects?: string | (() => Iterable<unknown> | Promise<Iterable<unknown>>);
  /** Each record in this topic is an effect. It is read with `read_committed`. */
  readonly effectsTopic?: string;
  /** Each request to the URL `{http}` is an effect. Requests with the same `Idempotency-Key` count once. */
  readonly effectsHttp?: boolean;
  /** Each line of the service's output that matches this regular expression is an effect. */
  readonly effectsStdout?: string;
  /** A shell command or a function that clears the effects and the service's state. */
  readonly reset?: string | (() => unknown);

  /** Default: `exactly-once`. */
  readonly expect?: Guarantee;
  /** Also checks that the messages of one key take effect in order. */
  readonly ordered?: boolean;
  /** The kinds of fault to try. A name that starts with `-` excludes that kind. Default: all that apply. */
  readonly faults?: string | readonly string[];
  /** Seconds, or a duration such as `5m`. Default: 15 minutes. */
  readonly timeLimit?: number | string;
  /** How long the service may make no progress after a fault. Seconds, or a duration. Default: 20 seconds. */
  readonly stuckTimeout?: number | string;
  /** Runs only the fault of this replay token. */
  readonly replay?: string;

  /** A test cluster to use in place of the embedded broker. */
  readonly bootstrapServer?: string;
  /** A properties file with the TLS and SASL settings of that cluster. */
  readonly commandConfig?: string;
  /** The prefix of the topics and groups that are created on that cluster. Default: `mqlab-`. */
  readonly topicPrefix?: string;

  /** Called before each run. `total` is 0 until the faults are known. */
  readonly onProgress?: (progress: { readonly tried: number; readonly total: number; readonly text: string }) => void;
}
