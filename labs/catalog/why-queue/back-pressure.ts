/**
 * Simulates what slows a producer down: a consumer that falls behind (C112), or a broker that stops responding (C113).
 *
 * Invariant: the producer offers records at the same rate in both runs, and waits whenever its buffer is full, as
 * `send` does in the Java client.
 */
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { sleep } from '@mqlab/core/ports/clock.ts';
import type { LineChart } from '@mqlab/reports/chart-spec.ts';
import { inSimulator } from '../../kit/application/in-simulator.ts';
import { VIRTUAL } from '../../kit/figures.ts';
import type { SimTarget } from '../../kit/targets/sim-target.ts';

/** The buffer and `max.block.ms` are scaled down from 32 MiB and 60 s. */
export const PRESSURE = { bufferBytes: 128 * 1024, maxBlockMs: 2_000, stallAtMs: 2_000, stallMs: 5_000 } as const;
const RUN_MS = 10_000;
const SEND_GAP_MS = 10;
const SAMPLE_MS = 100;
const VALUE = 'x'.repeat(1024);
const TOPIC = 'orders';

interface Pressure {
  /** The longest time that a send waited for buffer memory. */
  readonly blockedMs: number;
  readonly failed: number;
  /** The highest number of acknowledged records that the consumer had not processed. */
  readonly lagMax: number;
  readonly buffer: readonly (readonly [seconds: number, percent: number])[];
}

export interface BackPressure {
  readonly consumerStalls: Pressure;
  readonly brokerStalls: Pressure;
}

export async function simulateBackPressure(seed: number): Promise<BackPressure> {
  return {
    consumerStalls: await inSimulator({ seed }, (target) => produceWhile('consumer', target)),
    brokerStalls: await inSimulator({ seed }, (target) => produceWhile('broker', target)),
  };
}

async function produceWhile(stalls: 'consumer' | 'broker', target: SimTarget): Promise<Pressure> {
  const { clock } = target;
  const admin = await target.app('operator').client('mqlab').admin();
  await admin.createTopic(TOPIC, 1);
  await admin.close();
  let consumed = 0;
  const payments = target.app('payments');
  payments.spawn(async () => {
    const partitions = [{ topic: TOPIC, partition: 0 }];
    const consumer = await payments.client('mqlab').consumer({ partitions, fromBeginning: true, autoCommit: false });
    for (;;) {
      const { length } = await consumer.poll(SAMPLE_MS);
      consumed += length;
    }
  });
  const producer = new Producer<string, string>(target.app('shop').ports, {
    'bootstrap.servers': target.bootstrap,
    'buffer.memory': PRESSURE.bufferBytes,
    'max.block.ms': PRESSURE.maxBlockMs,
  });
  // The first send waits for metadata, which is not back pressure.
  await producer.send({ topic: TOPIC, value: VALUE });

  const began = clock.monotonic();
  const isRunning = (): boolean => clock.monotonic() - began < RUN_MS;
  const found = { blockedMs: 0, failed: 0, lagMax: 0, buffer: [] as [number, number][] };
  let acknowledged = 1;
  const stall = async (): Promise<void> => {
    await sleep(clock, PRESSURE.stallAtMs);
    await (stalls === 'broker' ? target.pauseBroker() : target.pauseApp('payments'));
    await sleep(clock, PRESSURE.stallMs);
    await (stalls === 'broker' ? target.resumeBroker() : target.resumeApp('payments'));
  };
  const sample = async (): Promise<void> => {
    for (; isRunning(); await sleep(clock, SAMPLE_MS)) {
      const percent = Math.round((100 * producer.bufferedBytes) / PRESSURE.bufferBytes);
      found.buffer.push([Math.round(clock.monotonic() - began) / 1_000, percent]);
      found.lagMax = Math.max(found.lagMax, acknowledged - consumed);
    }
  };
  const produce = async (): Promise<void> => {
    for (; isRunning(); await sleep(clock, SEND_GAP_MS)) {
      const sentMs = clock.monotonic();
      const onDelivery = (error: unknown): void => void (error === null ? acknowledged++ : found.failed++);
      if (!producer.send({ topic: TOPIC, value: VALUE }, onDelivery)) await producer.ready();
      found.blockedMs = Math.max(found.blockedMs, Math.round(clock.monotonic() - sentMs));
    }
  };
  await Promise.all([stall(), sample(), produce()]);
  await producer.close();
  return found;
}

export function bufferChart({ consumerStalls, brokerStalls }: BackPressure): LineChart {
  return {
    type: 'line',
    title: 'The producer’s buffer during a stall',
    caption: 'A stalled broker fills the buffer and blocks the producer. A stalled consumer has no effect on it.',
    source: VIRTUAL,
    x: { name: 'time', unit: 's' },
    y: { name: 'buffer.memory in use', unit: '%', min: 0, max: 100 },
    series: [
      { name: 'the broker stalls', points: brokerStalls.buffer, step: true },
      { name: 'the consumer stalls', points: consumerStalls.buffer, step: true, line: 'dashed' },
    ],
    marks: [
      { at: PRESSURE.stallAtMs / 1_000, label: 'stall', tone: 'bad' },
      { at: (PRESSURE.stallAtMs + PRESSURE.stallMs) / 1_000, label: 'resumed', tone: 'good' },
    ],
  };
}
