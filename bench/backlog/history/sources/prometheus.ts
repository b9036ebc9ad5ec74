/**
 * Reads a group's lag from Prometheus: every recent scrape, and longer steps further back.
 *
 * Invariant: a reading has the time of its scrape and not that of the query's step, so no scrape counts twice.
 */

import { largest } from '@mqlab/core/support/lists.ts';
import { DAY_SECONDS, durationSeconds } from '@mqlab/core/support/units.ts';
import { withoutCredentials } from '../../../common/cleanup/command-line.ts';
import { type Labels, type Query, type Sample, withWarnings } from '../../../common/prometheus/query.ts';
import { Reader } from '../../../common/prometheus/reader.ts';
import { POLL_RECORDS } from '../../live/stalls.ts';
import { isTemporary } from '../coverage.ts';
import { type Expressions, findSource, type Source } from './exporters.ts';
import { listed, quoted } from './messages.ts';
import { remarkOnReady } from './queues.ts';
import { addOrigin, measureOf, setMember, setValue, storeContext, trackOf } from './samples.ts';
import type { Measure, Sheet, Track } from './sheet.ts';
import { exactStamp } from './stamps.ts';

/** Oldest first. A tier takes longer steps if it would otherwise exceed its number of values. */
const TIERS = [
  { seconds: Number.POSITIVE_INFINITY, step: 60, valuesMax: 1_100_000 },
  { seconds: 3600, step: 10, valuesMax: 100_000 },
  { seconds: 300, step: 1, valuesMax: 100_000 },
] as const;
const STEPS_MAX = 20_000;
const VALUES_PER_QUERY = 20_000;
const STALE_SECONDS = 300;
/** Twice the default poll interval of kafka-lag-exporter. */
const POLL_SECONDS_MAX = 60;
const SCRAPE_SECONDS_MAX = 10;
/** A topic whose series ended this long ago is no longer the group's. */
const RETIRED = { idle: 3600, behind: DAY_SECONDS } as const;

type TrackFor = (labels: Labels) => Track;

export async function readPrometheus(sheet: Sheet, address: string): Promise<void> {
  const [, warnings] = await withWarnings(address, (query) => readGroup(sheet, address, query));
  for (const each of warnings.slice(0, 1)) sheet.omit('source-warning', quoted(each));
}

async function readGroup(sheet: Sheet, address: string, client: Query): Promise<void> {
  const { period = '7d', selector = '' } = sheet.flags;
  const now = Date.now() / 1000;
  const reader = new Reader(client, durationSeconds('--period', period), [selector.trim().replace(/^\{|\}$/g, '')]);
  const source = await findSource(reader, sheet.flags);
  const { exporter, level, lastScrape } = source;
  sheet.system = exporter.system ?? 'kafka';
  for (const labels of source.origins) addOrigin(sheet, exporter, labels);
  const trackFor: TrackFor = (labels) => trackOf(sheet, exporter, labels, exporter.labels.group && sheet.flags.group)!;
  const newest = await reader.query(source.recent.newest, lastScrape);
  const partitions = Math.max(1, newest.length);
  const times: number[] = [];

  const read = async (
    { scrapeTime, values, end, start }: Expressions,
    query: (expression: string) => Promise<Sample[]>,
  ): Promise<void> => {
    const rows = new Map<number, number>();
    for (const { time, value } of await query(scrapeTime)) {
      if (value <= (times.at(-1) ?? 0)) continue;
      times.push(value);
      rows.set(time, sheet.addMoment({ file: withoutCredentials(address), line: 1 }, exactStamp(value, 'utc')));
    }
    if (rows.size === 0) return;
    store(trackFor, measureOf(level), await query(values), rows);
    if (end !== undefined) store(trackFor, 'end', await query(end), rows);
    if (start !== undefined) store(trackFor, 'start', await query(start), rows);
  };
  for (const [at, tier] of TIERS.entries()) {
    const start = Math.floor(Math.max(0, now - reader.seconds, lastScrape - tier.seconds));
    const end = Math.floor(lastScrape - (TIERS[at + 1]?.seconds ?? 0));
    const step = Math.max(tier.step, Math.ceil((end - start) / Math.min(STEPS_MAX, tier.valuesMax / partitions)));
    const span = step * Math.ceil(VALUES_PER_QUERY / partitions);
    for (let from = start; from < end; from += span) {
      const to = Math.min(end, from + span);
      await read(at === 0 ? source.older : source.recent, (expression) =>
        reader.query(`(${expression})[${to - from}s:${step}s]`, to),
      );
    }
  }
  await read(source.recent, (expression) => reader.query(expression, lastScrape));

  omitRepeated(sheet, trackFor, await reader.query(source.sampleTimes, lastScrape), lastScrape);
  dropEnded(sheet, times);
  const lastRow = exporter.polls ? eraseRepeatedPolls([...sheet.tracks.values()], times) : times.length - 1;
  for (const { labels } of newest) setMember(trackFor(labels), lastRow, labels);
  await readContext(sheet, reader, source, lastRow);
  if (level === 'ready') remarkOnReady(sheet);
  if (now - lastScrape > STALE_SECONDS)
    sheet.omit('stale', `${new Date(1000 * lastScrape).toISOString().slice(0, 16).replace('T', ' ')} UTC`);
}

function store(
  trackFor: TrackFor,
  measure: Measure,
  samples: readonly Sample[],
  rows: ReadonlyMap<number, number>,
): void {
  const tracks = new Map<Labels, Track>();
  for (const { labels, time, value } of samples) {
    const row = rows.get(time);
    if (row === undefined) continue;
    if (!tracks.has(labels)) tracks.set(labels, trackFor(labels));
    setValue(tracks.get(labels)!, measure, row, value);
  }
}

/** Drops the series that have ended. A group can leave a topic, but then all of its partitions end. */
function dropEnded(sheet: Sheet, times: readonly number[]): void {
  const tracks = [...sheet.tracks].map(([key, track]) => {
    const { lag, end, committed } = track;
    const row = times.findLastIndex((_, at) => !Number.isNaN(lag.at(at)) || end.at(at) >= 0 || committed.at(at) >= 0);
    return {
      key,
      track,
      age: times.at(-1)! - (times[row] ?? times.at(-1)!),
      lag: lag.at(row) || end.at(row) - committed.at(row) || 0,
    };
  });
  const topics = new Set(tracks.flatMap(({ track, age }) => (age > STALE_SECONDS ? [] : [track.topic])));
  const left: string[] = [];
  for (const { key, track, age, lag } of tracks.filter(({ age }) => age > STALE_SECONDS)) {
    sheet.tracks.delete(key);
    if (isTemporary(track.topic)) continue;
    const isRetired = !topics.has(track.topic) && age > (lag <= POLL_RECORDS ? RETIRED.idle : RETIRED.behind);
    if (isRetired) left.push(track.name);
    else sheet.omit('not-current', track.name);
  }
  if (left.length > 0)
    sheet.remark(`The group no longer has a lag for ${listed(left)}.`, `${listed(left)} 已不再有积压读数，已忽略。`);
}

/** Returns the last row that remains. */
function eraseRepeatedPolls(tracks: readonly Track[], times: readonly number[]): number {
  const columns = tracks.flatMap(({ lag, end }) => [lag, end]).filter(({ isEmpty }) => !isEmpty);
  let kept = 0;
  for (let row = 1; row < times.length; row++) {
    const repeats = columns.every((values) => Object.is(values.at(row), values.at(kept)));
    if (repeats && times[row]! - times[kept]! < POLL_SECONDS_MAX)
      for (const values of columns) values.set(row, Number.NaN);
    else kept = row;
  }
  return kept;
}

/** Stores the members, and what the exporter's other metrics say about the last reading. */
async function readContext(sheet: Sheet, reader: Reader, source: Source, row: number): Promise<void> {
  const { exporter, level, context, lastScrape } = source;
  const samples: Sample[] = [];
  for (const expression of Object.values(context))
    for (const each of await reader.query(expression, lastScrape)) samples.push(each);
  storeContext(sheet, exporter, level, row, samples);
  if (sheet.members.at(row) !== 0) return;
  const earlier = await reader.number(`max(max_over_time(${context.members}[${STALE_SECONDS}s:15s]))`, lastScrape);
  sheet.hadMembers = (earlier ?? 0) > 0;
}

/** Prometheus repeats a sample for five minutes, unless it has marked the series as stale. */
function omitRepeated(sheet: Sheet, trackFor: TrackFor, samples: readonly Sample[], lastScrape: number): void {
  const byTarget = Map.groupBy(samples, ({ labels }) => `${labels.job} ${labels.instance}`);
  const current = new Set<Track>();
  for (const own of byTarget.values()) {
    const latest = largest(own, ({ value }) => value);
    for (const { labels, value } of own)
      if (value >= Math.max(latest - SCRAPE_SECONDS_MAX, lastScrape - STALE_SECONDS / 2)) current.add(trackFor(labels));
  }
  for (const { labels } of samples)
    if (!current.has(trackFor(labels)) && !isTemporary(trackFor(labels).topic))
      sheet.omit('not-current', trackFor(labels).name);
}
