/**
 * The formulas of the drain model. `mqlab backlog`, the capacity planner, the console and the backlog lab all use them.
 *
 * Lag and rates may be in records or in bytes. Rates are per second.
 */

/** Drain time = lag / (consume rate − produce rate). Infinity if the consumer never catches up. */
export function drainSeconds(lag: number, consumeRate: number, produceRate: number): number {
  if (lag <= 0) return 0;
  return consumeRate > produceRate ? lag / (consumeRate - produceRate) : Infinity;
}

/** The consume rate that drains the lag in this time. */
export function consumeRateFor(lag: number, produceRate: number, seconds: number): number {
  return produceRate + lag / seconds;
}

/** The share of an even load that the busiest consumer gets. A partition has one consumer. */
export function busiestShare(partitions: number, consumers: number): number {
  return Math.ceil(partitions / consumers) / partitions;
}
