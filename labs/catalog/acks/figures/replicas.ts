/**
 * Charts the leader, followers and ISR of two topics while the followers are isolated and the leader then loses power.
 * With min.insync.replicas=1, the leader acknowledges alone and loses those records. With 2, it rejects them.
 *
 * Both topics are in the same run. A seed decides what the power loss discards, and the lab uses the first seed with
 * which only the first topic loses data.
 */

import type { InputRecord } from '@mqlab/bench/common/records-file/input.ts';
import type { AxisMark, LineChart } from '@mqlab/reports/chart-spec.ts';
import type { Figure } from '@mqlab/reports/run-data.ts';
import { inSimulator } from '../../../kit/application/in-simulator.ts';
import { applyChecks } from '../../../kit/checkers/check.ts';
import { lostWrite } from '../../../kit/checkers/lost-write.ts';
import { seedOf } from '../../../kit/engine/search.ts';
import { type Operation, Recorder } from '../../../kit/history/history.ts';
import { SAFE, type Setup } from '../app/writer.ts';
import { BROKER_SETTINGS, BROKERS, CONTROLLERS } from '../cluster.ts';
import type { AcksPlan } from '../plan.ts';
import type { ReplicaWatch } from '../replica-watch.ts';
import { runAcks } from '../run.ts';

const SEEDS_MAX = 12;
const MIN_1: Setup = { ...SAFE, topic: 'min-1', minInSync: 1 };
const MIN_2: Setup = { ...SAFE, topic: 'min-2' };
const CUT_STEP = 3;
const POWER_STEP = 9;
const PLAN: AcksPlan = {
  sends: Array.from({ length: 12 }, () => ({ pauseMs: 250 })),
  faults: [
    { kind: 'cut-nodes', node: 1, peer: 2, at: { step: CUT_STEP }, durationMs: 60_000 },
    { kind: 'cut-nodes', node: 1, peer: 3, at: { step: CUT_STEP }, durationMs: 60_000 },
    { kind: 'power-cut', node: 1, at: { step: POWER_STEP }, durationMs: 400 },
  ],
};

export interface Replicas {
  readonly charts: Record<string, LineChart>;
  readonly figures: Record<string, Figure>;
}

interface Played {
  readonly beganMs: number;
  readonly operations: readonly Operation[];
  readonly watches: ReadonlyMap<string, ReplicaWatch>;
  readonly lost: readonly string[];
}

export async function drawReplicas(input: readonly InputRecord[], seed: number): Promise<Replicas> {
  for (let at = 0; at < SEEDS_MAX; at++) {
    const played = await play(input, seedOf(seed, at));
    const isTold = lostOf(played, MIN_1) > 0 && lostOf(played, MIN_2) === 0;
    if (isTold) return replicasOf(played, at + 1);
  }
  throw new Error(`In ${SEEDS_MAX} runs, no power loss lost records of only the min.insync.replicas=1 topic`);
}

async function play(input: readonly InputRecord[], seed: number): Promise<Played> {
  const cluster = { brokers: BROKERS, controllers: CONTROLLERS, broker: BROKER_SETTINGS };
  return inSimulator({ seed, ...cluster }, async (target) => {
    const began = target.clock.monotonic();
    const recorder = new Recorder(() => target.clock.monotonic() - began);
    const context = { target, client: 'mqlab', recorder, seed, input, options: {} } as const;
    const { watches } = await runAcks(PLAN, context, [MIN_1, MIN_2], { answerMs: 10, settleMs: 600 });
    const { operations } = recorder;
    const lost = applyChecks([lostWrite], recorder).flatMap(({ findings }) => findings.flatMap(({ values }) => values));
    return { beganMs: began, operations: [...operations], watches, lost };
  });
}

function lostOf({ lost }: Played, { topic }: Setup): number {
  return lost.filter((value) => value.startsWith(`${topic} `)).length;
}

function replicasOf(played: Played, seeds: number): Replicas {
  const { operations } = played;
  const source = `one simulator run with both topics, in simulated time; run ${seeds} of those tried`;
  const waitedOf = ({ topic }: Setup): number =>
    Math.max(
      ...operations.flatMap(({ data, invoked, time, process }) =>
        invoked !== undefined && process === 'p1' && data.type === 'send' && data.topic === topic
          ? [time - operations[invoked]!.time]
          : [],
      ),
    );
  const figure = (value: number, unit: string, what: string): Figure => ({
    value,
    unit,
    label: 'measured',
    source: `${what}; ${source}`,
  });
  return {
    charts: {
      'replicas-min-1': chartOf(MIN_1, played, {
        title: 'min.insync.replicas=1: the leader acknowledges alone',
        caption:
          'The followers are isolated and leave the ISR. The high watermark then follows the leader alone, and the producer still gets acknowledgements. After the power loss, the log ends before the last acknowledged offset.',
        source,
      }),
      'replicas-min-2': chartOf(MIN_2, played, {
        title: 'min.insync.replicas=2: the same faults at the same times',
        caption:
          'With one replica in the ISR, the high watermark stops and nothing is acknowledged. The next leader has every acknowledged record, and the producer’s retries succeed.',
        source,
      }),
    },
    figures: {
      'replicas.lost.1': figure(lostOf(played, MIN_1), 'count', 'acknowledged records lost with min.insync.replicas=1'),
      'replicas.lost.2': figure(lostOf(played, MIN_2), 'count', 'acknowledged records lost with min.insync.replicas=2'),
      'replicas.waited.1': figure(waitedOf(MIN_1), 'ms', 'longest send with min.insync.replicas=1'),
      'replicas.waited.2': figure(waitedOf(MIN_2), 'ms', 'longest send with min.insync.replicas=2'),
    },
  };
}

function chartOf(
  { topic }: Setup,
  { beganMs, operations, watches }: Played,
  words: Pick<LineChart, 'title' | 'caption' | 'source'>,
): LineChart {
  const round = (ms: number): number => Math.round(ms);
  const acknowledged: [number, number][] = [[0, 0]];
  const marks: AxisMark[] = [];
  for (const { data, phase, invoked, time, process } of operations) {
    if (data.type === 'send' && process === 'p1' && phase === 'ok' && invoked !== undefined && data.topic === topic) {
      acknowledged.push([round(time), acknowledged.length]);
    }
    if (data.type === 'fault' && data.kind === 'power-cut')
      marks.push({ at: round(time), label: 'power loss', tone: 'bad' });
    if (data.type === 'fault' && data.kind === 'cut-nodes' && marks.length === 0) {
      marks.push({ at: round(time), label: 'followers isolated', tone: 'warn' });
    }
    if (data.type === 'heal') marks.push({ at: round(time), label: 'healed', tone: 'good' });
  }
  const lines = {
    end: [] as [number, number][],
    watermark: [] as [number, number][],
    inSync: [] as [number, number][],
  };
  for (const { atMs, node, view, inSyncReplicas } of watches.get(topic)!.states) {
    if (view?.isLeader !== true) continue;
    if (node !== 1 && view.leaderEpoch === 0) continue;
    lines.end.push([round(atMs - beganMs), view.logEndOffset]);
    lines.watermark.push([round(atMs - beganMs), view.highWatermark]);
    lines.inSync.push([round(atMs - beganMs), inSyncReplicas.length]);
  }
  const series = (name: string, points: readonly [number, number][]) => ({ name, points, step: true });
  return {
    type: 'line',
    ...words,
    x: { name: 'time', unit: 'ms' },
    y: { name: 'offset, or number of replicas', unit: '' },
    series: [
      series('acknowledged', acknowledged),
      series("leader's log end offset", lines.end),
      series('high watermark', lines.watermark),
      { ...series('ISR size', lines.inSync), line: 'dashed' },
    ],
    marks,
  };
}
