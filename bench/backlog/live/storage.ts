/** Reads what decides when records are deleted: the topics' settings, their sizes, and the age of the unread records. */

import { ClientError } from '@mqlab/core/client/client-error.ts';
import { keyOf } from '@mqlab/core/client/consumer/topic-partition.ts';
import { maxBy, sum } from '@mqlab/core/support/lists.ts';
import type { Point, Topic } from '../model/backlog.ts';
import { valueAt } from '../model/points.ts';
import { positionAt, type Sample } from './sample.ts';
import { type Source, TIMEOUT_MS } from './sample-offsets.ts';

type Cleanup = Pick<Topic, 'retention' | 'compaction' | 'isTiered'>;

/** Whatever could not be read is missing. */
export interface Storage {
  /** By topic. */
  readonly cleanup: ReadonlyMap<string, Cleanup>;
  readonly bytesPerOffset: ReadonlyMap<string, number>;
  /** Infinity if unknown. */
  readonly freeDiskBytes: number;
  /** By the index in `Sample.places`: the share of the unread offsets that had been written, by seconds from now. */
  readonly written: ReadonlyMap<number, readonly Point[]>;
}

/** A lookup by timestamp reads the broker's disk, so many partitions get fewer rounds. */
const LOOKUPS_MAX = 20_000;
const ROUNDS = { min: 4, max: 24 } as const;

export async function readStorage(source: Source, sample: Sample): Promise<Storage> {
  return {
    cleanup: await readCleanup(source, sample),
    ...(await readDisks(source, sample)),
    written: await readAges(source, sample),
  };
}

/** Every setting that deletes. `local.retention.*` removes only what tiered storage has copied. */
const SETTINGS = [
  'cleanup.policy',
  'retention.ms',
  'retention.bytes',
  'delete.retention.ms',
  'min.compaction.lag.ms',
  'max.compaction.lag.ms',
  'remote.storage.enable',
] as const;

/** Needs DESCRIBE_CONFIGS on the topics. */
async function readCleanup({ admin }: Source, { topics }: Sample): Promise<Map<string, Cleanup>> {
  const resources = [...topics.keys()].map((name) => ({ type: 'topic', name }) as const);
  const found = await admin.describeConfigsEach(resources, { names: SETTINGS, timeoutMs: TIMEOUT_MS });
  const cleanup = new Map<string, Cleanup>();
  for (const topic of topics.keys()) {
    const entries = found.get(`topic:${topic}`)!;
    if (entries instanceof ClientError) continue;
    const own = cleanupOf((name) => entries.find((each) => each.name === name)?.value ?? undefined);
    if (own !== null) cleanup.set(topic, own);
  }
  return cleanup;
}

/** A broker that is only compatible with Kafka may not report every setting. */
export function cleanupOf(read: (name: (typeof SETTINGS)[number]) => string | undefined): Cleanup | null {
  if (read('retention.ms') === undefined) return null;
  const limit = (name: (typeof SETTINGS)[number]): number => {
    const value = Number(read(name));
    // Long.MAX_VALUE is a common way to write "no limit".
    return value >= 0 && Number.isSafeInteger(value) ? value : Infinity;
  };
  const policy = read('cleanup.policy');
  const [deletes, compacts] = [policy?.includes('delete') ?? true, policy?.includes('compact')];
  const needed = compacts
    ? (['delete.retention.ms', 'min.compaction.lag.ms'] as const)
    : (['cleanup.policy', 'retention.bytes'] as const);
  const compaction = {
    lagSecondsMin: limit('min.compaction.lag.ms') / 1000,
    lagSecondsMax: limit('max.compaction.lag.ms') / 1000,
    tombstoneSeconds: limit('delete.retention.ms') / 1000,
  };
  return {
    retention: deletes
      ? { seconds: limit('retention.ms') / 1000, bytes: limit('retention.bytes') }
      : { seconds: Infinity, bytes: Infinity },
    ...(needed.every((name) => read(name) !== undefined) && { compaction: compacts ? compaction : null }),
    isTiered: read('remote.storage.enable') === 'true',
  };
}

/** Needs DESCRIBE on the cluster. */
async function readDisks(
  { admin }: Source,
  sample: Sample,
): Promise<Pick<Storage, 'bytesPerOffset' | 'freeDiskBytes'>> {
  const { topics, places, polls } = sample;
  const options = { topics: [...topics.keys()], timeoutMs: TIMEOUT_MS };
  const found = [...(await admin.describeLogDirsEach(admin.calls.connections.nodeIds(), options)).values()];
  const dirs = found.flatMap((each) => (each instanceof ClientError ? [] : each));
  const { starts, ends } = polls.at(-1)!;
  const offsets = new Map(places.map((place, at) => [keyOf(place), ends[at]! - starts[at]!]));
  const sizes = [
    ...Map.groupBy(
      dirs.flatMap(({ replicas }) => replicas),
      ({ topic }) => topic,
    ),
  ].map(
    ([topic, own]) =>
      [topic, sum(own, (each) => each.sizeBytes) / sum(own, (each) => offsets.get(keyOf(each)) ?? 0)] as const,
  );
  const isKnown = dirs.length > 0 && dirs.every(({ usableBytes }) => usableBytes >= 0);
  return {
    bytesPerOffset: new Map(sizes.filter(([, size]) => size > 0 && size < Infinity)),
    freeDiskBytes: isKnown ? sum(dirs, ({ usableBytes }) => usableBytes) : Infinity,
  };
}

/** Bisects each log by timestamp, where the age of its unread records is least certain. */
async function readAges(
  { admin, clock }: Source,
  { places, topics, polls, endedAtMs }: Sample,
): Promise<Storage['written']> {
  const last = polls.at(-1)!;
  const logs = places
    .map((place, at) => ({ place, at, from: positionAt(last, at), end: last.ends[at]!, points: [] as Point[] }))
    .filter(({ from, end }) => from < end);
  const rounds = Math.min(ROUNDS.max, Math.max(ROUNDS.min, LOOKUPS_MAX / logs.length));
  const deadline = clock.monotonic() + TIMEOUT_MS;
  for (let round = 0; round < rounds && clock.monotonic() < deadline; round++) {
    const queries = logs.map(({ place, points, from }) => ({ ...place, at: nextTimestamp(points, from) }));
    const found = await admin.listOffsetsEach(queries, { topics, timeoutMs: TIMEOUT_MS });
    for (const [number, { place, end, points }] of logs.entries()) {
      const result = found.get(keyOf(place))!;
      if (result instanceof ClientError) continue;
      const isInLog = result.offset >= 0 && result.offset < end && result.timestamp >= 0;
      if (points.length > 0) points.push([queries[number]!.at, isInLog ? result.offset : end]);
      else if (isInLog) points.push([endedAtMs, end]);
      if (isInLog) points.push([Math.min(result.timestamp, endedAtMs), result.offset]);
      points.sort((a, b) => a[0] - b[0] || a[1] - b[1]);
    }
  }
  return new Map(
    logs
      .filter(({ points }) => points.length > 0)
      .map(({ at, from, end, points }) => {
        const oldest = valueAt(
          points.map(([ms, offset]) => [offset, ms]),
          from,
        );
        const unread: Point[] = [[oldest, from], ...points.filter(([, offset]) => offset > from)];
        return [at, unread.map(([ms, offset]): Point => [(ms - endedAtMs) / 1000, (offset - from) / (end - from)])];
      }),
  );
}

/** @param points Timestamps with their offsets. */
function nextTimestamp(points: readonly Point[], from: number): number {
  if (points.length === 0) return 0;
  const pairs = points.slice(1).map((point, before) => [points[before]!, point] as const);
  const [left, right] = maxBy(pairs, ([a, b]) => (b[0] - a[0]) * (b[1] - Math.max(a[1], from)));
  return Math.ceil((left[0] + right[0]) / 2);
}
