/**
 * The colors and fonts of all charts. A chart has the light colors as plain attributes, which every viewer supports.
 * Style rules with attribute selectors (`[fill="#1f2933"]`) replace them in dark mode. One SVG file therefore works in
 * both modes, inline or in an `<img>`.
 *
 * Each light color must have only one role, because the rules select by value. Series colors are the same in both
 * modes. They have a contrast of at least 3:1 against either background, and 4.5:1 against white text.
 */
import type { Tone } from '../chart-spec.ts';

export const color = {
  text: '#1f2933',
  muted: '#55606e',
  grid: '#dde2e8',
  axis: '#8a95a3',
  halo: '#fffffe',
  badText: '#b42626',
  inkOnPale: '#1f2934',
  inkOnDeep: '#fefefe',
  paleGood: '#d6efe0',
  paleBad: '#f8d9d7',
  paleWarn: '#fbe8c5',
  paleNeutral: '#e7ebf0',
  paleAccent: '#dbe7fa',
  onSeries: '#ffffff',
} as const;

export const seriesColors = [
  '#2c77c4',
  '#af6112',
  '#228556',
  '#8564bc',
  '#cc4343',
  '#19808f',
  '#6c7682',
  '#ae578d',
] as const;

/** The color scale of a numeric heat map, from light to dark. */
export const scaleColors = ['#e3eefa', '#bcd7f3', '#8dbbe8', '#5a9bd8', '#2c75b7', '#145a9c'] as const;

const darkOf: Readonly<Record<string, string>> = {
  [color.text]: '#e6eaf0',
  [color.muted]: '#a6b0bd',
  [color.grid]: '#323c48',
  [color.axis]: '#748091',
  [color.halo]: '#12171d',
  [color.badText]: '#ff9a92',
  [color.inkOnPale]: '#e6eaf1',
  [color.inkOnDeep]: '#10151b',
  [color.paleGood]: '#12402a',
  [color.paleBad]: '#56211f',
  [color.paleWarn]: '#4a3510',
  [color.paleNeutral]: '#2a323c',
  [color.paleAccent]: '#1b365a',
  [scaleColors[0]]: '#16283a',
  [scaleColors[1]]: '#1d3d5c',
  [scaleColors[2]]: '#245681',
  [scaleColors[3]]: '#29689b',
  [scaleColors[4]]: '#4b93cd',
  [scaleColors[5]]: '#86bdec',
};

/** The style rules for dark mode. Each selector starts with `prefix`. */
export function darkRules(prefix: string): string {
  return Object.entries(darkOf)
    .map(([light, dark]) => `${prefix} [fill="${light}"]{fill:${dark}}${prefix} [stroke="${light}"]{stroke:${dark}}`)
    .join('\n');
}

/** The same for the charts in a page, whose reader can override the system's theme. */
export function pageDarkRules(): string {
  return [
    `@media (prefers-color-scheme:dark){${darkRules(':root:not([data-theme=light]) .chart')}}`,
    darkRules(':root[data-theme=dark] .chart'),
  ].join('\n');
}

export function toneColor(tone: Tone): string {
  switch (tone) {
    case 'good':
      return seriesColors[2];
    case 'bad':
      return seriesColors[4];
    case 'warn':
      return seriesColors[1];
    case 'accent':
      return seriesColors[0];
    case 'neutral':
      return seriesColors[6];
    default:
      return tone satisfies never;
  }
}

export function tonePale(tone: Tone): string {
  switch (tone) {
    case 'good':
      return color.paleGood;
    case 'bad':
      return color.paleBad;
    case 'warn':
      return color.paleWarn;
    case 'accent':
      return color.paleAccent;
    case 'neutral':
      return color.paleNeutral;
    default:
      return tone satisfies never;
  }
}

export function seriesColor(index: number): string {
  return seriesColors[index % seriesColors.length] as string;
}

export const fontFamily = 'system-ui, -apple-system, Segoe UI, Roboto, Helvetica, Arial, sans-serif';
export const fontSize = 13;
/** Chart widths in SVG units. The narrow width is for phones. */
export const chartWidths = { wide: 720, narrow: 400 } as const;

let width: number = chartWidths.wide;

/** The width of the chart that is being drawn. */
export function chartWidth(): number {
  return width;
}

/** Draws at another width. The global setting is safe because drawing is synchronous. */
export function atWidth<T>(wanted: keyof typeof chartWidths, draw: () => T): T {
  const before = width;
  width = chartWidths[wanted];
  try {
    return draw();
  } finally {
    width = before;
  }
}
