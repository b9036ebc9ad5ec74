/** Converts the samples of a comparison to run data. */
import type { BenchRunData, Machine, Table } from '@mqlab/reports/run-data.ts';
import { benchRunSchema } from '@mqlab/reports/run-data.ts';
import type { Peer } from '../peers/peer.ts';
import { compareCharts } from './charts.ts';
import { figuresOf, type Sample } from './samples.ts';
import type { Skipped, System } from './session.ts';
import type { CompareWorkload } from './workload.ts';

export interface CompareReport {
  readonly machine: Machine;
  readonly startedAt: Date;
  readonly durationMs: number;
  readonly replay: string;
  readonly pairs: number;
  readonly workloads: readonly CompareWorkload[];
  readonly systems: readonly System[];
  readonly skipped: readonly Skipped[];
  readonly samples: readonly Sample[];
  readonly failures: readonly string[];
  /** Settings of the whole run, such as pre-faulted memory and tool options. */
  readonly settings: Readonly<Record<string, string>>;
}

export const ABOUT = `Several systems run the same workload on one machine. After a warm-up they are measured in interleaved rounds (A B, B A,
A B). Each system keeps its process and data directory for the whole workload, and each round uses new topics. A result
is the median of the rounds with its range. The ratio to Kafka is computed per round, and the table shows its median.

Throughput is measured in a closed loop with a limit on unacknowledged bytes. Latency is measured in an open loop from
each record's intended send time, which avoids coordinated omission, and is recorded in an HdrHistogram. It includes the
load generator's delay, which is also reported separately. Payloads are random text. CPU time and memory come from /proc
and cover all processes of a server.

Dirty pages are flushed to disk before each measurement. Kafka and mqlab release the page cache of a deleted topic
immediately. Consumers read data that was just written, so it comes from the page cache.`;

const LIMITS = [
  'Clients and servers share the cores of one machine and communicate over loopback.',
  'The load generator’s timers have a resolution of about 1 ms. Latencies far below that cannot be distinguished from its delay.',
];

export function compareRunData(report: CompareReport): BenchRunData {
  const { systems, skipped, workloads, pairs, samples, failures } = report;
  const results = figuresOf(samples);
  const settings: Record<string, string> = { rounds: String(pairs), ...report.settings };
  for (const { peer } of systems) settings[`system ${peer.name}`] = peer.settings.join('; ');
  return {
    schema: benchRunSchema,
    kind: 'compare',
    bench: 'compare',
    title: 'System comparison',
    about: ABOUT,
    replay: report.replay,
    machine: report.machine,
    versions: versionsOf(systems),
    startedAt: report.startedAt.toISOString(),
    durationMs: report.durationMs,
    settings,
    figures: {},
    charts: compareCharts(results),
    tables: { workloads: workloadTable(workloads), samples: sampleTable(samples) },
    limits: [...LIMITS, ...skipped.map(({ name, why }) => `${name} was not measured: ${why}`), ...failures],
    results,
  };
}

export function versionsOf(
  systems: readonly { readonly peer: Peer; readonly version: string }[],
): Record<string, string> {
  return Object.fromEntries(systems.map(({ peer, version }) => [peer.name, version]));
}

function workloadTable(workloads: readonly CompareWorkload[]): Table {
  const skip = ['name', 'about'];
  const names = Object.keys(workloads[0] ?? {}).filter((name) => !skip.includes(name)) as (keyof CompareWorkload)[];
  return {
    title: 'Workloads',
    columns: [{ name: 'property' }, ...workloads.map(({ name }) => ({ name, align: 'right' as const }))],
    rows: names.map((name) => [
      name,
      ...workloads.map((workload) => {
        const value = workload[name];
        return Array.isArray(value) ? value.join(', ') || 'none' : String(value);
      }),
    ]),
  };
}

/** Returns a table of all samples, with one column per round. */
export function sampleTable(samples: readonly Sample[]): Table {
  const rounds = Math.max(0, ...samples.map(({ pair }) => pair + 1));
  const bySystem = Map.groupBy(samples, (each) => JSON.stringify([each.workload, each.metric, each.system]));
  return {
    title: 'Results per round',
    columns: [
      { name: 'workload' },
      { name: 'metric' },
      { name: 'system' },
      { name: 'unit' },
      ...Array.from({ length: rounds }, (_, round) => ({ name: String(round + 1), align: 'right' as const })),
    ],
    rows: [...bySystem.values()].map((own) => {
      const { workload, metric, system, unit } = own[0]!;
      const values = Array.from(
        { length: rounds },
        (_, round) => own.find((each) => each.pair === round)?.value ?? null,
      );
      return [workload, metric, system, unit, ...values];
    }),
  };
}
