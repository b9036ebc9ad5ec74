/** Finds the series that saved readings do not cover, and the records that their log start offsets show to be lost. */

import { largest, sum } from '@mqlab/core/support/lists.ts';
import { POLL_RECORDS } from '../live/stalls.ts';
import type { Partition } from '../model/backlog.ts';
import type { Omission, OmissionKind } from '../omissions.ts';
import { type Note, noteOn } from '../situation.ts';
import { RECENT_READINGS } from './events.ts';
import type { Readings, Series } from './readings.ts';
import { committedAt, seriesName, type Track } from './tracks.ts';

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

/**
 * Ends the readings at the last one that can be used, so that no current lag is invented. That is the one before an
 * incomplete last reading of a long history, or else the last one with any lag.
 */
export function withoutIncompleteEnd(readings: Readings): readonly [Readings, Note[]] {
  const { times, series, endedAtMs, omissions = [] } = readings;
  const lacking = (at: number): Series[] => series.filter((each) => Number.isNaN(each.lags.at(at)) && !isIdle(each));
  const names = lacking(-1).flatMap((each) => (each.lags.some(Number.isFinite) ? seriesName(each) : []));
  const isRecent = times.length >= GRACE.readings && times.at(-1)! - times.at(-2)! <= GRACE.seconds;
  const isCut = isRecent && names.length > 0 && !lacking(-2).some(({ lags }) => lags.some(Number.isFinite));
  const length = isCut ? times.length - 1 : largest(series, ({ lags }) => lags.findLastIndex(Number.isFinite) + 1);
  if (length === 0 || length === times.length) return [readings, []];
  const cut = <Values extends Float64Array | null | undefined>(values: Values): Values =>
    (values?.subarray(0, length) ?? values) as Values;
  const earlier: Readings = {
    ...readings,
    times: cut(times),
    endedAtMs: endedAtMs && endedAtMs - Math.round(1000 * (times.at(-1)! - times[length - 1]!)),
    series: series.map((each) => ({ ...each, lags: cut(each.lags), ends: cut(each.ends), starts: cut(each.starts) })),
    omissions: isCut || names.length === 0 ? omissions : [...omissions, { kind: 'not-current', names }],
  };
  return [earlier, isCut ? noteOn('last-incomplete', names) : []];
}

function gapOf(times: Float64Array, series: Series): Omission | null {
  const { lags, ends } = series;
  const of = (kind: OmissionKind, value = 0): Omission => ({ kind, names: [seriesName(series)], value });
  const [last, offsets] = [lags.findLastIndex(Number.isFinite), known(ends)];
  if (isIdle(series)) return null;
  if (last < 0) return offsets.length > 0 ? of('no-commit', offsets.at(-1)! - offsets[0]!) : of('not-current');
  if (last < times.length - 1) return of('not-current');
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

/** Kafka Streams itself deletes what it has read from such a topic. */
const isPurged = (topic: string): boolean => topic.endsWith('-repartition');

/**
 * The offsets per second by which the log start advances. It moves by whole segments, so the rate counts from its first
 * step to its last. Null if it moved in only one of several intervals, which shows no rate.
 */
function startRateOf(times: Float64Array, starts: Float64Array = new Float64Array()): number | null {
  const seen = [...starts.keys()].filter((at) => Number.isFinite(starts[at]));
  const steps = seen.filter((at, number) => starts[at]! > starts[seen[number - 1] ?? at]!);
  if (steps.length === 0 || starts[seen.at(-1)!]! - starts[seen[0]!]! <= POLL_RECORDS) return 0;
  const [first, last] = [steps.length === seen.length - 1 ? seen[0]! : steps[0]!, steps.at(-1)!];
  return first === last ? null : Math.max(0, starts[last]! - starts[first]!) / (times[last]! - times[first]!);
}

/** @param produceRate In a steady state, retention deletes as fast as records arrive. */
export function logStartOf(times: Float64Array, track: Track, produceRate: number): Partition['logStart'] {
  const rate = isPurged(track.topic) ? 0 : (startRateOf(times, track.starts) ?? produceRate);
  if (!(rate > 0)) return undefined;
  return { rate, gap: Math.max(0, committedAt(track, times.length - 1) - known(track.starts).at(-1)!) };
}

/** The seconds of traffic that the shortest log of a topic holds, if retention deletes from it. Otherwise Infinity. */
export function retentionSeen({ times, series }: Readings, topic: string, givenRate: number | null): number {
  if (isPurged(topic)) return Infinity;
  let [shortest, needed] = [Infinity, 0];
  const own = series.filter((each) => (each.topic ?? 'TOPIC') === topic);
  const moves = own.map(({ starts }) => startRateOf(times, starts));
  for (const [at, { starts, ends, lags }] of own.entries()) {
    const first = ends?.findIndex(Number.isFinite) ?? -1;
    if (first < 0 || Number.isNaN(ends!.at(-1))) continue;
    const [arrived, seconds] = [ends!.at(-1)! - ends![first]!, times.at(-1)! - times[first]!];
    const rate = seconds > 0 ? arrived / seconds || moves[at] : (givenRate ?? 0) / series.length;
    if (!(rate! > 0)) continue;
    const start = known(starts).at(-1) ?? 0;
    const length = Math.max(1, ends!.at(-1)! - start);
    // Short readings can fall between the deletions of two segments.
    const isBetween = moves.every((move) => move === 0) && start > POLL_RECORDS && arrived < length / 2;
    if (moves[at] !== 0 || isBetween) shortest = Math.min(shortest, length / rate!);
    // A size limit leaves the quieter partitions their older records.
    if (moves[at] === 0) needed = Math.max(needed, ((isBetween ? 1 : 2) * lags.at(-1)!) / rate! || 0);
  }
  return Math.max(shortest, needed);
}
