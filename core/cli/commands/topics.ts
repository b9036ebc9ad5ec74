import type { Command } from 'commander';
import type { Admin, NewTopic } from '../../client/admin/admin.ts';
import { UsageError, wholeNumber } from '../../support/usage-error.ts';
import { type ClientFlags, jsonFlag, properties, serverFlags, withAdmin } from '../kit/client-options.ts';
import { command, flag, refused } from '../kit/flags.ts';
import { say, sayJson } from '../kit/output.ts';
import { type NameChoice, namesOf } from '../values/names.ts';
import { type DescribeFlags, describeTopics } from './topics-describe.ts';

/** `mqlab topics`: the counterpart of kafka-topics. */
interface Flags extends ClientFlags, DescribeFlags {
  readonly topic?: readonly string[];
  readonly partitions?: string;
  readonly replicationFactor?: string;
  readonly replicaAssignment?: string;
  readonly config?: readonly string[];
  readonly ifNotExists?: boolean;
  readonly ifExists?: boolean;
  readonly excludeInternal?: boolean;
  readonly json?: boolean;
  readonly create?: boolean;
  readonly list?: boolean;
  readonly describe?: boolean;
  readonly alter?: boolean;
  readonly delete?: boolean;
}

const SERVER = '127.0.0.1:9092';
const PARTITIONS_MAX = 0x7fff_ffff;
const REPLICAS_MAX = 0x7fff;

export function topicsCommand(): Command {
  const [server, ...rest] = serverFlags();
  server!.description += ` (default: ${SERVER})`;
  return command({
    name: 'topics',
    about: 'Create, list, describe, alter and delete topics',
    examples: ['mqlab topics --create --topic orders --partitions 3', 'mqlab topics --describe --topic orders'],
    actions: [
      flag('--create', 'Create a topic'),
      flag('--list', 'List topic names'),
      flag('--describe', 'Show the partitions, leaders, ISR and settings of topics'),
      flag('--alter', 'Increase the number of partitions'),
      flag('--delete', 'Delete topics'),
    ],
    flags: [
      server!,
      ...rest,
      flag('--topic <name>', 'Topic name, or a regular expression for the whole name (repeatable)').many(),
      flag('--partitions <n>', "Number of partitions (default: the broker's num.partitions)")
        .with('--create', '--alter')
        .orElse('to add partitions, use --alter'),
      flag('--replication-factor <n>', "Replicas per partition (default: the broker's default.replication.factor)")
        .with('--create')
        .orElse('to change the replicas of an existing topic, use mqlab reassign'),
      flag('--replica-assignment <list>', 'Broker IDs of each partition, such as 1:2,2:3 for two partitions').with(
        '--create',
        '--alter',
      ),
      flag('--config <key=value>', 'Topic setting, such as retention.ms=3600000 (repeatable)')
        .many()
        .with('--create')
        .orElse('to change an existing topic, use mqlab configs --alter --topic NAME --add-config KEY=VALUE'),
      flag('--if-not-exists', 'Do not fail if the topic already exists').with('--create'),
      flag('--if-exists', 'Do not fail if the topic does not exist').with('--describe', '--alter', '--delete'),
      flag('--exclude-internal', 'Exclude internal topics').with('--list', '--describe'),
      flag('--topic-id <id>', 'Select the topic by ID').with('--describe').not('--topic'),
      flag('--unavailable-partitions', 'Show only partitions without a leader').with('--describe'),
      flag('--under-replicated-partitions', 'Show only partitions with replicas outside the ISR').with('--describe'),
      flag('--under-min-isr-partitions', 'Show only partitions whose ISR is smaller than min.insync.replicas').with(
        '--describe',
      ),
      flag('--at-min-isr-partitions', 'Show only partitions whose ISR size equals min.insync.replicas').with(
        '--describe',
      ),
      flag('--topics-with-overrides', 'Show only topics with overridden settings, without their partitions')
        .with('--describe')
        .not(
          '--unavailable-partitions',
          '--under-replicated-partitions',
          '--under-min-isr-partitions',
          '--at-min-isr-partitions',
        ),
      jsonFlag('topic').with('--list', '--describe'),
      refused('--delete-config <name>', 'use mqlab configs --alter --topic NAME --delete-config KEY'),
      refused('--partition-size-limit-per-response <n>', 'the output is not paginated'),
      refused('--zookeeper <server>', 'use --bootstrap-server HOST:PORT'),
    ],
  }).action(async (flags: Flags) => {
    if (!flags.list && !flags.describe && flags.topic === undefined) throw new UsageError('--topic is required');
    const action = flags.create ? create : flags.list ? list : flags.describe ? describe : flags.alter ? alter : remove;
    const choice = flags.create || flags.topic === undefined ? null : namesOf('--topic', flags.topic);
    await action(flags, choice);
  });
}

const onCluster = (flags: Flags, action: (admin: Admin) => Promise<void>): Promise<void> =>
  withAdmin('topics', flags, action, { fallbackServer: SERVER });

async function create(flags: Flags): Promise<void> {
  const configs = properties('--config', flags.config ?? []);
  const { partitions, replicationFactor, replicaAssignment } = flags;
  if (replicaAssignment !== undefined && (partitions !== undefined || replicationFactor !== undefined))
    throw new UsageError('--replica-assignment cannot be used with --partitions or --replication-factor');
  const shape: Omit<NewTopic, 'name'> = {
    ...(partitions === undefined ? {} : { partitions: wholeNumber('--partitions', partitions, 1, PARTITIONS_MAX) }),
    ...(replicationFactor === undefined
      ? {}
      : { replicationFactor: wholeNumber('--replication-factor', replicationFactor, 1, REPLICAS_MAX) }),
    ...(replicaAssignment === undefined ? {} : { assignments: parseAssignment(replicaAssignment) }),
    configs,
  };
  const names = flags.topic!.flatMap((each) => each.split(',')).filter((each) => each !== '');
  if (names.length === 0) throw new UsageError('--topic is required');
  await onCluster(flags, async (admin) => {
    for (const name of names) {
      try {
        await admin.createTopics([{ name, ...shape }]);
        say(`Created topic ${name}.`);
      } catch (error) {
        if (flags.ifNotExists && kindOf(error) === 'TOPIC_ALREADY_EXISTS') continue;
        throw error;
      }
    }
  });
}

function parseAssignment(text: string): number[][] {
  return text
    .split(',')
    .map((partition) => partition.split(':').map((id) => wholeNumber('--replica-assignment', id, 0, PARTITIONS_MAX)));
}

async function list(flags: Flags, choice: NameChoice | null): Promise<void> {
  await onCluster(flags, async (admin) => {
    const names = await admin.listTopics({ includeInternal: !flags.excludeInternal });
    for (const name of names) {
      if (choice !== null && !choice.has(name)) continue;
      if (flags.json) sayJson({ name });
      else say(name);
    }
  });
}

async function describe(flags: Flags, choice: NameChoice | null): Promise<void> {
  if (flags.ifExists && choice === null && flags.topicId === undefined)
    throw new UsageError('--if-exists requires --topic or --topic-id');
  await onCluster(flags, (admin) => describeTopics(admin, flags, choice));
}

async function alter(flags: Flags, choice: NameChoice | null): Promise<void> {
  if (flags.partitions === undefined) throw new UsageError('--alter requires --partitions');
  const count = wholeNumber('--partitions', flags.partitions, 1, PARTITIONS_MAX);
  const assignment = flags.replicaAssignment === undefined ? null : parseAssignment(flags.replicaAssignment);
  if (assignment !== null && assignment.length !== count)
    throw new UsageError(
      `--replica-assignment ${flags.replicaAssignment} lists ${assignment.length} partitions, but --partitions is ${count}`,
    );
  await onCluster(flags, async (admin) => {
    for (const name of await existing(admin, choice!, flags)) {
      await unlessAbsent(flags, async () => {
        if (assignment === null) return admin.createPartitions(name, count);
        const [topic] = await admin.describeTopics([name]);
        await admin.createPartitions(name, count, assignment.slice(topic!.partitions.length));
      });
    }
  });
}

async function remove(flags: Flags, choice: NameChoice | null): Promise<void> {
  await onCluster(flags, async (admin) => {
    for (const name of await existing(admin, choice!, flags))
      await unlessAbsent(flags, () => admin.deleteTopics([name]));
  });
}

/** Returns the exact names, or the topics that match a pattern. Throws if a pattern matches none. */
async function existing(admin: Admin, choice: NameChoice, flags: Flags): Promise<readonly string[]> {
  if (choice.exact !== null) return choice.exact;
  const names = (await admin.listTopics({ includeInternal: true })).filter((name) => choice.has(name));
  if (names.length === 0 && !flags.ifExists) throw new Error(`no topic matches ${flags.topic!.join(', ')}`);
  return names;
}

async function unlessAbsent(flags: Flags, action: () => Promise<void>): Promise<void> {
  try {
    await action();
  } catch (error) {
    if (!flags.ifExists || kindOf(error) !== 'UNKNOWN_TOPIC_OR_PARTITION') throw error;
  }
}

function kindOf(error: unknown): string | null {
  return error instanceof Error && 'kind' in error ? String(error.kind) : null;
}
