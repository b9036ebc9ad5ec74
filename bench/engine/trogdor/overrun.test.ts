import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { budgetOf } from '../../common/write-limit/budget.ts';
import { recordBytesMax } from '../estimate.ts';
import { Overrun } from './overrun.ts';
import { topicWith } from './test/topic.ts';

const TOPIC = topicWith({ partitions: 1, replicas: 2 });
const WORST_PER_SECOND = TOPIC.recordsPerSecond * recordBytesMax(TOPIC);
/** The worst case of 100 s, in both replicas. */
const LIMIT_BYTES = 2 * 100 * WORST_PER_SECOND;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/**
 * Runs a step of ten minutes. Returns the second in which it was halted, or null.
 *
 * @param sizeAt The size that the brokers report, in seconds of the worst case.
 */
async function haltedAt(factor: number, sizeAt: (seconds: number) => number | null): Promise<number | null> {
  const startMs = Date.now();
  const seconds = (): number => (Date.now() - startMs) / 1000;
  const placement = new Map([[TOPIC.topic, { mayBeRecompressed: false, partitions: [{ replicas: 2, disks: [] }] }]]);
  const guard = {
    budget: { ...budgetOf({ total: { bytes: LIMIT_BYTES, source: '--max-bytes' }, disks: [] }), placement },
    stopReason: null as string | null,
    stop: (reason: string) => void (guard.stopReason = reason),
    async logSizes() {
      const size = sizeAt(seconds());
      return size === null ? null : new Map([[`${TOPIC.topic}-0`, size * WORST_PER_SECOND]]);
    },
  };
  const producers = [{ agent: 'a', topic: TOPIC, recordsPerSecond: TOPIC.recordsPerSecond }];
  const { promise, resolve } = Promise.withResolvers<number | null>();
  setTimeout(() => resolve(null), 600_000);
  const watched = new Overrun(guard, producers, Date.now).watch(
    factor,
    () => promise,
    () => resolve(Math.floor(seconds())),
  );
  await Promise.all([watched, vi.advanceTimersByTimeAsync(600_000)]);
  return watched;
}

test.each([
  ['at the worst case, 15 s before the limit', 1, (seconds: number) => seconds, 85],
  ['at twice the peak, 15 s before the limit', 2, (seconds: number) => 2 * seconds, 35],
  ['never, if the records compress to a tenth', 1, (seconds: number) => seconds / 10, null],
  ['by the worst case, if no broker reports a size', 1, () => null, 85],
  ['by the worst case from the last report', 1, (seconds: number) => (seconds <= 100 ? seconds / 10 : null), 175],
])('Trogdor is stopped %s', async (_, factor, sizeAt, second) => {
  expect(await haltedAt(factor, sizeAt)).toBe(second);
});

test('a step whose margin does not fit does not start', async () => {
  await expect(haltedAt(7, () => 0)).rejects.toThrow(/did not start: Trogdor could have exceeded .*--max-bytes/);
});
