/** Combines saved readings with the user's flags: which partitions count, and who reads them. */
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { type Given, type Note, noteOn } from '../situation.ts';
import { isIdle, omissionsOfReadings } from './coverage.ts';
import type { Saved } from './findings.ts';
import { hasRate, type KnownRates, withEnds } from './lag-only.ts';
import { acknowledging, leftOutOf, subscribed } from './left-out.ts';
import type { Readings, Series } from './readings.ts';
import { divided, draftsOf, seriesName, type Track } from './tracks.ts';

/** What the user adds to the readings. */
export interface Additions extends Given, KnownRates {
  readonly partitions: number | null;
  readonly consumers: number | null;
  readonly replicas: number;
}

export interface Layout extends Pick<Saved, 'hasOffsets' | 'hasRates' | 'hasPartitions' | 'hasMembers' | 'leftOut'> {
  readonly tracks: readonly Track[];
  /** Null unless the user or the source counts them. */
  readonly consumers: number | null;
  readonly notes: readonly Note[];
}

function seriesOf({ times, system, series: all }: Readings, { partitions }: Additions, notes: Note[]): Series[] {
  const cut = notes.find(({ kind }) => kind === 'cut-off')?.names ?? [];
  const isPresent = (each: Series): boolean =>
    (each.member !== undefined || !cut.includes(seriesName(each))) &&
    Number.isFinite(each.lags.at(-1)) &&
    each.lags.filter(Number.isFinite).length >= Math.min(2, times.length);
  const series = all.filter(isPresent);
  if (series.length === 0)
    throw new UsageError('The readings show no lag of any partition. A group has none before it commits an offset');
  notes.push(...noteOn('no-lag', all.filter((each) => !isPresent(each) && !isIdle(each)).map(seriesName)));
  const hasGap = ({ lags, ends }: Series): boolean =>
    lags.includes(Number.NaN) || Boolean(ends?.some(Number.isFinite) && ends.includes(Number.NaN));
  notes.push(...noteOn('interpolated', series.filter((each) => hasGap(each) && !isIdle(each)).map(seriesName)));
  if (partitions !== null && system === 'rabbitmq')
    throw new UsageError('--partitions cannot be used with the queues of RabbitMQ');
  if (partitions !== null && series.length === 1 && series[0]!.partition === null) {
    notes.push({ kind: 'even-partitions' });
    return divided(series[0]!, partitions);
  }
  if (partitions === null || (partitions === all.length && series[0]!.partition !== null)) return series;
  throw new UsageError(
    `--partitions ${partitions} contradicts the readings, which have ${all.length} series. --topic selects one topic`,
  );
}

export function layoutOf(readings: Readings, given: Additions): Layout {
  const { times } = readings;
  const notes: Note[] = omissionsOfReadings(readings);
  const series = seriesOf(readings, given, notes);
  const hasPartitions = series.every(({ partition }) => partition !== null);
  if (readings.system === 'rabbitmq' && (given.consumers || given.consumeRate))
    throw new UsageError('For RabbitMQ, give the speed of all consumers of a queue, with --consume-rate');
  if (!hasPartitions && (given.consumers || given.consumeRate))
    throw new UsageError(
      'The readings do not show the partitions, which the speed or the number of consumers needs. Add --partitions',
    );
  const hasOffsets = times.length > 1 && series.every(({ ends }) => ends?.some(Number.isFinite));
  if (hasOffsets && given.groupRate !== null)
    throw new UsageError('--consume-rate cannot be used with readings whose offsets show that rate');
  // Clients that call assign() commit offsets without being members.
  const isMoving =
    hasOffsets &&
    !readings.hasLostMembers &&
    series.some(({ ends, lags }) => ends!.at(-1)! - lags.at(-1)! > ends!.at(-2)! - lags.at(-2)!);
  const hasMembers =
    given.consumers === null &&
    (series.some(({ member }) => member) || (series.every(({ member }) => member === null) && !isMoving));
  const consumers = hasMembers ? null : (given.consumers ?? (readings.memberCount || null));
  const isAssumed = !hasMembers && hasPartitions && given.consumers === null && series.length > (consumers ?? 1);
  if (isAssumed && consumers !== 1 && (times.length > 1 || hasRate(given)))
    notes.push({ kind: 'no-assignment', value: consumers ?? 0 });
  const all = draftsOf(times, series, hasMembers ? null : (consumers ?? Infinity));
  const drafts = acknowledging(readings, subscribed(readings, all, notes), notes);
  const tracks = hasOffsets ? (drafts as Track[]) : withEnds(times, drafts, given);
  const [hasRates, leftOut] = [hasOffsets || hasRate(given), leftOutOf(readings, drafts, notes)];
  return { tracks, consumers, hasOffsets, hasRates, hasPartitions, hasMembers, leftOut, notes };
}
