import type { Command } from 'commander';
import type { Admin } from '../../client/admin/admin.ts';
import { ClientError } from '../../client/client-error.ts';
import type { TopicPartition } from '../../client/consumer/topic-partition.ts';
import { UsageError, wholeNumber } from '../../support/usage-error.ts';
import { type ClientFlags, jsonFlag, serverFlags, withAdmin } from '../kit/client-options.ts';
import { command, flag } from '../kit/flags.ts';
import { note, say, sayJson } from '../kit/output.ts';
import { sayRows } from '../kit/rows.ts';
import { pattern } from '../values/names.ts';
import { type DescribeFlags, describeGroups } from './groups-describe.ts';
import { type ResetFlags, resetOffsets, resetPlanOf } from './groups-reset.ts';

/** `mqlab groups`: the counterpart of kafka-consumer-groups, kafka-share-groups and kafka-groups. */
interface Options extends ClientFlags, DescribeFlags, ResetFlags {
  readonly list?: boolean;
  readonly describe?: boolean;
  readonly delete?: boolean;
  readonly deleteOffsets?: boolean;
  readonly resetOffsets?: boolean;
  readonly validateRegex?: string;
  readonly group?: readonly string[];
  readonly allGroups?: boolean;
  readonly topic?: readonly string[];
  readonly type?: string | true;
  readonly groupType?: string;
  readonly protocol?: string;
  readonly consumer?: boolean;
  readonly share?: boolean;
  readonly timeout?: string;
  readonly json?: boolean;
}

const SCENARIOS = [
  '--to-earliest',
  '--to-latest',
  '--to-current',
  '--to-datetime',
  '--by-duration',
  '--to-offset',
  '--shift-by',
  '--from-file',
];

export function groupsCommand(): Command {
  const scenario = (flags: string, about: string) => {
    const made = flag(flags, about).with('--reset-offsets');
    return made.not(...SCENARIOS.filter((each) => each !== made.long));
  };
  return command({
    name: 'groups',
    about: 'List, describe and delete groups, and reset their offsets',
    examples: [
      'mqlab groups --bootstrap-server localhost:9092 --describe --group billing',
      'mqlab groups --bootstrap-server localhost:9092 --reset-offsets --group billing --all-topics --to-earliest --execute',
    ],
    actions: [
      flag('--list', 'List groups with their type and state'),
      flag('--describe', 'Show committed offsets and lag, or what --members or --state selects'),
      flag('--delete', 'Delete groups that have no members'),
      flag('--reset-offsets', 'Reset the committed offsets of a group that has no members'),
      flag('--delete-offsets', 'Delete the committed offsets of topics that the group is not subscribed to'),
      flag('--validate-regex <re2>', 'Check that a subscription pattern is a valid regular expression'),
    ],
    flags: [
      ...serverFlags(),
      flag('--group <id>', 'Group ID (repeatable)')
        .many()
        .with('--describe', '--delete', '--reset-offsets', '--delete-offsets')
        .not('--all-groups'),
      flag('--all-groups', 'Apply to all groups').with('--describe', '--delete', '--reset-offsets'),
      flag('--offsets', 'Show committed offsets and lag (the default)').with('--describe').not('--members', '--state'),
      flag('--members', 'Show members and their assignments').with('--describe').not('--state'),
      flag('--state [states]', 'Show the group state, or list only groups in these states, such as stable,empty').with(
        '--describe',
        '--list',
      ),
      flag('--verbose', 'Also show epochs').with('--describe'),
      flag('--type [types]', 'List only groups of these types: classic, consumer, share')
        .also('--group-type')
        .with('--list'),
      flag('--protocol <name>', 'List only groups with this protocol type, such as consumer or connect').with('--list'),
      flag('--consumer', 'List only consumer groups').with('--list').not('--share'),
      flag('--share', 'List only share groups').with('--list'),
      flag(
        '--topic <name[:partitions]>',
        'Topic, optionally with partitions, such as orders or orders:0,2 (repeatable)',
      )
        .many()
        .with('--reset-offsets', '--delete-offsets')
        .not('--all-topics')
        .orElse('to delete only the offsets of a topic, use --delete-offsets'),
      flag('--all-topics', 'Reset all topics that the group has committed offsets for').with('--reset-offsets'),
      scenario('--to-earliest', 'Reset to the earliest offset'),
      scenario('--to-latest', 'Reset to the latest offset'),
      scenario('--to-current', 'Reset to the current committed offset'),
      scenario(
        '--to-datetime <time>',
        'Reset to the first record at or after this time, such as 2026-01-31T12:00:00.000 (default zone: UTC)',
      ),
      scenario('--by-duration <duration>', 'Reset to this long before now, such as PT1H30M'),
      scenario('--to-offset <n>', 'Reset to this offset'),
      scenario('--shift-by <n>', 'Shift the offset by n, which may be negative'),
      scenario('--from-file <csv>', 'Reset to the offsets in a CSV file written by --export').not(
        '--topic',
        '--all-topics',
      ),
      flag('--dry-run', 'Show the new offsets without committing them (the default)')
        .with('--reset-offsets')
        .not('--execute'),
      flag('--execute', 'Commit the new offsets').with('--reset-offsets'),
      flag('--export', 'Print the new offsets as CSV for --from-file').with('--reset-offsets').not('--json'),
      flag('--timeout <ms>', 'Time limit for each request and its retries, in milliseconds (default: 60000)').with(
        '--list',
        '--describe',
        '--delete',
        '--reset-offsets',
        '--delete-offsets',
      ),
      jsonFlag('row'),
    ],
  }).action(run);
}

async function run(options: Options): Promise<void> {
  if (options.validateRegex !== undefined) return validate(options.validateRegex, options);
  const { list: isList, group = [], allGroups } = options;
  if (!isList && group.length === 0 && !allGroups) throw new UsageError('--group or --all-groups is required');
  if (options.deleteOffsets && options.topic === undefined) throw new UsageError('--delete-offsets requires --topic');
  if (options.deleteOffsets && group.length > 1) throw new UsageError('--delete-offsets accepts only one --group');
  const plan = options.resetOffsets ? resetPlanOf(options) : null;
  const timeoutMs = options.timeout === undefined ? undefined : wholeNumber('--timeout', options.timeout, 1);
  const limit = timeoutMs === undefined ? {} : { timeoutMs };
  const act = async (admin: Admin): Promise<void> => {
    const ids = allGroups ? (await admin.listGroups()).map((each) => each.groupId) : [...new Set(group)];
    if (isList) await list(admin, options);
    else if (options.describe) await describeGroups(admin, ids, options, timeoutMs);
    else if (options.delete) await remove(admin, ids, options);
    else if (options.deleteOffsets) await removeOffsets(admin, ids[0]!, options);
    else await resetOffsets(admin, ids, plan!, options);
  };
  await withAdmin('groups', options, act, limit);
}

function validate(text: string, { json }: Options): void {
  let problem: string | null = null;
  try {
    pattern('--validate-regex', text);
  } catch (error) {
    problem = (error as Error).message;
  }
  if (json) sayJson({ pattern: text, valid: problem === null });
  else say(problem === null ? `The regular expression \`${text}\` is valid.` : problem);
  if (problem !== null) throw new UsageError(`--validate-regex ${text}: invalid regular expression`);
}

async function list(admin: Admin, options: Options): Promise<void> {
  const wanted = (value: string | true | undefined): readonly string[] | null =>
    value === undefined || value === true ? null : value.split(',').map((each) => each.trim().toLowerCase());
  const [states, types] = [wanted(options.state), wanted(options.type)];
  const groups = (await admin.listGroups()).filter(
    ({ state, type, protocolType }) =>
      (states === null || states.includes(state.toLowerCase())) &&
      (types === null || types.includes(type.toLowerCase())) &&
      (options.protocol === undefined || options.protocol === protocolType) &&
      (!options.share || type === 'Share') &&
      (!options.consumer || type === 'Consumer' || (type === 'Classic' && ['consumer', ''].includes(protocolType))),
  );
  const rows = groups.map((each) => [each.groupId, each.type, each.protocolType, each.state]);
  sayRows(options.json, ['GROUP', 'TYPE', 'PROTOCOL', 'STATE'], rows, 'No groups found.');
}

/** Tries to delete every group, then fails if any deletion failed. */
async function remove(admin: Admin, groupIds: readonly string[], { json }: Options): Promise<void> {
  const results = await admin.deleteGroupsEach(groupIds);
  const failures: ClientError[] = [];
  for (const groupId of groupIds) {
    const result = results.get(groupId);
    if (result instanceof ClientError) failures.push(result);
    else if (json) sayJson({ group: groupId, deleted: true });
    else say(`Deleted group ${groupId}.`);
  }
  if (failures.length > 0) throw new Error(failures.map((each) => each.message).join('\n'));
}

async function removeOffsets(admin: Admin, groupId: string, options: Options): Promise<void> {
  const [group] = await admin.describeGroups([groupId]);
  if (group!.type === 'Share') return removeShareOffsets(admin, groupId, options);
  const committed = await admin.listConsumerGroupOffsets(groupId);
  const places: TopicPartition[] = [];
  for (const given of options.topic!) {
    const match = /^([^:]+)(?::(\d+(?:,\d+)*))?$/.exec(given);
    if (match === null) throw new UsageError(`--topic ${given}: expected NAME or NAME:PARTITION,PARTITION…`);
    const own = [...committed.values()].filter(({ topic }) => topic === match[1]);
    const partitions = match[2]?.split(',').map(Number) ?? own.map(({ partition }) => partition);
    if (partitions.length === 0) throw new Error(`group ${groupId} has no committed offsets for ${match[1]}`);
    places.push(...partitions.map((partition) => ({ topic: match[1]!, partition })));
  }
  const results = await admin.deleteConsumerGroupOffsetsEach(groupId, places);
  const rows = places.map(({ topic, partition }) => {
    const result = results.get(`${topic}-${partition}`);
    return [groupId, topic, partition, result instanceof ClientError ? result.message : 'deleted'];
  });
  sayRows(options.json, ['GROUP', 'TOPIC', 'PARTITION', 'STATUS'], rows, `No offsets to delete for ${groupId}.`);
  const failed = [...results.values()].filter((each) => each instanceof ClientError).length;
  if (failed > 0) throw new Error(`${failed} of ${places.length} offsets could not be deleted`);
  if (!options.json) note(`deleted ${places.length} offsets of group ${groupId}`);
}

/** Share group offsets can be deleted only for whole topics. */
async function removeShareOffsets(admin: Admin, groupId: string, options: Options): Promise<void> {
  const topics = options.topic!;
  const split = topics.find((each) => each.includes(':'));
  if (split !== undefined)
    throw new UsageError(`--topic ${split}: share group offsets can be deleted only for whole topics`);
  const results = await admin.deleteShareGroupOffsetsEach(groupId, topics);
  const failed = topics.flatMap((topic) => {
    const result = results.get(topic);
    if (result instanceof ClientError) return [result.message];
    if (options.json) sayJson({ group: groupId, topic, partition: null, status: 'deleted' });
    else say(`Deleted the offsets of ${topic} in share group ${groupId}.`);
    return [];
  });
  if (failed.length > 0) throw new Error(failed.join('\n'));
}
