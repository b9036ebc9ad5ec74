/**
 * A producer thread for any peer. It imports the peer's driver and runs the loops of `producer-loops.ts`.
 *
 * A record that carries its due time (a double in the first 8 bytes) needs a separate buffer. These buffers are reused,
 * because allocations would cause GC pauses during the measurement. Other records are sent directly from the payload
 * pool.
 */
import { parentPort } from 'node:worker_threads';
import { meanBytes, valuesOf } from '../../common/workload/payload.ts';
import type { PeerDriver, PeerProducer } from '../peers/peer.ts';
import { partitionChooser } from './partition-chooser.ts';
import { runLoop } from './producer-loops.ts';
import {
  DUE_TIME_BYTES,
  type PeerProducerTask,
  type ProducerReport,
  type Start,
  type ToWorker,
} from './worker-messages.ts';

const port = parentPort!;
/** Stays below the mqlab client's limit on pending sends. */
const OUTSTANDING_MAX = 90_000;

async function open(task: PeerProducerTask): Promise<(start: Start) => Promise<ProducerReport>> {
  const driver = ((await import(task.driver)) as { default: PeerDriver }).default;
  const { address, topics, acks, batchBytes, lingerMs, producers, index, carriesTime } = task;
  const producer: PeerProducer = await driver.openProducer({ address, topics, acks, batchBytes, lingerMs });
  const values = valuesOf(task.payload);
  const recordBytes = meanBytes(task.payload);
  const share = Math.floor(task.outstandingBytesMax / producers / recordBytes);
  const outstandingMax = Math.max(1, Math.min(OUTSTANDING_MAX, share));
  const chooser = partitionChooser(topics, task.keys, batchBytes, index / producers);
  let recordsSent = 0;
  // Threads start at different records, so that they do not send identical data.
  let nextValue = Math.floor((values.length / producers) * index);

  // Buffers of completed records. With acks=0, a record completes on handoff, so its buffer may still be in use.
  const spare: Buffer[] = [];
  const isMemoryReused = acks !== '0';

  function send(dueMs: number | null, settled: (error: Error | null) => void): void {
    const value = values[nextValue]!;
    nextValue = nextValue + 1 === values.length ? 0 : nextValue + 1;
    recordsSent++;
    chooser.next(value.length);
    if (dueMs === null || !carriesTime) return producer.send(chooser.topic, chooser.partition, value, settled);
    const kept = spare.pop();
    const timed = kept?.length === value.length ? kept : Buffer.allocUnsafeSlow(value.length);
    timed.set(value);
    timed.writeDoubleBE(dueMs);
    producer.send(chooser.topic, chooser.partition, timed, (error) => {
      if (isMemoryReused) spare.push(timed);
      settled(error);
    });
  }

  if (carriesTime && recordBytes < DUE_TIME_BYTES)
    throw new Error(`Records of ${recordBytes} bytes are too small for the ${DUE_TIME_BYTES}-byte send timestamp`);
  return async (start) => {
    const { recordsPerSecond, warmupMs, measureMs, drainMsMax } = task;
    const loop = { recordsPerSecond, warmupMs, measureMs, drainMsMax, outstandingMax, recordBytes, send };
    const counts = await runLoop(loop, start);
    await producer.close();
    // Request and batch counts are not reported, because not every client has them.
    return {
      kind: 'produced',
      recordsSent,
      requestsSent: 0,
      batchesSent: 0,
      bytesSent: recordsSent * recordBytes,
      batchesRetried: 0,
      ...counts,
    };
  };
}

let run: ((start: Start) => Promise<ProducerReport>) | null = null;
port.on('message', async (message: ToWorker<PeerProducerTask>) => {
  if (message.kind === 'task') {
    run = await open(message.task);
    port.postMessage({ kind: 'ready' });
  } else if (message.kind === 'start') port.postMessage(await run!(message));
});
