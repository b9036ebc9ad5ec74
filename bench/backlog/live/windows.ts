/**
 * Chooses the windows of records to fetch, and estimates from them how many offsets are records.
 *
 * Transaction markers, aborted records and compacted gaps have offsets but take no work. Their share can differ between
 * the records that the group has just read, the unread ones and the new ones. So each range has its own windows.
 */
import { sum } from '@mqlab/core/support/lists.ts';
import { evenFraction } from '../even-sequence.ts';
import { positionAt, type Sample } from './sample.ts';

export const WINDOW_RECORDS_MAX = 400;
const WINDOW_OFFSETS_MIN = 100;
const WINDOWS = { consumed: 48, unread: 256, produced: 48, stalled: 64 } as const;
/** Fewer windows do not show their own variance. */
const VARIANCE_WINDOWS_MIN = 16;
const STANDARD_ERRORS = 2.5;

export type Range = keyof typeof WINDOWS;

interface Window {
  readonly range: Range;
  /** The index in `Sample.places`. */
  readonly at: number;
  readonly from: number;
  readonly until: number;
  /** The offsets that it stands for. */
  readonly weight: number;
}

/** Any prefix of the result is spread over all ranges, because large batches end the sample early. */
export function windowsOf({ places, polls }: Sample): Window[] {
  const [first, middle, last] = [polls[0]!, polls[polls.length >> 1]!, polls.at(-1)!];
  const whole = (range: Range, from: (at: number) => number, until: (at: number) => number): Window[] =>
    places
      .map((_, at) => {
        const start = Math.max(from(at), last.starts[at]!);
        return { range, at, from: start, until: until(at), weight: until(at) - start };
      })
      .filter(({ weight }) => weight > 0);
  const [position, end] = [(at: number) => positionAt(last, at), (at: number) => last.ends[at]!];
  return [
    ...whole('stalled', position, end)
      .filter(({ at, from }) => positionAt(middle, at) === from)
      .sort((a, b) => a.weight - b.weight)
      .slice(0, WINDOWS.stalled),
    ...spread(
      whole('consumed', (at) => positionAt(first, at), position),
      WINDOWS.consumed,
    ),
    ...spread(whole('unread', position, end), WINDOWS.unread),
    ...spread(
      whole('produced', (at) => first.ends[at]!, end),
      WINDOWS.produced,
    ),
  ]
    .map((window, number) => ({ window, rank: evenFraction(number) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ window }) => window);
}

/** Cuts at most `count` windows from the ranges, in proportion to their lengths. */
function spread(ranges: readonly Window[], count: number): Window[] {
  const step = sum(ranges, ({ weight }) => weight) / count;
  let before = 0;
  return ranges.flatMap((range) => {
    const share = Math.round((before + range.weight) / step) - Math.round(before / step);
    before += range.weight;
    const length = Math.min(share, Math.ceil(range.weight / WINDOW_OFFSETS_MIN));
    const offset = (number: number): number => range.from + Math.floor((range.weight * number) / length);
    return Array.from({ length }, (_, number) => {
      const [from, until] = [offset(number), offset(number + 1)];
      // Equal distances could match a period in the log, such as the size of its transactions.
      const jitter = Math.floor(evenFraction(number) * Math.max(0, until - from - WINDOW_RECORDS_MAX));
      return { ...range, from: from + jitter, until, weight: Math.max(step, until - from) };
    });
  });
}

export interface Counted extends Window {
  /** The offsets that the response covered. */
  readonly offsets: number;
  /** Records per offset. */
  readonly density: number;
}

export function meanOf<T extends Window>(windows: readonly T[], of: (window: T) => number): number {
  return sum(windows, (each) => of(each) * each.weight) / sum(windows, ({ weight }) => weight);
}

/**
 * Returns the density of a range in a partition, given the windows of its topic.
 *
 * An error that all ranges share cancels out of the drain time. So a range or a partition gets its own estimate only if
 * that differs by more than chance.
 */
export function densityOf(windows: readonly Counted[]): (range: Range, at: number) => number {
  const mean = (own: readonly Counted[]): number => meanOf(own, ({ density }) => density);
  const variance = (own: readonly Counted[]): number =>
    Math.max(0, meanOf(own, ({ density }) => density ** 2) - mean(own) ** 2);
  const refined = (coarse: number, own: readonly Counted[]): number => {
    const unseen = 1 - sum(own, ({ offsets }) => offsets) / sum(own, ({ weight }) => weight);
    const error = Math.sqrt((variance(own.length < VARIANCE_WINDOWS_MIN ? windows : own) * unseen) / own.length);
    return Math.abs(mean(own) - coarse) > STANDARD_ERRORS * error ? mean(own) : coarse;
  };
  const ofTopic = mean(windows);
  const densities = new Map<string, number>();
  for (const [range, inRange] of Map.groupBy(windows, (each) => each.range)) {
    densities.set(range, refined(ofTopic, inRange));
    for (const [at, own] of Map.groupBy(inRange, (each) => each.at))
      densities.set(`${range} ${at}`, refined(densities.get(range)!, own));
  }
  return (range, at) => densities.get(`${range} ${at}`) ?? densities.get(range) ?? ofTopic;
}
