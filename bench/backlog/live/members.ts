/** Turns the commits of a sample into the state of each member: its rates, its lag and its stalled partitions. */

import { keyOf } from '@mqlab/core/client/consumer/topic-partition.ts';
import { largest, sum } from '@mqlab/core/support/lists.ts';
import { mean } from '@mqlab/core/support/statistics.ts';
import { drainSeconds } from '../../common/drain-time.ts';
import { type Note, noteOn, type Stall } from '../situation.ts';
import { type Commits, commitsOf } from './commits.ts';
import {
  commitAt,
  deletedAt,
  hasMoved,
  isBehind,
  lagAt,
  type Poll,
  positionAt,
  type Sample,
  spanOf,
} from './sample.ts';
import type { Records } from './sample-records.ts';
import { type Speed, type Speeds, speedsOf } from './speeds.ts';
import { COMMIT_SECONDS, mayBeDone, POLL_RECORDS, silenceLimit, stallOf, type Wait, waitOf } from './stalls.ts';

export interface PartitionState {
  /** The index in `Sample.places`. */
  readonly at: number;
  readonly lag: number;
  readonly produceRate: number;
  /** Zero if it is unknown. */
  readonly consumeRate: number;
  readonly stall: Stall['cause'] | null;
  readonly wait: Wait;
}

export interface MemberState {
  /** Null stands for the partitions of a group without members. */
  readonly name: string | null;
  readonly partitions: readonly PartitionState[];
  readonly commitsRegularly: boolean;
  readonly error: number;
  readonly notes: readonly Note[];
}

interface Group {
  readonly sample: Sample;
  readonly records: Pick<Records, 'density' | 'firstOffsets'>;
  /** In offsets per second, where the log's history replaces the sample. */
  readonly produceRates: ReadonlyMap<number, number>;
  readonly speeds: Speeds;
  readonly givenRate: number | null;
  /** For the topics of which a busy member has processed records. */
  readonly silenceLimits: ReadonlyMap<string, number>;
  readonly otherSilenceLimit: number;
  readonly committedTopics: ReadonlySet<string>;
  readonly offsetLag: number;
}

/** The error of a rate that was measured at other members. */
const BORROWED_ERROR = 0.3;
/** A silence limit covers at least two polls, so this share of it is longer than one. */
const SUSPECT_SHARE = 0.55;
/** Of the group's lag. */
const NEGLIGIBLE_SHARE = 0.01;
/** A busy member whose rate differs from the produce rate by more does not merely keep up. */
const NOISE = 0.05;

export function membersOf(
  sample: Sample,
  records: Group['records'],
  produceRates: Group['produceRates'],
  givenRate: number | null,
): { readonly members: readonly MemberState[]; readonly notes: readonly Note[] } {
  const { assignment, notes } = assignmentOf(sample);
  const span = spanOf(sample);
  const commits = assignment.map(([, own]) => commitsOf(sample, own, (at) => records.density('consumed', at)));
  const speeds = speedsOf(commits, span / Math.max(1, sample.polls.length - 1));
  const busy = commits.filter((_, number) => speeds.members[number] !== null);
  const leastRate = largest(commits, (each) => (each.count > 2 ? each.records / span : 0));
  const readers = busy.flatMap((member) =>
    [...new Set(member.intervals.flatMap((each) => [...each.records.keys()]))].map((topic) => ({ ...member, topic })),
  );
  const last = sample.polls.at(-1)!;
  const group = {
    sample,
    records,
    produceRates,
    speeds,
    givenRate,
    silenceLimits: new Map(
      [...Map.groupBy(readers, ({ topic }) => topic)].map(([topic, own]) => [topic, silenceLimit(own, 0)]),
    ),
    // A fast handler of one topic says nothing about another topic.
    otherSilenceLimit: silenceLimit([], givenRate ?? (sample.topics.size === 1 ? leastRate : 0)),
    committedTopics: new Set(sample.places.flatMap(({ topic }, at) => (last.committed[at]! >= 0 ? topic : []))),
    offsetLag: sum([...sample.places.keys()], (at) => lagAt(last, at)),
  };
  if (givenRate !== null && speeds.typicalRate > 0) notes.push({ kind: 'given-rate', value: speeds.typicalRate });
  return {
    members: assignment.map(([name, own], number) =>
      memberOf(group, name, own, commits[number]!, speeds.members[number]!),
    ),
    notes,
  };
}

/** Clients that call `assign()`, such as Flink, commit offsets without being members. */
function assignmentOf(sample: Sample): { assignment: (readonly [string | null, readonly number[]])[]; notes: Note[] } {
  const { places, owners, polls } = sample;
  const byOwner = Map.groupBy([...places.keys()], (at) => owners[at] ?? null);
  const unowned = byOwner.get(null) ?? [];
  const nameAt = (at: number): string => keyOf(places[at]!);
  if (owners.some((owner) => owner !== null)) {
    byOwner.delete(null);
    const waiting = unowned.filter((at) => isBehind(polls.at(-1)!, polls.at(-1)!, at));
    const notes = [...noteOn('unassigned', unowned.map(nameAt)), ...noteOn('no-consumer', waiting.map(nameAt))];
    return { assignment: [...byOwner], notes };
  }
  if (!unowned.some((at) => hasMoved(polls[0]!, polls.at(-1)!, at))) return { assignment: [...byOwner], notes: [] };
  const isParallel = commitsOf(sample, unowned, () => 1).steady.length > 1;
  const assignment = isParallel ? unowned.map((at) => [nameAt(at), [at]] as const) : [['assign()', unowned] as const];
  return { assignment, notes: [{ kind: 'manual-assignment', value: assignment.length }] };
}

function produceRateBetween({ records }: Group, from: Poll, to: Poll, at: number): number {
  const offsets = Math.max(0, to.ends[at]! - from.ends[at]!);
  return offsets && (offsets * records.density('produced', at)) / (to.seconds - from.seconds);
}

function partitionOf(group: Group, at: number, commits: Commits | null): Omit<PartitionState, 'consumeRate'> {
  const { sample, records, givenRate, silenceLimits } = group;
  const [first, last, { topic }] = [sample.polls[0]!, sample.polls.at(-1)!, sample.places[at]!];
  const wait = waitOf(sample, at, records.firstOffsets.get(at));
  const idle = { at, wait, produceRate: produceRateBetween(group, first, last, at), lag: 0, stall: null };
  if (wait.seconds === null) return idle;
  const offsets = lagAt(last, at);
  const lag = Math.max(1, offsets * records.density('unread', at));
  const stillSeconds = sample.abandoned.get(at);
  if (stillSeconds !== undefined) return { ...idle, lag, stall: 'member-left', wait: { ...wait, stillSeconds } };
  const limit = silenceLimits.get(topic) ?? group.otherSilenceLimit;
  let stall = commits === null ? null : stallOf(wait, commits, limit, spanOf(sample));
  // Between the rebalances of a crashing group, the healthy members have little time to commit.
  if (stall === 'no-commit' && sample.abandoned.size > 0) stall = null;
  // At a known speed, this silence may be a single poll.
  if (
    stall === 'no-commit' &&
    (givenRate !== null || silenceLimits.has(topic)) &&
    wait.stillSeconds < SUSPECT_SHARE * limit
  )
    stall = null;
  if (mayBeDone(last, at, idle.produceRate) && (stall === 'stuck' || stall === 'no-commit')) {
    const isUnread = stall === 'stuck' && commits!.count > 0 && !group.committedTopics.has(topic);
    if (isUnread || (group.speeds.typicalRate > 0 && offsets < NEGLIGIBLE_SHARE * group.offsetLag)) return idle;
    stall = 'no-commit';
  }
  return { ...idle, lag, stall };
}

/** The produce rate may drift, and a producer's largest burst may or may not fall into the sample. */
function produceErrorOf(group: Group, own: readonly number[], weightOf: (at: number) => number): number {
  const { polls } = group.sample;
  const rate = (from: Poll, to: Poll): number =>
    sum(own, (at) => produceRateBetween(group, from, to, at) * weightOf(at));
  const bursts = polls
    .slice(1)
    .map((poll, before) => rate(polls[before]!, poll) * (poll.seconds - polls[before]!.seconds));
  const burst = largest(bursts, (each) => each) - mean(bursts);
  const drift = Math.abs(rate(polls[0]!, polls.at(-1)!) - rate(polls[0]!, polls[polls.length >> 1]!));
  return Math.max(drift, burst / spanOf(group.sample)) || 0;
}

function memberOf(
  group: Group,
  name: string | null,
  own: readonly number[],
  commits: Commits,
  speed: Speed | null,
): MemberState {
  const { sample, records, produceRates, speeds, givenRate } = group;
  const span = spanOf(sample);
  const weightOf = (at: number): number =>
    givenRate === null ? (speeds.weights.get(sample.places[at]!.topic) ?? 1) : 1;
  const found = own.map((at) => partitionOf(group, at, name === null ? null : commits));
  const moving = found.filter(({ stall }) => stall === null);
  const work = sum(moving, ({ at, lag }) => lag * weightOf(at));
  const load = sum(moving, ({ at, produceRate }) => produceRate * weightOf(at));
  const loadError = produceErrorOf(
    group,
    moving.map(({ at }) => at),
    weightOf,
  );

  // A member that keeps up still shows the records since its last commit as lag.
  const allowance = Math.max(COMMIT_SECONDS, 2 * commits.gapSeconds);
  const waited = largest(moving, ({ lag, wait }) => lag && wait.seconds!);
  const isSaturated = speed !== null && speed.busySeconds > span / 2 && commits.intervals.at(-1)!.isBusy;
  const keepsUp =
    name !== null &&
    waited < Math.min(span, allowance) &&
    work <= Math.max(POLL_RECORDS, (allowance * commits.records) / span) &&
    !(isSaturated && Math.abs(speed.rate - load) > Math.min(NOISE * load, speed.error * speed.rate + loadError));

  // The records of a single commit took at least as long as the silence before or after it.
  const atMost =
    (commits.count === 1 && commits.records / Math.max(commits.gapSeconds, commits.silentSeconds)) || Infinity;
  const estimate = givenRate ?? speed?.rate ?? Math.min(speeds.typicalRate, keepsUp ? Infinity : atMost);
  const expectedOf = ({ at, produceRate }: (typeof found)[number]): number =>
    produceRates.has(at) ? produceRates.get(at)! * records.density('unread', at) : produceRate;
  const rate = keepsUp
    ? Math.max(
        estimate,
        load,
        sum(moving, (each) => expectedOf(each) * weightOf(each.at)),
      )
    : estimate;
  const uncommitted = speed === null ? 0 : rate * Math.min(commits.silentSeconds, commits.gapSeconds);
  const left = keepsUp ? 0 : Math.max(0, 1 - uncommitted / (work || 1));
  const partitions = found.map((each) => ({
    ...each,
    lag: each.stall === null ? each.lag * left : each.lag,
    produceRate: expectedOf(each),
    consumeRate: rate / weightOf(each.at),
  }));

  const rateError = commits.count === 0 ? 1 : givenRate === null ? (speed?.error ?? BORROWED_ERROR) : 0;
  const error =
    keepsUp || rate === 0 ? 0 : rateError + (own.every((at) => produceRates.has(at)) ? 0 : loadError / rate);
  const notes = partitionNotes(group, partitions, name === null || rate === 0 ? null : commits);
  if (name !== null && givenRate === null && rate > 0) {
    if (keepsUp && speed === null && load > 0) notes.push({ kind: 'lower-bound', names: [name] });
    if (!keepsUp && (speed?.hasFewCommits ?? true)) notes.push({ kind: 'few-commits', names: [name] });
  }
  return { name, partitions, commitsRegularly: commits.count > 1, error, notes };
}

/** @param commits Null if the member has no forecast. */
function partitionNotes(group: Group, partitions: readonly PartitionState[], commits: Commits | null): Note[] {
  const { sample, records, silenceLimits, givenRate } = group;
  const [first, last, span] = [sample.polls[0]!, sample.polls.at(-1)!, spanOf(sample)];
  const nameOf = ({ at }: PartitionState): string => keyOf(sample.places[at]!);
  const old = partitions.filter(({ wait }) => wait.stillSeconds === span);
  const idle = partitions.filter(({ lag }) => lag === 0);
  const lacksCommit = ({ at }: PartitionState): boolean => Number.isNaN(last.committed[at]) && isBehind(last, last, at);
  const lostRecords = ({ at }: PartitionState): boolean => sample.polls.some((poll) => deletedAt(poll, at) > 0);
  const notes = [
    ...noteOn('no-commit', old.filter((each) => each.lag === 0 && lacksCommit(each)).map(nameOf)),
    ...noteOn('below-log-start', idle.filter(lostRecords).map(nameOf)),
    ...noteOn('beyond-log-end', partitions.filter(({ at }) => commitAt(last, at) === 'beyond-end').map(nameOf)),
    ...noteOn('log-reset', partitions.filter(({ at }) => last.ends[at]! < first.ends[at]!).map(nameOf)),
    ...noteOn('uncommitted', old.filter(({ at, lag }) => lag > 0 && Number.isNaN(last.committed[at])).map(nameOf)),
    ...noteOn('ignored', old.filter(({ lag }) => lag === 0).map(nameOf)),
  ];
  if (commits === null) return notes;
  const behind = partitions.filter(({ lag, stall }) => lag > 0 && stall === null);
  const still = behind.filter(({ wait }) => wait.stillSeconds >= span);
  notes.push(
    ...noteOn(
      'waiting',
      still.map((each) => `${nameOf(each)}@${positionAt(last, each.at)}`),
    ),
  );
  const topics = givenRate === null ? behind.map(({ at }) => sample.places[at]!.topic) : [];
  notes.push(
    ...noteOn(
      'unmeasured-topic',
      topics.filter((topic) => !silenceLimits.has(topic)),
    ),
  );
  if (commits.steady.length > 1) {
    const steady = new Set(commits.steady);
    const recordsOf = (at: number): number =>
      (positionAt(last, at) - positionAt(first, at)) * records.density('consumed', at);
    const value = largest(behind, ({ at, lag, produceRate, consumeRate }) =>
      steady.has(at) ? drainSeconds(lag, (consumeRate * recordsOf(at)) / commits.records, produceRate) : 0,
    );
    notes.push({ kind: 'concurrent', value });
  }
  return notes;
}
