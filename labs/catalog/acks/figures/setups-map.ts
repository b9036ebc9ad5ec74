/**
 * Heat maps of loss and of waiting time, for each setup under each fault.
 *
 * All setups are topics of one simulated cluster, with the same replicas, records and faults. A cell shows how many
 * runs lost an acknowledged record, or the longest wait of a producer.
 */

import type { InputRecord } from '@mqlab/bench/common/records-file/input.ts';
import type { HeatCell, HeatMapChart } from '@mqlab/reports/chart-spec.ts';
import type { Figure } from '@mqlab/reports/run-data.ts';
import { inSimulator } from '../../../kit/application/in-simulator.ts';
import { applyChecks } from '../../../kit/checkers/check.ts';
import { lostWrite } from '../../../kit/checkers/lost-write.ts';
import { seedOf } from '../../../kit/engine/search.ts';
import type { Fault, FaultKind } from '../../../kit/faults/plan.ts';
import { measured } from '../../../kit/figures.ts';
import { type History, Recorder } from '../../../kit/history/history.ts';
import { ALL_REPLICAS, type Setup } from '../app/writer.ts';
import { BROKER_SETTINGS, BROKERS, CONTROLLERS, SESSION_MS } from '../cluster.ts';
import { type AcksPlan, LONG_MS } from '../plan.ts';
import { runAcks } from '../run.ts';

interface Row {
  readonly name: string;
  readonly setup: Setup;
}

const ALL: Omit<Setup, 'topic'> = { replicas: ALL_REPLICAS, acks: -1 };
const ROWS: readonly Row[] = [
  { name: 'acks=0', setup: { ...ALL, topic: 'acks-0', acks: 0 } },
  { name: 'acks=1', setup: { ...ALL, topic: 'acks-1', acks: 1 } },
  { name: 'acks=all, 1 replica', setup: { ...ALL, topic: 'one', replicas: [1] } },
  { name: 'acks=all, min ISR 1', setup: { ...ALL, topic: 'min-1' } },
  { name: 'acks=all, min ISR 1, unclean', setup: { ...ALL, topic: 'min-1-unclean', unclean: true } },
  { name: 'acks=all, min ISR 2', setup: { ...ALL, topic: 'min-2', minInSync: 2 } },
  { name: 'acks=all, min ISR 2, unclean', setup: { ...ALL, topic: 'min-2-unclean', minInSync: 2, unclean: true } },
  { name: 'acks=all, min ISR 2, fsync', setup: { ...ALL, topic: 'min-2-flush', minInSync: 2, flushes: true } },
];

interface Column {
  readonly name: string;
  readonly faults: readonly Fault[];
  /** Waits between the link fault and the broker fault, so that isolated followers leave the ISR. */
  readonly isLong?: boolean;
}

const FOREVER_MS = 60_000;
const at = (step: number): { readonly at: { readonly step: number }; readonly durationMs: number } => ({
  at: { step },
  durationMs: FOREVER_MS,
});
const hit = (kind: FaultKind, step: number, node: Fault['node']): Fault => ({
  kind,
  ...at(step),
  ...(node === undefined ? {} : { node }),
});
const cut = (a: number, b: number): Fault => ({ kind: 'cut-nodes', ...at(CUT), node: a, peer: b });
/** Records are sent before the link fault, during it, and after the broker fault. */
const CUT = 1;
const HIT = 3;
const LAST = HIT - 1;
const SENDS = 5;
/** Leaves time for elections before the heal. A producer that still waits then needs the heal. */
const OPTIONS = { answerMs: 10, settleMs: 3 * SESSION_MS, isWatched: false } as const;
/** The first fault hits while the followers lag. A leader that dies after they have caught up loses nothing. */
const COLUMNS: readonly Column[] = [
  {
    name: 'leader crashes',
    faults: [
      { kind: 'slow-link', ...at(CUT), node: 1, peer: 2, latencyMs: 400 },
      { kind: 'slow-link', ...at(CUT), node: 1, peer: 3, latencyMs: 400 },
      hit('kill-broker', HIT, 1),
    ],
  },
  { name: 'last ISR member restarts', faults: [cut(1, 2), cut(1, 3), hit('kill-broker', HIT, 1)], isLong: true },
  { name: 'last ISR member loses power', faults: [cut(1, 2), cut(1, 3), hit('power-cut', HIT, 1)], isLong: true },
  {
    name: 'both ISR members restart',
    faults: [cut(1, 3), hit('kill-broker', HIT, 1), hit('kill-broker', HIT, 2)],
    isLong: true,
  },
  { name: 'all brokers lose power', faults: [hit('power-cut', HIT, 'all')] },
];

interface Cell {
  runs: number;
  losses: number;
  lost: number;
  waitedMs: number;
  isUntilHealed: boolean;
}

export interface SetupsMap {
  readonly loss: HeatMapChart;
  readonly waiting: HeatMapChart;
  readonly figures: Record<string, Figure>;
}

export async function makeSetupsMap(input: readonly InputRecord[], seed: number, runs: number): Promise<SetupsMap> {
  const cells = COLUMNS.map(() =>
    ROWS.map((): Cell => ({ runs: 0, losses: 0, lost: 0, waitedMs: 0, isUntilHealed: false })),
  );
  let made = 0;
  for (const [column, { faults, isLong = false }] of COLUMNS.entries()) {
    for (let run = 0; run < runs; run++) {
      const sends = Array.from({ length: SENDS }, (_, send) => ({ pauseMs: isLong && send === LAST ? LONG_MS : 20 }));
      const history = await play({ sends, faults }, input, seedOf(seed, made++));
      for (const [row, cell] of cells[column]!.entries()) count(cell, history, ROWS[row]!.setup.topic);
    }
  }
  return mapOf(cells, made);
}

async function play(plan: AcksPlan, input: readonly InputRecord[], seed: number): Promise<History> {
  const cluster = {
    brokers: BROKERS,
    controllers: CONTROLLERS,
    broker: BROKER_SETTINGS,
    // The map shows what can be lost. The searches cover disks that keep a random part.
    powerCutTakes: 'everything',
  } as const;
  return inSimulator({ seed, ...cluster }, async (target) => {
    const began = target.clock.monotonic();
    const recorder = new Recorder(() => target.clock.monotonic() - began);
    const setups = ROWS.map(({ setup }) => setup);
    await runAcks(plan, { target, client: 'mqlab', recorder, seed, input, options: {} }, setups, OPTIONS);
    return { operations: [...recorder.operations], overflowed: recorder.overflowed };
  });
}

function count(cell: Cell, history: History, topic: string): void {
  cell.runs++;
  const mine = `${topic} `;
  const lost = new Set(
    applyChecks([lostWrite], history).flatMap(({ findings }) =>
      findings
        .filter(({ certain }) => certain)
        .flatMap(({ values }) => values.filter((value) => value.startsWith(mine))),
    ),
  );
  cell.lost += lost.size;
  if (lost.size > 0) cell.losses++;
  const healed = history.operations.find(({ data }) => data.type === 'heal')?.time ?? Number.POSITIVE_INFINITY;
  for (const { data, invoked, time, process } of history.operations) {
    if (invoked === undefined || process !== 'p1' || data.type !== 'send' || data.topic !== topic) continue;
    cell.waitedMs = Math.max(cell.waitedMs, time - history.operations[invoked]!.time);
    if (time > healed) cell.isUntilHealed = true;
  }
}

function mapOf(cells: readonly (readonly Cell[])[], runs: number): SetupsMap {
  const each = (toCell: (cell: Cell) => Pick<HeatCell, 'text' | 'tone'>): HeatCell[] =>
    cells.flatMap((rows, column) => rows.map((cell, row): HeatCell => ({ column, row, value: null, ...toCell(cell) })));
  const axes = {
    type: 'heatmap',
    source: `simulator, ${runs} runs, each with all configurations`,
    x: { name: 'fault', unit: '' },
    y: { name: 'setup', unit: '' },
    columns: COLUMNS.map(({ name }) => name),
    rows: ROWS.map(({ name }) => name),
  } as const;
  const all = cells.flat();
  const safe = ROWS.filter((_, row) => cells.every((rows) => rows[row]!.losses === 0)).map(({ name }) => name);
  return {
    loss: {
      ...axes,
      title:
        safe.length === 0
          ? 'Every configuration lost acknowledged records'
          : `Only “${safe.join('” and “')}” lost no acknowledged record`,
      caption:
        'Three replicas unless the row says one. The leader crashes while its followers lag. During a restart of the whole ISR, the partition is offline, unless unclean leader election is allowed.',
      value: { name: 'runs with a loss', unit: '' },
      cells: each(({ losses, runs: of }) =>
        losses === 0
          ? { text: 'kept', tone: 'good' }
          : { text: losses === of ? 'lost' : `lost, ${losses} of ${of}`, tone: 'bad' },
      ),
    },
    waiting: {
      ...axes,
      title: 'The longest wait for an acknowledgement',
      caption: `No data is lost while the producer waits, but the partition is unavailable. A dead broker is detected after its session timeout of ${SESSION_MS} ms. "healed": the wait ended only when the failed brokers returned.`,
      value: { name: 'longest wait', unit: '' },
      cells: each(({ waitedMs, isUntilHealed }) => {
        if (isUntilHealed) return { text: 'healed', tone: 'bad' };
        return { text: waitText(waitedMs), tone: waitedMs < SESSION_MS / 2 ? 'good' : 'warn' };
      }),
    },
    figures: {
      'map.runs': measured(runs, 'count', 'runs behind the heat maps'),
      'map.lossCells': {
        value: all.filter(({ losses }) => losses > 0).length,
        unit: 'count',
        label: 'measured',
        source: 'heat map cells in which a run lost an acknowledged record',
      },
      'map.cells': { value: all.length, unit: 'count', label: 'given', source: 'heat map cells' },
    },
  };
}

function waitText(ms: number): string {
  return ms < 1000 ? `${Math.round(ms)} ms` : `${(ms / 1000).toFixed(1)} s`;
}
