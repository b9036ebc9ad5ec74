/**
 * Divides the period into windows, and tells scrape gaps from silence.
 *
 * Invariant: a window that was not scraped throughout counts neither as traffic nor as silence. A topic without samples
 * in a window that was scraped had no traffic.
 */

import { mean, median } from '@mqlab/core/support/statistics.ts';
import type { Reader } from '../../../common/prometheus/reader.ts';

export interface Window {
  readonly seconds: number;
  /** A series with fewer samples in a window has a gap. */
  readonly samplesMin: number;
}

/** The conditions are PromQL to append to an expression. */
export interface Coverage {
  /** Selects the windows in which a target was scraped throughout. Peaks use these. */
  readonly isScraped: string;
  readonly scrapedSeconds: number;
  /** Selects the windows in which the usual number of targets was scraped throughout. Averages use these. */
  readonly isComplete: string;
  /** The end of each complete window, oldest first. */
  readonly completeTimes: readonly number[];
  /** The average number of targets, as a share of the highest. */
  readonly targetShare: number;
}

/** Tried in this order. The later ones suit slow scrapes, and servers that have little data yet. */
const WINDOWS_SECONDS = [300, 1800, 60, 15, 5];
const WINDOWS_MIN = 3;
/** The share of the usual samples that a window needs. `rate` is too low for one that is partly empty. */
const FULL_WINDOW = 0.85;

/** Returns undefined if the series have too few samples for a rate. */
export async function findWindow(reader: Reader, series: string): Promise<Window | undefined> {
  for (const seconds of WINDOWS_SECONDS.filter((each) => each * WINDOWS_MIN <= reader.seconds)) {
    const samples = await reader.timeline(`max(count_over_time(${series}[${seconds}s])) > 1`, seconds);
    if (samples.length >= WINDOWS_MIN)
      return { seconds, samplesMin: Math.max(2, median(samples.map(({ value }) => value)) * FULL_WINDOW) };
  }
  return undefined;
}

/** @param samples PromQL for the number of samples of each target in a window. */
export async function coverageOf(reader: Reader, window: Window, samples: string): Promise<Coverage> {
  const targets = `count(${samples} >= ${window.samplesMin})`;
  const scraped = await reader.timeline(targets, window.seconds);
  const counts = scraped.map(({ value }) => value);
  // A broker that does not return may have been removed. The windows after that describe today's cluster.
  const usual = counts.length === 0 ? 0 : Math.min(median(counts), Math.max(...counts.slice(-WINDOWS_MIN)));
  return {
    isScraped: `and on () ${targets}`,
    scrapedSeconds: scraped.length * window.seconds,
    isComplete: `and on () (${targets} >= ${usual})`,
    completeTimes: scraped.filter(({ value }) => value >= usual).map(({ time }) => time),
    targetShare: mean(counts) / counts.reduce((a, b) => Math.max(a, b), 1),
  };
}
