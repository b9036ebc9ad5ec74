/** Implements `mqlab bench compare`: finds the systems, measures them and returns run data. */
import type { BenchRunData } from '@mqlab/reports/run-data.ts';
import { withMemoryReserve } from '../load/memory-reserve.ts';
import { thisMachine } from '../machine.ts';
import { kafkaToolsMissing } from '../peers/kafka/tools.ts';
import type { Peer } from '../peers/peer.ts';
import { measureCeilings, nullSink } from './ceiling.ts';
import { measureComparison } from './compare.ts';
import { measureWithTools, toolSettings } from './performance-tools.ts';
import { Recorder } from './recorder.ts';
import { compareRunData } from './report.ts';
import { findSystems, type Skipped } from './session.ts';
import { type CompareWorkload, shortened } from './workload.ts';

export interface RunCompareOptions {
  readonly workloads: readonly CompareWorkload[];
  readonly peers: readonly Peer[];
  readonly pairs: number;
  readonly quick: boolean;
  /** Also run Kafka's performance tools and the null sink. */
  readonly neutral: boolean;
  readonly replay: string;
  readonly progress: (text: string) => void;
  readonly onSkipped: (skipped: Skipped) => void;
}

const NEUTRAL_RECORDS = { full: 1_500_000, quick: 100_000 };
const END_TO_END_RECORDS = { full: 5_000, quick: 500 };
const IDLE_MS = { full: 2_000, quick: 200 };

export function runCompare(options: RunCompareOptions): Promise<BenchRunData> {
  return options.quick ? compare(options, 'none') : withMemoryReserve((touched) => compare(options, touched));
}

async function compare(options: RunCompareOptions, touched: string): Promise<BenchRunData> {
  const startedAt = new Date();
  const began = performance.now();
  const size = options.quick ? 'quick' : 'full';
  const workloads = options.quick ? options.workloads.map(shortened) : options.workloads;
  const { pairs, progress } = options;
  const { systems, skipped } = await findSystems(options.peers);
  for (const each of skipped) options.onSkipped(each);
  const compared = await measureComparison({ workloads, systems, pairs, idleMs: IDLE_MS[size], progress });
  const recorder = new Recorder();
  const failures: string[] = [];
  if (options.neutral) {
    const toolsMissing = kafkaToolsMissing();
    if (toolsMissing !== null) {
      const why = { name: 'Kafka’s performance tools', why: toolsMissing };
      options.onSkipped(why);
      skipped.push(why);
    } else {
      const records = NEUTRAL_RECORDS[size];
      const setting = { pairs, records, recordBytes: 1024, endToEndRecords: END_TO_END_RECORDS[size] };
      await measureWithTools({ systems: [nullSink, ...systems], ...setting, progress }, recorder, failures);
    }
    await measureCeilings({ workloads, pairs: Math.min(pairs, 3), progress }, recorder, failures);
  }
  return compareRunData({
    machine: thisMachine(),
    startedAt,
    durationMs: performance.now() - began,
    replay: options.replay,
    pairs,
    workloads,
    systems,
    skipped,
    samples: [...compared.samples, ...recorder.samples],
    failures: [...compared.failures, ...failures],
    settings: {
      size,
      ...(options.neutral ? toolSettings() : {}),
      'memory pre-faulted': touched,
      compression: 'none',
      'client for Kafka and mqlab': 'the mqlab client, in worker threads',
    },
  });
}
