/** Describes a backlog from saved readings, and notes what they leave open. */

import { largest, sum } from '@mqlab/core/support/lists.ts';
import { median } from '@mqlab/core/support/statistics.ts';
import { DAY_SECONDS } from '@mqlab/core/support/units.ts';
import { POLL_INTERVAL_SECONDS, RARE_COMMIT_SECONDS } from '../live/stalls.ts';
import { nameOf, type Partition } from '../model/backlog.ts';
import { lagOf, produceRateOf } from '../model/consumer.ts';
import { partitioned } from '../model/keys.ts';
import { assumedTopic, placedKeys, rateOfOneConsumer } from '../numbers.ts';
import {
  mergedNotes,
  type Note,
  noteOn,
  RETENTION_SECONDS_DEFAULT,
  type Sampled,
  type Situation,
  STANDSTILLS,
  type Stall,
} from '../situation.ts';
import { errorOf } from './arrivals.ts';
import { deletedOffsetsOf, logStartOf, retentionSeen, withoutIncompleteEnd } from './coverage.ts';
import { eventsOfLags, eventsOfOffsets, RECENT_READINGS } from './events.ts';
import { negligibleLag } from './lag-only.ts';
import { type Additions, type Layout, layoutOf } from './layout.ts';
import { isConstant, latestLags } from './left-out.ts';
import { IN_FLIGHT_MIN, type Member, memberOfLags, memberOfOffsets, UNKNOWN_MEMBER } from './member.ts';
import type { Readings } from './readings.ts';
import { type Traffic, trafficOf } from './topic.ts';
import { committedAt, curveOf, type Track } from './tracks.ts';

/** `fileReservedTime` in the configuration that RocketMQ ships. */
const ROCKETMQ_RETENTION_SECONDS = 48 * 3600;
/** Of the other partitions' mean traffic. */
const HOT_RATIO = 3;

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
  times: Float64Array,
  own: readonly Track[],
  traffic: Traffic | undefined,
  given: Additions,
  notes: Note[],
): Partition[] {
  const age = largest(traffic?.partitions ?? [], ({ written }) => -(written[0]?.[0] ?? 0));
  const topic = { ...assumedTopic({ ...given, partitions: own.length }, age, notes), name: own[0]!.topic };
  const lags = own.map((track) => track.lags.at(-1)!);
  const parts = partitioned(placedKeys(given.keys, lags), own.length);
  return own.map(({ partition, name, member }, at) => ({
    topic,
    index: partition ?? at,
    label: name,
    member,
    lag: lags[at]!,
    produceRate: traffic?.partitions[at]?.produceRate ?? 0,
    cycle: traffic?.arrivals.cycle,
    consumeRate: 0,
    logStart: logStartOf(times, own[at]!, traffic?.partitions[at]?.produceRate ?? 0),
    keys: parts[at]!.keys,
    written: (traffic?.partitions[at]?.written ?? []).map(([time, n]) => [Math.max(time, -topic.retention.seconds), n]),
  }));
}

/** A given produce rate replaces the measured one, and keeps its skew. */
function withProduceRate(partitions: readonly Partition[], rate: number): Partition[] {
  const total = produceRateOf(partitions);
  const shareOf = ({ produceRate }: Partition): number => (total > 0 ? produceRate / total : 1 / partitions.length);
  return partitions.map((each): Partition => {
    const { lag, topic, written } = each;
    const produceRate = rate * shareOf(each);
    const age = produceRate && Math.min(lag / produceRate, topic.retention.seconds);
    return {
      ...each,
      produceRate,
      cycle: undefined,
      written:
        written.length > 0
          ? written
          : [
              [-age, 0],
              [0, lag],
            ],
    };
  });
}

/** What the readings show, before the user's rates apply. */
interface Measured extends Layout {
  readonly members: ReadonlyMap<string | null, Member>;
  /** The members that show their speed. */
  readonly behind: readonly Member[];
  /** By topic. It is empty for a single reading. */
  readonly traffic: ReadonlyMap<string, Traffic>;
}

function measure(times: Float64Array, layout: Layout): Measured {
  const members = membersOf(times, layout);
  const behind = [...members.values()].filter(({ keepsUp, rate }) => !keepsUp && rate > 0);
  const lag = sum(layout.tracks, ({ lags }) => lags.at(-1)!);
  const horizon = behind.length === 0 ? DAY_SECONDS : lag / sum(behind, ({ rate }) => rate);
  const topics = times.length === 1 ? [] : [...Map.groupBy(layout.tracks, ({ topic }) => topic)];
  const traffic = new Map(topics.map(([name, own]) => [name, trafficOf(times, own, horizon)]));
  return { ...layout, members, behind, traffic };
}

/** Over the readings that cover the last `seconds`. */
function commitRateOf(times: Float64Array, track: Track, seconds: number): number {
  const last = times.length - 1;
  const since = Math.max(
    0,
    times.findLastIndex((time, at) => at < last && times[last]! - time >= seconds),
  );
  const records = committedAt(track, last) - committedAt(track, since);
  return records < 1 ? 0 : records / (times[last]! - times[since]!);
}

/** A member that keeps up has no lag, and is at least as fast as its traffic. A stalled partition has no member. */
function withSpeeds(
  times: Float64Array,
  partitions: readonly Partition[],
  measured: Measured,
  given: Additions,
  notes: Note[],
): Partition[] {
  const { tracks, members, behind, traffic, hasOffsets } = measured;
  const byMember = Map.groupBy(partitions, ({ member }) => member);
  const loads = new Map([...byMember].map(([name, own]) => [name, produceRateOf(own)]));
  const typicalRate = behind.length === 0 ? 0 : median(behind.map(({ rate }) => rate));
  const givenRate =
    given.consumeRate ?? (given.groupRate ? rateOfOneConsumer([...byMember.values()], given.groupRate) : 0);
  if (given.consumeRate !== null && typicalRate > 0 && (hasOffsets || given.produceRate !== null))
    notes.push({ kind: 'measured-rate', value: typicalRate });
  if (traffic.size === 0 && given.produceRate === null) notes.push({ kind: 'no-producers' });
  return partitions.map((each, at) => {
    const [{ rate, seconds, keepsUp, isLevel, still }, load] = [members.get(each.member)!, loads.get(each.member)!];
    if (still.get(tracks[at]!)?.cause) return { ...each, member: null };
    const caughtUp = { ...each, lag: 0, written: [], logStart: undefined };
    if (keepsUp) return { ...caughtUp, consumeRate: Math.max(rate, givenRate || typicalRate, load) };
    // A given speed must not hide that the readings show no progress.
    const otherwise = traffic.size === 0 || each.member === null ? givenRate : 0;
    // A long wait for its turn, or one while retention deletes, may last until the other partitions have caught up.
    const waited = still.get(tracks[at]!)?.seconds ?? 0;
    const isStarved = waited >= POLL_INTERVAL_SECONDS || (waited > 0 && each.logStart !== undefined);
    const commitRate = isStarved ? 1 / waited : rate && commitRateOf(times, tracks[at]!, seconds);
    return { ...each, commitRate, consumeRate: (isLevel && load) || rate || otherwise };
  });
}

function eventsOf(times: Float64Array, { tracks, members, traffic, hasOffsets, hasRates }: Measured): Note[] {
  if (times.length === 1) return [];
  const jumps = [...members.values()].flatMap(({ jump }) => jump ?? []);
  if (hasOffsets) return eventsOfOffsets(times, tracks, jumps);
  const repeats = [...traffic.values()].some(({ arrivals }) => arrivals.pattern !== 'steady');
  const events = eventsOfLags(times, curveOf(times, tracks, 'lags')).filter(
    ({ kind }) => !repeats || kind !== 'lag-turned',
  );
  const still = tracks.flatMap(({ member, name }) => {
    const { rate, keepsUp } = members.get(member)!;
    return hasRates && member !== null && rate === 0 && !keepsUp ? name : [];
  });
  return [...events, ...noteOn('all-arrivals-wait', still)];
}

/** Without offsets, nothing else shows that these lags do not fall: they are too small to count, or look level. */
function notFalling(times: Float64Array, { tracks, members, hasOffsets, hasRates }: Measured, notes: Note[]): Note[] {
  if (hasOffsets || notes.some(({ kind }) => STANDSTILLS.includes(kind))) return [];
  const held = new Set(notes.find(({ kind }) => kind === 'unacknowledged')?.names);
  return tracks.flatMap((track) => {
    const { name, member, lags } = track;
    const { keepsUp } = members.get(member)!;
    if (member === null || held.has(name) || lags.at(-1)! <= 1 || (hasRates && !keepsUp)) return [];
    if (isConstant(keepsUp ? latestLags(times, track) : lags)) return noteOn('lag-unchanged', [name]);
    const recent = lags.subarray(-RECENT_READINGS);
    const neverFalls = recent.every((lag, at) => lag >= (recent[at - 1] ?? 0));
    return keepsUp && neverFalls && lags.at(-1)! > IN_FLIGHT_MIN ? noteOn('small-growth', [name]) : [];
  });
}

/** Readings have no keys, and one key may be the cause. */
function hotPartitions(partitions: readonly Partition[]): string[] {
  return [...Map.groupBy(partitions, ({ topic }) => topic).values()].flatMap((own) => {
    const total = produceRateOf(own);
    const isHot = ({ lag, produceRate }: Partition): boolean =>
      lag > 0 && produceRate > (HOT_RATIO * (total - produceRate)) / (own.length - 1);
    return own.filter(isHot).map(nameOf);
  });
}

function stallsOf({ members, behind, hasMembers }: Measured, notes: Note[]): Stall[] {
  return [...members.values()].flatMap(({ still }) =>
    [...still].flatMap(([track, { seconds, cause }]): Stall[] => {
      const { topic, partition, name: label, member, lags } = track;
      const offset = Math.round(committedAt(track, lags.length - 1));
      if (cause === null) notes.push({ kind: 'waiting', names: [`${label}@${offset}`] });
      // Without the assignment, a partition may be waiting for its consumer's other partitions.
      const known = hasMembers || behind.length === 0 ? cause : cause && 'no-commit';
      return known === null ? [] : [{ topic, partition: partition ?? 0, label, offset, member, seconds, cause: known }];
    }),
  );
}

export function situationOfReadings(all: Readings, given: Additions): Situation {
  const [readings, endNotes] = withoutIncompleteEnd(all);
  const { times, system, group, endedAtMs, remarks, series } = readings;
  const topic = readings.topic ?? (series.every((each) => each.topic === series[0]!.topic) ? series[0]!.topic : null);
  const measured = measure(times, layoutOf(readings, given));
  const { tracks, members, behind, traffic, consumers: counted, notes: layoutNotes, ...shown } = measured;
  const [isSingle, seconds] = [times.length === 1, times.at(-1)! - times[0]!];
  // These matter only if there are remedies.
  const assumed: Note[] = given.keys === null ? [{ kind: 'even-keys' }] : [];
  if (system === 'rocketmq') assumed.push({ kind: 'rocketmq' });
  const retentionOf = (topic: string): number | null => {
    if (given.retentionSeconds !== null) return given.retentionSeconds;
    const seen = retentionSeen(readings, topic, given.produceRate);
    if (seen >= RETENTION_SECONDS_DEFAULT) return system === 'rocketmq' ? ROCKETMQ_RETENTION_SECONDS : null;
    assumed.push({ kind: 'retention-seen', names: [topic], value: seen });
    return seen;
  };
  const read = [...Map.groupBy(tracks, ({ topic }) => topic)].flatMap(([name, own]) =>
    partitionsOf(times, own, traffic.get(name), { ...given, retentionSeconds: retentionOf(name) }, assumed),
  );
  if (!isSingle && read.some(({ written }) => (written[0]?.[0] ?? 0) <= -seconds))
    assumed.push({ kind: 'age-before-readings' });
  const isReplaced = given.produceRate !== null && (shown.hasOffsets || isSingle);
  if (isSingle) assumed.push({ kind: given.produceRate ? 'age-before-readings' : 'age-unknown' });
  if (isReplaced && !isSingle) assumed.push({ kind: 'given-traffic', value: produceRateOf(read) });
  const deleting = read.filter(({ logStart }) => logStart !== undefined);
  if (given.retentionSeconds !== null || !assumed.some(({ kind }) => kind === 'retention-seen'))
    assumed.push(
      ...noteOn(
        'log-start-moves',
        deleting.map(({ topic }) => topic.name),
      ),
    );
  const partitions = withSpeeds(
    times,
    isReplaced ? withProduceRate(read, given.produceRate!) : read,
    measured,
    given,
    assumed,
  );
  const notes = [
    ...endNotes,
    ...layoutNotes,
    ...eventsOf(times, measured),
    ...(shown.hasRates && shown.hasPartitions ? assumed : []),
  ];
  notes.push(...notFalling(times, measured, notes));
  if (shown.hasOffsets && given.keys === null) notes.push(...noteOn('hot-partition', hotPartitions(partitions)));
  const stalls = stallsOf(measured, notes);
  const arrivals = new Map(isReplaced ? [] : [...traffic].map(([name, each]) => [name, each.arrivals]));
  const delays = [...traffic].flatMap(([name, { delay }]) => (delay === null ? [] : [[name, delay] as const]));
  const consumers = counted ?? members.size - Number(members.has(null));
  const isRebalancing = notes.some(({ kind }) => kind === 'during-rebalance');
  const relativeError = ({ rate, error, commitError }: Member): number => rate && ((error ?? 0) + commitError) / rate;
  return {
    backlog: { partitions, consumers, assignor: 'range' },
    notes: mergedNotes(notes),
    sampled: {
      group: group ?? 'GROUP',
      seconds: behind.length === 0 ? seconds : median(behind.map((each) => each.seconds)),
      endedAtMs: endedAtMs ?? Date.now(),
      fetchedBytes: 0,
      offsetLag: Math.round(lagOf(read)),
      deletedOffsets: deletedOffsetsOf(readings),
      freeDiskBytes: Infinity,
      stalls,
      doubt: isRebalancing
        ? 'rebalancing'
        : consumers === 0
          ? null
          : doubtOf(read, partitions, stalls, notes, isSingle),
      errors: new Map([...members].map(([name, each]) => [name ?? '', relativeError(each)])),
      knownRetention: new Set(),
    },
    history: {
      seconds,
      arrivals,
      delays: new Map(shown.hasRates ? delays : []),
      error: errorOf([...arrivals.values(), ...behind]),
      saved: { system, group, topic, endedAtMs, remarks, lags: curveOf(times, tracks, 'lags'), ...shown },
    },
  };
}

function doubtOf(
  read: readonly Partition[],
  partitions: readonly Partition[],
  stalls: readonly Stall[],
  notes: readonly Note[],
  isSingle: boolean,
): Sampled['doubt'] {
  if (notes.some(({ kind }) => STANDSTILLS.includes(kind))) return null;
  const held = new Set(notes.find(({ kind }) => kind === 'unacknowledged')?.names);
  if (read.every((each) => held.has(nameOf(each)))) return 'no-progress';
  if (lagOf(partitions) === 0 && notes.some(({ kind }) => kind === 'lag-dropped' || kind === 'offsets-jumped'))
    return 'lag-vanished';
  const isUnmeasured = partitions.some(
    ({ member, lag, consumeRate }) => member !== null && lag > 0 && consumeRate === 0,
  );
  if (isSingle && isUnmeasured) return 'one-reading';
  if (read.some(({ member, lag }) => member === null && lag > 1)) return 'rebalancing';
  if (stalls.length === 0) return isUnmeasured ? 'no-progress' : null;
  const isRestFine = partitions.some(({ member, consumeRate }) => member !== null && consumeRate > 0);
  return isRestFine || stalls.some(({ seconds }) => seconds >= RARE_COMMIT_SECONDS) ? null : 'no-commits';
}
