/**
 * The state table: each strategy with a crash or a pause at each of its steps.
 *
 * Each simulator run reports the state at the time of the fault, and a cell shows the worst outcome for that state.
 */

import type { InputRecord } from '@mqlab/bench/common/records-file/input.ts';
import type { HeatCell, HeatMapChart } from '@mqlab/reports/chart-spec.ts';
import { effectCount } from '../../../kit/checkers/effect-count.ts';
import { runPlan } from '../../../kit/engine/run-plan.ts';
import type { Fault } from '../../../kit/faults/plan.ts';
import { lastWriter } from '../checks.ts';
import type { DedupPlan } from '../plan.ts';
import { MOMENTS, type Moment } from '../progress.ts';
import { SCENARIOS, WAYS } from '../scenarios.ts';
import { LEASE_MS } from '../strategies/global-id.ts';

/** `resent`: the outbox relay repeated a notification, which its at-least-once delivery allows. */
type CellOutcome = 'holds' | 'resent' | 'repeated' | 'lost' | 'stale';
type Strike = 'crash' | 'pause';

interface StateRow {
  readonly id: string;
  readonly title: string;
  readonly outcomes: Readonly<Record<Strike, ReadonlyMap<Moment, CellOutcome>>>;
  /** The outcome of each run. */
  readonly runs: readonly CellOutcome[];
}

export interface StateTable {
  readonly rows: readonly StateRow[];
  readonly runs: number;
}

const STEPS_MAX = 40;
/** Longer than the session timeout and the lease. */
const PAUSE_MS = LEASE_MS + 300;
const WORSE: Readonly<Record<CellOutcome, number>> = { holds: 0, resent: 1, stale: 2, repeated: 2, lost: 3 };

export async function makeStateTable(
  input: readonly InputRecord[],
  seed: number,
  ids: readonly string[] = Object.keys(WAYS),
): Promise<StateTable> {
  const rows: StateRow[] = [];
  let runs = 0;
  for (const id of ids) {
    const { strategy } = WAYS[id]!;
    const isLatest = /latest|newer/.test(id);
    const known = SCENARIOS.find((scenario) => scenario.id === id)!;
    const scenario = { ...known, checks: isLatest ? [lastWriter] : [effectCount()] };
    const outcomes = { crash: new Map<Moment, CellOutcome>(), pause: new Map<Moment, CellOutcome>() };
    const all: CellOutcome[] = [];
    // A key that holds the latest value needs a second record to lose an update.
    const records = isLatest ? [{ key: 0 }, { key: 0 }] : [{ key: 0 }];
    for (const strike of ['crash', 'pause'] as const) {
      for (let step = 0; step < STEPS_MAX; step++) {
        const fault: Fault =
          strike === 'crash'
            ? { kind: 'crash-app', app: 'c1', at: { step }, durationMs: 1 }
            : { kind: 'pause-app', app: 'c1', at: { step }, durationMs: PAUSE_MS };
        const plan: DedupPlan = { records, faults: [fault], storeMs: 1, pollRecords: 1 };
        const made = await runPlan(scenario, plan, { target: 'sim', client: 'mqlab', seed, input, options: {} });
        const goal = made.goals.find((known) => known.startsWith(`${strike}: `));
        // The strategy has no more steps.
        if (goal === undefined) break;
        runs++;
        const moment = goal.slice(strike.length + 2) as Moment;
        const names = made.results.flatMap(({ findings }) => findings.map(({ name }) => name));
        const outcome = outcomeOf(names, strategy.afterPoll !== undefined);
        all.push(outcome);
        const known = outcomes[strike].get(moment);
        if (known === undefined || WORSE[outcome] > WORSE[known]) outcomes[strike].set(moment, outcome);
      }
    }
    rows.push({ id, title: strategy.title, outcomes, runs: all });
  }
  return { rows, runs };
}

function outcomeOf(names: readonly string[], hasRelay: boolean): CellOutcome {
  if (names.includes('EFFECT-LOSS')) return 'lost';
  if (names.includes('EFFECT-DUPLICATE')) return hasRelay ? 'resent' : 'repeated';
  return names.includes('KEY-ORDER') ? 'stale' : 'holds';
}

/** Short enough for a column heading. */
const COLUMNS: Readonly<Record<Moment, string>> = {
  'nothing done': 'nothing',
  checked: 'checked',
  'transaction open': 'tx open',
  'id written, no effect': 'id only',
  'effect made, no id': 'effect only',
  'all written': 'all written',
  'offset committed': 'committed',
};
const WORDS: Readonly<Record<CellOutcome, string>> = {
  holds: 'holds',
  resent: 'resent',
  repeated: 'twice',
  lost: 'lost',
  stale: 'stale',
};
const TONES = { holds: 'good', resent: 'good', repeated: 'warn', lost: 'bad', stale: 'bad' } as const;

export function stateChart(table: StateTable, strike: Strike): HeatMapChart {
  const isCrash = strike === 'crash';
  const cells = table.rows.flatMap(({ outcomes }, row) => {
    // The last column keeps a strategy that fails only under the other fault from looking safe.
    const worst = [...outcomes[isCrash ? 'pause' : 'crash'].values()].sort((a, b) => WORSE[b] - WORSE[a])[0];
    return [...MOMENTS.map((moment) => outcomes[strike].get(moment)), worst].flatMap((outcome, column): HeatCell[] =>
      outcome === undefined ? [] : [{ column, row, value: null, text: WORDS[outcome], tone: TONES[outcome] }],
    );
  });
  return {
    type: 'heatmap',
    title: isCrash
      ? 'The consumer crashes: what happens to the current record'
      : 'The consumer is paused and another takes over: what happens to the record that both hold',
    caption:
      'Columns are the state at the time of the fault, and a cell shows the worst outcome of its runs. It is empty if the strategy has no such state. The last column is the worst outcome of the other fault, a pause or a crash. “Resent” means that the outbox relay repeats a notification, as at-least-once delivery allows. Its receiver must deduplicate.',
    source: `simulator, one run per step of each strategy, ${table.runs} runs for both tables`,
    x: { name: isCrash ? 'state at the crash' : 'state at the pause', unit: '' },
    y: { name: 'strategy', unit: '' },
    value: { name: 'outcome', unit: '' },
    columns: [...MOMENTS.map((moment) => COLUMNS[moment]), isCrash ? 'any pause' : 'any crash'],
    rows: table.rows.map(({ title }) => title),
    cells,
  };
}
