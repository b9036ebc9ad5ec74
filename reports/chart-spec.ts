/**
 * Schemas and types of chart specifications. A specification is plain JSON with data and names. It has no colors, sizes
 * or library options. `charts/` decides those, so all reports look alike and old run data can be drawn again.
 *
 * Every axis names its quantity and unit, and every chart names the source of its numbers.
 */
import * as v from 'valibot';
import { count, mapOf, nonEmptyArray, number, object, oneOf, string, type TypeOf, text, variant } from './schema.ts';

export const figureLabel = oneOf('measured', 'derived', 'borrowed', 'given', 'recorded');

/** The meaning of a mark. Renderers show it with a color and also with a shape or word. */
export type Tone = TypeOf<typeof tone>;
export const tone = oneOf('good', 'bad', 'warn', 'neutral', 'accent');

export type Axis = TypeOf<typeof axis>;
const axis = object({
  /** The quantity, such as `queue depth`. */
  name: text,
  /** For example `ms`, `records/s` or `%`. Empty if the quantity has no unit. */
  unit: string,
  scale: v.optional(oneOf('linear', 'log')),
  min: v.optional(number),
  max: v.optional(number),
});

/** The systems on which a result was obtained. See `systems.ts`. */
export const systems = v.optional(nonEmptyArray(text));

const chartBase = {
  title: text,
  /** Where the numbers come from, such as `measured, local target, 3 brokers`. */
  source: text,
  systems,
  /** One sentence below the chart that says what to look for. */
  caption: v.optional(string),
};
const withAxes = { ...chartBase, x: axis, y: axis };
/** Replaces the words that the drawing adds, such as those of its legend. */
const translations = v.optional(mapOf(text));
const names = nonEmptyArray(text);
const points = v.array(v.strictTuple([number, number]));

/** An event on the x axis, such as a fault or an added consumer. */
export type AxisMark = TypeOf<typeof axisMark>;
const axisMark = object({ at: number, label: text, tone: v.optional(tone) });
const withMarks = { ...withAxes, marks: v.optional(v.array(axisMark)) };

export type LineSeries = TypeOf<typeof lineSeries>;
const lineSeries = object({
  name: text,
  points,
  /** Use `dashed` for a prediction that is drawn next to a measurement. `none` draws only the points. */
  line: v.optional(oneOf('solid', 'dashed', 'none')),
  /** Series with the same number share a color, as a measurement and its prediction do. */
  pair: v.optional(count),
  /** Whether each value holds until the next point, as a queue depth or an ISR size does. */
  step: v.optional(v.boolean()),
});

export type LineChart = TypeOf<typeof lineChart>;
const lineChart = object({ ...withMarks, type: v.literal('line'), series: v.array(lineSeries) });

export type ScatterSeries = TypeOf<typeof scatterSeries>;
const scatterSeries = object({ name: text, points, tone: v.optional(tone) });

export type ScatterChart = TypeOf<typeof scatterChart>;
const scatterChart = object({ ...withMarks, type: v.literal('scatter'), series: v.array(scatterSeries) });

/** One value per category, or null if it was not measured. */
const valuesByCategory = v.array(v.nullable(number));

const barSeries = object({
  name: text,
  values: valuesByCategory,
  /** The range over the repetitions, drawn as a whisker. */
  min: v.optional(valuesByCategory),
  max: v.optional(valuesByCategory),
});

/** `x` is the quantity along the categories, such as `acks`. */
export type BarChart = TypeOf<typeof barChart>;
const barChart = object({
  ...withAxes,
  type: v.literal('bar'),
  categories: names,
  series: v.array(barSeries),
  /** Use horizontal bars for long category names. */
  horizontal: v.optional(v.boolean()),
});

export type HeatCell = TypeOf<typeof heatCell>;
const heatCell = object({
  /** Index into `columns`. */
  column: count,
  /** Index into `rows`. */
  row: count,
  /** Null if it was not measured. */
  value: v.nullable(number),
  /** The text in the cell. Defaults to the formatted value. */
  text: v.optional(string),
  /** If cells have tones, the map is categorical and no color scale is drawn. */
  tone: v.optional(tone),
});

export type HeatMapChart = TypeOf<typeof heatMapChart>;
const heatMapChart = object({
  ...withAxes,
  type: v.literal('heatmap'),
  /** The quantity in the cells. */
  value: axis,
  columns: names,
  rows: names,
  cells: v.array(heatCell),
});

export type GanttBar = TypeOf<typeof ganttBar>;
const ganttBar = object({
  /** Index into `rows`. */
  row: count,
  from: number,
  until: number,
  /** Bars of one group, such as one consumer, share a color. */
  group: text,
  label: v.optional(string),
});

/** Ownership over time, such as partitions colored by their consumer. `y` names what a row is. */
export type GanttChart = TypeOf<typeof ganttChart>;
const ganttChart = object({ ...withMarks, type: v.literal('gantt'), rows: names, bars: v.array(ganttBar) });

export type LanePoint = TypeOf<typeof lanePoint>;
const lanePoint = object({
  /** Index into `lanes`. */
  lane: count,
  at: number,
  /** A short text that is drawn in or next to the dot, such as `7`. */
  label: string,
  tone: v.optional(tone),
});

/** One row per key, partition or worker, with numbered dots in time order. */
export type LanesChart = TypeOf<typeof lanesChart>;
const lanesChart = object({
  ...withMarks,
  type: v.literal('lanes'),
  lanes: names,
  points: v.array(lanePoint),
  translations,
});

export type TimelineEvent = TypeOf<typeof timelineEvent>;
export const timelineEvent = object({
  process: text,
  timeMs: number,
  kind: oneOf(
    'ok',
    'fail',
    'info',
    'message',
    'lost-message',
    'commit',
    'effect',
    'fault',
    'crash',
    'heal',
    'violation',
    'note',
  ),
  label: string,
  /** If set, the event is drawn as a bar from invocation to completion. */
  untilMs: v.optional(number),
  /** If set, the event is drawn as an arrow to this process. The arrow ends at `untilMs ?? timeMs`. */
  to: v.optional(text),
});

/** A sequence diagram. Time runs down, operations are bars and messages are arrows. */
export type TimelineChart = TypeOf<typeof timelineChart>;
const timelineChart = object({
  ...chartBase,
  type: v.literal('timeline'),
  /** The lanes from left to right. The process of every event must be listed. */
  processes: names,
  events: v.array(timelineEvent),
  translations,
});

export type ChartSpec = TypeOf<typeof chartSpec>;
export const chartSpec = variant('type', [
  lineChart,
  scatterChart,
  barChart,
  heatMapChart,
  ganttChart,
  lanesChart,
  timelineChart,
]);
