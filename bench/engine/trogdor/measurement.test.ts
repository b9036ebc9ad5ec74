import { expect, test } from 'vitest';
import type { Measurement } from '../generator.ts';
import { type FinishedProducer, measure } from './measurement.ts';
import { topicWith } from './test/topic.ts';

interface Case {
  /** Of each of two producers. */
  readonly rate?: number;
  /** In the 10 s that are measured. */
  readonly written: number;
  readonly latenciesMs?: readonly [number, number];
  readonly failed?: number;
}

/** The producers also write 100 records each before the interval. */
function measured({ rate = 1000, written, latenciesMs = [5, 5], failed = 0 }: Case): Measurement {
  const producers = latenciesMs.map(
    (ms, index): FinishedProducer => ({
      task: { agent: 'a', topic: topicWith(), recordsPerSecond: rate, index, bufferBytes: 32e6 },
      state: {
        state: 'DONE',
        startedMs: 0,
        doneMs: 12_000,
        status: {
          totalSent: 100 + (written + failed) / 2,
          averageLatencyMs: ms,
          p50LatencyMs: ms,
          p99LatencyMs: 2 * ms,
        },
      },
    }),
  );
  return measure({
    first: { atMs: 2000, written: 200, consumed: 190, lag: 10 },
    last: { atMs: 12_000, written: 200 + written, consumed: 150 + written, lag: 50 },
    producers,
    writtenInAll: 200 + written,
    error: null,
  });
}

test('rates leave out the start of the tasks, and percentiles are the highest of any producer', () => {
  expect(measured({ written: 19_900, latenciesMs: [3, 40] })).toEqual({
    acknowledgedPerSecond: 1990,
    consumedPerSecond: 1986,
    p50Ms: 40,
    p99Ms: 80,
    lagRecords: 50,
    error: null,
    overload: null,
  });
});

test('a low rate that is short by one record per producer is on target', () => {
  expect(measured({ rate: 0.25, written: 4 })).toMatchObject({ acknowledgedPerSecond: 0.5, overload: null });
});

test('a shortfall that the latency cannot explain is blamed on the agents', () => {
  expect(measured({ written: 12_000 }).overload).toContain('only 1,200 records per second');
  expect(measured({ written: 12_000, latenciesMs: [400, 400] }).overload).not.toBeNull();
});

test('a cluster that throttles or stalls is not blamed on the agents', () => {
  expect(measured({ written: 12_000, latenciesMs: [5, 2500] })).toMatchObject({ p99Ms: 5000, overload: null });
});

test('a full buffer is not blamed on the agents, although it keeps the latency low', () => {
  expect(measured({ rate: 1e6, written: 4e6, latenciesMs: [150, 150] }).overload).toBeNull();
});

test('records that Trogdor counts as sent and that are not in the log are an error', () => {
  expect(measured({ written: 12_000, failed: 8000 })).toMatchObject({
    error: expect.stringMatching(/^8,000 records failed/),
    overload: null,
  });
});
