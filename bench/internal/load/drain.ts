/**
 * Measures fetch throughput by reading an existing topic from start to end. Recently written data comes from the page
 * cache.
 */

import { commandPorts } from '@mqlab/core/cli/kit/command-ports.ts';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { monotonicMs } from '../../common/measure/monotonic.ts';
import { usageOfAll } from '../../common/measure/process-usage.ts';
import { LoadThread, stopOnExit } from './load-thread.ts';
import type { ServerUnderLoad } from './run-load.ts';
import type { ConsumerReport } from './worker-messages.ts';

export interface DrainResult {
  readonly records: number;
  readonly bytes: number;
  readonly elapsedMs: number;
  readonly recordsPerSecond: number;
  readonly bytesPerSecond: number;
  readonly cpuSecondsPerGb: number | null;
}

export async function drainTopic(server: ServerUnderLoad, topic: string, consumers: number): Promise<DrainResult> {
  const admin = new Admin(commandPorts(server.commandConfig), { 'bootstrap.servers': server.bootstrap });
  const described = await admin.describeTopics([topic]);
  await admin.close();
  const partitions = described[0]!.partitions.map((each) => each.index);
  const count = Math.min(consumers, partitions.length);
  const stopThreads = stopOnExit(() => threads);
  const threads = Array.from({ length: count }, (_, index) =>
    LoadThread.take('consumer', {
      bootstrap: server.bootstrap,
      commandConfig: server.commandConfig,
      topic,
      mode: 'drain',
      partitions: partitions.filter((_, at) => at % count === index),
    }),
  );
  try {
    await Promise.all(threads.map((thread) => thread.ready));
    const startMs = monotonicMs();
    const before = usageOfAll(server.pids ?? []);
    for (const thread of threads)
      thread.start({ kind: 'start', startMs, measureFromMs: startMs, measureUntilMs: startMs });
    const reports = (await Promise.all(threads.map((thread) => thread.report))) as ConsumerReport[];
    const after = usageOfAll(server.pids ?? []);
    const records = reports.reduce((sum, each) => sum + each.records, 0);
    const bytes = reports.reduce((sum, each) => sum + each.bytes, 0);
    const elapsedMs = Math.max(...reports.map((each) => each.elapsedMs));
    const cpuSeconds = before === null || after === null ? null : after.cpuSeconds - before.cpuSeconds;
    return {
      records,
      bytes,
      elapsedMs,
      recordsPerSecond: (records / elapsedMs) * 1000,
      bytesPerSecond: (bytes / elapsedMs) * 1000,
      cpuSecondsPerGb: cpuSeconds === null || bytes === 0 ? null : cpuSeconds / (bytes / 1e9),
    };
  } finally {
    await stopThreads.run();
  }
}
