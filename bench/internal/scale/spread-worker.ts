/**
 * A producer thread that spreads its load over many partitions. It fills a batch for one partition before it moves to
 * the next. Batch size therefore does not depend on the partition count, and only the number of logs differs.
 */

import { parentPort } from 'node:worker_threads';
import { commandPorts } from '@mqlab/core/cli/kit/command-ports.ts';
import type { ProducerConfigInput } from '@mqlab/core/client/client-config.ts';
import { Producer } from '@mqlab/core/client/producer/producer.ts';
import { monotonicMs } from '../../common/measure/monotonic.ts';
import { ownThreadSeconds } from '../../common/measure/process-usage.ts';
import { randomTextPayload, valuesOf } from '../../common/workload/payload.ts';
import { type Budget, guardedProducer } from '../../common/write-limit/budget.ts';
import { PARTITIONS_PER_TOPIC } from './scale-plan.ts';
import { RECORD_BYTES, RECORDS_PER_BATCH } from './spread-settings.ts';

const OUTSTANDING_MAX = 16_384;
const BATCH_BYTES = RECORDS_PER_BATCH * (RECORD_BYTES + 16) + 128;
/**
 * Larger than Kafka's index.interval.bytes, so that three appends write the first index entry, which is the most
 * expensive.
 */
const TOUCH = Buffer.alloc(5_000, 'touch');
const TOUCHES = 3;

export interface SpreadTask {
  readonly bootstrap: string;
  readonly topics: readonly string[];
  readonly warmupMs: number;
  readonly measureMs: number;
  /** Set on a cluster that mqlab did not start. */
  readonly budget?: Budget | undefined;
}

export interface SpreadReport {
  readonly acknowledged: number;
  readonly failed: number;
  readonly failure: string | null;
  /** These three cover the measurement only. The CPU time is that of this thread. */
  readonly recordsPerBatch: number;
  readonly batchesPerRequest: number;
  readonly cpuSeconds: number | null;
}

export type FromSpreadWorker =
  { readonly kind: 'window'; readonly isOpen: boolean } | { readonly kind: 'report'; readonly report: SpreadReport };

const port = parentPort!;
const values = valuesOf(randomTextPayload(RECORD_BYTES, 1));

async function run({ bootstrap, topics, warmupMs, measureMs, budget }: SpreadTask): Promise<SpreadReport> {
  const config: ProducerConfigInput = {
    'bootstrap.servers': bootstrap,
    acks: '1',
    'enable.idempotence': false,
    'linger.ms': 5,
    'batch.size': BATCH_BYTES,
    'buffer.memory': 64 * 1024 * 1024,
  };
  const producer = new Producer(commandPorts(), config, budget && guardedProducer(budget));
  const partitionCount = topics.length * PARTITIONS_PER_TOPIC;
  let failure: string | null = null;
  let acknowledged = 0;
  let failed = 0;
  let outstanding = 0;
  let isMeasuring = false;
  let next = 0;
  let value = 0;
  let sent = 0;
  // Cycle through the topics first, so that adjacent batches in a request belong to different topics.
  const sendTo = (index: number, bytes: Buffer, settled: (error: Error | null) => void): void => {
    const topic = topics[index % topics.length]!;
    const partition = Math.floor(index / topics.length);
    outstanding++;
    sent++;
    producer.send({ topic, partition, key: null, value: bytes }, settled);
  };
  // Pay the one-time costs of each partition first: metadata, leader lookup and the first writes.
  for (let touch = 0; touch < TOUCHES; touch++) {
    await new Promise<void>((resolve) => {
      const settled = (error: Error | null): void => {
        if (error !== null) failure ??= error.message;
        if (--outstanding === 0) resolve();
      };
      for (let i = 0; i < partitionCount; i++) sendTo(i, TOUCH, settled);
    });
  }
  const startMs = monotonicMs();
  const measureFromMs = startMs + warmupMs;
  const untilMs = measureFromMs + measureMs;
  let cpuAtStart: number | null = null;
  let cpuSeconds: number | null = null;
  const counts = () => ({ sent, ...producer.metrics });
  let [countsAtStart, countsAtEnd] = [counts(), counts()];
  await new Promise<void>((resolve) => {
    let scheduled = false;
    const turn = (): void => {
      scheduled = false;
      const nowMs = monotonicMs();
      if (nowMs >= untilMs) {
        if (isMeasuring) {
          cpuSeconds = cpuAtStart === null ? null : ownThreadSeconds()! - cpuAtStart;
          countsAtEnd = counts();
          isMeasuring = false;
          port.postMessage({ kind: 'window', isOpen: false } satisfies FromSpreadWorker);
        }
        if (outstanding === 0) resolve();
        return;
      }
      if (!isMeasuring && nowMs >= measureFromMs) {
        isMeasuring = true;
        cpuAtStart = ownThreadSeconds();
        countsAtStart = counts();
        port.postMessage({ kind: 'window', isOpen: true } satisfies FromSpreadWorker);
      }
      for (let i = 0; i < 1_000 && outstanding < OUTSTANDING_MAX; i++) {
        value = value + 1 === values.length ? 0 : value + 1;
        sendTo(Math.floor(next++ / RECORDS_PER_BATCH) % partitionCount, values[value]!, settled);
      }
      if (outstanding < OUTSTANDING_MAX) soon();
    };
    const soon = (): void => {
      if (scheduled) return;
      scheduled = true;
      setImmediate(turn);
    };
    const settled = (error: Error | null): void => {
      outstanding--;
      if (error !== null) {
        failed++;
        failure ??= error.message;
      } else if (isMeasuring) acknowledged++;
      soon();
    };
    turn();
  });
  await producer.close({ timeoutMs: 1_000 });
  const batches = countsAtEnd.batchesSent - countsAtStart.batchesSent;
  return {
    acknowledged,
    failed,
    failure,
    recordsPerBatch: (countsAtEnd.sent - countsAtStart.sent) / Math.max(1, batches),
    batchesPerRequest: batches / Math.max(1, countsAtEnd.requestsSent - countsAtStart.requestsSent),
    cpuSeconds,
  };
}

port.on('message', async (task: SpreadTask) => {
  port.postMessage({ kind: 'report', report: await run(task) } satisfies FromSpreadWorker);
});
