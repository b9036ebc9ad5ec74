/**
 * Generates the load of the phases on this machine.
 *
 * Producers and consumers have separate threads. Otherwise a consumer that drains a backlog would delay the producers
 * of its thread, and their latency would be the generator's.
 */
import { availableParallelism } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { Latencies } from '../../../load/latency.ts';
import { monotonicMs } from '../../../load/monotonic.ts';
import { sum } from '../../model/demand.ts';
import type { CreatedTopic, Target } from '../generator.ts';
import type { PeakLoad } from '../phases/peak-load.ts';
import type { PeakCommand, ThreadInterval, ThreadReading } from './peak-thread.ts';
import { sharesOf } from './shares.ts';
import { openThreads, threadsMax } from './threads.ts';

export async function openPeakLoad(target: Target): Promise<PeakLoad> {
  const { topics, guard, p99Ms } = target;
  const open = (without: Partial<CreatedTopic>) => {
    const some = topics.map((each) => ({ ...each, ...without }));
    return openThreads<PeakCommand>(new URL('./peak-thread.ts', import.meta.url), sharesOf(some, threadsMax()), target);
  };
  // The consumers find the end of the logs first, so they read every record of these producers.
  const consumers = await open({ producers: 0 });
  const producers = await open({ consumers: 0 });
  const request = async <Reply>(command: PeakCommand): Promise<Reply[]> => {
    const replies = await Promise.all([producers, consumers].map((each) => each.request<Reply>(command)));
    // A batch that the limit rejected must not count as an error of the cluster.
    if (guard.stopReason !== null) throw new Error(`the test stopped, because ${guard.stopReason}`);
    return replies.flat();
  };
  const startMs = monotonicMs();
  await producers.request({ kind: 'start', startMs });
  let cpu = process.cpuUsage();
  return {
    async readAfter(ms) {
      await sleep(ms);
      const all = await request<ThreadReading>({ kind: 'read', p99Ms });
      const total = (name: keyof ThreadReading): number => sum(all, (each) => each[name]);
      return {
        seconds: (monotonicMs() - startMs) / 1000,
        ...{ acknowledged: total('acknowledged'), consumed: total('consumed'), overdue: total('overdue') },
        lagRecords: Math.max(0, total('owed') - total('consumed')),
        waitMs: Math.max(...all.map((each) => each.waitMs)),
      };
    },
    async endInterval() {
      const threads = await request<ThreadInterval>({ kind: 'end-interval' });
      const latencies = new Latencies();
      for (const each of threads) if (each.latencies !== null) latencies.add(Latencies.fromText(each.latencies));
      const { user, system } = process.cpuUsage(cpu);
      cpu = process.cpuUsage();
      const error = threads.find((each) => each.error !== null)?.error ?? null;
      return { latencies, error, threads, cpuMs: (user + system) / 1000 / availableParallelism() };
    },
    pauseConsumers: async (isPaused) => void (await consumers.request({ kind: 'pause', isPaused })),
    close: async () => void (await Promise.all([producers.close(), consumers.close()])),
  };
}
