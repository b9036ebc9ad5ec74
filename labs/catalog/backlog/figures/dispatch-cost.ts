/**
 * Measures the cost of the fix: a dispatcher forwards a topic round-robin without headers, or by key with them.
 *
 * Both use the same records and settings. Latency is from the send to the acknowledgement.
 */

import type { InputRecord } from '@mqlab/bench/common/records-file/input.ts';
import { sleep } from '@mqlab/core/ports/clock.ts';
import { percentile } from '@mqlab/core/support/statistics.ts';
import type { Target } from '../../../kit/targets/target.ts';
import { dispatchByKey, dispatchRoundRobin } from '../app/dispatcher.ts';
import { PARAMETERS } from '../parameters.ts';

interface DispatchCost {
  readonly recordsPerSecond: number;
  readonly p99Ms: number;
}

export async function measureDispatch(
  target: Target,
  settings: {
    readonly isByKey: boolean;
    readonly records: number;
    readonly input: readonly InputRecord[];
    readonly name: string;
    /** Of the temporary topic. */
    readonly partitions?: number;
  },
): Promise<DispatchCost> {
  const { isByKey, records, input, name, partitions = PARAMETERS.factor.default } = settings;
  const { clock } = target;
  const [source, temporary] = [`${name}-source`, `${name}-drain`];
  const admin = await target.app('operator').client('mqlab').admin();
  await admin.createTopic(source, 1);
  await admin.createTopic(temporary, partitions);
  await admin.close();
  const producer = await target.app('p1').client('mqlab').producer();
  await Promise.all(
    Array.from({ length: records }, (_, at) => producer.send({ topic: source, ...input[at % input.length]! })),
  );
  await producer.close();
  const latencies: number[] = [];
  let first = 0;
  let last = 0;
  const client = target.app('d1').client('mqlab');
  const env = {
    client: {
      ...client,
      producer: async (given?: Parameters<typeof client.producer>[0]) => {
        const inner = await client.producer(given);
        return {
          ...inner,
          send: async (record: Parameters<typeof inner.send>[0]) => {
            const sent = clock.monotonic();
            if (first === 0) first = sent;
            const answer = await inner.send(record);
            last = clock.monotonic();
            latencies.push(last - sent);
            return answer;
          },
        };
      },
    },
    wait: (ms: number) => sleep(clock, ms),
    step: async () => {},
    get isStopping() {
      return latencies.length >= records;
    },
  };
  const from = { topic: source, group: `${name}-group`, pollMs: 50 };
  const to = { topic: temporary, partitions };
  await (isByKey ? dispatchByKey : dispatchRoundRobin)(env, from, to);
  return {
    recordsPerSecond: (records / Math.max(1e-3, last - first)) * 1000,
    p99Ms: percentile(latencies, 99),
  };
}
