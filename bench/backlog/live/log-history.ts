/**
 * Reads the past of a live group from the timestamps in its logs: how records arrived, and how old they were when the
 * group committed them. ListOffsets by timestamp needs only DESCRIBE.
 */

import { partValue } from '@mqlab/core/client/admin/parts.ts';
import { ClientError } from '@mqlab/core/client/client-error.ts';
import { keyOf } from '@mqlab/core/client/consumer/topic-partition.ts';
import { largest, sum } from '@mqlab/core/support/lists.ts';
import { DAY_SECONDS } from '@mqlab/core/support/units.ts';
import { type Arrivals, arrivalsOf, errorOf, RESOLUTION, scaledBy } from '../history/arrivals.ts';
import { type Curve, increaseOf, listOf } from '../history/curve.ts';
import { delayOf } from '../history/delay.ts';
import type { History } from '../history/findings.ts';
import type { Point } from '../model/backlog.ts';
import { type Note, noteOn } from '../situation.ts';
import { hasMoved, isBehind, lagAt, positionAt, type Sample, spanOf } from './sample.ts';
import { type Source, TIMEOUT_MS } from './sample-offsets.ts';

export interface LogHistory {
  readonly history: History;
  /** In offsets per second, for the partitions whose history predicts them better than the sample. */
  readonly produceRates: ReadonlyMap<number, number>;
  readonly notes: readonly Note[];
}

/** A lookup reads the broker's disk. These limits allow about 25,000 of them. */
const TOPICS_MAX = 8;
const PARTITIONS_MAX = 24;
const HISTORY_SECONDS_MAX = 7.1 * DAY_SECONDS;
const STEP_SECONDS_MIN = 0.5;
const COMMITS_MAX = 8;
const IN_FLIGHT = 8;
const AGE_PRECISION_SECONDS = 0.05;
/** Allows for the producers' clocks and batching. */
const SKEW_SECONDS = 5;

/** For each partition, the first record that is not older than its time. Times are seconds from the sample's end. */
type Lookup = (own: readonly number[], timeOf: (number: number) => number) => Promise<Point[]>;

interface Log {
  readonly sample: Sample;
  readonly lookUp: Lookup;
  readonly isLate: () => boolean;
}

export async function readLogHistory(source: Source, sample: Sample): Promise<LogHistory> {
  const { clock } = source;
  const last = sample.polls.at(-1)!;
  const lastLag = (at: number): number => lagAt(last, at);
  const filled = [...sample.places.keys()].filter((at) => last.ends[at]! > last.starts[at]! && spanOf(sample) > 0);
  const topics = [...Map.groupBy(filled, (at) => sample.places[at]!.topic)].sort(
    ([, a], [, b]) => sum(b, lastLag) - sum(a, lastLag),
  );
  const skipped = topics.splice(TOPICS_MAX).map(([topic]) => topic);
  const ofEvents: string[] = [];
  const [arrivals, delays] = [new Map<string, Arrivals>(), new Map<string, number>()];
  const produceRates = new Map<number, number>();
  const lookUp = lookupOn(source, sample);
  let seconds = 0;
  for (const [topic, all] of topics) {
    const deadline = clock.monotonic() + (2 * TIMEOUT_MS) / topics.length;
    const log = { sample, lookUp, isLate: (): boolean => clock.monotonic() > deadline };
    const own = all.toSorted((a, b) => lastLag(b) - lastLag(a)).slice(0, PARTITIONS_MAX / topics.length);
    try {
      const oldest = await lookUp(own, () => -Infinity);
      if (await hasEventTimes(log, own)) {
        ofEvents.push(topic);
        continue;
      }
      const delay = delayOf(await agesAtCommits(log, own, -largest(oldest, ([time]) => -time)));
      if (delay !== null) delays.set(topic, delay);
      const curve = await arrivalCurve(log, own, completeSeconds(oldest));
      const found = arrivalsOf(curve, spanOf(sample), horizonOf(sample, own));
      // The curve has only some of the partitions. One lookup in each of the others gives its share.
      const window = found.pattern === 'steady' && found.rate === 0 ? -curve[0]![0] : found.seconds;
      const shares = (await lookUp(all, () => -window)).map(
        ([, offset], number) => (last.ends[all[number]!]! - offset) / (increaseOf(curve, window) || Infinity),
      );
      arrivals.set(topic, scaledBy(found, sum(shares)));
      if (found.pattern !== 'steady')
        for (const [number, at] of all.entries()) produceRates.set(at, found.rate * shares[number]!);
      seconds = Math.max(seconds, -curve[0]![0]);
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      skipped.push(topic);
    }
  }
  return {
    history: { seconds, arrivals, delays, error: errorOf([...arrivals.values()]), saved: null },
    produceRates,
    notes: [...noteOn('event-times', ofEvents), ...noteOn('no-history', skipped)],
  };
}

function lookupOn({ admin }: Source, { places, topics, polls, endedAtMs }: Sample): Lookup {
  const { ends } = polls.at(-1)!;
  return async (own, timeOf) => {
    // A negative timestamp would ask for the latest or the earliest offset.
    const queries = own.map((at, n) => ({ ...places[at]!, at: Math.max(0, Math.round(endedAtMs + 1000 * timeOf(n))) }));
    const found = await admin.listOffsetsEach(queries, { topics, timeoutMs: TIMEOUT_MS });
    return own.map((at): Point => {
      const { offset, timestamp } = partValue(found, keyOf(places[at]!));
      return offset < 0 || offset >= ends[at]! ? [0, ends[at]!] : [(timestamp - endedAtMs) / 1000, offset];
    });
  };
}

async function recordsSince({ sample, lookUp }: Log, own: readonly number[], time: number): Promise<number> {
  const { ends } = sample.polls.at(-1)!;
  return sum(own, (at) => ends[at]!) - sum(await lookUp(own, () => time), ([, offset]) => offset);
}

/** Whether the timestamps contradict the arrivals that the sample saw. */
async function hasEventTimes(log: Log, own: readonly number[]): Promise<boolean> {
  const { polls } = log.sample;
  const arrived = sum(own, (at) => polls.at(-1)!.ends[at]! - polls[0]!.ends[at]!);
  if ((await recordsSince(log, own, SKEW_SECONDS)) > 0) return true;
  return (await recordsSince(log, own, -spanOf(log.sample) - SKEW_SECONDS)) < arrived / 2;
}

/** Before the start of a log that retention has cut, the arrivals are unknown. */
function completeSeconds(oldest: readonly Point[]): number {
  const cut = oldest.filter(([, offset]) => offset > 0).map(([time]) => -time);
  return Math.min(
    HISTORY_SECONDS_MAX,
    largest(oldest, ([time]) => -time),
    ...cut,
  );
}

/** Goes back from now, in steps that grow with the age. A slow cluster gives a shorter history. */
async function arrivalCurve(log: Log, own: readonly number[], seconds: number): Promise<Curve> {
  const times: number[] = [];
  for (let age = STEP_SECONDS_MIN; age < seconds; age += Math.max(STEP_SECONDS_MIN, age * RESOLUTION)) times.push(-age);
  times.push(-Math.max(seconds, STEP_SECONDS_MIN));
  const pointAt = async (time: number): Promise<Point> => [time, -(await recordsSince(log, own, time))];
  const curve: Point[] = [[0, 0]];
  do curve.push(...(await Promise.all(times.splice(0, IN_FLIGHT).map(pointAt))));
  while (times.length > 0 && !log.isLate());
  return curve.reverse();
}

/** The time that the lag alone takes at the sample's rate. */
function horizonOf(sample: Sample, own: readonly number[]): number {
  const [first, last] = [sample.polls[0]!, sample.polls.at(-1)!];
  const consumed = sum(own, (at) => positionAt(last, at) - positionAt(first, at));
  const lag = sum(own, (at) => lagAt(last, at));
  return consumed > 0 ? spanOf(sample) * Math.max(1, lag / consumed) : DAY_SECONDS;
}

/** Bisects the logs for the timestamp of the last record of each commit. Empty if a partition with lag did not move. */
async function agesAtCommits(log: Log, all: readonly number[], oldest: number): Promise<Curve[]> {
  const { polls } = log.sample;
  const last = polls.at(-1)!;
  const own = all.filter((at) => isBehind(last, last, at));
  const commits = own.map((at) => polls.slice(1).filter((poll, before) => hasMoved(polls[before]!, poll, at)));
  const count = Math.min(COMMITS_MAX, ...commits.map(({ length }) => length));
  if (own.length === 0 || count < 2) return [];
  const agesAt = async (step: number): Promise<Point[]> => {
    const chosen = commits.map((each) => each[Math.round((step * (each.length - 1)) / (count - 1))]!);
    const starts = own.map(() => oldest);
    for (let width = -oldest / 2; width > AGE_PRECISION_SECONDS; width /= 2) {
      if (log.isLate()) return [];
      for (const [n, [, offset]] of (await log.lookUp(own, (n) => starts[n]! + width)).entries())
        if (offset < chosen[n]!.committed[own[n]!]!) starts[n]! += width;
    }
    return chosen.map(({ seconds }, n) => [seconds, seconds - last.seconds - starts[n]!]);
  };
  const steps = await Promise.all(listOf(count, agesAt));
  return own.map((_, n) => steps.flatMap((ages) => ages.slice(n, n + 1)));
}
