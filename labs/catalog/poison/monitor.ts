/**
 * Samples a consumer group with the monitor that `mqlab console` uses. Like any monitoring tool, it queries only the
 * brokers and never the application.
 */
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { sleep } from '@mqlab/core/ports/clock.ts';
import type { Ports } from '@mqlab/core/ports/ports.ts';
import type { Table } from '@mqlab/reports/run-data.ts';
import { ClusterMonitor } from '../../kit/monitor/cluster-monitor.ts';
import type { Trend } from '../../kit/monitor/pace.ts';
import { liveBrokers, type WarningKind } from '../../kit/monitor/warnings.ts';

const POLL_MS = 500;

export interface Look {
  /** The time since the topic's first record. */
  readonly ms: number;
  readonly brokersUp: number;
  /** Replicas that are not in the ISR. */
  readonly replicasBehind: number;
  readonly state: string;
  readonly members: number;
  readonly lag: number;
  readonly trend: Trend;
  /** The time since the last commit. */
  readonly idleSeconds: number;
  readonly warnings: readonly WarningKind[];
}

/** Takes samples from the first record of `topic` until `end` is called. */
export function watchFromOutside(
  { ports, bootstrap }: { readonly ports: Ports; readonly bootstrap: string },
  group: string,
  topic: string,
): { end(): Promise<readonly Look[]> } {
  const { clock } = ports;
  const admin = new Admin(ports, { 'bootstrap.servers': bootstrap });
  const monitor = new ClusterMonitor(admin, { intervalMs: POLL_MS, now: () => clock.now() });
  const samples: Look[] = [];
  let isStopped = false;
  let startMs: number | null = null;
  const polling = (async () => {
    while (!isStopped) {
      await sleep(clock, POLL_MS);
      await monitor.round();
      const { groups, ends, topics } = monitor.facts;
      const description = groups.get(group);
      if (description === undefined || !ends.get(`${topic}-0`)) continue;
      const { lag, trend, idleMs } = monitor.progress(group);
      startMs ??= clock.monotonic();
      if (lag === null) continue;
      const partitions = [...topics.values()].flatMap((each) => each.partitions);
      samples.push({
        ms: clock.monotonic() - startMs,
        brokersUp: liveBrokers(monitor.facts).length,
        replicasBehind: partitions.reduce((sum, { replicas, isr }) => sum + replicas.length - isr.length, 0),
        state: description.state,
        members: description.members.length,
        lag,
        trend,
        idleSeconds: idleMs / 1000,
        warnings: monitor.warnings().map(({ kind }) => kind),
      });
    }
    await admin.close();
  })();
  return {
    end: async () => {
      isStopped = true;
      await polling;
      return samples;
    },
  };
}

export function lookTable(title: string, look: Look): Table {
  return {
    title,
    columns: [{ name: 'metric' }, { name: 'value' }],
    rows: [
      ['brokers', look.brokersUp],
      ['out-of-sync replicas', look.replicasBehind],
      ['group state', look.state],
      ['members', look.members],
      ['lag', `${look.lag} messages`],
      ['time since the last commit', `${Math.round(look.idleSeconds)} s`],
      ['trend', look.trend === 'stuck' ? { text: 'stalled', tone: 'bad' } : look.trend],
    ],
  };
}
