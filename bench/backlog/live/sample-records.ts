/**
 * Fetches small windows of records, to learn the keys and how many offsets are records.
 *
 * Invariant: no request starts after `FETCH_BYTES_MAX` or `FETCH_MS_MAX`. A response has at most 64 KiB, or one
 * batch if that is larger. No value leaves this module.
 */

import { asPart } from '@mqlab/core/client/admin/parts.ts';
import { sampleKeys } from '@mqlab/core/client/admin/record-counts.ts';
import { ClientError } from '@mqlab/core/client/client-error.ts';
import { type FrequentKey, NO_KEY } from '../model/backlog.ts';
import { hashOf, KeyCounts, keylessShareOf } from '../model/keys.ts';
import type { Sample } from './sample.ts';
import { type Source, TIMEOUT_MS } from './sample-offsets.ts';
import { type Counted, densityOf, meanOf, type Range, WINDOW_RECORDS_MAX, windowsOf } from './windows.ts';

export const FETCH_BYTES_MAX = 32 * 1024 * 1024;
const FETCH_MS_MAX = 10_000;
const IN_FLIGHT = 4;
/** With two partitions, any partitioner agrees with murmur2 on half of the keys. */
const HASHED_SHARE_MIN = 0.6;

interface Fetched extends Counted {
  readonly bytesPerOffset: number;
  /** The share of its keys that are where the murmur2 partitioner puts them. */
  readonly hashed: number;
  readonly hashes: readonly number[];
}

/** Partitions are identified by their index in `Sample.places`. */
export interface Records {
  /** Records per offset. It is 1 if nothing could be fetched. */
  density(range: Exclude<Range, 'stalled'>, at: number): number;
  /** For a partition that has not moved lately: no record lies between its position and this offset. */
  readonly firstOffsets: ReadonlyMap<number, number>;
  readonly keys: ReadonlyMap<number, readonly FrequentKey[]>;
  /** The share of unread records without a key. A partition that was not sampled has that of its topic. */
  keyless(at: number): number | undefined;
  readonly sequences: ReadonlyMap<number, Int32Array>;
  /** By topic. */
  readonly recordBytes: ReadonlyMap<string, number>;
  /** The partitions whose keys were sampled. */
  readonly sampled: ReadonlySet<number>;
  /** The topics whose keys were placed by another partitioner than murmur2. */
  readonly unhashed: ReadonlySet<string>;
  /** The topics without READ permission. */
  readonly denied: ReadonlySet<string>;
  readonly bytes: number;
}

export async function sampleRecords({ admin, clock }: Source, sample: Sample): Promise<Records> {
  const { places, topics } = sample;
  const [counts, denied, firstOffsets] = [new KeyCounts(), new Set<string>(), new Map<number, number>()];
  const fetched: Fetched[] = [];
  const windows = windowsOf(sample);
  const deadline = clock.monotonic() + FETCH_MS_MAX;
  let bytes = 0;
  const fetchNext = async (): Promise<void> => {
    while (windows.length > 0 && bytes < FETCH_BYTES_MAX && clock.monotonic() < deadline) {
      const window = windows.shift()!;
      const { range, at, from, until, weight } = window;
      const place = places[at]!;
      if (denied.has(place.topic)) continue;
      const limits = { topics, recordsMax: WINDOW_RECORDS_MAX, timeoutMs: TIMEOUT_MS };
      const found = await sampleKeys(admin.calls, { ...place, from, until }, limits).catch(asPart);
      if (found instanceof ClientError) {
        if (found.kind === 'TOPIC_AUTHORIZATION_FAILED') denied.add(place.topic);
        continue;
      }
      bytes += found.bytes;
      const offsets = found.nextOffset - from;
      const { length } = topics.get(place.topic)!.partitions;
      const hashes = found.keys.map((key) => (key === null ? NO_KEY : hashOf(key)));
      const keyed = hashes.filter((hash) => hash !== NO_KEY);
      const others = keyed.filter((hash) => hash % length !== place.partition);
      const hashed = 1 - others.length / (keyed.length || 1);
      if (range === 'stalled') firstOffsets.set(at, found.firstRecordOffset ?? found.nextOffset);
      else if (offsets > 0)
        fetched.push({
          ...window,
          offsets,
          hashed,
          hashes,
          density: found.keys.length / offsets,
          bytesPerOffset: found.bytesPerOffset,
        });
      if (range === 'unread') for (const key of found.keys) counts.add(at, key, weight / offsets);
    }
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, fetchNext));

  const byTopic = [...Map.groupBy(fetched, ({ at }) => places[at]!.topic)];
  const densities = new Map(byTopic.map(([topic, own]) => [topic, densityOf(own)]));
  const sizes = byTopic.map(
    ([topic, own]) =>
      [topic, meanOf(own, (each) => each.bytesPerOffset) / meanOf(own, (each) => each.density)] as const,
  );
  const unread = Map.groupBy(
    fetched.filter(({ range }) => range === 'unread'),
    ({ at }) => at,
  );
  const keylessByTopic = new Map(byTopic.map(([topic, own]) => [topic, keylessIn(own)]));
  return {
    keyless: (at) => keylessIn(unread.get(at) ?? []) ?? keylessByTopic.get(places[at]!.topic),
    sequences: new Map([...unread].map(([at, own]) => [at, sequenceOf(own)])),
    density: (range, at) => densities.get(places[at]!.topic)?.(range, at) ?? 1,
    firstOffsets,
    keys: counts.frequent(),
    recordBytes: new Map(sizes.filter(([, size]) => Number.isFinite(size))),
    sampled: new Set(unread.keys()),
    unhashed: new Set(
      byTopic.flatMap(([topic, own]) => (meanOf(own, ({ hashed }) => hashed) < HASHED_SHARE_MIN ? topic : [])),
    ),
    denied,
    bytes,
  };
}

function keylessIn(windows: readonly Fetched[]): number | undefined {
  const seen = windows.filter(({ hashes }) => hashes.length > 0);
  if (seen.length === 0) return undefined;
  return (
    meanOf(seen, ({ hashes, density }) => keylessShareOf(hashes) * density) / meanOf(seen, ({ density }) => density)
  );
}

/**
 * Joins a partition's windows. A run of one key continues across a gap, so that the key changes as often as in the log,
 * even if its runs are longer than a window.
 */
function sequenceOf(windows: readonly Fetched[]): Int32Array {
  const sequence: number[] = [];
  let end = 0;
  for (const { from, offsets, hashes } of windows.toSorted((a, b) => a.from - b.from)) {
    const last = sequence.at(-1) ?? NO_KEY;
    let continues = from > end && last !== NO_KEY && hashes[0] !== NO_KEY;
    for (const hash of hashes) {
      continues &&= hash === hashes[0];
      sequence.push(continues ? last : hash);
    }
    end = from + offsets;
  }
  return Int32Array.from(sequence);
}
