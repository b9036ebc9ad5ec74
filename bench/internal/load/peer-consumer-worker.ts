/**
 * A consumer thread for any peer. It reads its partitions from the beginning, counts the records, and records
 * end-to-end latency if they carry a due time. It reports its progress and stops on request.
 */
import { parentPort } from 'node:worker_threads';
import { Latencies } from '../../common/measure/latency.ts';
import { monotonicMs } from '../../common/measure/monotonic.ts';
import type { PeerConsumer, PeerDriver } from '../peers/peer.ts';
import { DUE_TIME_BYTES, type PeerConsumerTask, type ToWorker } from './worker-messages.ts';

const port = parentPort!;
const PROGRESS_MS = 20;

interface Run {
  begin(measureFromMs: number, measureUntilMs: number): Promise<void>;
  end(): Promise<void>;
}

async function open(task: PeerConsumerTask): Promise<Run> {
  const driver = ((await import(task.driver)) as { default: PeerDriver }).default;
  const { address, assignment, carriesTime } = task;
  const latencies = new Latencies();
  let records = 0;
  let bytes = 0;
  let lastMs = 0;
  let fromMs = Number.POSITIVE_INFINITY;
  let untilMs = Number.NEGATIVE_INFINITY;
  let beganMs = 0;
  let timer: NodeJS.Timeout | null = null;

  const onMessage = (value: Buffer): void => {
    records++;
    bytes += value.length;
    if (!carriesTime) {
      // Read the clock only every 256 records. The progress timer covers the last ones.
      if ((records & 255) === 0) lastMs = monotonicMs();
      return;
    }
    const nowMs = (lastMs = monotonicMs());
    if (value.length < DUE_TIME_BYTES) return;
    const dueMs = value.readDoubleBE(0);
    if (dueMs >= fromMs && dueMs < untilMs) latencies.record(nowMs - dueMs);
  };
  const openConsumer = (): Promise<PeerConsumer> => driver.openConsumer({ address, assignment, onMessage });
  // A following consumer connects before the first record. A draining consumer's time includes connecting.
  let consumer = task.mode === 'follow' ? await openConsumer() : null;
  return {
    begin: async (measureFromMs, measureUntilMs) => {
      [fromMs, untilMs] = [measureFromMs, measureUntilMs];
      beganMs = monotonicMs();
      let reported = 0;
      timer = setInterval(() => {
        if (records === reported) return;
        if (!carriesTime) lastMs = monotonicMs();
        reported = records;
        port.postMessage({ kind: 'progress', records });
      }, PROGRESS_MS);
      consumer ??= await openConsumer();
    },
    end: async () => {
      if (timer !== null) clearInterval(timer);
      // Records that arrive while the consumer closes are not counted.
      const report = { records, bytes, elapsedMs: lastMs - beganMs, latencies: latencies.toText() };
      await consumer?.close();
      port.postMessage({ kind: 'consumed', ...report });
    },
  };
}

let run: Run | null = null;
port.on('message', async (message: ToWorker<PeerConsumerTask>) => {
  switch (message.kind) {
    case 'task':
      run = await open(message.task);
      port.postMessage({ kind: 'ready' });
      return;
    case 'start':
      await run!.begin(message.measureFromMs, message.measureUntilMs);
      return;
    case 'stop':
      await run!.end();
  }
});
