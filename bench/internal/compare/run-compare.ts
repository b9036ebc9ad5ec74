/** Implements `mqlab bench compare`: finds the systems, measures them and returns run data. */
import type { BenchRunData } from '@mqlab/reports/run-data.ts';
import { programVersions } from '../../common/measure/conditions.ts';
import { thisMachine } from '../../common/measure/machine.ts';
import { backgroundLoadMeter } from '../../common/measure/process-usage.ts';
import { orderPayload } from '../../common/workload/orders.ts';
import type { Payload } from '../../common/workload/payload.ts';
import { withMemoryReserve } from '../load/memory-reserve.ts';
import { kafkaToolsMissing, withKafkaTools } from '../peers/kafka/tools.ts';
import { mqlab, mqlabBroker } from '../peers/mqlab/mqlab.ts';
import type { Peer } from '../peers/peer.ts';
import { measureCeilings, nullSink } from './ceiling.ts';
import { type Findings, measureStartUps, measureWorkload } from './compare.ts';
import { measureWithTools, toolSettings } from './performance-tools.ts';
import { Recorder } from './recorder.ts';
import { cautionsOf, compareRunData } from './report.ts';
import { findSystems, type Skipped } from './session.ts';
import { measureProduction, PAYLOAD_SETTING } from './tools/production.ts';
import { shortenedToolWorkload, type ToolWorkload } from './tools/tool-workload.ts';
import { type CompareWorkload, shortened } from './workload.ts';

interface RunCompareOptions {
  readonly workloads: readonly (CompareWorkload | ToolWorkload)[];
  /** The records of the production workloads. Default: generated orders. */
  readonly payload?: Payload;
  readonly peers: readonly Peer[];
  readonly pairs: number;
  readonly quick: boolean;
  /** Also run Kafka's performance tools and the null sink. */
  readonly neutral: boolean;
  readonly replay: string;
  readonly progress: (text: string) => void;
  readonly onSkipped: (skipped: Skipped) => void;
  /** Receives each reason not to rely on the results, after the last measurement. */
  readonly onCaution?: (text: string) => void;
}

const NEUTRAL_RECORDS = { full: 1_000_000, quick: 50_000 };
const END_TO_END_RECORDS = { full: 5_000, quick: 500 };
const IDLE_MS = { full: 2_000, quick: 200 };

export function runCompare(options: RunCompareOptions): Promise<BenchRunData> {
  return options.quick ? compare(options, 'none') : withMemoryReserve((touched) => compare(options, touched));
}

async function compare(options: RunCompareOptions, touched: string): Promise<BenchRunData> {
  const startedAt = new Date();
  const began = performance.now();
  const size = options.quick ? 'quick' : 'full';
  const backgroundLoad = backgroundLoadMeter();
  const { quick, pairs, progress } = options;
  const workloads = options.workloads.flatMap((each) => ('client' in each ? [] : quick ? shortened(each) : each));
  const production = options.workloads.flatMap((each) =>
    'client' in each ? (quick ? shortenedToolWorkload(each) : each) : [],
  );
  // A production workload starts single brokers, and the report lists the settings of the peer.
  const peers =
    workloads.length > 0
      ? options.peers
      : options.peers.flatMap((peer) => (peer === mqlab ? mqlabBroker : peer.startNode === undefined ? [] : peer));
  const { systems, skipped } = await findSystems(peers);
  const isNeutral = options.neutral && workloads.length > 0;
  const toolsMissing = isNeutral || production.length > 0 ? kafkaToolsMissing() : null;
  if (toolsMissing !== null) skipped.push({ name: 'Kafka’s performance tools', why: toolsMissing });
  for (const each of skipped) options.onSkipped(each);

  const findings: Findings = { recorder: new Recorder(), failures: [] };
  const { recorder, failures } = findings;
  const settings: Record<string, string> = { size, 'memory pre-faulted': touched };
  if (workloads.length > 0) {
    await measureStartUps({ systems, pairs, idleMs: IDLE_MS[size], progress }, findings);
    for (const workload of workloads) await measureWorkload({ systems, pairs, progress }, workload, findings);
    settings['client for Kafka and mqlab'] = 'the mqlab client, in worker threads, without compression';
  }
  if (toolsMissing === null)
    await withKafkaTools(async (tools) => {
      if (isNeutral) {
        const sizes = { records: NEUTRAL_RECORDS[size], recordBytes: 1024, endToEndRecords: END_TO_END_RECORDS[size] };
        await measureWithTools(
          { tools, systems: [nullSink, ...systems], pairs, ...sizes, progress },
          recorder,
          failures,
        );
        Object.assign(settings, toolSettings());
      }
      if (production.length === 0) return;
      const payload = options.payload ?? orderPayload();
      await measureProduction({ tools, workloads: production, payload, systems, pairs, progress }, findings);
      settings[PAYLOAD_SETTING] = payload.name;
    });
  if (isNeutral) await measureCeilings({ workloads, pairs: Math.min(pairs, 3), progress }, recorder, failures);
  const report = {
    machine: thisMachine(),
    programs: programVersions(),
    startedAt,
    durationMs: performance.now() - began,
    replay: options.replay,
    pairs,
    workloads: [...workloads, ...production],
    systems,
    skipped,
    samples: recorder.samples,
    floors: recorder.floors,
    backgroundLoad: backgroundLoad(),
    failures,
    settings,
  };
  for (const text of cautionsOf(report)) options.onCaution?.(text);
  return compareRunData(report);
}
