/**
 * Implements `mqlab perf end-to-end`. It sends one record at a time and waits until the consumer receives it.
 *
 * Invariant: the received value equals the sent value. Any other value is an error.
 */
import { Consumer } from '@mqlab/core/client/consumer/consumer.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { Latencies, type LatencySummary } from '../common/measure/latency.ts';
import { monotonicMs } from '../common/measure/monotonic.ts';
import { randomTextPayload, valuesOf } from '../common/workload/payload.ts';

interface EndToEndOptions {
  readonly topic: string;
  readonly records: number;
  readonly recordBytes: number;
  readonly settings: Readonly<Record<string, string>>;
  readonly acks: string;
}

const SEED = 20_260_102;
const RECEIPT_MS_MAX = 60_000;

export async function endToEndPerf(options: EndToEndOptions): Promise<LatencySummary> {
  const { topic, records, recordBytes, settings } = options;
  const producer = new Producer(realPorts(), {
    'linger.ms': 0,
    ...settings,
    acks: options.acks,
    'enable.idempotence': false,
  });
  const consumer = new Consumer(realPorts(), { ...settings, 'fetch.max.wait.ms': 500, 'enable.auto.commit': false });
  const latencies = new Latencies();
  const values = valuesOf(randomTextPayload(recordBytes, SEED));
  try {
    const partitions = (await consumer.partitionsFor(topic)).map(({ index }) => ({ topic, partition: index }));
    consumer.assign(partitions);
    consumer.seekToEnd(partitions);
    for (const partition of partitions) await consumer.position(partition);
    for (let i = 0; i < records; i++) {
      const value = values[i % values.length]!;
      const beganMs = monotonicMs();
      await producer.send({ topic, value });
      const received = await receive(consumer, beganMs + RECEIPT_MS_MAX);
      latencies.record(monotonicMs() - beganMs);
      if (received === null) throw new Error(`Record ${i} was not received within ${RECEIPT_MS_MAX} ms`);
      if (!received.equals(value))
        throw new Error(`Record ${i} was received with a different value. Another producer is writing to ${topic}.`);
    }
  } finally {
    await producer.close();
    await consumer.close();
  }
  return latencies.summary()!;
}

async function receive(consumer: Consumer, deadlineMs: number): Promise<Buffer | null> {
  while (monotonicMs() < deadlineMs) {
    const [record] = await consumer.poll(1_000);
    if (record !== undefined) return record.value;
  }
  return null;
}
