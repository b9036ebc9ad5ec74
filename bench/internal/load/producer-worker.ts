/** A producer thread that runs the loops of `producer-loops.ts` with the mqlab client. */
import { parentPort } from 'node:worker_threads';
import { commandPorts } from '@mqlab/core/cli/kit/command-ports.ts';
import type { ProducerConfigInput } from '@mqlab/core/client/client-config.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import type { ProducerRecord } from '@mqlab/core/client/producer/record.ts';
import { meanBytes, valuesOf } from '../../common/workload/payload.ts';
import { guardedProducer } from '../../common/write-limit/budget.ts';
import { runLoop } from './producer-loops.ts';
import type { ProducerReport, ProducerTask, Start, ToWorker } from './worker-messages.ts';

const port = parentPort!;
/** Stays below the client's limit on pending sends. */
const OUTSTANDING_MAX = 90_000;

interface Run {
  readonly ready: Promise<unknown>;
  start(start: Start): Promise<ProducerReport>;
}

function open(task: ProducerTask): Run {
  const { topic, workload, payload } = task;
  const values = valuesOf(payload);
  const recordBytes = meanBytes(payload);
  const outstandingMax = Math.max(
    1,
    Math.min(OUTSTANDING_MAX, Math.floor(workload.outstandingBytesMax / workload.producers / recordBytes)),
  );
  const config: ProducerConfigInput = {
    'bootstrap.servers': task.bootstrap,
    'client.id': `load-${task.index}`,
    acks: workload.acks,
    'linger.ms': workload.lingerMs,
    'batch.size': workload.batchBytes,
    'buffer.memory': 64 * 1024 * 1024,
    'compression.type': workload.compression,
    // Keys only carry timestamps, so partition these records as if they had no key.
    'partitioner.ignore.keys': true,
  };
  const options = task.budget && guardedProducer(task.budget);
  const producer = new Producer(commandPorts(task.commandConfig), config, options);
  let recordsSent = 0;
  // Threads start at different records, so that they do not send identical data.
  let nextValue = Math.floor((values.length / workload.producers) * task.index);

  function nextRecord(key: Buffer | null): ProducerRecord {
    const value = values[nextValue]!;
    nextValue = nextValue + 1 === values.length ? 0 : nextValue + 1;
    recordsSent++;
    return { topic, key, value };
  }

  function keyOf(dueMs: number): Buffer {
    const key = Buffer.allocUnsafe(8);
    key.writeDoubleBE(dueMs);
    return key;
  }

  return {
    ready: producer.partitionsFor(topic),
    start: async (start) => {
      const rate = workload.recordsPerSecond;
      const { warmupMs, measureMs, drainMsMax } = workload;
      const counts = await runLoop(
        {
          recordsPerSecond: rate === 'max' ? rate : rate / workload.producers,
          warmupMs,
          measureMs,
          drainMsMax,
          outstandingMax,
          recordBytes,
          send: (dueMs, settled) => {
            producer.send(nextRecord(dueMs !== null && task.carriesTime ? keyOf(dueMs) : null), settled);
          },
        },
        start,
      );
      await producer.close({ timeoutMs: 1_000 });
      const { requestsSent, batchesSent, bytesSent, batchesRetried } = producer.metrics;
      return { kind: 'produced', recordsSent, requestsSent, batchesSent, bytesSent, batchesRetried, ...counts };
    },
  };
}

let run: Run | null = null;
port.on('message', async (message: ToWorker<ProducerTask>) => {
  if (message.kind === 'task') {
    run = open(message.task);
    await run.ready;
    port.postMessage({ kind: 'ready' });
  } else if (message.kind === 'start') port.postMessage(await run!.start(message));
});
