/** Finds the series that saved readings do not cover, and the records that their log start offsets show to be lost. */
import { largest, sum } from '@mqlab/bench/capacity/drain/lists.ts';
import { POLL_RECORDS } from '../live/stalls.ts';
import type { Omission, OmissionKind } from '../omissions.ts';
import { RECENT_READINGS } from './events.ts';
import type { Readings, Series } from './readings.ts';
import { seriesName } from './tracks.ts';

/** A long history can lack its very last value, as when an export ends in the middle of a scrape. */
export const GRACE = { readings: 10, seconds: 60 } as const;
const NAMES_MAX = 1000;

export const isTemporary = (queue: string | null): boolean => queue?.startsWith('amq.gen-') === true;

const known = (values: Float64Array | null | undefined): Float64Array =>
  values?.filter(Number.isFinite) ?? new Float64Array();

/** An empty log, or a temporary queue of RabbitMQ without messages. A single offset may be a transaction marker. */
export function isIdle({ topic, lags, ends, starts }: Series): boolean {
  if (lags.some((lag) => lag > 1)) return false;
  if (isTemporary(topic)) return true;
  const [all, start] = [known(ends), known(starts).at(-1) ?? 0];
  return Number.isFinite(ends?.at(-1)) && all.at(-1)! <= Math.min(start, all[0]!) + 1;
}

function gapOf(times: Float64Array, series: Series): Omission | null {
  const { lags, ends } = series;
  const of = (kind: OmissionKind, value = 0): Omission => ({ kind, names: [seriesName(series)], value });
  const [last, offsets] = [lags.findLastIndex(Number.isFinite), known(ends)];
  if (isIdle(series)) return null;
  if (last < 0) return offsets.length > 0 ? of('no-commit', offsets.at(-1)! - offsets[0]!) : of('not-current');
  const isRecent = times.length >= GRACE.readings && times.at(-1)! - times[last]! <= GRACE.seconds;
  if (last < times.length - (isRecent ? 2 : 1)) return of('not-current');
  return times.length > 1 && known(lags).length === 1 && lags[last]! > 1 ? of('appeared') : null;
}

/** The partitions of a topic are numbered from zero. RocketMQ numbers the queues of each broker. */
function holesOf(series: readonly Series[]): string[] {
  const numbered = series.filter(({ partition }) => partition !== null);
  const prefixOf = (each: Series): string => seriesName(each).replace(/\d+$/, '');
  return [...Map.groupBy(numbered, prefixOf)].flatMap(([prefix, own]) => {
    const numbers = new Set(own.map(({ partition }) => partition!));
    const length = Math.min(largest([...numbers], Number), own.length + NAMES_MAX);
    return Array.from({ length }, (_, at) => at).flatMap((at) => (numbers.has(at) ? [] : prefix + at));
  });
}

function deletedAt({ starts, ends, lags }: Series, at: number): number {
  const offsets = (starts?.at(at) ?? 0) - ((ends?.at(at) ?? Number.NaN) - lags.at(at)!);
  return starts !== undefined && offsets > 1 ? offsets : 0;
}

/** The offsets that retention deleted before the group committed them, in the last reading. */
export const deletedOffsetsOf = ({ series }: Readings): number => sum(series, (each) => deletedAt(each, -1));

export function omissionsOfReadings({ times, series, omissions = [] }: Readings): Omission[] {
  const recent = [...times.keys()].slice(-RECENT_READINGS);
  const lists: readonly (readonly [OmissionKind, readonly string[]])[] = [
    ['missing-partition', holesOf(series)],
    ['below-log-start', series.filter((each) => recent.some((at) => deletedAt(each, at) > 0)).map(seriesName)],
  ];
  return [
    ...omissions,
    ...series.flatMap((each) => gapOf(times, each) ?? []),
    ...lists.flatMap(([kind, names]) => (names.length > 0 ? { kind, names } : [])),
  ];
}

/**
 * The seconds of traffic that the shortest log of a topic holds, if retention deleted from it during the readings.
 * Otherwise Infinity. Kafka Streams itself deletes what it has read from a repartition topic.
 */
export function retentionSeen({ times, series }: Readings, topic: string): number {
  if (topic.endsWith('-repartition')) return Infinity;
  let [shortest, needed] = [Infinity, 0];
  for (const { starts, ends, lags } of series.filter((each) => each.topic === topic)) {
    const [first, all] = [ends?.findIndex(Number.isFinite) ?? -1, known(starts)];
    const rate = first < 0 ? 0 : (ends!.at(-1)! - ends![first]!) / (times.at(-1)! - times[first]!);
    if (!(rate > 0)) continue;
    if (all.at(-1)! - all[0]! > POLL_RECORDS)
      shortest = Math.min(shortest, Math.max(1, ends!.at(-1)! - all.at(-1)!) / rate);
    // A size limit leaves the quieter partitions their older records.
    else needed = Math.max(needed, (2 * lags.at(-1)!) / rate || 0);
  }
  return Math.max(shortest, needed);
}
