/**
 * Scales a remedy down to what one machine runs in about a minute.
 *
 * It keeps the actions, the handler's time, the mean produce rate, the keys and the state of the committed offsets, and shrinks
 * the lag. A handler that is too fast or too slow for that gets another time, and all rates change with it. Of many
 * consumers, the slowest ones run.
 */

import { largest, sum } from '@mqlab/core/support/lists.ts';
import type { Forecast } from '../forecast.ts';
import type { Partition } from '../model/backlog.ts';
import { atSpeed, type Consumer, lagOf, produceRateOf, secondsOf, utilizationOf, workOf } from '../model/consumer.ts';
import { keylessHashOf } from '../model/keys.ts';
import { busyByShares, busyQueues, handOver, type Queues } from '../model/queues.ts';
import { outcomeOf, type RemedyName, usesTemporaryTopic } from '../model/remedies.ts';
import { type Procedure, startsOf } from '../remedy/actions.ts';
import { procedureOf } from '../remedy/procedure.ts';
import { recordSecondsOf } from '../remedy/safeguards.ts';
import { direct, forwarded, type Layout, type Replayed, replayOf, type Stream, streamsOf } from './layout.ts';

export interface Scaled {
  readonly remedy: RemedyName;
  readonly procedure: Procedure;
  readonly partitions: number;
  readonly consumers: number;
  readonly queues: number;
  readonly records: number;
  readonly produceRate: number;
  readonly streams: readonly Stream[];
  /** The backlog, if the keys were sampled. Otherwise it comes from the streams, like the new records. */
  readonly replay: readonly Replayed[] | null;
  /** By partition. */
  readonly keylessTargets: ReadonlyMap<number, number>;
  readonly invalidOffsets: ReadonlyMap<number, 'deleted' | 'none'>;
  /** By the partition that a handler reads. */
  readonly handlerMs: readonly number[];
  /** The longest time per record including the wait for a rate limit, here and for the user. */
  readonly recordMs: number;
  readonly userRecordSeconds: number;
  /** Converts the calls per second of the user's group to those of this run. */
  readonly rateFactor: number;
  /** The user's. */
  readonly downstreamRate: number;
  /** The drain model of this run, including the pause after a consumer is killed. */
  readonly model: readonly Consumer[];
  readonly predictedSeconds: number;
  /** The handler's time, relative to the user's. */
  readonly timeFactor: number;
  /** The producers are slower than the user's, because the pause alone would take too long to make up. */
  readonly hasFewerArrivals: boolean;
}

/** The whole group waits this long for a killed member. */
export const SESSION_MS = 2000;
const CONSUMERS_MAX = 128;
const THREADS_MAX = 400;
const RECORDS_PER_SECOND_MAX = 1500;
/** Timers are too coarse for a shorter wait, and a longer one leaves too few records. */
const HANDLER_MS = { min: 10, max: 400 } as const;
const UTILIZATION_MAX = 0.7;
/** A part of the sample is less even than the whole. If it takes this much longer, it is cut. */
const OVERRUN_MAX = 1.25;
const CUTS_MAX = 30;
/** A pause costs as much as the records that a consumer would process in that time. */
const PAUSE = { partition: null, lag: 1, produceRate: 0, consumeRate: 1000 / SESSION_MS };

/** The forecast's plan must catch up. `seconds` is the drain time without the pause. */
export function scaled(forecast: Forecast, seconds: number): Scaled {
  const [{ backlog, goal }, remedy] = [forecast, forecast.plan!];
  const procedure = procedureOf(forecast, remedy);
  const queues = startsOf(procedure.actions)[0]?.queues ?? { count: 1, capacity: Infinity };
  const kept = remedy.consumers
    .map((consumer, number) => ({ number, seconds: secondsOf(consumer) }))
    .sort((a, b) => b.seconds - a.seconds)
    .slice(0, Math.min(CONSUMERS_MAX, Math.ceil(THREADS_MAX / queues.count)))
    .map(({ number }) => number);
  const keptOf = (all: readonly Consumer[]): Consumer[] => kept.map((number) => all[number]!);
  const consumers = keptOf(remedy.consumers);
  const [isForwarded, isByKey] = [usesTemporaryTopic(remedy.name), procedure.order === 'per-key'];
  const layout = isForwarded ? forwarded(backlog, remedy, kept) : direct(consumers, queues.count);
  const msOf = (own: readonly Consumer[]): number[] =>
    handlerTimes(own, layout, (partition) => (isByKey && partition ? busyQueues(partition, queues) : queues.count));
  const rateOf = (own: readonly Consumer[]): number =>
    sum(own, (each) => lagOf(each) / remedy.seconds + produceRateOf(each));

  const ms = largest(msOf(consumers), (each) => each);
  const timeFactor = Math.max(
    rateOf(consumers) / RECORDS_PER_SECOND_MAX,
    HANDLER_MS.min / largest(msOf(consumers.slice(0, 1)), (each) => each),
    Math.min(1, HANDLER_MS.max / ms),
  );
  const unlimited = outcomeOf(backlog, remedy.name, remedy.size, { ...goal, downstreamRate: Infinity });
  const handlerMs = msOf(keptOf(unlimited.consumers)).map((each) => each * timeFactor);
  const arrivals = Math.min(1, UTILIZATION_MAX / largest(consumers, utilizationOf));
  const slowed = consumers.map((each) =>
    atSpeed(each, 1 / timeFactor).map((load) => ({
      ...load,
      cycle: undefined,
      produceRate: (load.produceRate * arrivals) / timeFactor,
    })),
  );
  const shape = { layout, queues, handlerMs, isForwarded, isByKey, isThrottled: remedy.limit === 'downstream' };
  const { replay, model } = shrunk(slowed, seconds, shape);
  const paused = model.map((each) => [...each, PAUSE]);
  return {
    remedy: remedy.name,
    procedure,
    ...partitionsOf(layout),
    consumers: consumers.length,
    queues: queues.count,
    records: replay?.length ?? Math.round(sum(model, lagOf)),
    produceRate: sum(slowed, produceRateOf),
    streams: streamsOf(layout, isForwarded),
    replay,
    handlerMs,
    recordMs: ms * timeFactor,
    userRecordSeconds: recordSecondsOf(forecast, remedy.consumers.length, remedy.rateLimit),
    rateFactor: rateOf(consumers) / rateOf(remedy.consumers) / timeFactor,
    downstreamRate: goal.downstreamRate,
    model: paused,
    predictedSeconds: largest(paused, secondsOf),
    timeFactor,
    hasFewerArrivals: arrivals < 1,
  };
}

function handlerTimes(
  consumers: readonly Consumer[],
  layout: Layout,
  busyOf: (of: Partition | null) => number,
): number[] {
  const ms: number[] = [];
  for (const [number, consumer] of consumers.entries())
    for (const [at, { partition, consumeRate }] of consumer.entries())
      ms[layout.indexOf(number, at)] = (1000 * busyOf(partition)) / consumeRate;
  return Array.from(ms, (each) => each ?? 0);
}

function partitionsOf({
  partitions,
  sources,
  targetOf,
}: Layout): Pick<Scaled, 'partitions' | 'keylessTargets' | 'invalidOffsets'> {
  const [keylessTargets, invalidOffsets] = [new Map<number, number>(), new Map<number, 'deleted' | 'none'>()];
  for (const { partition, index } of sources) {
    const [{ committed, lag }, target] = [partition, targetOf(keylessHashOf(partition))];
    if (target !== undefined) keylessTargets.set(index, target);
    if (lag > 0 && (committed === 'deleted' || committed === 'none')) invalidOffsets.set(index, committed);
  }
  return { partitions, keylessTargets, invalidOffsets };
}

interface Shape {
  readonly layout: Layout;
  readonly queues: Queues;
  readonly handlerMs: readonly number[];
  readonly isForwarded: boolean;
  readonly isByKey: boolean;
  readonly isThrottled: boolean;
}

/** Shrinks the lag to what drains in this time. */
function shrunk(consumers: readonly Consumer[], seconds: number, shape: Shape): Pick<Scaled, 'replay' | 'model'> {
  let share = seconds / largest(consumers, secondsOf);
  for (let cuts = 0; ; cuts++) {
    const replay = replayOf(shape.layout, share);
    const even = consumers.map((each) => each.map((load) => ({ ...load, lag: load.lag * share })));
    const model = replay !== null && shape.isByKey ? modelOf(replay, even, shape) : even;
    const overrun = largest(model, secondsOf) / seconds;
    if (overrun <= OVERRUN_MAX || cuts === CUTS_MAX) return { replay, model };
    share /= overrun;
  }
}

/** Replaces each consumer's lag with the work of its replayed records. New records have well-mixed keys. */
function modelOf(replay: readonly Replayed[], consumers: readonly Consumer[], shape: Shape): Consumer[] {
  const { layout, queues, handlerMs, isForwarded, isThrottled } = shape;
  const byIndex = Map.groupBy(replay, ({ partition, target }) => (isForwarded ? target : partition));
  return consumers.map((consumer, number) => {
    const indexes = [...new Set(consumer.map((_, at) => layout.indexOf(number, at)))];
    const own = indexes.flatMap((index) => byIndex.get(index) ?? []);
    const serial = sum(indexes, (index) => (byIndex.get(index)?.length ?? 0) * handlerMs[index]!) / 1000;
    const { time } = handOver(
      Int32Array.from(own, ({ target }) => (isForwarded ? 0 : target)),
      queues,
    );
    const work = Math.max((serial * time) / own.length, isThrottled ? workOf(consumer) : 0);
    const arrivals = consumer.map(({ partition, produceRate, consumeRate }) => {
      const gain =
        partition === null || isThrottled ? 1 : busyByShares(partition, queues.count) / busyQueues(partition, queues);
      return { partition, lag: 0, produceRate, consumeRate: consumeRate * gain };
    });
    if (own.length === 0) return arrivals;
    return [...arrivals, { partition: null, lag: own.length, produceRate: 0, consumeRate: own.length / work }];
  });
}
