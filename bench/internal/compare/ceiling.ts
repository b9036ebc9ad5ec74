/**
 * Measures the load generator's limit against the null sink (`load/null-sink.ts`). A result close to that limit
 * measures the generator and not the server.
 *
 * There is no such limit for consumers, because the sink stores nothing. The lower bound of end-to-end latency is the
 * null relay (`load/null-relay.ts`), which is measured like any other system.
 */

import { measureRounds } from '../../common/measure/rounds.ts';
import { type Payload, randomTextPayload } from '../../common/workload/payload.ts';
import { loadPeer } from '../load/peer-load.ts';
import { mqlabBroker } from '../peers/mqlab/mqlab.ts';
import { type ServerProcess, startNullRelay, startNullSink } from '../peers/mqlab/server-process.ts';
import type { RunningPeer } from '../peers/peer.ts';
import type { Recorder } from './recorder.ts';
import type { System } from './session.ts';
import { type CompareWorkload, producerSetting } from './workload.ts';

const PAYLOAD_SEED = 20_260_106;
const GROUP = 'Load generator limits';

/** The null sink as a system, so that it appears in the results. Every topic has this many partitions. */
export function nullSinkWith(partitions: number): System {
  return {
    peer: {
      ...mqlabBroker,
      name: 'null-sink',
      title: 'null sink',
      settings: ['acknowledges every produce request immediately and stores nothing'],
      start: () => running(() => startNullSink(partitions)),
    },
    version: '1',
    isSink: true,
  };
}

export const nullSink = nullSinkWith(1);

export const nullRelay: System = {
  peer: {
    ...mqlabBroker,
    name: 'null-relay',
    title: 'null relay',
    settings: ['acknowledges every produce request immediately and serves fetches from memory'],
    start: () => running(startNullRelay),
  },
  version: '1',
};

async function running(start: () => Promise<ServerProcess>): Promise<RunningPeer> {
  const began = performance.now();
  const { bootstrap, pid, stop } = await start();
  return { address: bootstrap, pids: [pid], startMs: performance.now() - began, stop };
}

export async function measureCeilings(
  options: {
    readonly workloads: readonly CompareWorkload[];
    readonly pairs: number;
    readonly progress: (text: string) => void;
  },
  recorder: Recorder,
  failures: string[],
): Promise<void> {
  for (const workload of options.workloads) {
    if (workload.recordsPerSecond !== 'max') continue;
    options.progress(`${workload.name}: null sink`);
    const sink = await startNullSink(workload.partitions);
    try {
      const payload: Payload = randomTextPayload(workload.recordBytes, PAYLOAD_SEED);
      const topics = Array.from({ length: workload.topics }, (_, index) => ({
        name: `null-${index}`,
        partitions: workload.partitions,
      }));
      const target = { driver: mqlabBroker.driver, address: sink.bootstrap, pids: [sink.pid] };
      const setting = { ...producerSetting(workload), topics, warmupMs: Math.max(500, workload.warmupMs) };
      await measureRounds([nullSink], { rounds: options.pairs }, async (system, { index }) => {
        const result = await loadPeer(target, setting, payload);
        recorder.add(GROUP, workload.name, 'produce throughput', system, index, result.bytesPerSecond);
        recorder.add(GROUP, workload.name, 'produce rate', system, index, result.recordsPerSecond);
      });
    } catch (error) {
      failures.push(`${workload.name}, null sink: ${(error as Error).message}`);
    } finally {
      await sink.stop();
    }
  }
}
