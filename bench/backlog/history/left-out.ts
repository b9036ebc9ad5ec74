/** Decides which series of saved readings the forecast uses, and accounts for the others. */
import { sum } from '@mqlab/core/support/lists.ts';
import { POLL_INTERVAL_SECONDS } from '../live/stalls.ts';
import { type OmissionKind, omissionsOf } from '../omissions.ts';
import { type Note, noteOn } from '../situation.ts';
import { isIdle } from './coverage.ts';
import { RECENT_READINGS } from './events.ts';
import type { LeftOut } from './findings.ts';
import { IN_FLIGHT_MIN } from './member.ts';
import type { Readings } from './readings.ts';
import { type Draft, seriesName } from './tracks.ts';

/** Parked messages are routine up to this number, or this share of the lag that is forecast. */
const PARKED_MAX = { messages: 100, share: 0.1 } as const;
/** These can hide a partition of any member. */
const ANY_OWNER: readonly OmissionKind[] = ['missing-partition', 'missing-rows', 'unreadable', 'cut-off', 'total-only'];

const namesOf = (drafts: readonly Draft[]): string[] => drafts.map(({ name }) => name);
const lagOf = (drafts: readonly Draft[]): number => sum(drafts, ({ lags }) => lags.at(-1)!);

/** The lags of the last five minutes, and at least those of two readings. */
export function latestLags(times: Float64Array, { lags }: Draft): Float64Array {
  const from = times.findLastIndex((time) => times.at(-1)! - time >= POLL_INTERVAL_SECONDS);
  return lags.subarray(Math.max(0, from));
}

export const isConstant = (lags: Float64Array): boolean => lags.length > 1 && lags.every((lag) => lag === lags[0]);

/** A topic that no member reads has offsets from an earlier subscription, or its consumers have stopped. */
export function subscribed({ system }: Readings, drafts: readonly Draft[], notes: Note[]): readonly Draft[] {
  const read = new Set(drafts.flatMap(({ member, topic }) => (member === null ? [] : topic)));
  if (read.size === 0) return drafts;
  const used = drafts.filter(({ topic }) => read.has(topic));
  const others = drafts.filter(({ topic }) => !read.has(topic));
  const waiting = others.filter(({ lags, partition }) => lags.at(-1)! > (partition === null ? 0 : 1));
  const limit = Math.max(PARKED_MAX.messages, PARKED_MAX.share * lagOf(used));
  const still = waiting.filter(
    ({ lags }) =>
      system === 'rabbitmq' && lags.length > 1 && lags.at(-1)! <= Math.min(limit, ...lags.subarray(-RECENT_READINGS)),
  );
  const parked = new Set(lagOf(still) <= limit ? still : []);
  if (system !== 'rabbitmq') notes.push(...noteOn('unassigned', namesOf(others)));
  if (parked.size > 0) notes.push({ kind: 'parked', names: namesOf(still), value: lagOf(still) });
  notes.push(...noteOn('no-consumer', namesOf(waiting.filter((each) => !parked.has(each)))));
  return used;
}

/** Consumers that hold the same number of messages, with none ready, may hang. Such queues have no drain time. */
export function acknowledging({ times }: Readings, drafts: readonly Draft[], notes: Note[]): readonly Draft[] {
  const areHeld = Map.groupBy(drafts, (each) =>
    Boolean(each.isDelivered && each.lags.at(-1)! > IN_FLIGHT_MIN && isConstant(latestLags(times, each))),
  );
  notes.push(...noteOn('unacknowledged', namesOf(areHeld.get(true) ?? [])));
  return areHeld.get(false) ?? drafts;
}

export function leftOutOf({ series }: Readings, used: readonly Draft[], notes: readonly Note[]): LeftOut {
  const omissions = omissionsOf({ notes });
  const [named, kept] = [new Set(omissions.flatMap(({ names = [] }) => names)), new Set(namesOf(used))];
  const isDivided = notes.some(({ kind }) => kind === 'even-partitions');
  const left = series.filter((each) => !isDivided && !kept.has(seriesName(each)) && !isIdle(each));
  const isAnyOwner =
    omissions.some(({ kind }) => ANY_OWNER.includes(kind)) || left.some(({ member }) => member === undefined);
  return {
    lag: sum(left, (each) => (named.has(seriesName(each)) && each.lags.findLast(Number.isFinite)) || 0),
    members: new Set((isAnyOwner ? used : left).map(({ member }) => member ?? null)),
  };
}
