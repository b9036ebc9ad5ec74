/**
 * Draws the plot area and axes with the server-side SVG renderer of echarts. `svg.ts` adds the title, legend and
 * source.
 *
 * The output is deterministic. The instance numbers and hover styles of echarts are removed, and clip paths get the
 * chart's id. Each instance is disposed immediately, because its timer would keep the process alive.
 */
import { createHash } from 'node:crypto';
import { BarChart, CustomChart, LineChart, ScatterChart } from 'echarts/charts';
import { GridSimpleComponent, MarkLineComponent } from 'echarts/components';
import * as echarts from 'echarts/core';
import { LabelLayout } from 'echarts/features';
import { SVGRenderer } from 'echarts/renderers';
import type { Axis, ChartSpec } from '../chart-spec.ts';
import { compactNumber } from '../format.ts';
import { cachedPlot } from './plot-cache.ts';
import { axisTitle, cutMiddle, linesOf, textWidth } from './svg.ts';
import { chartWidth, color, fontFamily, fontSize } from './theme.ts';

export type Option = Record<string, unknown>;

// Every registered component adds to the cost of each chart, also if the chart does not use it.
echarts.use([BarChart, CustomChart, LineChart, ScatterChart]);
echarts.use([GridSimpleComponent, MarkLineComponent, LabelLayout, SVGRenderer]);

/**
 * Plots are cached, because the page and the Markdown files show the same plot with different ids and frames.
 *
 * @param option Its functions must depend only on the chart and the current width, and not on the chart's title, source or caption.
 */
export function plot(chart: ChartSpec, id: string, height: number, option: Option): string {
  const inputs = [chartWidth(), height, option, { ...chart, title: '', source: '', caption: undefined }];
  const key = createHash('sha256').update(JSON.stringify(inputs)).digest('base64');
  const svg = cachedPlot(key, () => render(height, option));
  return cleaned(svg, id, height);
}

function render(height: number, option: Option): string {
  const instance = echarts.init(null, null, { renderer: 'svg', ssr: true, width: chartWidth(), height });
  try {
    instance.setOption({ animation: false, textStyle: { fontFamily, fontSize }, ...option });
    return instance.renderToSVGString();
  } finally {
    instance.dispose();
  }
}

function cleaned(svg: string, id: string, height: number): string {
  const inner = svg
    .replace(/^<svg[^>]*>\s*/, '')
    .replace(/<\/svg>\s*$/, '')
    .replace(/^<rect[^>]*><\/rect>\s*/, '')
    .replace(/<style[^>]*>[\s\S]*?<\/style>/g, '')
    .replace(/ (?:class="zr\d+-cls-\d+"|ecmeta_\w+="[^"]*"|pointer-events="\w+")/g, '')
    .replace(/(id="|url\(#)zr\d+-/g, `$1${id}-`)
    .replace(/\n+/g, '');
  return `<svg width="${chartWidth()}" height="${height}" viewBox="0 0 ${chartWidth()} ${height}" overflow="visible">${compacted(inner)}</svg>`;
}

const DOT =
  /<path d="M1 0A1 1 0 1 1 1 -0\.1A1 1 0 0 1 1 0" transform="matrix\(([\d.]+),0,0,\1,([^,]+),([^)]+)\)"( fill="#\w+")\/>/g;
/** Consecutive grid lines, ticks or error bars that look the same. */
const LINES = /<path d="M[\d. ]+L[\d. ]+"( fill="[#\w]+" stroke="[^>]*)\/>(?:<path d="M[\d. ]+L[\d. ]+"\1\/>)+/g;

/** The same drawing in fewer bytes and elements, because the page has about 200 plots. The frame sets the font. */
function compacted(svg: string): string {
  return svg
    .replaceAll('></path>', '/>')
    .replace(/<path d="[^"]*" transform="[^"]*" fill="none"\/>/g, '')
    .replace(DOT, '<circle r="$1" cx="$2" cy="$3"$4/>')
    .replace(LINES, (lines, look) => `<path d="${lines.match(/(?<= d=")[^"]+/g)!.join('')}"${look}/>`)
    .replaceAll(`font-family:${fontFamily};`, '')
    .replaceAll(`px ${fontFamily}"`, 'px;"')
    .replace(/style="font(?:-size)?: ?(\d+)px;"/g, 'font-size="$1"');
}

export const axisLook = {
  axisLine: { show: true, onZero: false, lineStyle: { color: color.axis } },
  axisTick: { show: true, lineStyle: { color: color.axis } },
  axisLabel: { color: color.muted, fontSize, hideOverlap: true },
  splitLine: { show: true, lineStyle: { color: color.grid } },
  nameTextStyle: { color: color.text, fontSize },
};

export function valueAxis(axis: Axis, place: 'x' | 'y'): Option {
  const named =
    place === 'x'
      ? { nameLocation: 'middle', nameGap: 32 }
      : {
          nameLocation: 'end',
          nameGap: 14,
          nameTextStyle: { ...axisLook.nameTextStyle, align: 'left', padding: [0, 0, 0, -52] },
        };
  return {
    ...axisLook,
    type: axis.scale === 'log' ? 'log' : 'value',
    name: axisTitle(axis),
    ...named,
    ...(axis.min === undefined ? {} : { min: axis.min }),
    ...(axis.max === undefined ? {} : { max: axis.max }),
    axisLabel: { ...axisLook.axisLabel, formatter: compactNumber },
    ...(place === 'x' ? { splitLine: { show: false } } : {}),
  };
}

/** The labels of a vertical category axis. They wrap, in a smaller font if necessary. */
export function sideLabels(names: readonly string[], width: number, rowHeight: number): Option {
  const wrapped = (name: string, size: number) => linesOf(name, width, Math.floor(rowHeight / (size + 1)), size);
  const size = names.every((name) => wrapped(name, fontSize)) ? fontSize : 11;
  const formatter = (name: string): string => wrapped(name, size)?.join('\n') ?? cutMiddle(name, width, size);
  return { color: color.text, fontSize: size, lineHeight: size + 1, interval: 0, formatter };
}

/** Upright column labels, which are easier to read than slanted ones. Undefined if a label does not fit. */
function wrappedLabels(names: readonly string[], slot: number): ReturnType<typeof bottomLabels> | undefined {
  const size = slot < 56 ? 10 : slot < 64 ? 11 : fontSize;
  const wrapped = (name: string): string[] | undefined => linesOf(name, slot, 5, size);
  const counts = names.map((name) => wrapped(name)?.length ?? 0);
  if (counts.includes(0)) return undefined;
  const formatter = (name: string): string => wrapped(name)!.join('\n');
  const axisLabel = { color: color.text, fontSize: size, lineHeight: 15, interval: 0, formatter };
  return { axisLabel, height: 5 + 15 * Math.max(...counts) };
}

/** The labels of a horizontal category axis. They are rotated if they do not fit side by side. */
export function bottomLabels(
  names: readonly string[],
  slot: number,
): { readonly axisLabel: Option; readonly height: number } {
  const upright = wrappedLabels(names, slot);
  if (upright !== undefined) return upright;
  const widest = names.reduce((most, name) => Math.max(most, textWidth(name)), 0);
  const isSlanted = widest > slot - 8 && names.length > 1;
  const available = isSlanted ? 105 : slot - 8;
  const height = isSlanted ? 12 + Math.min(widest, available) * 0.6 : 20;
  const look = { color: color.text, fontSize, interval: 0, formatter: (name: string) => cutMiddle(name, available) };
  return { axisLabel: isSlanted ? { ...look, rotate: 35 } : look, height };
}

/** The API that echarts passes to the `renderItem` function of a custom series. */
export type RenderApi = {
  value(index: number): number;
  coord(point: readonly number[]): [number, number];
  barLayout(option: Option): { offsetCenter: number }[];
};
