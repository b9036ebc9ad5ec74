/**
 * A worker thread that sends prebuilt frames to one broker. It reports that it is ready, starts on a message, and
 * reports after the last response.
 */
import { parentPort, workerData } from 'node:worker_threads';
import { monotonicMs } from '../../common/measure/monotonic.ts';
import { prebuiltBatch, produceFrames } from '../load/prebuilt-frames.ts';

export interface FramesTask {
  readonly port: number;
  readonly topic: string;
  readonly batchBytes: number;
  readonly recordBytes: number;
  /** The minimum number of batch bytes to send. */
  readonly bytes: number;
  readonly inFlight: number;
  /** Batches per write. */
  readonly together: number;
}

export interface FramesReport {
  readonly bytes: number;
  /** A `monotonicMs` timestamp. */
  readonly beganMs: number;
  readonly endedMs: number;
}

const { port, topic, batchBytes, recordBytes, bytes, inFlight, together } = workerData as FramesTask;
const batch = prebuiltBatch(batchBytes, recordBytes);
const count = Math.ceil(bytes / batch.bytes.length);
parentPort!.once('message', async () => {
  const beganMs = monotonicMs();
  await produceFrames(port, topic, batch, count, inFlight, together);
  const report: FramesReport = { bytes: count * batch.bytes.length, beganMs, endedMs: monotonicMs() };
  parentPort!.postMessage(report);
});
parentPort!.postMessage('ready');
