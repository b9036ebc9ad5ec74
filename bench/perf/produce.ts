/**
 * Implements `mqlab perf produce` with one producer in this process.
 *
 * At a fixed rate, latency counts from each record's due time (open loop). Otherwise it counts from the send. Waiting
 * for space in the producer's buffer counts as latency.
 */
import { once } from 'node:events';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { Latencies, type LatencySummary } from '../common/measure/latency.ts';
import { monotonicMs } from '../common/measure/monotonic.ts';
import { randomTextPayload, valuesOf } from '../common/workload/payload.ts';

interface ProducePerfOptions {
  readonly topic: string;
  readonly records: number;
  /** The first records, which `steadyState` leaves out. They count towards `records`, as in Kafka's tool. */
  readonly warmupRecords?: number;
  /** Records per second, or null for no limit. */
  readonly throughput: number | null;
  readonly recordBytes: number;
  /** Values to send in order, instead of random text. */
  readonly payload?: readonly Buffer[];
  /** Producer settings, with Kafka's names. */
  readonly settings: Readonly<Record<string, string>>;
  readonly intervalMs: number;
  readonly onInterval: (report: PerfReport) => void;
}

export interface PerfReport {
  readonly records: number;
  readonly failed: number;
  readonly seconds: number;
  readonly recordsPerSecond: number;
  readonly megabytesPerSecond: number;
  /** Null if no record was acknowledged. */
  readonly latency: LatencySummary | null;
}

const SEED = 20_260_101;
const TURN_RECORDS_MAX = 4_000;

export async function producePerf(
  options: ProducePerfOptions,
): Promise<PerfReport & { readonly steadyState?: PerfReport; readonly firstError: Error | null }> {
  const { topic, records, throughput, recordBytes, warmupRecords = 0 } = options;
  const values = options.payload ?? valuesOf(randomTextPayload(recordBytes, SEED));
  const producer = new Producer(realPorts(), { 'client.id': 'perf-producer', ...options.settings });
  const whole = new Tally();
  let interval = new Tally();
  let steady: Tally | undefined;
  let firstError: Error | null = null;
  let sent = 0;
  let settled = 0;
  const allSettled = new EventTarget();
  const settle = (bytes: number, dueMs: number, own: Tally | undefined, error: Error | null): void => {
    firstError ??= error;
    for (const tally of [whole, interval, own]) tally?.add(bytes, error === null ? monotonicMs() - dueMs : null);
    if (++settled === records) allSettled.dispatchEvent(new Event('all'));
  };
  const timer = setInterval(() => {
    options.onInterval(interval.report());
    interval = new Tally();
  }, options.intervalMs);
  try {
    const beganMs = monotonicMs();
    while (sent < records) {
      const due = throughput === null ? records : Math.floor(((monotonicMs() - beganMs) / 1000) * throughput) + 1;
      const until = Math.min(records, due, sent + TURN_RECORDS_MAX);
      while (sent < until) {
        const value = values[sent % values.length]!;
        const dueMs = throughput === null ? monotonicMs() : beganMs + (sent / throughput) * 1000;
        if (sent++ === warmupRecords && warmupRecords > 0) steady = new Tally();
        const own = steady;
        if (!producer.send({ topic, value }, (error) => settle(value.length, dueMs, own, error)))
          await producer.ready();
      }
      // Yield so that responses are processed. At a fixed rate, wait until the next record is due.
      await new Promise((resolve) => (due >= records || sent < due ? setImmediate(resolve) : setTimeout(resolve, 1)));
    }
    await producer.flush();
    if (settled < records) await once(allSettled, 'all');
  } finally {
    clearInterval(timer);
    await producer.close();
  }
  return { ...whole.report(), ...(steady && { steadyState: steady.report() }), firstError };
}

/** Counts the results since it was created. */
class Tally {
  private readonly beganMs = monotonicMs();
  private readonly latencies = new Latencies();
  private records = 0;
  private failed = 0;
  private bytes = 0;

  add(bytes: number, latencyMs: number | null): void {
    if (latencyMs === null) this.failed++;
    else {
      this.records++;
      this.bytes += bytes;
      this.latencies.record(latencyMs);
    }
  }

  report(): PerfReport {
    const seconds = (monotonicMs() - this.beganMs) / 1000;
    return {
      records: this.records,
      failed: this.failed,
      seconds,
      recordsPerSecond: this.records / seconds,
      megabytesPerSecond: this.bytes / 1e6 / seconds,
      latency: this.latencies.summary(),
    };
  }
}
