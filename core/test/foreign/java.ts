// Runs Apache Kafka's command-line tools, most of them in one shared JVM. `bench/internal/peers/kafka/classpath.ts`
// finds the jars. With MQLAB_JAVA=1, missing jars are downloaded.
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { installKafka, kafkaClasspath as kafkaJars } from '@mqlab/bench/internal/peers/kafka/classpath.ts';
import { withOwnClasses } from './java-classes.ts';
import { type JavaResult, JavaToolsHost, javaAlone } from './java-tools-host.ts';

export const tools = {
  topics: 'org.apache.kafka.tools.TopicCommand',
  groups: 'org.apache.kafka.tools.consumer.group.ConsumerGroupCommand',
  shareGroups: 'org.apache.kafka.tools.consumer.group.ShareGroupCommand',
  groupsOfAllKinds: 'org.apache.kafka.tools.GroupsCommand',
  configs: 'kafka.admin.ConfigCommand',
  producer: 'org.apache.kafka.tools.ConsoleProducer',
  consumer: 'org.apache.kafka.tools.consumer.ConsoleConsumer',
  offsets: 'org.apache.kafka.tools.GetOffsetShell',
  apiVersions: 'org.apache.kafka.tools.BrokerApiVersionsCommand',
  verifiableProducer: 'org.apache.kafka.tools.VerifiableProducer',
  verifiableConsumer: 'org.apache.kafka.tools.VerifiableConsumer',
  dumpLog: 'org.apache.kafka.tools.DumpLogSegments',
  logDirs: 'org.apache.kafka.tools.LogDirsCommand',
  reassign: 'org.apache.kafka.tools.reassign.ReassignPartitionsCommand',
  leaderElection: 'org.apache.kafka.tools.LeaderElectionCommand',
  quorum: 'org.apache.kafka.tools.MetadataQuorumCommand',
  features: 'org.apache.kafka.tools.FeatureCommand',
  cluster: 'org.apache.kafka.tools.ClusterTool',
  delegationTokens: 'org.apache.kafka.tools.DelegationTokenCommand',
  acls: 'org.apache.kafka.tools.AclCommand',
  /** Our own program, for Kafka's client. */
  shortTransactions: 'ShortTransactions',
} as const;

/** The classpath of Kafka's jars and our own classes. */
type Classpath = { readonly classpath: string } | { readonly missing: string };

let found: Classpath | undefined;
export function kafkaClasspath(): Classpath {
  if (found === undefined) {
    const jars = find();
    found = 'missing' in jars ? jars : withOwnClasses(jars.classpath);
  }
  return found;
}

/** These tools print their totals at JVM exit. */
const alone: ReadonlySet<keyof typeof tools> = new Set(['verifiableProducer', 'verifiableConsumer']);

/** Test files that share a worker process load this module again, but use the same JVM. */
const worker = globalThis as { kafkaToolsHost?: JavaToolsHost };

export async function java(
  tool: keyof typeof tools,
  args: readonly string[],
  input = '',
  msMax = 30_000,
): Promise<JavaResult> {
  const at = kafkaClasspath();
  if ('missing' in at) throw new Error(at.missing);
  if (alone.has(tool)) return javaAlone(at.classpath, tools[tool], args, msMax);
  if (worker.kafkaToolsHost === undefined || worker.kafkaToolsHost.isEnded)
    worker.kafkaToolsHost = new JavaToolsHost(at.classpath);
  return worker.kafkaToolsHost.run(tools[tool], args, input, msMax);
}

/** One error line of dump-log, with the file that it was reading. */
interface DumpLogResult {
  readonly batches: number;
  readonly records: number;
  readonly errorLines: readonly string[];
  readonly stdout: string;
}

// The lines that dump-log prints for a valid file. Any other line is an error, so unknown messages fail the test.
const goodLines: readonly RegExp[] = [
  /^Dumping /,
  /^Log starting offset: \d+$/,
  /^baseOffset: .* isvalid: true$/,
  /^\| offset: /,
  /^offset: \d+ position: \d+$/,
  /^timestamp: -?\d+ offset: \d+$/,
  /^producerId: \d+ producerEpoch: /,
  / passed sanity check\.$/,
  / is empty\.$/,
  /^Picked up (JAVA_TOOL|JDK_JAVA)_OPTIONS: /,
  /^$/,
];

// dump-log 4.3 starts counting at -1, so it reports the first record of every later segment, even in Kafka's own files.
// Only that message is ignored, and only if the record has the segment's base offset.
const firstOfSegment = /^Non-consecutive offsets in .*\/(\d{20})\.log\n {2}-1 is followed by (\d+)\n/gm;

/** Runs dump-log over `files` and classifies its lines. `decoder` is a flag such as `--offsets-decoder`. */
export async function dumpLog(files: readonly string[], ...switches: readonly string[]): Promise<DumpLogResult> {
  const { code, stdout, stderr } = await java('dumpLog', ['--files', files.join(','), ...switches], '', 60_000);
  // Mismatches and gaps come on stderr, with exit code 0: both streams are read alike.
  return judged(`${stdout}\n${stderr}`, code);
}

interface DumpLogCall {
  readonly files: readonly string[];
  readonly switches: readonly string[];
}

/** Like `dumpLog`, for several calls. A call without files returns an empty result. */
export async function dumpLogs(calls: readonly DumpLogCall[]): Promise<DumpLogResult[]> {
  return Promise.all(
    calls.map(({ files, switches }) => (files.length > 0 ? dumpLog(files, ...switches) : judged('', 0))),
  );
}

function judged(output: string, code: number | null): DumpLogResult {
  const text = output.replaceAll(firstOfSegment, (whole, base, first) => (BigInt(base) === BigInt(first) ? '' : whole));
  const lines = text.split('\n');
  const errorLines = lines.filter((line) => !goodLines.some((good) => good.test(line)));
  if (code !== 0) errorLines.push(`exit ${code} after ${output.trimEnd().split('\n').at(-1)}`);
  return {
    batches: lines.filter((line) => line.startsWith('baseOffset: ')).length,
    records: lines.filter((line) => line.startsWith('| offset: ')).length,
    errorLines,
    stdout: output,
  };
}

/** The files of all partitions in a data directory, by kind, without `__cluster_metadata` and pending deletions. */
export function dataFiles(dataDir: string): {
  logs: string[];
  offsets: string[];
  indexes: string[];
  snapshots: string[];
} {
  const files = { logs: [] as string[], offsets: [] as string[], indexes: [] as string[], snapshots: [] as string[] };
  for (const entry of readdirSync(dataDir, { withFileTypes: true })) {
    if (!entry.isDirectory() || entry.name.startsWith('__cluster_metadata') || entry.name.endsWith('-delete')) continue;
    for (const name of readdirSync(join(dataDir, entry.name))) {
      const path = join(dataDir, entry.name, name);
      if (statSync(path).size === 0) continue;
      if (/^\d{20}\.log$/.test(name))
        (entry.name.startsWith('__consumer_offsets-') ? files.offsets : files.logs).push(path);
      if (/^\d{20}\.(index|timeindex)$/.test(name)) files.indexes.push(path);
      if (/^\d{20}\.snapshot$/.test(name)) files.snapshots.push(path);
    }
  }
  return files;
}

function find(): Classpath {
  try {
    if ('missing' in kafkaJars() && process.env.MQLAB_JAVA === '1') installKafka(() => {});
    return kafkaJars();
  } catch (error) {
    return { missing: (error as Error).message };
  }
}
