/** Simulates a group step by step, without the drain model, and saves its offsets as a monitor does. */
import { type Forecast, forecastOf } from '../forecast.ts';
import { situationOfReadings } from '../history/from-readings.ts';
import type { Additions } from '../history/layout.ts';
import type { Readings, Series } from '../history/readings.ts';
import { NO_GOAL, NOTHING_GIVEN } from './inputs.ts';

/** Each partition has its own member. Rates and the lag are per partition, and times count from the first reading. */
export interface Incident {
  readonly seconds: number;
  readonly interval: number;
  readonly lag?: number;
  readonly produced: (time: number, partition: number) => number;
  readonly speed: (time: number, partition: number) => number;
  readonly commitSeconds?: number;
  readonly delaySeconds?: number;
  readonly partitions?: number;
  /** For how long after the last reading it looks for the drain time. */
  readonly futureSeconds?: number;
}

const FUTURE_SECONDS = 3 * 86_400;

export function simulate(incident: Incident): { readonly readings: Readings; readonly drainSeconds: number } {
  const { seconds, interval, lag = 0, produced, speed, commitSeconds = 5, delaySeconds = 0, partitions = 3 } = incident;
  const times = Float64Array.from({ length: Math.floor(seconds / interval) + 1 }, (_, at) => at * interval);
  const step = seconds > 86_400 ? 5 : 1;
  let drainSeconds = 0;
  const series = Array.from({ length: partitions }, (_, partition): Series => {
    const [lags, ends] = [times.slice(), times.slice()];
    const written = [lag];
    let [position, committed, time] = [0, 0, 0];
    for (
      ;
      time <= times.at(-1)! ||
      (position < written.at(-1)! && time < seconds + (incident.futureSeconds ?? FUTURE_SECONDS));
      time += step
    ) {
      const end = written.at(-1)!;
      if ((time + step * partition) % commitSeconds < step) committed = Math.floor(position);
      if (time % interval === 0 && time <= seconds)
        [ends[time / interval], lags[time / interval]] = [Math.floor(end), Math.floor(end) - committed];
      written.push(end + step * produced(time, partition));
      position = Math.min(position + step * speed(time, partition), written.at(-1 - delaySeconds / step) ?? 0);
    }
    drainSeconds = Math.max(drainSeconds, position < written.at(-1)! ? Infinity : time - times.at(-1)!);
    return { topic: 'orders', partition, member: `worker-${partition}`, lags, ends };
  });
  return { readings: { system: 'kafka', group: 'billing', times, endedAtMs: null, series, remarks: [] }, drainSeconds };
}

/** As a chart of the group's lag is exported. */
export function totalLag(readings: Readings): Readings {
  const lags = readings.times.map((_, at) => readings.series.reduce((all, each) => all + each.lags[at]!, 0));
  return { ...readings, group: null, series: [{ topic: null, partition: null, lags, ends: null }] };
}

export function forecastFrom(readings: Readings, given: Partial<Additions> = {}, goal = NO_GOAL): Forecast {
  const nothing = {
    ...NOTHING_GIVEN,
    produceRate: null,
    groupRate: null,
    partitions: null,
    consumers: null,
    replicas: 3,
  };
  return forecastOf(situationOfReadings(readings, { ...nothing, ...given }), goal);
}
