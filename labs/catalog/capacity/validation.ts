/** The model's predictions against three Apache Kafka brokers: a chart, a table and the largest errors. */
import {
  type Case,
  errorOf,
  errorText,
  GOALS,
  meetsGoal,
  predict,
  type ValidationRun,
} from '@mqlab/bench/capacity/validation/cases.ts';
import { RECORDED_VALIDATION } from '@mqlab/bench/capacity/validation/recorded.ts';
import type { BarChart } from '@mqlab/reports/chart-spec.ts';
import { formatQuantity } from '@mqlab/reports/format.ts';
import type { Figure, Table, TableCell } from '@mqlab/reports/run-data.ts';
import type { FigureContext, LabFigures } from '../../kit/lab.ts';

export interface Validation {
  readonly cases: readonly Case[];
  readonly basis: 'measured' | 'recorded';
}

const UNITS = { ingress: 'bytes/s', rebuild: 's', drain: 's', disk: 'bytes' } as const;
const { system, machine, date, runs: RECORDED_RUNS } = RECORDED_VALIDATION;

/** The full profile measures again if it can. Otherwise the latest recorded run is judged. */
export async function takeValidation({ profile, targets, progress }: FigureContext): Promise<Validation & LabFigures> {
  const runs = [...RECORDED_RUNS];
  let reason = 'Use --profile full without --bootstrap-server to run it again.';
  if (profile === 'full' && !targets.includes('external')) {
    const { cannotValidate, runValidation } = await import('@mqlab/bench/capacity/validation/validate.ts');
    const obstacle = cannotValidate();
    if (obstacle === null) runs.push(await runValidation(progress));
    else reason = `It cannot run here. ${obstacle}`;
  }
  const { cases } = runs.at(-1)!;
  const basis = runs.length > RECORDED_RUNS.length ? 'measured' : 'recorded';
  const source = basis === 'measured' ? 'measured on this machine' : `recorded on ${date}, ${system}, ${machine}`;
  const largestError = (quantity: string): [string, Figure] => {
    const errors = cases.filter(({ setup }) => setup.quantity === quantity).map((each) => Math.abs(errorOf(each)));
    return [`error-${quantity}`, { value: Math.max(...errors) * 100, unit: '%', label: basis, source }];
  };
  return {
    cases,
    basis,
    figures: Object.fromEntries(Object.keys(GOALS).map(largestError)),
    charts: { validation: ingressChart(cases, basis, source) },
    tables: { validation: casesTable(runs, basis, source) },
    limits: basis === 'recorded' ? [`The validation was ${source}. ${reason}`] : [],
  };
}

function ingressChart(cases: readonly Case[], basis: Validation['basis'], source: string): BarChart {
  const shown = cases.filter(({ setup }) => setup.quantity === 'ingress');
  const megabytes = (bytes: number): number => Number((bytes / 1e6).toPrecision(3));
  return {
    type: 'bar',
    horizontal: true,
    title: 'Sustainable ingress of three Apache Kafka brokers with 16 Mbit/s links',
    caption: `The prediction is within ${GOALS.ingress * 100} % in ${shown.filter(meetsGoal).length} of ${shown.length} cases.`,
    source,
    x: { name: 'replicas (r) and consumer groups (g)', unit: '' },
    y: { name: 'ingress', unit: 'MB/s' },
    categories: shown.map(
      ({ setup: { replicas, groups, down } }) => `r=${replicas}, g=${groups}${down > 0 ? `, ${down} down` : ''}`,
    ),
    series: [
      { name: 'predicted', values: shown.map(({ setup }) => megabytes(predict(setup))) },
      { name: basis, values: shown.map(({ measured }) => megabytes(measured)) },
    ],
  };
}

function casesTable(runs: readonly ValidationRun[], basis: Validation['basis'], source: string): Table {
  const errorCell = (each: Case | undefined): TableCell => {
    if (each === undefined) return null;
    return meetsGoal(each) ? errorText(each) : { text: `${errorText(each)} (miss)`, tone: 'bad' };
  };
  const earlier = runs.slice(0, -1).toReversed();
  const names = [
    ...['Predicted', basis === 'measured' ? 'Measured' : 'Measured (recorded)', 'Goal', 'Error'],
    ...earlier.map((_, at) => (at === earlier.length - 1 ? 'Calibration' : `Run ${earlier.length - at}`)),
  ];
  return {
    title: 'Predicted and measured',
    columns: [{ name: 'Case' }, ...names.map((name) => ({ name, align: 'right' as const }))],
    rows: runs
      .at(-1)!
      .cases.map((each) => [
        each.name,
        formatQuantity(predict(each.setup), UNITS[each.setup.quantity]),
        formatQuantity(each.measured, UNITS[each.setup.quantity]),
        `${GOALS[each.setup.quantity] * 100} %`,
        errorCell(each),
        ...earlier.map(({ cases }) => errorCell(cases.find(({ name }) => name === each.name))),
      ]),
    note:
      `Results were ${source}. The columns after Error are the errors in earlier runs. All errors are those of the ` +
      "current model. Its link efficiency was chosen after the calibration run, so that run's errors are not predictions.",
  };
}
