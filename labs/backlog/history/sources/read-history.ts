/** Reads the history that the flags name. Every source fills a sheet, which is then sorted by time and checked. */
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';
import type { HistoryFlags, Readings, Series } from '../readings.ts';
import { errorAt, listed, quoted, type Remark, where } from './messages.ts';
import { checkOrder, eraseStepsBack } from './offset-order.ts';
import { type Candidate, withoutOverlaps } from './overlaps.ts';
import { readPrometheus } from './prometheus.ts';
import { readFile } from './read-file.ts';
import { Sheet, type Track } from './sheet.ts';
import { timelineOf } from './timeline.ts';

/** The share of times that may have two different values, as when a script samples twice within a second. */
const REPEATED_SHARE_MAX = 0.05;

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
  const series = withoutOverlaps(
    tracks.map((track) => candidateOf(track, readings, sheet)),
    sheet,
  );
  if (prometheus === undefined)
    checkOrder(
      series,
      readings.map(([row]) => sheet.moments[row!]!),
      kind !== 'interval',
    );
  eraseStepsBack(series, sheet.remark);
  remarkOnMissingPartitions(series, sheet.remark);
  const times = Float64Array.from(readings, ([row]) => seconds[row!]!);
  return {
    system: sheet.system,
    group: flags.group ?? [...sheet.groups][0] ?? null,
    times,
    endedAtMs: kind === 'epoch' ? Math.round(1000 * times.at(-1)!) : null,
    series: series.sort(byName).map(seriesOf),
    memberCount: sheet.memberCount,
    remarks: sheet.remarks,
  };
}

/** The rows of each time, oldest first. Rows without any value are left out. */
function rowsByTime(tracks: readonly Track[], seconds: readonly number[]): number[][] {
  const rows = [...seconds.keys()].filter((row) => tracks.some(({ lag, end }) => lag.at(row) >= 0 || end.at(row) >= 0));
  const readings: number[][] = [];
  for (const row of rows.sort((a, b) => seconds[a]! - seconds[b]!)) {
    const last = readings.at(-1);
    if (last !== undefined && seconds[last[0]!] === seconds[row]) last.push(row);
    else readings.push([row]);
  }
  return readings;
}

function candidateOf(track: Track, readings: readonly (readonly number[])[], { moments }: Sheet): Candidate {
  const lags = new Float64Array(readings.length).fill(Number.NaN);
  const ends = track.end.isEmpty && track.committed.isEmpty ? null : lags.slice();
  let repeats = 0;
  for (let at = 0; at < readings.length; at++) {
    for (const row of readings[at]!) {
      const lag = track.lag.isEmpty ? Math.max(0, track.end.at(row) - track.committed.at(row)) : track.lag.at(row);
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
  const { topic, partition, name, rest, owners } = track;
  const [previous, member] = [-2, -1].map((at) => owners.findLast(({ row }) => readings.at(at)?.includes(row))?.member);
  const isReassigned = Boolean(member) && previous !== undefined && previous !== member;
  return {
    topic,
    partition,
    name,
    rest,
    lags,
    ends,
    ...(member === undefined ? {} : { member }),
    ...(isReassigned && { isReassigned }),
  };
}

function byName(a: Candidate, b: Candidate): number {
  const [first, second] = [`${a.topic} ${a.rest}`, `${b.topic} ${b.rest}`];
  return first === second ? (a.partition ?? 0) - (b.partition ?? 0) : first < second ? -1 : 1;
}

function seriesOf({ name, rest, ...series }: Candidate): Series {
  return rest === '' ? series : { ...series, label: name };
}

function remarkOnMissingPartitions(series: readonly Candidate[], remark: Remark): void {
  const gone = listed(
    series.flatMap(({ lags, name }) => (Number.isNaN(lags.at(-1)) && lags.some((lag) => lag > 0) ? name : [])),
  );
  if (gone !== '') remark(`The last reading has no lag for ${gone}.`, `最后一次读数缺少 ${gone} 的积压。`);
  const keys = new Set(series.map(({ topic, rest, partition }) => `${topic} ${rest} ${partition}`));
  const next = series.find(({ topic, rest, partition }) => partition && !keys.has(`${topic} ${rest} ${partition - 1}`));
  if (next === undefined) return;
  remark(
    `The partition before ${quoted(next.name)} is not in the readings, so the group's lag may be larger.`,
    `读数中缺少 ${quoted(next.name)} 之前的分区，消费组的实际积压可能更大。`,
  );
}
