/** Reads the history that the flags name. Every source fills a sheet, which is then sorted by time and checked. */
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import type { HistoryFlags, Readings, Series } from '../readings.ts';
import { omissionsOfSheet } from './gaps.ts';
import { errorAt, quoted, where } from './messages.ts';
import { checkOrder, eraseStepsBack } from './offset-order.ts';
import { type Candidate, withoutOverlaps } from './overlaps.ts';
import { readPrometheus } from './prometheus.ts';
import { readFile } from './read-file.ts';
import { Sheet, type Track, type Values } from './sheet.ts';
import { timelineOf } from './timeline.ts';

/** The share of times that may have two different values, as when a script samples twice within a second. */
const REPEATED_SHARE_MAX = 0.05;
const RECENT_MEMBERS = 5;

/** @throws UsageError if the history is ambiguous, or has no lag. */
export async function readHistory(flags: HistoryFlags): Promise<Readings> {
  const { from = [], prometheus } = flags;
  if ((prometheus === undefined) === (from.length === 0)) throw new UsageError('Pass either --from or --prometheus');
  const twice = from.find((path, at) => from.indexOf(path) < at);
  if (twice !== undefined)
    throw new UsageError(`--from ${quoted(twice)} is given twice. One file can hold several readings`);
  const sheet = new Sheet(flags);
  if (prometheus !== undefined) await readPrometheus(sheet, prometheus);
  for (const path of from) await readFile(sheet, path);
  sheet.checkNames();
  if (sheet.moments.length === 0) throw new UsageError('The source has no reading with a lag');

  const { seconds, kind } = timelineOf(sheet);
  const tracks = [...sheet.tracks.values()].filter(
    ({ lag, end, committed }) => !lag.isEmpty || !(end.isEmpty || committed.isEmpty),
  );
  const readings = rowsByTime(tracks, seconds);
  if (readings.length === 0)
    throw errorAt(
      sheet.moments[0]!,
      'no reading has a lag. Expected a lag, or both a log end offset and a committed offset',
    );
  const hasMembers = tracks.some((track) => ownerIn(track, readings.at(-1))?.member);
  const series = withoutOverlaps(
    tracks.map((track) => candidateOf(track, readings, sheet, hasMembers)),
    sheet,
  );
  if (prometheus === undefined)
    checkOrder(
      series,
      readings.map(([row]) => sheet.moments[row!]!),
      kind !== 'interval',
    );
  eraseStepsBack(series, sheet);
  const times = Float64Array.from(readings, ([row]) => seconds[row!]!);
  const counts = Array.from(valuesOf(sheet.members, readings)).slice(-RECENT_MEMBERS);
  const memberCount = counts.findLast(Number.isFinite);
  const isEmpty = memberCount === 0 || series.every(({ member }) => member === null);
  const omissions = omissionsOfSheet(sheet, seconds, times, series);
  return {
    system: sheet.system,
    group: sheet.system === 'rabbitmq' ? null : (flags.group ?? [...sheet.groups][0] ?? null),
    topic: sheet.wantedTopic,
    times,
    endedAtMs: kind === 'epoch' ? Math.round(1000 * times.at(-1)!) : null,
    series: series.sort(byName).map((each) => seriesOf(memberCount === 0 ? { ...each, member: null } : each)),
    memberCount,
    hasLostMembers:
      isEmpty && (sheet.hadMembers || counts.some((count) => count > 0) || series.some(({ hadMember }) => hadMember)),
    omissions,
    remarks: sheet.remarks,
  };
}

/** The rows of each time, oldest first. Rows without any value are left out. */
function rowsByTime(tracks: readonly Track[], seconds: readonly number[]): number[][] {
  const rows = [...seconds.keys()].filter((row) =>
    tracks.some(({ lag, end }) => !Number.isNaN(lag.at(row)) || end.at(row) >= 0),
  );
  const readings: number[][] = [];
  for (const row of rows.sort((a, b) => seconds[a]! - seconds[b]!)) {
    const last = readings.at(-1);
    if (last !== undefined && seconds[last[0]!] === seconds[row]) last.push(row);
    else readings.push([row]);
  }
  return readings;
}

function valuesOf(values: Values, readings: readonly (readonly number[])[]): Float64Array {
  return Float64Array.from(readings, (rows) => values.at(rows.findLast((row) => values.at(row) >= 0) ?? -1));
}

const ownerIn = ({ owners }: Track, rows: readonly number[] = []): Track['owners'][number] | undefined =>
  owners.findLast(({ row }) => rows.includes(row));

/** @param hasMembers Whether the last reading shows any. A series that it lacks then keeps its earlier owner. */
function candidateOf(
  track: Track,
  readings: readonly (readonly number[])[],
  { moments }: Sheet,
  hasMembers: boolean,
): Candidate {
  const lags = new Float64Array(readings.length).fill(Number.NaN);
  const ends = track.end.isEmpty && track.committed.isEmpty ? null : lags.slice();
  let [repeats, excess] = [0, 0];
  for (let at = 0; at < readings.length; at++) {
    for (const row of readings[at]!) {
      const difference = track.end.at(row) - track.committed.at(row);
      const lag = Math.max(0, Number.isNaN(track.lag.at(row)) ? difference : track.lag.at(row));
      if (at === readings.length - 1) excess = Math.max(excess, -difference || 0, -track.lag.at(row) || 0);
      const end = track.end.isEmpty ? track.committed.at(row) + lag : track.end.at(row);
      if (Math.abs(lag - lags[at]!) > 0 && ++repeats > REPEATED_SHARE_MAX * readings.length) {
        throw errorAt(
          moments[row]!,
          `${quoted(track.name)} has another lag for the same time at ${where(moments[readings[at]![0]!]!)}. ` +
            'Write the times with seconds, and name the group, topic and partition of each series',
        );
      }
      if (lag >= 0) lags[at] = lag;
      if (ends !== null && end >= 0) ends[at] = end;
    }
  }
  const { topic, partition, name, rest } = track;
  const [previous, last] = [ownerIn(track, readings.at(-2))?.member, ownerIn(track, readings.at(-1))];
  const member = last === undefined && hasMembers ? previous : last?.member;
  const isReassigned = Boolean(member) && previous !== undefined && previous !== member;
  return {
    topic,
    partition,
    name,
    rest,
    lags,
    ends,
    excess,
    hadMember: Boolean(previous),
    ...(track.start.isEmpty ? {} : { starts: valuesOf(track.start, readings) }),
    ...(track.ready.at(readings.at(-1)!.at(-1)!) === 0 && { isDelivered: true }),
    ...(member === undefined ? {} : { member }),
    ...(isReassigned && { isReassigned }),
  };
}

function byName(a: Candidate, b: Candidate): number {
  const [first, second] = [`${a.topic} ${a.rest}`, `${b.topic} ${b.rest}`];
  return first === second ? (a.partition ?? 0) - (b.partition ?? 0) : first < second ? -1 : 1;
}

function seriesOf({ name, rest, excess, hadMember, ...series }: Candidate): Series {
  return rest === '' ? series : { ...series, label: name };
}
