/**
 * Polls a group's committed offsets, the offsets of its logs, and its assignment. All of that needs only DESCRIBE.
 *
 * Invariant: the polls of a sample have one assignment. A rebalance starts it again, up to a time limit.
 */

import type { Admin } from '@mqlab/core/client/admin/admin.ts';
import type { GroupDescription } from '@mqlab/core/client/admin/groups.ts';
import { partitionsOf } from '@mqlab/core/client/admin/lag.ts';
import { partValue } from '@mqlab/core/client/admin/parts.ts';
import { ClientError } from '@mqlab/core/client/client-error.ts';
import { keyOf } from '@mqlab/core/client/consumer/topic-partition.ts';
import type { TopicMetadata } from '@mqlab/core/client/metadata.ts';
import { type Clock, sleep } from '@mqlab/core/ports/clock.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { commitsOf, recordsIn } from './commits.ts';
import { Departures } from './departures.ts';
import { hasMoved, isBehind, type Poll, type Sample } from './sample.ts';

export interface Source {
  readonly admin: Admin;
  readonly clock: Clock;
}

export const TIMEOUT_MS = 15_000;
const POLLS_MAX = 120;
const POLL_MS_MIN = 250;
/** Spares the brokers: a group with 10,000 partitions is polled every two seconds. */
const POLL_MS_PER_PARTITION = 0.2;
const EXTENDED_MS = 120_000;
const COMMITS_MIN = { regular: 5, irregular: 10 } as const;
const REGULAR_RATIO_MAX = 1.3;
const DESCRIBE_MS = 1000;
const GROUPS_SHOWN_MAX = 10;

export interface Watch {
  readonly group: string;
  /** Leaves out the group's other topics. */
  readonly topic?: string | undefined;
  readonly sampleSeconds: number;
  /** Whether to continue for up to `EXTENDED_MS` while a member that is behind has too few commits. */
  readonly mayExtend: boolean;
  readonly onProgress: (elapsedSeconds: number, ofSeconds: number) => void;
}

export async function sampleOffsets({ admin, clock }: Source, watch: Watch): Promise<Sample> {
  const { group, sampleSeconds, mayExtend, onProgress } = watch;
  const describe = async (): Promise<GroupDescription> => (await admin.describeGroups([group]))[0]!;
  let description = await describe();
  const topics = await topicsOf(admin, description, watch.topic);
  const places = [...topics.values()].flatMap(({ name, partitions }) =>
    partitions.map(({ index }) => ({ topic: name, partition: index })),
  );
  const keys = places.map(keyOf);
  const initial = new Set([...keys, ...description.members.flatMap(({ partitions }) => partitions.map(keyOf))]);
  const offsets = async (at: 'earliest' | 'latest', isStable = false): Promise<Float64Array> => {
    const found = await admin.listOffsetsEach(
      places.map(({ topic, partition }) => ({ topic, partition, at })),
      {
        topics,
        waitForLeader: true,
        timeoutMs: TIMEOUT_MS,
        isolationLevel: isStable ? 'read_committed' : 'read_uncommitted',
      },
    );
    return Float64Array.from(keys, (key) => partValue(found, key).offset);
  };
  const commits = async (): Promise<Float64Array> => {
    const found = await admin.listConsumerGroupOffsets(group);
    return Float64Array.from(keys, (key) => found.get(key)?.offset ?? Number.NaN);
  };
  // Opens the connections, which would otherwise delay the first poll.
  await offsets('latest');

  const ms = sampleSeconds * 1000;
  const pollMs = Math.max(POLL_MS_MIN, ms / POLLS_MAX, places.length * POLL_MS_PER_PARTITION);
  const began = clock.monotonic();
  let [end, describedAt, rebalances] = [began + ms, began, 0];
  let polls: Poll[] = [];
  const departures = new Departures(keys);
  for (;;) {
    const [now, endedAtMs] = [clock.monotonic(), clock.now()];
    if (now - describedAt >= DESCRIBE_MS || now >= end) {
      const before = assignmentOf(description);
      [description, describedAt] = [await describe(), now];
      if (assignmentOf(description) !== before) {
        rebalances++;
        polls = [];
        end = Math.min(now + ms, began + (mayExtend ? EXTENDED_MS : 2 * ms));
      }
    }
    const starts = await offsets('earliest');
    const committed = await commits();
    const at = (clock.monotonic() - began) / 1000;
    polls.push({ seconds: at, committed, ends: await offsets('latest'), starts });
    departures.observe(description, polls.at(-1)!);
    if (now >= end && mayExtend && lacksCommits({ polls, places, owners: ownersOf(description, keys) }))
      end = Math.min(end + ms / 2, began + EXTENDED_MS);
    onProgress((Math.min(now, end) - began) / 1000, (end - began) / 1000);
    if (now >= end) {
      const { members, assignor } = description;
      const [stable, owners] = [await offsets('latest', true), ownersOf(description, keys)];
      return {
        topics,
        places,
        polls,
        stable,
        owners,
        added: members
          .flatMap(({ partitions }) => partitions.filter(({ topic }) => topic === (watch.topic ?? topic)).map(keyOf))
          .filter((key) => !initial.has(key)),
        members: members.length,
        assignor,
        rebalances,
        abandoned: departures.suspects(),
        endedAtMs,
      };
    }
    await sleep(clock, Math.max(0, Math.min(now + pollMs, end + 1) - clock.monotonic()));
  }
}

/** A member without any commit is judged by its peers at once. If the whole group is silent, only more time can tell. */
function lacksCommits(sample: Pick<Sample, 'polls' | 'places' | 'owners'>): boolean {
  const { polls, owners } = sample;
  const [first, last] = [polls[0]!, polls.at(-1)!];
  if (!owners.some((_, at) => hasMoved(first, last, at)))
    return owners.some((owner, at) => owner !== null && isBehind(first, last, at));
  return [...Map.groupBy(owners.keys(), (at) => owners[at]).values()].some((own) => {
    const { count, intervals } = commitsOf(sample, own, () => 1);
    const rates = intervals.map((each) => recordsIn(each) / each.seconds);
    const needed =
      Math.max(...rates) > REGULAR_RATIO_MAX * Math.min(...rates) ? COMMITS_MIN.irregular : COMMITS_MIN.regular;
    return count > 0 && count < needed && own.some((at) => isBehind(first, last, at));
  });
}

/** The topics that the group has committed or assigned, without those that were deleted. */
async function topicsOf(
  admin: Admin,
  { groupId, type, state, members }: GroupDescription,
  only: string | undefined,
): Promise<Map<string, TopicMetadata>> {
  if (type === 'Share')
    throw new Error(
      `${groupId} is a share group, and only a consumer group has a forecast. mqlab console shows its lag`,
    );
  const committed = await admin.listConsumerGroupOffsets(groupId);
  const places = [...partitionsOf({ members }, committed.values(), new Map()).values()];
  const names = [...new Set(places.map(({ topic }) => topic))].sort();
  if (names.length === 0 && state === 'Dead') {
    const known = (await admin.listGroups().catch(() => [])).map((each) => each.groupId);
    const shown = known.slice(0, GROUPS_SHOWN_MAX).join(', ') + (known.length > GROUPS_SHOWN_MAX ? ', …' : '');
    throw new Error(`Group ${groupId} does not exist${known.length === 0 ? '' : `. The cluster has: ${shown}`}`);
  }
  const found = await admin.describeTopicsEach(names);
  const existing = names.filter((name) => {
    const topic = found.get(name);
    return !(topic instanceof ClientError && topic.kind === 'UNKNOWN_TOPIC_OR_PARTITION');
  });
  if (existing.length === 0)
    throw new Error(
      `Group ${groupId} shows no committed offsets and no assigned partitions. ` +
        'Either it has not consumed yet, or you lack the DESCRIBE permission on its topics',
    );
  if (only !== undefined && !existing.includes(only))
    throw new UsageError(`--topic ${only}: group ${groupId} shows only the topics ${existing.join(', ')}`);
  return new Map((only === undefined ? existing : [only]).map((name) => [name, partValue(found, name)]));
}

function assignmentOf({ members }: GroupDescription): string {
  return members
    .map(({ memberId, partitions }) => `${memberId} ${partitions.map(keyOf).sort().join()}`)
    .sort()
    .join('\n');
}

/** A member is named by its instance id or client id, unless another member has the same. */
function ownersOf({ members }: GroupDescription, keys: readonly string[]): (string | null)[] {
  const names = members.map(({ groupInstanceId, clientId }) => groupInstanceId ?? clientId);
  const areDistinct = new Set(names).size === names.length && !names.includes('');
  const owners = new Map<string, string>();
  for (const [at, { memberId, partitions }] of members.entries())
    for (const place of partitions) owners.set(keyOf(place), areDistinct ? names[at]! : memberId);
  return keys.map((key) => owners.get(key) ?? null);
}
