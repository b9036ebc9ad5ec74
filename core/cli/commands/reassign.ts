import type { Command } from 'commander';
import type { Admin } from '../../client/admin/admin.ts';
import type { ReplicaMove } from '../../client/admin/log-dirs.ts';
import { ClientError } from '../../client/client-error.ts';
import { comparePartitions, keyOf, type TopicPartition } from '../../client/consumer/topic-partition.ts';
import { UsageError, wholeNumber } from '../../support/usage-error.ts';
import { type ClientFlags, serverFlags, withAdmin } from '../kit/client-options.ts';
import { command, flag, refused } from '../kit/flags.ts';
import { note, say, sayJson } from '../kit/output.ts';
import { sayRows } from '../kit/rows.ts';
import { readJson } from '../kit/text-file.ts';
import { brokerIds, readPartitions } from '../values/partition-files.ts';
import { dirMoveStates, startDirMoves } from './reassign-dirs.ts';
import { proposed } from './reassign-plan.ts';
import { clearThrottles, setThrottles } from './reassign-throttles.ts';

/**
 * `mqlab reassign`: the counterpart of kafka-reassign-partitions.
 *
 * Invariant: the whole file is validated before any replica moves, and the previous assignment is printed for rollback.
 */
interface Flags extends ClientFlags {
  readonly generate?: boolean;
  readonly execute?: boolean;
  readonly verify?: boolean;
  readonly cancel?: boolean;
  readonly list?: boolean;
  readonly reassignmentJsonFile?: string;
  readonly topicsToMoveJsonFile?: string;
  readonly brokerList?: string;
  readonly additional?: boolean;
  readonly throttle?: string;
  readonly replicaAlterLogDirsThrottle?: string;
  readonly preserveThrottles?: boolean;
  readonly disableRackAware?: boolean;
  readonly disallowReplicationFactorChange?: boolean;
  readonly timeout?: string;
  readonly json?: boolean;
}

const FILE = '--reassignment-json-file';
const TOPICS_FILE = '--topics-to-move-json-file';
const DIR_START_MS_MAX = 10_000;

export function reassignCommand(): Command {
  return command({
    name: 'reassign',
    about: 'Move replicas between brokers or log directories',
    examples: [
      'mqlab reassign --bootstrap-server localhost:9092 --execute --reassignment-json-file plan.json',
      'mqlab reassign --bootstrap-server localhost:9092 --verify --reassignment-json-file plan.json',
    ],
    actions: [
      flag('--generate', 'Propose a reassignment for some topics'),
      flag('--execute', 'Start the reassignment in a file'),
      flag('--verify', 'Show the progress of a reassignment, and remove its throttles once it completes'),
      flag('--cancel', 'Cancel a reassignment and restore the previous replicas'),
      flag('--list', 'List the reassignments in progress'),
    ],
    flags: [
      ...serverFlags(),
      flag(
        `${FILE} <file>`,
        'The reassignment: {"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[1,2]}]}',
      ).with('--execute', '--verify', '--cancel'),
      flag(`${TOPICS_FILE} <file>`, 'The topics to move: {"version":1,"topics":[{"topic":"t"}]}').with('--generate'),
      flag('--broker-list <ids>', 'Comma-separated IDs of the target brokers').with('--generate'),
      flag('--disable-rack-aware', 'Ignore racks when placing replicas').with('--generate'),
      flag('--additional', 'Start even if other reassignments are in progress').with('--execute'),
      flag('--throttle <bytes>', 'Limit replication between brokers, in bytes per second (default: unchanged)').with(
        '--execute',
      ),
      flag(
        '--replica-alter-log-dirs-throttle <bytes>',
        'Limit moves between log directories, in bytes per second (default: unchanged)',
      ).with('--execute'),
      flag('--disallow-replication-factor-change', 'Reject a reassignment that changes the replication factor').with(
        '--execute',
      ),
      flag(
        '--timeout <ms>',
        `Milliseconds to wait for log directory moves to start (default: ${DIR_START_MS_MAX})`,
      ).with('--execute', '--cancel'),
      flag('--preserve-throttles', 'Do not remove throttles').with('--verify', '--cancel'),
      flag('--json', 'Print JSON').with('--list', '--verify', '--generate'),
      refused('--bootstrap-controller <server>', 'use --bootstrap-server; brokers forward requests to the controller'),
    ],
  }).action(run);
}

async function run(flags: Flags): Promise<void> {
  if (flags.generate) return generate(flags);
  if (flags.list) return withAdmin('reassign', flags, (admin) => list(admin, flags));
  const path = flags.reassignmentJsonFile;
  if (path === undefined) throw new UsageError(`${FILE} is required`);
  const file = readMoves(path);
  const action = flags.execute ? execute : flags.verify ? verify : cancel;
  await withAdmin('reassign', flags, (admin) => action(admin, file, flags));
}

interface Target extends TopicPartition {
  readonly replicas: readonly number[];
}

interface MovesFile {
  readonly targets: readonly Target[];
  readonly dirs: readonly ReplicaMove[];
}

function readMoves(path: string): MovesFile {
  const dirs: ReplicaMove[] = [];
  const targets = readPartitions(FILE, path).map(({ topic, partition, replicas, log_dirs: paths }) => {
    const name = keyOf({ topic, partition });
    const isSound =
      Array.isArray(replicas) && replicas.length > 0 && replicas.every((id) => Number.isInteger(id) && id >= 0);
    if (!isSound) throw new UsageError(`${FILE} ${path}: ${name} requires "replicas", a list of broker IDs`);
    const ids = replicas as number[];
    if (new Set(ids).size < ids.length)
      throw new UsageError(`${FILE} ${path}: ${name} has a duplicate broker in "replicas"`);
    if (paths === undefined) return { topic, partition, replicas: ids };
    if (!Array.isArray(paths) || paths.length !== ids.length || paths.some((each) => typeof each !== 'string'))
      throw new UsageError(`${FILE} ${path}: ${name} requires one "log_dirs" entry per replica, a path or "any"`);
    for (const [i, dir] of (paths as string[]).entries())
      if (dir !== 'any') dirs.push({ topic, partition, brokerId: ids[i]!, logDir: dir });
    return { topic, partition, replicas: ids };
  });
  if (targets.length === 0) throw new UsageError(`${FILE} ${path}: the file lists no partitions`);
  return { targets, dirs };
}

const fileOf = (partitions: readonly Target[]) => ({
  version: 1,
  partitions: partitions.map(({ topic, partition, replicas }) => ({ topic, partition, replicas })),
});

async function generate(flags: Flags): Promise<void> {
  const { topicsToMoveJsonFile: path, brokerList } = flags;
  if (path === undefined) throw new UsageError(`${TOPICS_FILE} is required`);
  if (brokerList === undefined) throw new UsageError('--broker-list is required');
  const brokers = brokerIds('--broker-list', brokerList);
  const file = readJson(TOPICS_FILE, path) as { topics?: { topic?: unknown }[] } | null;
  const names = Array.isArray(file?.topics) ? file.topics.map((each) => each?.topic) : [];
  if (names.length === 0 || names.some((name) => typeof name !== 'string'))
    throw new UsageError(`${TOPICS_FILE} ${path}: expected {"version":1,"topics":[{"topic":"t"}]}`);
  await withAdmin('reassign', flags, async (admin) => {
    const topics = await admin.describeTopics([...new Set(names as string[])]);
    const { brokers: known } = await admin.describeCluster();
    const absent = brokers.filter((id) => !known.some(({ nodeId }) => nodeId === id));
    if (absent.length > 0) throw new UsageError(`--broker-list ${brokerList}: unknown broker ${absent.join(', ')}`);
    const racks = new Map(known.map(({ nodeId, rack }) => [nodeId, flags.disableRackAware ? null : rack]));
    const current = topics.flatMap(({ name, partitions }) =>
      partitions.map(({ index, replicas }) => ({ topic: name, partition: index, replicas })),
    );
    const plan = proposed(
      current,
      brokers.map((id) => ({ id, rack: racks.get(id) ?? null })),
    );
    if (flags.json) return sayJson({ current: fileOf(current), proposed: fileOf(plan) });
    say(`Current partition replica assignment\n${JSON.stringify(fileOf(current))}\n`);
    say(`Proposed partition reassignment configuration\n${JSON.stringify(fileOf(plan))}`);
  });
}

async function execute(admin: Admin, { targets, dirs }: MovesFile, flags: Flags): Promise<void> {
  const limit = (name: string, value: string | undefined): number | null => {
    const bytes = value === undefined ? -1 : wholeNumber(name, value, -1);
    return bytes < 0 ? null : bytes;
  };
  const { additional } = flags;
  const throttle = limit('--throttle', flags.throttle);
  const dirThrottle = limit('--replica-alter-log-dirs-throttle', flags.replicaAlterLogDirsThrottle);
  const startMs = flags.timeout === undefined ? DIR_START_MS_MAX : wholeNumber('--timeout', flags.timeout, 0);
  const moving = [...(await admin.listPartitionReassignments()).values()];
  if (moving.length > 0 && !additional)
    throw new Error(
      `${moving.length} partitions are already being reassigned; use --list to see them, or --additional to start more`,
    );
  await checkBrokers(admin, targets);
  const current = await currentOf(admin, targets);
  say(`Current partition replica assignment\n\n${JSON.stringify(fileOf(current))}\n`);
  say(`Save this to use as the ${FILE} option during rollback`);
  await setThrottles(admin, { moving, current, targets, dirs, throttle, dirThrottle });
  const options = { allowReplicationFactorChange: !flags.disallowReplicationFactorChange };
  checkEach(await admin.alterPartitionReassignmentsEach(targets, options));
  say(
    `Successfully started partition reassignment${targets.length === 1 ? '' : 's'} for ${targets.map(keyOf).join(',')}`,
  );
  await startDirMoves(admin, dirs, startMs);
}

function checkEach(results: ReadonlyMap<string, true | ClientError>): void {
  const failures = [...results.values()].filter((each) => each instanceof ClientError);
  if (failures.length > 0) throw new Error(failures.map((each) => each.message).join('\n'));
}

async function checkBrokers(admin: Admin, targets: readonly Target[]): Promise<void> {
  const { brokers } = await admin.describeCluster();
  const known = new Set(brokers.map(({ nodeId }) => nodeId));
  const absent = [...new Set(targets.flatMap(({ replicas }) => replicas))].filter((id) => !known.has(id));
  if (absent.length > 0)
    throw new Error(`unknown broker ${absent.join(', ')}; the brokers are ${[...known].join(', ')}`);
}

/** Returns the current replicas. Throws if a partition does not exist. */
async function currentOf(admin: Admin, places: readonly TopicPartition[]): Promise<Target[]> {
  const topics = await admin.describeTopics([...new Set(places.map(({ topic }) => topic))]);
  return places.map(({ topic, partition }) => {
    const found = topics.find(({ name }) => name === topic)?.partitions.find(({ index }) => index === partition);
    if (found === undefined) throw new Error(`partition ${topic}-${partition} does not exist`);
    return { topic, partition, replicas: found.replicas };
  });
}

type MoveState = 'in progress' | 'completed' | 'not as in the file';

async function verify(admin: Admin, { targets, dirs }: MovesFile, flags: Flags): Promise<void> {
  const moving = await admin.listPartitionReassignments();
  const current = await currentOf(admin, targets);
  const isSame = (a: readonly number[], b: readonly number[]): boolean => a.join() === b.join();
  const states = targets.map((target, i) => {
    const { replicas } = current[i]!;
    const isMoving = moving.has(keyOf(target));
    const state: MoveState = isMoving
      ? 'in progress'
      : isSame(replicas, target.replicas)
        ? 'completed'
        : 'not as in the file';
    return { ...target, state, replicas };
  });
  const moves = await dirMoveStates(admin, dirs);
  const isDone = moving.size === 0 && moves.every(({ state }) => state !== 'in progress');
  if (flags.json) {
    for (const each of [...states, ...moves]) sayJson(each);
  } else {
    say('Status of partition reassignment:');
    for (const [i, { state, replicas, ...place }] of states.entries()) {
      const text = {
        'in progress': `Reassignment of partition ${keyOf(place)} is still in progress.`,
        completed: `Reassignment of partition ${keyOf(place)} is completed.`,
        'not as in the file': `There is no active reassignment of partition ${keyOf(place)}, but replica set is ${replicas.join(',')} rather than ${targets[i]!.replicas.join(',')}.`,
      };
      say(text[state]);
    }
    for (const { state, logDir, brokerId, ...place } of moves)
      say(`Reassignment of replica ${keyOf(place)}-${brokerId} to ${logDir}: ${state}.`);
  }
  if (isDone && !flags.preserveThrottles && (await clearThrottles(admin, targets)))
    note('removed the replication throttles');
}

async function cancel(admin: Admin, { targets, dirs }: MovesFile, flags: Flags): Promise<void> {
  const wanted = new Set(targets.map(keyOf));
  const active = [...(await admin.listPartitionReassignments()).values()].filter((each) => wanted.has(keyOf(each)));
  if (active.length === 0) say('None of the specified partition reassignments are active.');
  else {
    checkEach(
      await admin.alterPartitionReassignmentsEach(
        active.map(({ topic, partition }) => ({ topic, partition, replicas: null })),
      ),
    );
    say(
      `Successfully cancelled partition reassignment${active.length === 1 ? '' : 's'} for: ${active.map(keyOf).join(',')}`,
    );
  }
  const moves = (await dirMoveStates(admin, dirs)).filter(({ state }) => state === 'in progress');
  const startMs = flags.timeout === undefined ? DIR_START_MS_MAX : wholeNumber('--timeout', flags.timeout, 0);
  // Moving a replica to its current directory cancels the copy in progress.
  await startDirMoves(
    admin,
    moves.map(({ currentDir, ...move }) => ({ ...move, logDir: currentDir! })),
    startMs,
  );
  if (!flags.preserveThrottles) await clearThrottles(admin, targets);
}

async function list(admin: Admin, { json }: Flags): Promise<void> {
  const found = [...(await admin.listPartitionReassignments()).values()].sort(comparePartitions);
  const ids = (replicas: readonly number[]) => replicas.join(',') || null;
  if (json) for (const each of found) sayJson(each);
  else {
    const rows = found.map((each) => [
      each.topic,
      each.partition,
      ids(each.replicas),
      ids(each.addingReplicas),
      ids(each.removingReplicas),
    ]);
    sayRows(false, ['TOPIC', 'PARTITION', 'REPLICAS', 'ADDING', 'REMOVING'], rows, 'No partition reassignments found.');
  }
}
