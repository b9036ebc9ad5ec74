/** Describes a backlog from saved readings, and notes what they leave open. */
import type { Partition } from '@mqlab/bench/capacity/drain/backlog.ts';
import { partitioned } from '@mqlab/bench/capacity/drain/keys.ts';
import { largest, sum } from '@mqlab/bench/capacity/drain/lists.ts';
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';
import { RARE_COMMIT_SECONDS } from '../live/stalls.ts';
import { assumedTopic, placedKeys, rateOfOneConsumer } from '../numbers.ts';
import { type Given, mergedNotes, type Note, noteOn, type Sampled, type Situation, type Stall } from '../situation.ts';
import { errorOf } from './arrivals.ts';
import { medianOf } from './curve.ts';
import { hasRate, type KnownRates, negligibleLag, withEnds } from './lag-only.ts';
import { type Member, memberOfLags, memberOfOffsets, UNKNOWN_MEMBER } from './member.ts';
import { DAY_SECONDS } from './period.ts';
import type { Readings, Series } from './readings.ts';
import { type Traffic, trafficOf } from './topic.ts';
import { committedAt, curveOf, divided, draftsOf, seriesName, type Track } from './tracks.ts';

/** What the user adds to the readings. */
export interface Additions extends Given, KnownRates {
  readonly partitions: number | null;
  readonly consumers: number | null;
  readonly replicas: number;
}

interface Layout {
  readonly tracks: readonly Track[];
  /** Whether the readings themselves show both rates. */
  readonly hasOffsets: boolean;
  readonly hasPartitions: boolean;
  readonly hasMembers: boolean;
  readonly notes: readonly Note[];
}

/** A series that is missing in this many of the last readings no longer exists. */
const GONE_READINGS = 5;

function layoutOf({ times, series: all }: Readings, given: Additions): Layout {
  const isPresent = ({ lags }: Series): boolean =>
    lags.subarray(-GONE_READINGS).some(Number.isFinite) &&
    (times.length === 1 || lags.filter(Number.isFinite).length > 1);
  let series = all.filter(isPresent);
  if (series.length === 0)
    throw new UsageError('The readings show no lag of any partition. A group has none before it commits an offset');
  const notes = noteOn('no-lag', all.filter((each) => !isPresent(each)).map(seriesName));
  if (given.partitions !== null && series.length === 1 && series[0]!.partition === null) {
    series = divided(series[0]!, given.partitions);
    notes.push({ kind: 'even-partitions' });
  } else if (given.partitions !== null && given.partitions !== all.length)
    throw new UsageError(
      `--partitions ${given.partitions} contradicts the readings, which have ${all.length} series. --topic selects one topic`,
    );
  const hasPartitions = series.every(({ partition }) => partition !== null);
  if (!hasPartitions && (given.consumers || given.consumeRate))
    throw new UsageError(
      'The readings do not show the partitions, which the speed or the number of consumers needs. Add --partitions',
    );
  const hasOffsets = times.length > 1 && series.every(({ ends }) => ends?.some(Number.isFinite));
  if (hasOffsets && given.groupRate !== null)
    throw new UsageError('--consume-rate cannot be used with readings whose offsets show that rate');
  // Clients that call assign() commit offsets without being members.
  const isMoving =
    hasOffsets && series.some(({ ends, lags }) => ends!.at(-1)! - lags.at(-1)! > ends!.at(-2)! - lags.at(-2)!);
  const hasMembers =
    given.consumers === null &&
    (series.some(({ member }) => member) || (series.every(({ member }) => member === null) && !isMoving));
  if (!hasMembers && hasPartitions && given.consumers === null && series.length > 1)
    notes.push({ kind: 'no-assignment' });
  let drafts = draftsOf(times, series, hasMembers ? null : (given.consumers ?? Infinity));
  const read = new Set(drafts.flatMap(({ member, topic }) => (member === null ? [] : topic)));
  if (read.size > 0) {
    notes.push(
      ...noteOn(
        'unassigned',
        drafts.flatMap(({ topic, name }) => (read.has(topic) ? [] : name)),
      ),
    );
    drafts = drafts.filter(({ topic }) => read.has(topic));
  }
  const tracks = hasOffsets ? (drafts as Track[]) : withEnds(times, drafts, given);
  return { tracks, hasOffsets, hasPartitions, hasMembers, notes };
}

function membersOf(times: Float64Array, { tracks, hasOffsets }: Layout): Map<string | null, Member> {
  const negligible = negligibleLag(tracks);
  const memberOf = (name: string | null, own: readonly Track[]): Member => {
    if (times.length === 1 || name === null) return UNKNOWN_MEMBER;
    return hasOffsets ? memberOfOffsets(times, own) : memberOfLags(times, own, negligible);
  };
  return new Map([...Map.groupBy(tracks, ({ member }) => member)].map(([name, own]) => [name, memberOf(name, own)]));
}

/** The partitions of one topic, still without a consume rate. */
function partitionsOf(
  own: readonly Track[],
  traffic: Traffic | undefined,
  given: Additions,
  notes: Note[],
): Partition[] {
  const age = largest(traffic?.partitions ?? [], ({ written }) => -(written[0]?.[0] ?? 0));
  const topic = { ...assumedTopic({ ...given, partitions: own.length }, age, notes), name: own[0]!.topic };
  const parts = partitioned(
    placedKeys(
      given.keys,
      own.map(({ lags }) => lags.at(-1)!),
    ),
    own.length,
  );
  return own.map(({ partition, name, member, lags }, at) => ({
    topic,
    index: partition ?? at,
    label: name,
    member,
    lag: lags.at(-1)!,
    produceRate: traffic?.partitions[at]?.produceRate ?? 0,
    cycle: traffic?.arrivals.cycle,
    consumeRate: 0,
    keys: parts[at]!.keys,
    written: (traffic?.partitions[at]?.written ?? []).map(([time, n]) => [Math.max(time, -topic.retention.seconds), n]),
  }));
}

/** A given produce rate replaces the measured one, and keeps its skew. */
function withProduceRate(partitions: readonly Partition[], rate: number): Partition[] {
  const total = sum(partitions, ({ produceRate }) => produceRate);
  const shareOf = ({ produceRate }: Partition): number => (total > 0 ? produceRate / total : 1 / partitions.length);
  return partitions.map((each) => ({ ...each, produceRate: rate * shareOf(each), cycle: undefined }));
}

export function situationOfReadings(readings: Readings, given: Additions): Situation {
  const { times, system, group, endedAtMs, remarks } = readings;
  const layout = layoutOf(readings, given);
  const { tracks, hasOffsets, hasPartitions, hasMembers } = layout;
  const [isSingle, hasRates] = [times.length === 1, hasOffsets || hasRate(given)];
  const members = membersOf(times, layout);
  const behind = [...members.values()].filter(({ keepsUp, rate }) => !keepsUp && rate > 0);
  const lags = curveOf(
    times,
    tracks.map((track) => track.lags),
  );
  const [lag, seconds] = [lags.at(-1)![1], times.at(-1)! - times[0]!];
  const horizon = behind.length === 0 ? DAY_SECONDS : lag / sum(behind, ({ rate }) => rate);
  const topics = [...Map.groupBy(tracks, ({ topic }) => topic)];
  const traffic = new Map(isSingle ? [] : topics.map(([name, own]) => [name, trafficOf(times, own, horizon)]));
  const assumptions: Note[] = given.keys === null ? [{ kind: 'even-keys' }] : [];
  let found = topics.flatMap(([name, own]) => partitionsOf(own, traffic.get(name), given, assumptions));
  const isReplaced = given.produceRate !== null && (hasOffsets || isSingle);
  if (isReplaced) found = withProduceRate(found, given.produceRate!);
  if (isSingle && !isReplaced) assumptions.push({ kind: 'no-producers' });
  if (hasOffsets && isReplaced)
    assumptions.push({ kind: 'given-traffic', value: sum([...traffic.values()], (each) => each.arrivals.rate) });
  if (found.some((each) => each.lag > 1 && (each.written[0]?.[0] ?? -Infinity) <= -seconds))
    assumptions.push({ kind: isSingle ? 'age-unread' : 'age-before-readings' });

  const byMember = Map.groupBy(found, ({ member }) => member);
  const typicalRate = behind.length === 0 ? 0 : medianOf(behind.map(({ rate }) => rate));
  if (given.consumeRate !== null && typicalRate > 0 && (hasOffsets || given.produceRate !== null))
    assumptions.push({ kind: 'measured-rate', value: typicalRate });
  const givenRate =
    given.consumeRate ?? (isSingle && given.groupRate ? rateOfOneConsumer([...byMember.values()], given.groupRate) : 0);
  const loads = new Map([...byMember].map(([name, own]) => [name, sum(own, ({ produceRate }) => produceRate)]));
  const stalls: Stall[] = [];
  const waiting: string[] = [];
  const partitions = found.map((each, at): Partition => {
    const { member, topic, index } = each;
    const [track, { rate, keepsUp, isLevel, still }] = [tracks[at]!, members.get(member)!];
    const [silence, offset] = [still.get(track), Math.round(committedAt(track, times.length - 1))];
    if (silence?.cause) {
      // Without the assignment, a partition may be waiting for its consumer's other partitions.
      const cause = hasMembers || behind.length === 0 ? silence.cause : 'no-commit';
      stalls.push({
        topic: topic.name,
        partition: index,
        label: track.name,
        offset,
        member,
        seconds: silence.seconds,
        cause,
      });
      return { ...each, member: null };
    }
    if (silence !== undefined) waiting.push(`${track.name}@${offset}`);
    if (!keepsUp) return { ...each, consumeRate: (isLevel && loads.get(member)) || rate || givenRate };
    return { ...each, lag: 0, written: [], consumeRate: Math.max(rate, givenRate || typicalRate, loads.get(member)!) };
  });

  const arrivals = new Map(isReplaced ? [] : [...traffic].map(([name, each]) => [name, each.arrivals]));
  const consumers = given.consumers ?? members.size - Number(members.has(null));
  return {
    backlog: { partitions, consumers, assignor: 'range' },
    notes: mergedNotes([
      ...layout.notes,
      ...noteOn('waiting', waiting),
      ...(hasRates && hasPartitions ? assumptions : []),
    ]),
    sampled: {
      group: group ?? 'GROUP',
      seconds: behind.length === 0 ? seconds : medianOf(behind.map((each) => each.seconds)),
      endedAtMs: endedAtMs ?? Date.now(),
      fetchedBytes: 0,
      offsetLag: Math.round(lag),
      deletedOffsets: 0,
      freeDiskBytes: Infinity,
      stalls,
      doubt: consumers === 0 ? null : doubtOf(found, partitions, stalls, isSingle),
      errors: new Map(
        [...members].map(([name, each]) => [
          name ?? '',
          each.rate && ((each.error ?? 0) + each.commitError) / each.rate,
        ]),
      ),
      knownRetention: new Set(),
    },
    history: {
      seconds,
      arrivals,
      delays: new Map(
        [...traffic].flatMap(([name, { delay }]) => (delay === null || !hasRates ? [] : [[name, delay]])),
      ),
      error: errorOf([...arrivals.values(), ...behind]),
      saved: { system, group, endedAtMs, remarks, lags, hasRates, hasPartitions, hasMembers },
    },
  };
}

function doubtOf(
  read: readonly Partition[],
  partitions: readonly Partition[],
  stalls: readonly Stall[],
  isSingle: boolean,
): Sampled['doubt'] {
  const isUnmeasured = partitions.some(
    ({ member, lag, consumeRate }) => member !== null && lag > 0 && consumeRate === 0,
  );
  if (isSingle && isUnmeasured) return 'one-reading';
  if (read.some(({ member, lag }) => member === null && lag > 1)) return 'rebalancing';
  if (stalls.length === 0) return isUnmeasured ? 'no-progress' : null;
  const isRestFine = partitions.some(({ member, consumeRate }) => member !== null && consumeRate > 0);
  return isRestFine || stalls.some(({ seconds }) => seconds >= RARE_COMMIT_SECONDS) ? null : 'no-commits';
}
