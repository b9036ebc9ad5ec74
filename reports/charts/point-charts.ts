/** Draws line and scatter charts, with lettered marks on the x axis. */
import type { AxisMark, LineChart, ScatterChart } from '../chart-spec.ts';
import { type Option, plot, valueAxis } from './echarts-plot.ts';
import { element, framed, type LegendEntry, markColor, markLetter, markLevels, swatch } from './svg.ts';
import { color, seriesColor, toneColor } from './theme.ts';

function markLines(marks: readonly AxisMark[] | undefined, span: number, hasLetters = true): Option {
  if (marks === undefined || marks.length === 0) return {};
  const levels = markLevels(marks, span);
  return {
    markLine: {
      symbol: 'none',
      silent: true,
      animation: false,
      data: marks.map((mark, index) => ({
        xAxis: mark.at,
        lineStyle: { color: markColor(mark), type: 'dashed', width: 1.5 },
        label: {
          show: hasLetters,
          formatter: markLetter(index),
          position: 'end',
          distance: 4 + 18 * (levels[index] ?? 0),
          color: color.onSeries,
          backgroundColor: markColor(mark),
          borderRadius: 8,
          padding: [2, 5],
          fontSize: 11,
          fontWeight: 600,
          textBorderWidth: 0,
        },
      })),
    },
  };
}

function grid(chart: LineChart | ScatterChart): Option {
  const marks = chart.marks ?? [];
  const top = marks.length === 0 ? 34 : 58 + 18 * Math.max(...markLevels(marks, spanOf(chart)));
  return { left: 64, right: 28, top, bottom: 52, outerBoundsMode: 'none' };
}

/** The approximate range of the x axis. */
function spanOf(chart: LineChart | ScatterChart): number {
  const values = chart.series.flatMap((series) => series.points.map(([x]) => x));
  for (const mark of chart.marks ?? []) values.push(mark.at);
  const low = chart.x.min ?? values.reduce((a, b) => Math.min(a, b), 0);
  return (chart.x.max ?? values.reduce((a, b) => Math.max(a, b), low)) - low;
}

function lineLegend(chart: LineChart): LegendEntry[] {
  return chart.series.map((series, index) => ({
    name: series.name,
    symbol:
      series.line === 'none'
        ? scatterSwatch(0, seriesColor(series.pair ?? index))
        : swatch(seriesColor(series.pair ?? index), { line: true, dashed: series.line === 'dashed' }),
  }));
}

function lines(chart: LineChart, hasLetters = true): Option[] {
  return chart.series.map((series, index) => ({
    type: 'line',
    data: series.points,
    ...(series.step ? { step: 'end' } : {}),
    showSymbol: series.line === 'none' || (series.points.length <= 40 && series.line !== 'dashed'),
    symbol: 'circle',
    symbolSize: series.line === 'none' ? 9 : 6,
    lineStyle:
      series.line === 'none'
        ? { width: 0 }
        : { color: seriesColor(series.pair ?? index), width: 2.2, type: series.line ?? 'solid' },
    itemStyle: { color: seriesColor(series.pair ?? index) },
    ...(index === 0 ? markLines(chart.marks, spanOf(chart), hasLetters) : {}),
  }));
}

export function drawLine(id: string, chart: LineChart): string {
  const height = 330;
  const body = plot(chart, id, height, {
    grid: grid(chart),
    xAxis: valueAxis(chart.x, 'x'),
    yAxis: yAxisOf(chart),
    series: lines(chart),
  });
  return framed({ ...chart, legend: lineLegend(chart), marks: chart.marks ?? [], bodyHeight: height, body });
}

/** Line charts below each other, with one x axis and one set of marks. Each panel has one color. */
export interface PanelChart extends Pick<LineChart, 'title' | 'source' | 'marks'> {
  readonly x: LineChart['x'] & { readonly min: number; readonly max: number };
  readonly panels: readonly Pick<LineChart, 'y' | 'series'>[];
}

const PANEL_HEIGHT = 105;

export function drawPanels(id: string, { panels, ...shared }: PanelChart): string {
  const charts = panels.map(
    ({ y, series }, pair): LineChart => ({
      ...shared,
      type: 'line',
      y,
      series: series.map((each) => ({ ...each, pair })),
    }),
  );
  let [body, bodyHeight] = ['', 0];
  for (const [index, panel] of charts.entries()) {
    const [isFirst, isLast] = [index === 0, index === charts.length - 1];
    const chart = isLast ? panel : { ...panel, x: { ...panel.x, name: '', unit: '' } };
    const [top, bottom] = [isFirst ? Number(grid(chart).top) : 34, isLast ? 52 : 26];
    const height = top + PANEL_HEIGHT + bottom;
    const svg = plot(chart, `${id}-${index}`, height, {
      grid: { ...grid(chart), top, bottom },
      xAxis: valueAxis(chart.x, 'x'),
      yAxis: { ...valueAxis(chart.y, 'y'), nameGap: top - 20, splitNumber: 3 },
      series: lines(chart, isFirst),
    });
    body += element('g', { transform: `translate(0 ${bodyHeight})` }, svg);
    bodyHeight += height;
  }
  return framed({ ...shared, legend: charts.flatMap(lineLegend), marks: shared.marks ?? [], bodyHeight, body });
}

export function drawScatter(id: string, chart: ScatterChart): string {
  const height = 340;
  const shapes = ['circle', 'diamond', 'triangle', 'rect'];
  const colorOf = (index: number) => {
    const tone = chart.series[index]?.tone;
    return tone === undefined ? seriesColor(index) : toneColor(tone);
  };
  const legend = chart.series.map((series, index) => ({
    name: series.name,
    symbol: scatterSwatch(index, colorOf(index)),
  }));
  const body = plot(chart, id, height, {
    grid: grid(chart),
    xAxis: valueAxis(chart.x, 'x'),
    yAxis: yAxisOf(chart),
    series: chart.series.map((series, index) => ({
      type: 'scatter',
      data: series.points,
      symbol: shapes[index % shapes.length],
      symbolSize: series.points.length > 300 ? 5 : 9,
      itemStyle: { color: colorOf(index), opacity: 1 },
      ...(index === 0 ? markLines(chart.marks, spanOf(chart)) : {}),
    })),
  });
  return framed({ ...chart, legend, marks: chart.marks ?? [], bodyHeight: height, body });
}

function scatterSwatch(index: number, fill: string): string {
  const paths = ['M7 2a5 5 0 1 0 .01 0Z', 'M7 1L13 7L7 13L1 7Z', 'M7 1L13 12H1Z', 'M2 2H12V12H2Z'];
  return `<path d="${paths[index % paths.length]}" fill="${fill}"/>`;
}

/** The axis title goes above the letters of the marks. */
function yAxisOf(chart: LineChart | ScatterChart): Option {
  return { ...valueAxis(chart.y, 'y'), nameGap: Number(grid(chart).top) - 20 };
}
