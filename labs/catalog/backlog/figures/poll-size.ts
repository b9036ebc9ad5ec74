/**
 * Measures one consumer that commits after each poll, with increasing max.poll.records and light or heavy work.
 *
 * Each poll costs one commit round trip, so larger polls help only while that time dominates.
 */

import type { InputRecord } from '@mqlab/bench/common/records-file/input.ts';
import { sleep } from '@mqlab/core/ports/clock.ts';
import type { Target } from '../../../kit/targets/target.ts';
import { consume } from '../app/consumer.ts';

export const POLL_SIZES: readonly number[] = [1, 10, 500];

interface PollSizeSettings {
  readonly maxPollRecords: number;
  readonly workMs: number;
  readonly records: number;
  readonly input: readonly InputRecord[];
  readonly name: string;
}

/** Returns records per second, from the first record to the last commit. */
export async function measurePollSize(target: Target, settings: PollSizeSettings): Promise<number> {
  const { maxPollRecords, workMs, records, input, name } = settings;
  const { clock } = target;
  const admin = await target.app('operator').client('mqlab').admin();
  await admin.createTopic(name, 1);
  await admin.close();
  const producer = await target.app('p1').client('mqlab').producer();
  await Promise.all(
    Array.from({ length: records }, (_, at) => producer.send({ topic: name, ...input[at % input.length]! })),
  );
  await producer.close();
  let effects = 0;
  let first = 0;
  let last = 0;
  const env = {
    client: target.app('c0').client('mqlab'),
    wait: (ms: number) => sleep(clock, ms),
    step: async () => {},
    get isStopping() {
      if (effects < records) return false;
      last ||= clock.monotonic();
      return true;
    },
  };
  await consume(env, { topic: name, group: `${name}-group`, pollMs: 100, maxPollRecords }, async () => {
    if (effects === 0) first = clock.monotonic();
    if (workMs > 0) await env.wait(workMs);
    effects++;
  });
  return (records / Math.max(1e-3, last - first)) * 1000;
}
