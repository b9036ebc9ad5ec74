import type { Command } from 'commander';
import { type Flag, shapeOf } from '../../cli/kit/flags.ts';

/**
 * One of Kafka's scripts, its mqlab counterpart and its unsupported options. Most unsupported options are declared with
 * the command. `kafka-scripts.interop.test.ts` compares all of them with the help of the real scripts.
 */
interface KafkaScript {
  readonly name: string;
  /** The main class, or none if the script has no mqlab counterpart. */
  readonly main?: string;
  /** `mqlab …` by its subcommands, each with the arguments after which Kafka's tool lists the options for it. */
  readonly commands?: readonly { readonly path: string; readonly help?: readonly string[] }[];
  /** A note on the script, or the reason why it has no counterpart. */
  readonly note?: string;
  readonly notTaken?: Readonly<Record<string, string>>;
}

const TOOLS = 'org.apache.kafka.tools.';
const behindServer = (name: string) => ['--bootstrap-server', 'localhost:9092', name];
const below = (path: string, names: readonly string[], help = (name: string): readonly string[] => [name]) => [
  { path },
  ...names.map((name) => ({ path: `${path} ${name}`, help: help(name) })),
];
const NO_CONNECT = "Not included. Run Kafka's own Connect against the brokers";
const FOR_TESTS = "Only for Kafka's system tests";
const NO_STREAMS = 'mqlab has no streams groups';

export const KAFKA_SCRIPTS: readonly KafkaScript[] = [
  {
    name: 'kafka-server-start',
    main: 'kafka.Kafka',
    commands: [{ path: 'broker' }],
    note: 'Accepts a properties file as its argument',
  },
  { name: 'kafka-server-stop', note: 'Send SIGTERM for a clean shutdown' },
  {
    name: 'kafka-storage',
    main: 'kafka.tools.StorageTool',
    commands: below('storage', ['info', 'format', 'version-mapping', 'feature-dependencies', 'random-uuid']),
    note: 'Optional: a broker formats an empty directory automatically',
  },
  { name: 'kafka-topics', main: `${TOOLS}TopicCommand`, commands: [{ path: 'topics' }] },
  { name: 'kafka-configs', main: 'kafka.admin.ConfigCommand', commands: [{ path: 'configs' }] },
  {
    name: 'kafka-client-metrics',
    main: `${TOOLS}ClientMetricsCommand`,
    commands: [{ path: 'configs' }],
    note: 'Use `--client-metrics NAME`',
    notTaken: {
      '--delete': '`--delete-config interval.ms,match,metrics`',
      '--generate-name': '`mqlab storage random-uuid`',
      '--interval': '`--add-config interval.ms=…`',
      '--list': '`--describe --entity-type client-metrics`',
      '--match': '`--add-config match=[…]`',
      '--metrics': '`--add-config metrics=[…]`',
      '--name': '`--client-metrics`',
    },
  },
  { name: 'kafka-console-producer', main: `${TOOLS}ConsoleProducer`, commands: [{ path: 'produce' }] },
  { name: 'kafka-console-consumer', main: `${TOOLS}consumer.ConsoleConsumer`, commands: [{ path: 'consume' }] },
  { name: 'kafka-console-share-consumer', note: 'Use the `ShareConsumer` class' },
  {
    name: 'kafka-consumer-groups',
    main: `${TOOLS}consumer.group.ConsumerGroupCommand`,
    commands: [{ path: 'groups' }],
  },
  { name: 'kafka-share-groups', main: `${TOOLS}consumer.group.ShareGroupCommand`, commands: [{ path: 'groups' }] },
  {
    name: 'kafka-groups',
    main: `${TOOLS}GroupsCommand`,
    commands: [{ path: 'groups' }],
    notTaken: { '--streams': NO_STREAMS },
  },
  { name: 'kafka-streams-groups', note: NO_STREAMS },
  {
    name: 'kafka-streams-application-reset',
    note: 'Use `mqlab groups --reset-offsets` and `mqlab topics --delete`',
  },
  { name: 'kafka-get-offsets', main: `${TOOLS}GetOffsetShell`, commands: [{ path: 'offsets' }] },
  { name: 'kafka-delete-records', main: `${TOOLS}DeleteRecordsCommand`, commands: [{ path: 'delete-records' }] },
  {
    name: 'kafka-reassign-partitions',
    main: `${TOOLS}reassign.ReassignPartitionsCommand`,
    commands: [{ path: 'reassign' }],
  },
  { name: 'kafka-leader-election', main: `${TOOLS}LeaderElectionCommand`, commands: [{ path: 'elect-leaders' }] },
  { name: 'kafka-log-dirs', main: `${TOOLS}LogDirsCommand`, commands: [{ path: 'log-dirs' }] },
  {
    name: 'kafka-metadata-quorum',
    main: `${TOOLS}MetadataQuorumCommand`,
    commands: below('quorum', ['describe', 'add-controller', 'remove-controller'], behindServer),
  },
  {
    name: 'kafka-features',
    main: `${TOOLS}FeatureCommand`,
    commands: below('features', [
      'describe',
      'upgrade',
      'downgrade',
      'disable',
      'version-mapping',
      'feature-dependencies',
    ]),
  },
  {
    name: 'kafka-cluster',
    main: `${TOOLS}ClusterTool`,
    commands: ['cluster-id', 'unregister', 'list-endpoints'].map((name) => ({ path: `cluster ${name}`, help: [name] })),
    note: 'Without a subcommand, it starts a cluster',
  },
  {
    name: 'kafka-transactions',
    main: `${TOOLS}TransactionsCommand`,
    commands: [
      ...below('transactions', ['list', 'describe', 'describe-producers', 'find-hanging', 'abort'], behindServer),
      { path: 'transactions force-terminate', help: behindServer('forceTerminateTransaction') },
    ],
  },
  { name: 'kafka-dump-log', main: `${TOOLS}DumpLogSegments`, commands: [{ path: 'dump-log' }] },
  { name: 'kafka-producer-perf-test', main: `${TOOLS}ProducerPerformance`, commands: [{ path: 'perf produce' }] },
  { name: 'kafka-consumer-perf-test', main: `${TOOLS}ConsumerPerformance`, commands: [{ path: 'perf consume' }] },
  { name: 'kafka-e2e-latency', note: 'Use `mqlab perf end-to-end`, which has flags instead of positional arguments' },
  { name: 'kafka-share-consumer-perf-test', note: 'Use the `ShareConsumer` class' },
  {
    name: 'kafka-acls',
    main: `${TOOLS}AclCommand`,
    commands: [{ path: 'acls' }],
    note: 'The brokers need `authorizer.class.name`',
  },
  {
    name: 'kafka-delegation-tokens',
    note: "The brokers support tokens. Use Kafka's script",
  },
  { name: 'kafka-broker-api-versions', note: 'See [Kafka APIs](apis.md)' },
  { name: 'kafka-metadata-shell', note: 'Use `mqlab dump-log --cluster-metadata-decoder`' },
  { name: 'kafka-jmx', note: 'No JMX. Use `mqlab broker --metrics`' },
  { name: 'kafka-run-class', note: 'mqlab does not run on a JVM' },
  { name: 'kafka-replica-verification', note: 'Use `mqlab dump-log` on the files of each replica' },
  { name: 'kafka-verifiable-producer', note: FOR_TESTS },
  { name: 'kafka-verifiable-consumer', note: FOR_TESTS },
  { name: 'kafka-verifiable-share-consumer', note: FOR_TESTS },
  { name: 'trogdor', note: FOR_TESTS },
  { name: 'connect-standalone', note: NO_CONNECT },
  { name: 'connect-distributed', note: NO_CONNECT },
  { name: 'connect-mirror-maker', note: NO_CONNECT },
  { name: 'connect-plugin-path', note: NO_CONNECT },
];

/** The command of `transactions list`. */
export function commandAt(program: Command, path: string): Command {
  return path.split(' ').reduce((parent, name) => {
    const found = parent.commands.find((each) => each.name() === name);
    if (found === undefined) throw new Error(`there is no mqlab ${path}`);
    return found;
  }, program);
}

/** The unsupported options and their reasons, for all commands that replace the script. */
export function notTakenOf(
  program: Command,
  { commands = [], notTaken = {} }: KafkaScript,
): ReadonlyMap<string, string> {
  const reasons = new Map(Object.entries(notTaken));
  for (const { path } of commands)
    for (const each of shapeOf(commandAt(program, path))?.flags ?? [])
      if (each.refusal !== null) reasons.set(each.long!, (each as Flag).refusal!);
  return reasons;
}

/** Returns two Markdown tables: the counterpart of each script, and the options that are not supported. */
export function scriptsTable(program: Command): string {
  const counterparts = KAFKA_SCRIPTS.map((script) => {
    const paths = [...new Set((script.commands ?? []).map(({ path }) => path.split(' ')[0]!))];
    const own = script.commands?.length === 1 ? [script.commands[0]!.path] : paths;
    const here = own.length === 0 ? '–' : own.map((path) => `\`mqlab ${path}\``).join(', ');
    return `| ${script.name} | ${here} | ${script.note ?? ''} |`;
  });
  const unsupported = KAFKA_SCRIPTS.flatMap((script) =>
    [...notTakenOf(program, script)].map(([option, why]) => `| ${script.name} | \`${option}\` | ${why} |`),
  );
  return [
    "| Kafka's script | Counterpart | Notes |",
    '|---|---|---|',
    ...counterparts,
    '',
    '### Unsupported options',
    '',
    "| Kafka's script | Option | Reason or alternative |",
    '|---|---|---|',
    ...unsupported,
  ].join('\n');
}
