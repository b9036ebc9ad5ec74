/**
 * Measures the load generator's limit by running a workload against the null sink. A result close to that limit
 * measures the generator and not the broker.
 */

import type { Payload } from '../../common/workload/payload.ts';
import { startNullSink } from '../peers/mqlab/server-process.ts';
import { type LoadResult, runLoad, type ServerUnderLoad } from './run-load.ts';
import type { Workload } from './workload.ts';

/** @param sink A null sink that is already running. */
export async function generatorCeiling(
  workload: Workload,
  payload: Payload,
  sink?: ServerUnderLoad,
): Promise<LoadResult> {
  const closed: Workload = { ...workload, recordsPerSecond: 'max', consumers: 0 };
  if (sink !== undefined) return runLoad({ workload: closed, payload, server: sink });
  const server = await startNullSink(workload.partitions);
  try {
    return await runLoad({ workload: closed, payload, server: { ...server, isSink: true } });
  } finally {
    await server.stop();
  }
}
