/**
 * A small SVG writer with text measurement, truncation and wrapping, and the frame that all charts share.
 *
 * Every string from a caller is escaped, and the same input produces the same bytes.
 */
import type { Axis, AxisMark } from '../chart-spec.ts';
import { escapeXml } from '../escape.ts';
import { chartWidth, color, darkRules, fontFamily, fontSize, toneColor } from './theme.ts';

type Attributes = Readonly<Record<string, string | number | undefined>>;

export function element(name: string, attributes: Attributes, content = ''): string {
  const written = Object.entries(attributes)
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => ` ${key}="${typeof value === 'number' ? rounded(value) : escapeXml(String(value))}"`)
    .join('');
  return content === '' ? `<${name}${written}/>` : `<${name}${written}>${content}</${name}>`;
}

function rounded(value: number): string {
  return String(Math.round(value * 100) / 100);
}

export function text(x: number, y: number, content: string, attributes: Attributes = {}): string {
  return element('text', { x, y, 'font-size': fontSize, fill: color.text, ...attributes }, escapeXml(content));
}

/** Wraps elements in a group with a tooltip. */
export function titled(title: string, content: string): string {
  return `<g><title>${escapeXml(shortened(title))}</title>${content}</g>`;
}

/** Longer text, such as a record value, is truncated before it is measured. This keeps the layout time linear. */
const charactersMax = 500;

function shortened(content: string): string {
  // Do not split a surrogate pair.
  return content.length <= charactersMax
    ? content
    : `${content.slice(0, charactersMax).replace(/[\ud800-\udbff]$/, '')}…`;
}

/** The width in em. */
function characterWidth(character: string): number {
  if (/[ilj.,:;|'!() ]/.test(character)) return 0.36;
  if (/[A-ZmwMW@%→]/.test(character)) return 0.74;
  if ((character.codePointAt(0) ?? 0) > 0x2e80) return 1;
  return /[0-9]/.test(character) ? 0.64 : 0.6;
}

/** Estimates the width generously, so that a fallback font also fits. */
export function textWidth(content: string, size: number = fontSize): number {
  let units = 0;
  for (const character of shortened(content)) units += characterWidth(character);
  return units * size;
}

/** The number of leading characters that fit. */
function fitting(characters: readonly string[], widthMax: number, size: number): number {
  let width = 0;
  const over = characters.findIndex((character) => (width += characterWidth(character) * size) > widthMax);
  return over < 0 ? characters.length : over;
}

export function cut(content: string, widthMax: number, size: number = fontSize): string {
  const short = shortened(content);
  if (textWidth(short, size) <= widthMax) return short;
  const characters = [...short];
  const kept = Math.max(1, fitting(characters, widthMax - textWidth('…', size), size));
  return `${characters.slice(0, kept).join('').trimEnd()}…`;
}

/** Truncates in the middle, because names of partitions and plans differ at the end. */
export function cutMiddle(content: string, widthMax: number, size: number = fontSize): string {
  if (content.length <= charactersMax && textWidth(content, size) <= widthMax) return content;
  const available = widthMax - textWidth('…', size);
  const head = [...content.slice(0, charactersMax)];
  const tail = [...content.slice(-charactersMax)].reverse();
  const end = tail
    .slice(0, fitting(tail, available * 0.4, size))
    .reverse()
    .join('');
  const start = head.slice(0, Math.max(1, fitting(head, available - textWidth(end, size), size))).join('');
  return `${start}…${end}`;
}

/** Wraps text and truncates it after `linesMax` lines. Chinese text can break at any character. */
export function wrap(content: string, widthMax: number, linesMax: number, size: number = fontSize): string[] {
  const words = shortened(content).match(/[\u2e80-\uffef][，。：；、！？）」”]*|[^\s\u2e80-\uffef]+|\s+/g) ?? [];
  const lines: string[] = [];
  let line = '';
  for (const word of words) {
    const longer = line === '' && /^\s/.test(word) ? '' : line + word.replace(/\s+/g, ' ');
    const isLast = lines.length === linesMax - 1;
    if (line === '' || isLast || textWidth(longer.trimEnd(), size) <= widthMax) line = longer;
    else {
      lines.push(line.trimEnd());
      line = word.trim();
    }
  }
  if (line.trim() !== '') lines.push(line.trimEnd());
  return lines.map((entry) => cut(entry, widthMax, size));
}

/** A label on several lines, or undefined if it would have to be cut. */
export function linesOf(name: string, width: number, linesMax: number, size: number = fontSize): string[] | undefined {
  const lines = wrap(name, width, linesMax, size);
  return lines.join('').replace(/\s/g, '') === name.replace(/\s/g, '') ? lines : undefined;
}

export function axisTitle(axis: Axis): string {
  return axis.unit === '' ? axis.name : `${axis.name} (${axis.unit})`;
}

/** Returns about `count` round values that cover the range from `min` to `max`. */
export function niceTicks(min: number, max: number, count = 6): number[] {
  const span = max > min ? max - min : Math.abs(max) || 1;
  const raw = span / count;
  const power = 10 ** Math.floor(Math.log10(raw));
  const step = ([1, 2, 2.5, 5, 10].find((factor) => factor * power >= raw * 0.999) ?? 10) * power;
  const ticks: number[] = [];
  for (let index = Math.floor(min / step); index * step < max + step * 0.999; index++)
    ticks.push(Number((index * step).toPrecision(12)));
  return ticks;
}

export type LegendEntry = { readonly name: string; readonly symbol: string };

/** A 14×14 swatch for the legend. */
export function swatch(fill: string, options: { readonly line?: boolean; readonly dashed?: boolean } = {}): string {
  if (!options.line) return element('rect', { x: 1, y: 1, width: 12, height: 12, rx: 2, fill });
  const dash = options.dashed ? '4 3' : undefined;
  return element('path', { d: 'M0 7H14', stroke: fill, 'stroke-width': 2.5, 'stroke-dasharray': dash, fill: 'none' });
}

/** The number of rows by which each mark's letter is raised to avoid overlap. `span` is the range of the axis. */
export function markLevels(marks: readonly AxisMark[], span: number): number[] {
  const levels = marks.map(() => 0);
  const order = marks.map((_, index) => index).sort((a, b) => (marks[a]?.at ?? 0) - (marks[b]?.at ?? 0));
  order.forEach((index, place) => {
    const before = order[place - 1];
    if (before === undefined) return;
    const near = (marks[index]?.at ?? 0) - (marks[before]?.at ?? 0) < span * 0.03;
    levels[index] = near ? ((levels[before] ?? 0) + 1) % 3 : 0;
  });
  return levels;
}

/** The letter that identifies a mark in the chart. */
export function markLetter(index: number): string {
  return index < 26
    ? String.fromCharCode(65 + index)
    : `${String.fromCharCode(64 + Math.floor(index / 26))}${String.fromCharCode(65 + (index % 26))}`;
}

export function markColor(mark: AxisMark): string {
  return toneColor(mark.tone ?? 'neutral');
}

const ROW_HEIGHT = 20;

/** Lays out symbols with their names in rows. A name that is wider than the chart wraps. */
function flow(entries: readonly LegendEntry[], widthMax: number): { content: string; height: number } {
  let [x, y, height] = [0, 0, 0];
  const drawn = entries.map(({ name, symbol }) => {
    const width = 20 + textWidth(name);
    if (x > 0 && x + width > widthMax) [x, y] = [0, height];
    const lines = wrap(name, widthMax - 20, 3).map((line, at) => text(20, 11.5 + at * ROW_HEIGHT, line));
    const entry = element('g', { transform: `translate(${rounded(x)} ${y})` }, symbol + lines.join(''));
    x += width + 18;
    height = y + ROW_HEIGHT * Math.max(1, lines.length);
    return entry;
  });
  return { content: drawn.join(''), height };
}

type Frame = {
  readonly title: string;
  readonly source: string;
  readonly legend: readonly LegendEntry[];
  readonly marks?: readonly AxisMark[];
  readonly width?: number;
  readonly bodyHeight: number;
  /** Its origin is at the left edge of the frame, below the legend. */
  readonly body: string;
};

/** Assembles the SVG file: the title, legend, body, key of the marks, and source. */
export function framed(frame: Frame): string {
  const width = frame.width ?? chartWidth();
  const parts: string[] = [];
  let y = 6;
  for (const line of wrap(frame.title, width - 16, 4, 17.5)) {
    y += 18;
    parts.push(text(8, y, line, { 'font-size': 16, 'font-weight': 600 }));
  }
  y += 12;
  const legend = flow(frame.legend, width - 16);
  if (legend.height > 0) parts.push(element('g', { transform: `translate(8 ${y})` }, legend.content));
  y += legend.height + (legend.height > 0 ? 6 : 0);
  parts.push(element('g', { transform: `translate(0 ${y})` }, frame.body));
  y += frame.bodyHeight;
  const marks = frame.marks ?? [];
  const key = flow(
    marks.map((mark, index) => ({ name: mark.label, symbol: markBadge(7, 7, index, mark) })),
    width - 16,
  );
  if (key.height > 0) {
    y += 8;
    parts.push(element('g', { transform: `translate(8 ${y})` }, key.content));
    y += key.height;
  }
  for (const line of frame.source === '' ? [] : wrap(`Source: ${frame.source}`, width - 16, 5, 12)) {
    y += 16;
    parts.push(text(8, y, line, { 'font-size': 12, fill: color.muted }));
  }
  y += 10;
  const style = `<style>@media (prefers-color-scheme:dark){${darkRules('.chart')}}</style>`;
  return `<svg xmlns="http://www.w3.org/2000/svg" class="chart" viewBox="0 0 ${rounded(width)} ${rounded(y)}" width="${rounded(width)}" height="${rounded(y)}" role="img" aria-label="${escapeXml(frame.title)}" font-family="${fontFamily}">${style}${parts.join('')}</svg>\n`;
}

/** The circled letter of a mark. */
export function markBadge(x: number, y: number, index: number, mark: AxisMark): string {
  return (
    element('circle', { cx: x, cy: y, r: 8, fill: markColor(mark) }) +
    text(x, y + 4, markLetter(index), {
      'font-size': 11,
      'font-weight': 600,
      'text-anchor': 'middle',
      fill: color.onSeries,
    })
  );
}
