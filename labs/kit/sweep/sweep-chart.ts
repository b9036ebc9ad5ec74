/** The chart of a sweep's first metric, with the prediction beside the measurement. Pure. */
import type { Axis as ChartAxis, ChartSpec, LineSeries } from '@mqlab/reports/chart-spec.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { type NumberParameter, textIn } from '../parameters/parameter.ts';
import { UNITS, valueText } from '../parameters/values.ts';
import { readingText } from './reading-text.ts';
import { type PointResult, seriesOf } from './results.ts';
import type { Sweep } from './sweep.ts';
import type { SweepText } from './sweep-text.ts';
import { SWEEP_WORDS } from './words.ts';

/** More lines than this cannot be told apart. */
const SERIES_MAX = 6;
/** Values that span this factor get a logarithmic axis. */
const LOG_SPAN_MIN = 100;

/** Lines if a number depends on a number, and otherwise a grid of cells. */
export function sweepChart(sweep: Sweep, { title, source }: SweepText, language: Language): ChartSpec {
  const words = SWEEP_WORDS[language];
  const [name, metric] = Object.entries(sweep.experiment.metrics)[0]!;
  const { name: swept, parameter, values } = sweep.axes[0]!;
  const series = [...seriesOf(sweep)];
  const unit = metric.unit === 'count' ? '' : readingText(metric, 1, language).replace(/^1 ?/, '');
  const quantity = { name: textIn(language, metric.title), unit };
  if ('choices' in parameter || metric.unit === undefined || series.length > SERIES_MAX) {
    const cell = ({ given, measured, predicted }: PointResult, column: number) => {
      const value = measured[name] ?? predicted[name];
      const [found, wanted] = [value, predicted[name] ?? value].map((each) =>
        readingText({ ...metric, unit: '' }, each, language),
      );
      const text = found === wanted ? found : `${found} (${wanted})`;
      return { column, row: values.indexOf(given[swept]!), value: Number.isFinite(value) ? Number(value) : null, text };
    };
    return {
      type: 'heatmap',
      title,
      source,
      x: { name: sweep.axes[1]?.name ?? quantity.name, unit: '' },
      y: { name: swept, unit: '' },
      value: quantity,
      columns: series.map(([label]) => label.replace(/^.*?=/, '') || quantity.name),
      rows: values.map((value) => valueText(parameter, value)),
      cells: series.flatMap(([, results], column) => results.map((result) => cell(result, column))),
    };
  }
  const { axis, scale } = numberAxis(swept, parameter, values.map(Number));
  const lines = series.flatMap(([label, results], group) =>
    (['measured', 'predicted'] as const).map(
      (side): LineSeries => ({
        name: `${label} ${side === 'measured' ? words.measured : words.model}`.trim(),
        line: side === 'measured' || sweep.experiment.measure === undefined ? 'solid' : 'dashed',
        pair: group,
        points: results
          .filter((result) => Number.isFinite(result[side][name]))
          .map((result) => [Number(result.given[swept]) / scale, Number(result[side][name])]),
      }),
    ),
  );
  const drawn = lines.filter(({ points }) => points.length > 0);
  return { type: 'line', title, source, x: axis, y: { ...quantity, min: 0 }, series: drawn };
}

/** `values` are in ascending order. The unit suits their median. */
function numberAxis(
  name: string,
  { unit = 'count' }: NumberParameter,
  values: readonly number[],
): { axis: ChartAxis; scale: number } {
  const scales = Object.entries(UNITS[unit].scales);
  const [suffix, scale] = scales.find(([, each]) => each <= values[values.length >> 1]!) ?? scales.at(-1)!;
  const isWide = values[0]! > 0 && values.at(-1)! / values[0]! >= LOG_SPAN_MIN;
  return { axis: { name, unit: suffix, scale: isWide ? 'log' : 'linear' }, scale };
}
