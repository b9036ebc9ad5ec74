/**
 * Reads a group's lag from Prometheus: every recent scrape, and longer steps further back.
 *
 * Invariant: a reading has the time of its scrape and not that of the query's step, so no scrape counts twice.
 */
import { durationSeconds } from '@mqlab/bench/capacity/model/units.ts';
import { connect, type Labels, type Sample, withoutCredentials } from '@mqlab/bench/capacity/prometheus/query.ts';
import { Reader } from '@mqlab/bench/capacity/prometheus/reader.ts';
import { type Expressions, findSource, type Source } from './exporters.ts';
import { listed } from './messages.ts';
import { type Sheet, setOwner, type Track } from './sheet.ts';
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

export async function readPrometheus(sheet: Sheet, address: string): Promise<void> {
  const { period = '7d', selector = '' } = sheet.flags;
  const now = Date.now() / 1000;
  const reader = new Reader(connect(address), durationSeconds('--period', period), [
    selector.trim().replace(/^\{|\}$/g, ''),
  ]);
  const source = await findSource(reader, sheet.flags);
  const { lastScrape } = source;
  const newest = await reader.query(source.recent.newest, lastScrape);
  const partitions = Math.max(1, newest.length);
  const times: number[] = [];

  const read = async (
    { scrapeTime, lags, ends }: Expressions,
    query: (expression: string) => Promise<Sample[]>,
  ): Promise<void> => {
    const rows = new Map<number, number>();
    for (const { time, value } of await query(scrapeTime)) {
      if (value <= (times.at(-1) ?? 0)) continue;
      times.push(value);
      rows.set(time, sheet.addMoment({ file: withoutCredentials(address), line: 1 }, exactStamp(value, 'utc')));
    }
    if (rows.size === 0) return;
    store(sheet, 'lag', await query(lags), rows);
    store(sheet, 'end', await query(ends), rows);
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

  dropEnded(sheet, times);
  const lastRow = source.polls ? eraseRepeatedPolls([...sheet.tracks.values()], times) : times.length - 1;
  await readOwners(sheet, reader, source, newest, lastRow);
  if (now - lastScrape <= STALE_SECONDS) return;
  const time = `${new Date(1000 * lastScrape).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
  sheet.remark(
    `Prometheus has no reading of this group since ${time}. The answer describes that time. Check the exporter.`,
    `Prometheus 在 ${time} 之后没有该消费组的读数，结论只反映当时的情况。请检查 exporter。`,
  );
}

function trackOf(sheet: Sheet, { topic, partition = '' }: Labels): Track {
  return sheet.track({
    group: null,
    topic: topic ?? null,
    partition: /^\d+$/.test(partition) ? Number(partition) : null,
    rest: '',
  })!;
}

function store(
  sheet: Sheet,
  measure: 'lag' | 'end',
  samples: readonly Sample[],
  rows: ReadonlyMap<number, number>,
): void {
  const tracks = new Map<Labels, Track>();
  for (const { labels, time, value } of samples) {
    const row = rows.get(time);
    if (row === undefined) continue;
    if (!tracks.has(labels)) tracks.set(labels, trackOf(sheet, labels));
    const track = tracks.get(labels)!;
    // -1 stands for no committed offset. A lower lag comes from a commit after the exporter read the log end offset.
    track[measure].set(row, value === -1 ? Number.NaN : Math.max(0, value));
    if (track.lag.isEmpty) track.lag.set(row, Number.NaN);
  }
}

/** Drops the topics that the group no longer consumes. */
function dropEnded(sheet: Sheet, times: readonly number[]): void {
  const recent = [...times.keys()].filter((row) => times[row]! >= times.at(-1)! - STALE_SECONDS);
  const ended = [...sheet.tracks].filter(
    ([, { lag, end }]) => !recent.some((row) => lag.at(row) >= 0 || end.at(row) >= 0),
  );
  if (ended.length === 0) return;
  for (const [key] of ended) sheet.tracks.delete(key);
  const names = listed(ended.map(([, { name }]) => name));
  sheet.remark(`Left out, without a recent lag: ${names}.`, `${names} 没有最近的积压读数，已忽略。`);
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

async function readOwners(
  sheet: Sheet,
  reader: Reader,
  source: Source,
  newest: readonly Sample[],
  row: number,
): Promise<void> {
  sheet.memberCount = await reader.number(source.memberCount, source.lastScrape);
  for (const { labels } of newest) {
    const member = labels.consumer_id;
    setOwner(trackOf(sheet, labels), row, sheet.memberCount === 0 || member === 'unknown' ? null : member);
  }
}
