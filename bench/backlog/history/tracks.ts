/** Completes saved readings: every series gets a member, a value at every time, and log end offsets. */

import { sum } from '@mqlab/core/support/lists.ts';
import type { Point } from '../model/backlog.ts';
import { rangeOwner } from '../model/layouts.ts';
import type { Curve } from './curve.ts';
import type { Series } from './readings.ts';

/** The arrays are in the order of the readings' times. */
export interface Track {
  readonly topic: string;
  readonly partition: number | null;
  readonly name: string;
  readonly member: string | null;
  readonly isReassigned?: boolean;
  readonly isDelivered?: boolean;
  readonly lags: Float64Array;
  readonly ends: Float64Array;
  /** As in the source, with its missing values. */
  readonly starts?: Float64Array;
}

/** A track whose source may lack the offsets. */
export type Draft = Omit<Track, 'ends'> & Pick<Series, 'ends'>;

export const committedAt = ({ lags, ends }: Track, at: number): number => ends[at]! - lags[at]!;

/** The sum over the tracks. */
export function curveOf(times: Float64Array, tracks: readonly Draft[], column: 'lags' | 'ends'): Curve {
  return Array.from(times, (time, at): Point => [time - times.at(-1)!, sum(tracks, (each) => each[column]![at]!)]);
}

export function seriesName({ label, topic, partition }: Series): string {
  return label ?? (topic ?? 'TOPIC') + (partition === null ? '' : `-${partition}`);
}

/** Interpolates the missing values, and continues their mean rate at both ends. A note names every such series. */
function filled(times: Float64Array, values: Float64Array): Float64Array {
  if (!values.includes(Number.NaN)) return values;
  const known = [...values.keys()].filter((at) => !Number.isNaN(values[at]));
  const slope = (a: number, b: number): number => (values[b]! - values[a]!) / (times[b]! - times[a]!) || 0;
  let next = 0;
  return values.map((_, at) => {
    if (known[next]! < at) next++;
    const [left, right] = [known[next - 1], known[next]];
    const rate = left === undefined || right === undefined ? slope(known[0]!, known.at(-1)!) : slope(left, right);
    const nearest = right ?? left!;
    return Math.max(0, values[nearest]! + rate * (times[at]! - times[nearest]!));
  });
}

/** @param consumers Replaces the members of the source with a range assignment. Infinity is one for each partition. */
export function draftsOf(times: Float64Array, series: readonly Series[], consumers: number | null): Draft[] {
  const topics = [...Map.groupBy(series, ({ topic }) => topic ?? 'TOPIC')].sort(([a], [b]) => (a < b ? -1 : 1));
  return topics.flatMap(([topic, own]) =>
    own
      .sort((a, b) => (a.partition ?? 0) - (b.partition ?? 0))
      .map((each, at): Draft => {
        const name = seriesName(each);
        const assumed = consumers === Infinity ? name : `consumer-${rangeOwner(at, own.length, consumers ?? 1) + 1}`;
        return {
          topic,
          partition: each.partition,
          name,
          isReassigned: each.isReassigned,
          isDelivered: each.isDelivered,
          member: consumers === null ? (each.member ?? null) : consumers === 0 ? null : assumed,
          starts: each.starts,
          lags: filled(times, each.lags),
          ends: each.ends?.some(Number.isFinite) ? filled(times, each.ends) : null,
        };
      }),
  );
}

/** Divides the sum of a topic evenly. */
export function divided(total: Series, partitions: number): Series[] {
  const [lags, ends, starts] = [total.lags, total.ends, total.starts].map((all) =>
    all?.map((each) => each / partitions),
  );
  return Array.from({ length: partitions }, (_, partition) => ({
    topic: total.topic,
    partition,
    lags: lags!,
    ends: ends ?? null,
    starts,
  }));
}
