/** Measures the chosen redelivery and its fix, and the chosen strategy at all of its other crash points. */
import type { HeatCell, HeatMapChart } from '@mqlab/reports/chart-spec.ts';
import type { Figure } from '@mqlab/reports/run-data.ts';
import { measured } from '../../../kit/figures.ts';
import type { LabFigures, SimulateContext } from '../../../kit/lab.ts';
import { crashPointsOf, everyFault, predict, type Result } from '../model.ts';
import { PARAMETERS, type Values } from '../parameters.ts';
import { measureRedelivery } from './scenario.ts';
import { OUTCOMES } from './words.ts';

const LIMITS = [
  'The redelivery delay is not waited for. Each fault advances the clock of the embedded Redis by it, and requests take no time on that clock. Strategies with a TTL therefore never use --redis.',
  'A run with parameters tests one order of events per crash point, and measures no throughput. Without parameters, the lab searches combinations of faults.',
];

interface Run extends Result {
  readonly values: Values;
}

/** @param compared The user's values, and then those of the fix, if there is one. */
export async function simulateRedelivery(compared: readonly Values[], context: SimulateContext): Promise<LabFigures> {
  const { seed, input } = context;
  const runAll = async (list: readonly Values[]): Promise<Run[]> => {
    const runs: Run[] = [];
    for (const values of list)
      runs.push({ values, ...(await measureRedelivery(values, { target: 'sim', seed, input, options: {} })) });
    return runs;
  };
  const runs = await runAll(compared);
  const cells = await runAll(everyFault(compared[0]!));
  const contradictions = [...runs.slice(1), ...cells].flatMap(contradictionOf);
  // The headline states the model's result for every crash point.
  if (contradictions.length > 0) throw new Error(`UNEXPECTED: ${contradictions.join('\n')}`);
  return {
    figures: Object.fromEntries(runs.flatMap(figuresOf)),
    charts: { 'crash-points': chartOf(cells) },
    limits: LIMITS,
  };
}

function figuresOf({ values, outcome, duplicates, faults }: Run): [string, Figure][] {
  const counts = { faults, duplicates, lost: Number(outcome === 'lost'), stale: Number(outcome === 'stale') };
  return Object.entries(counts).map(([name, count]) => [
    `redelivery.${name}.${values.strategy}`,
    measured(count, 'count', 'one run in the simulator'),
  ]);
}

function contradictionOf({ values, ...found }: Run): string[] {
  const textOf = ({ outcome, duplicates, faults }: Result): string =>
    `${outcome} (duplicates: ${duplicates}, faults: ${faults})`;
  const [actual, wanted] = [found, predict(values)].map(textOf);
  if (actual === wanted) return [];
  return [`${values.strategy}, ${values.fault} ${values['crash-at']}: ${actual}, but the model predicts ${wanted}`];
}

function chartOf(runs: readonly Run[]): HeatMapChart {
  const [rows, columns] = [crashPointsOf(runs[0]!.values), PARAMETERS.fault.choices];
  const cellOf = ({ values, outcome }: Run): HeatCell => ({
    row: rows.indexOf(values['crash-at']),
    column: columns.indexOf(values.fault),
    value: null,
    text: OUTCOMES[outcome].en,
    tone: outcome === 'once' ? 'good' : 'bad',
  });
  return {
    type: 'heatmap',
    title: 'The chosen strategy at each of its crash points',
    source: 'simulator, one run per cell',
    x: { name: 'fault', unit: '' },
    y: { name: 'crash point', unit: '' },
    value: { name: 'outcome', unit: '' },
    columns,
    rows,
    cells: runs.map(cellOf),
  };
}
