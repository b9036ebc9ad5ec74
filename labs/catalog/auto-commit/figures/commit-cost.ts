/**
 * Measures each commit pattern: records per second, and how long the call blocks the loop.
 *
 * Rounds are interleaved, each with a new group. The consumer does no processing, so this is the highest possible cost.
 */

import { measureRounds } from '@mqlab/bench/common/measure/rounds.ts';
import type { InputRecord } from '@mqlab/bench/common/records-file/input.ts';
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { flightsOf } from '../../../kit/application/flights.ts';
import { nextOffset } from '../../../kit/application/next-offsets.ts';
import type { Target } from '../../../kit/targets/target.ts';

export const PRICED = ['auto', 'async-batch', 'sync-batch', 'sync-record'] as const;
export type Priced = (typeof PRICED)[number];
export const PRICED_TITLES: Readonly<Record<Priced, string>> = {
  auto: 'auto-commit',
  'async-batch': 'commitAsync per batch',
  'sync-batch': 'commitSync per batch',
  'sync-record': 'commitSync per record',
};

export interface PriceSamples {
  /** Records per second in each round. */
  readonly perSecond: number[];
  /** The duration of each commit call in ms. Empty for auto-commit. */
  readonly callMs: number[];
}

const TOPIC = 'price';
const BATCH_RECORDS = 50;
/** A round of the slowest way takes fewer records. */
const RECORDS: Readonly<Record<Priced, number>> = {
  auto: 10_000,
  'async-batch': 10_000,
  'sync-batch': 10_000,
  'sync-record': 500,
};

export async function measurePrice(
  target: Target,
  input: readonly InputRecord[],
  rounds: number,
): Promise<Readonly<Record<Priced, PriceSamples>>> {
  const driver = target.app('price').client('mqlab');
  const admin = await driver.admin();
  await admin.createTopic(TOPIC, 1);
  await admin.close();
  const producer = await driver.producer();
  const most = Math.max(...Object.values(RECORDS));
  const flights = flightsOf(
    Array.from({ length: most }, (_, key) => ({ key })),
    input,
  );
  await Promise.all(flights.map(({ key, value }) => producer.send({ topic: TOPIC, key, value, partition: 0 })));
  await producer.close();
  const results = await measureRounds(PRICED, { rounds, warmupRounds: 1 }, (way, { index }) =>
    consume(target.bootstrap, way, `${way}-${index + 1}`),
  );
  const samples = [...results].map(([way, each]) => [
    way,
    { perSecond: each.map(({ perSecond }) => perSecond), callMs: each.flatMap(({ callMs }) => callMs) },
  ]);
  return Object.fromEntries(samples);
}

async function consume(
  bootstrap: string,
  way: Priced,
  group: string,
): Promise<{ perSecond: number; callMs: number[] }> {
  const consumer = new Consumer<string, string>(
    realPorts(),
    {
      'bootstrap.servers': bootstrap,
      'group.id': group,
      'enable.auto.commit': way === 'auto',
      'auto.offset.reset': 'earliest',
      'max.poll.records': BATCH_RECORDS,
    },
    { keyDeserializer: (_, data) => data.toString(), valueDeserializer: (_, data) => data.toString() },
  );
  consumer.subscribe([TOPIC]);
  const callMs: number[] = [];
  const timed = async (commit: () => Promise<void> | void): Promise<void> => {
    const began = performance.now();
    await commit();
    callMs.push(performance.now() - began);
  };
  let began = 0;
  let count = 0;
  while (count < RECORDS[way]) {
    const records = await consumer.poll(1000);
    // Exclude the time to join the group.
    if (began === 0 && records.length > 0) began = performance.now();
    for (const record of records) {
      if (way !== 'sync-record') continue;
      await timed(() => consumer.commitSync([nextOffset(record)]));
    }
    if (way === 'sync-batch') await timed(() => consumer.commitSync());
    if (way === 'async-batch') await timed(() => consumer.commitAsync());
    count += records.length;
  }
  const perSecond = (count / (performance.now() - began)) * 1000;
  await consumer.close();
  return { perSecond, callMs };
}
