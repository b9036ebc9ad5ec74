/**
 * Measures the producer pause during a drain: simulated and predicted by backlog size, and once on a real broker.
 *
 * Invariant: the pause comes from the scenario's run, and lasts from the last send until the new partitions exist.
 */

import { medianFigure } from '@mqlab/bench/common/measure/median-figure.ts';
import { measureRounds } from '@mqlab/bench/common/measure/rounds.ts';
import type { Figure } from '@mqlab/reports/run-data.ts';
import { QUICK_GROUPS } from '../../../kit/application/group-settings.ts';
import { Recorder } from '../../../kit/history/history.ts';
import type { FigureContext, LabCosts, LabFigures, RunContext, SimulateContext } from '../../../kit/lab.ts';
import { openTarget } from '../../../kit/targets/open-target.ts';
import type { Target } from '../../../kit/targets/target.ts';
import { drainThenGrow, growAtOnce } from '../app/grow.ts';
import type { GrowthPlan } from '../plan.ts';
import { type GrowthWay, type Pause, runGrowth, WORK_UNIT_MS } from '../run-growth.ts';

const BACKLOGS = [0, 8, 16, 24, 32] as const;
const REAL_BACKLOG = 2;
const ROUNDS = { quick: 2, full: 7 } as const;
const WAYS = { 'at-once': { grow: growAtOnce }, 'drain-first': { grow: drainThenGrow } } as const;

/** A single key puts the whole backlog on one consumer, which is the slowest drain. */
function planOf(backlog: number): GrowthPlan {
  return {
    partitions: 1,
    added: 1,
    before: Array.from({ length: Math.max(1, backlog) }, () => ({ key: 0, work: backlog === 0 ? 0 : 1 })),
    after: [],
  };
}

async function pauseOf(
  context: SimulateContext,
  target: Target,
  way: GrowthWay,
  backlog: number,
  topic = 'flights',
): Promise<Pause> {
  const recorder = new Recorder(() => target.clock.monotonic());
  const { seed, input, options } = context;
  const run: RunContext = { target, client: 'mqlab', recorder, seed, input, options };
  return target.run(() => runGrowth(planOf(backlog), run, way, topic));
}

/** Runs in a separate simulation. */
async function simulatedPause(context: SimulateContext, way: GrowthWay, backlog: number): Promise<Pause> {
  const target = await openTarget('sim', { seed: context.seed, broker: QUICK_GROUPS });
  return pauseOf(context, target, way, backlog).finally(() => target.close());
}

export async function simulatePauses(context: SimulateContext): Promise<LabFigures> {
  const figures: Record<string, Figure> = {};
  const measured: [number, number][] = [];
  const atOnce: [number, number][] = [];
  for (const backlog of BACKLOGS) {
    const drained = await simulatedPause(context, WAYS['drain-first'], backlog);
    measured.push([drained.waiting, drained.ms]);
    const grown = await simulatedPause(context, WAYS['at-once'], backlog);
    atOnce.push([grown.waiting, grown.ms]);
  }
  const unitMs = WORK_UNIT_MS.sim;
  const growthMs = atOnce[0]![1];
  const predicted = measured.map(([waiting]): [number, number] => [waiting, waiting * unitMs + growthMs]);
  figures['pause.work'] = {
    value: unitMs,
    unit: 'ms',
    label: 'given',
    source: 'processing time per record in the chart',
  };
  return {
    figures,
    charts: {
      pause: {
        type: 'line',
        title: 'Producer pause by backlog size',
        caption:
          'If the topic is drained first, the pause is the backlog of the fullest partition times the processing time, plus the time to add partitions.',
        source: 'simulator runs, in simulated time',
        x: { name: 'backlog of the fullest partition', unit: 'records' },
        y: { name: 'pause', unit: 'ms' },
        series: [
          { name: 'drained first', points: measured },
          { name: 'backlog × work + growth', points: predicted, line: 'dashed' },
          { name: 'without draining', points: atOnce },
        ],
      },
    },
  };
}

export async function measurePause(context: FigureContext): Promise<LabCosts> {
  const figures: Record<string, Figure> = {};
  figures['pause.real-backlog'] = {
    value: REAL_BACKLOG,
    unit: 'count',
    label: 'given',
    source: 'records in the backlog',
  };
  figures['pause.real-work'] = {
    value: WORK_UNIT_MS.local,
    unit: 'ms',
    label: 'given',
    source: 'processing time per record',
  };
  const target = await context.open('local', QUICK_GROUPS);
  try {
    const names = Object.keys(WAYS) as (keyof typeof WAYS)[];
    const pauses = await measureRounds(names, { rounds: ROUNDS[context.profile] }, async (name, { index }) => {
      const { ms } = await pauseOf(context, target, WAYS[name], REAL_BACKLOG, `${name}-${index}`);
      return ms;
    });
    const source = 'one broker process; time during which producers were stopped';
    for (const [name, samples] of pauses) figures[`pause.${name}`] = medianFigure(samples, 'ms', source);
  } finally {
    await target.close();
  }
  return {
    figures,
    price: [
      {
        metric: 'producer pause: without draining → drained first',
        before: 'pause.at-once',
        after: 'pause.drain-first',
      },
    ],
  };
}
