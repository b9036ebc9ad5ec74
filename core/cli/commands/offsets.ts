import type { Command } from 'commander';
import type { Admin } from '../../client/admin/admin.ts';
import type { OffsetSpec } from '../../client/admin/log-ends.ts';
import { ClientError } from '../../client/client-error.ts';
import { comparePartitions, keyOf, type TopicPartition } from '../../client/consumer/topic-partition.ts';
import { UsageError } from '../../support/usage-error.ts';
import { type ClientFlags, jsonFlag, serverFlags, withAdmin } from '../kit/client-options.ts';
import { command, flag } from '../kit/flags.ts';
import { note, say, sayJson } from '../kit/output.ts';
import { type NameChoice, namesOf } from '../values/names.ts';

/** `mqlab offsets`: the counterpart of kafka-get-offsets. Prints `topic:partition:offset` lines. */
interface Flags extends ClientFlags {
  readonly topic?: readonly string[];
  readonly partitions?: string;
  readonly topicPartitions?: string;
  readonly time: string;
  readonly excludeInternalTopics?: boolean;
  readonly json?: boolean;
}

/** The names that kafka-get-offsets accepts, in the order of its numbers -1, -2 and so on. */
const TIMES: Readonly<Record<string, OffsetSpec>> = {
  latest: 'latest',
  earliest: 'earliest',
  'max-timestamp': 'max-timestamp',
  'earliest-local': 'earliest-local',
  'latest-tiered': 'latest-tiered',
  'earliest-pending-upload': 'earliest-pending-upload',
};
const SPECIAL = Object.keys(TIMES);

export function offsetsCommand(): Command {
  return command({
    name: 'offsets',
    about: 'Show the earliest or latest offsets, or the offsets at a timestamp',
    examples: ['mqlab offsets --bootstrap-server localhost:9092 --topic orders --time earliest'],
    flags: [
      ...serverFlags(),
      flag(
        '--topic <name>',
        'Topic name, or a regular expression for the whole name (repeatable, default: all)',
      ).many(),
      flag('--partitions <ids>', 'Comma-separated partition numbers (default: all)'),
      flag(
        '--topic-partitions <list>',
        'Topics with partitions or ranges, such as t:1,u:0-3,v:5-,w. Ranges exclude the upper bound',
      ).not('--topic', '--partitions'),
      flag('--time <time>', `Timestamp in milliseconds since the epoch, or ${SPECIAL.join(', ')}`).default('latest'),
      flag('--exclude-internal-topics', 'Exclude internal topics'),
      jsonFlag('partition'),
    ],
  }).action(run);
}

type Filter = (place: TopicPartition) => boolean;

async function run(flags: Flags): Promise<void> {
  const at = specOf(flags.time);
  const filter = flags.topicPartitions === undefined ? byFlags(flags) : byList(flags.topicPartitions);
  await withAdmin('offsets', flags, async (admin) => {
    const places = await chosen(admin, flags, filter);
    if (places.length === 0) throw new Error('no partition matches');
    const found = await admin.listOffsetsEach(places.map((place) => ({ ...place, at })));
    let failed = 0;
    for (const place of places) {
      const result = found.get(keyOf(place));
      if (result instanceof ClientError) {
        failed++;
        note(`${keyOf(place)}: ${result.message}`);
      } else if (flags.json) {
        const { offset = -1, timestamp = -1 } = result ?? {};
        sayJson({ ...place, offset: offset < 0 ? null : offset, timestamp: timestamp < 0 ? null : timestamp });
      } else if (result !== undefined && result.offset >= 0) say(`${place.topic}:${place.partition}:${result.offset}`);
    }
    if (failed > 0) throw new Error(`could not get the offsets of ${failed} of ${places.length} partitions`);
  });
}

function specOf(text: string): OffsetSpec {
  const named = TIMES[text.trim().toLowerCase()];
  if (named !== undefined) return named;
  const number = /^-?\d{1,15}$/.test(text.trim()) ? Number(text) : Number.NaN;
  if (number >= 0) return number;
  const special = SPECIAL[-number - 1];
  if (special !== undefined) return TIMES[special]!;
  throw new UsageError(
    `--time ${text}: expected milliseconds since the epoch, or one of ${SPECIAL.join(', ')} (-1 to -${SPECIAL.length})`,
  );
}

function byFlags({ topic, partitions }: Flags): Filter {
  const names: NameChoice | null = topic === undefined ? null : namesOf('--topic', topic);
  const ids = partitions?.split(',').map((each) => {
    if (/^\s*\d{1,9}\s*$/.test(each)) return Number(each);
    throw new UsageError(`--partitions ${partitions}: expected comma-separated partition numbers`);
  });
  return (place) => (names === null || names.has(place.topic)) && (ids === undefined || ids.includes(place.partition));
}

/** Each topic may have a partition or a range. A range excludes its upper bound. */
function byList(text: string): Filter {
  const rules = text.split(',').map((rule): Filter => {
    const match = /^([^:,]*)(?::(?:(\d+)|(\d*)-(\d*)))?$/.exec(rule.trim());
    if (match === null || rule.trim() === '')
      throw new UsageError(`--topic-partitions ${rule}: expected TOPIC, TOPIC:1, TOPIC:0-3, TOPIC:5- or TOPIC:-3`);
    const [, name, only, from, to] = match;
    const names = name === '' ? null : namesOf('--topic-partitions', [name!]);
    const first = Number(only ?? (from || 0));
    const end = only === undefined ? (to ? Number(to) : Number.POSITIVE_INFINITY) : first + 1;
    return ({ topic, partition }) => (names === null || names.has(topic)) && partition >= first && partition < end;
  });
  return (place) => rules.some((rule) => rule(place));
}

async function chosen(admin: Admin, flags: Flags, filter: Filter): Promise<TopicPartition[]> {
  const topics = await admin.describeTopics(null);
  return topics
    .filter((topic) => !(flags.excludeInternalTopics && topic.isInternal))
    .flatMap(({ name, partitions }) => partitions.map(({ index }) => ({ topic: name, partition: index })))
    .filter(filter)
    .sort(comparePartitions);
}
