/**
 * Chart specifications: what a run says about a picture, as plain JSON. A spec holds data and names, never colours,
 * sizes or library options: how it is drawn is decided in `charts/`, so every report looks the same and old run data
 * can be drawn anew. Each is declared once, as a shape: the types are what the shapes let through.
 *
 * Invariant: every axis names its quantity and its unit (`unit: ''` where there is none), and every chart says where
 * its numbers are from (`source`).
 */
import {
  aBoolean,
  aCount,
  aNumber,
  aString,
  aWord,
  listOf,
  nullable,
  objectOf,
  oneOf,
  pairOf,
  type TypeOf,
  taggedBy,
} from './shape.ts';

/** How a figure came to be. Never leave a reader to guess which of the four it is. */
export type FigureLabel = TypeOf<typeof figureLabel>;
export const figureLabel = oneOf('measured', 'derived', 'borrowed', 'given', 'recorded');

/** What a mark says about itself; a renderer turns it into a colour *and* a shape or word. */
export type Tone = TypeOf<typeof tone>;
export const tone = oneOf('good', 'bad', 'warn', 'neutral', 'accent');

export type Axis = TypeOf<typeof axis>;
const axis = objectOf(
  {
    /** The quantity: `time since start`, `queue depth`. */
    name: aWord,
    /** `s`, `ms`, `records`, `records/s`, `MB/s`, `%`; `''` when it has none. */
    unit: aString,
  },
  { scale: oneOf('linear', 'log'), min: aNumber, max: aNumber },
);

const chartBase = {
  title: aWord,
  /** Where the numbers are from: `measured, local target, 3 brokers`. */
  source: aWord,
};
const maybeCaption = {
  /** One sentence under the picture: what to look at. */
  caption: aString,
};
const names = listOf(aWord, { min: 1 });
const points = listOf(pairOf(aNumber, aNumber));

/** A moment on the x axis: a fault, a heal, a consumer added. */
export type AxisMark = TypeOf<typeof axisMark>;
const axisMark = objectOf({ at: aNumber, label: aWord }, { tone });
const maybeMarks = { ...maybeCaption, marks: listOf(axisMark) };

export type LineSeries = TypeOf<typeof lineSeries>;
const lineSeries = objectOf(
  { name: aWord, points },
  {
    /** `dashed` for a prediction beside a measurement. */
    line: oneOf('solid', 'dashed'),
    /** Holds its value until the next point (queue depth, ISR size). */
    step: aBoolean,
  },
);

export type LineChart = TypeOf<typeof lineChart>;
const lineChart = objectOf(
  { ...chartBase, type: oneOf('line'), x: axis, y: axis, series: listOf(lineSeries) },
  maybeMarks,
);

export type ScatterSeries = TypeOf<typeof scatterSeries>;
const scatterSeries = objectOf({ name: aWord, points }, { tone });

/** Dots: offsets against send order, latency against load. */
export type ScatterChart = TypeOf<typeof scatterChart>;
const scatterChart = objectOf(
  { ...chartBase, type: oneOf('scatter'), x: axis, y: axis, series: listOf(scatterSeries) },
  maybeMarks,
);

const valuesByCategory = listOf(nullable(aNumber));

export type BarSeries = TypeOf<typeof barSeries>;
const barSeries = objectOf(
  {
    name: aWord,
    /** One value a category; null where nothing was measured. */
    values: valuesByCategory,
  },
  {
    /** Spread over the repetitions, drawn as a whisker. */
    min: valuesByCategory,
    max: valuesByCategory,
  },
);

export type BarChart = TypeOf<typeof barChart>;
const barChart = objectOf(
  {
    ...chartBase,
    type: oneOf('bar'),
    /** The quantity along the categories (`acks`, `partitions`). */
    x: axis,
    y: axis,
    categories: names,
    series: listOf(barSeries),
  },
  {
    ...maybeCaption,
    /** Bars lie down: for long category names. */
    horizontal: aBoolean,
  },
);

export type HeatCell = TypeOf<typeof heatCell>;
const heatCell = objectOf(
  {
    /** Index into `columns`. */
    column: aCount,
    /** Index into `rows`. */
    row: aCount,
    /** Number for a scale; null where nothing was measured. */
    value: nullable(aNumber),
  },
  {
    /** Text in the cell; default: the formatted value. */
    text: aString,
    /** With tones the map is categorical (lost / refused / kept) and no scale is drawn. */
    tone,
  },
);

export type HeatMapChart = TypeOf<typeof heatMapChart>;
const heatMapChart = objectOf(
  {
    ...chartBase,
    type: oneOf('heatmap'),
    x: axis,
    y: axis,
    /** What a cell's value is. */
    value: axis,
    columns: names,
    rows: names,
    cells: listOf(heatCell),
  },
  maybeCaption,
);

export type GanttBar = TypeOf<typeof ganttBar>;
const ganttBar = objectOf(
  {
    /** Index into `rows`. */
    row: aCount,
    from: aNumber,
    until: aNumber,
    /** Bars of one group share a colour (a consumer in an ownership chart). */
    group: aWord,
  },
  { label: aString },
);

/** Who held what, when: partitions against time, coloured by owner. */
export type GanttChart = TypeOf<typeof ganttChart>;
const ganttChart = objectOf(
  {
    ...chartBase,
    type: oneOf('gantt'),
    x: axis,
    /** What a row is: `partition`. */
    y: axis,
    rows: names,
    bars: listOf(ganttBar),
  },
  maybeMarks,
);

export type LanePoint = TypeOf<typeof lanePoint>;
const lanePoint = objectOf(
  {
    /** Index into `lanes`. */
    lane: aCount,
    at: aNumber,
    /** Short: it stands inside or beside the dot (`7`, `k1#3`). */
    label: aString,
  },
  { tone },
);

/** Key lanes: one row a key, partition or worker; numbered dots in the order in which they happened. */
export type LanesChart = TypeOf<typeof lanesChart>;
const lanesChart = objectOf(
  { ...chartBase, type: oneOf('lanes'), x: axis, y: axis, lanes: names, points: listOf(lanePoint) },
  maybeMarks,
);

/** One thing that happened in a run. */
export type TimelineEvent = TypeOf<typeof timelineEvent>;
export const timelineEvent = objectOf(
  {
    process: aWord,
    timeMs: aNumber,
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
    label: aString,
  },
  {
    /** Makes it a bar: an operation from invoke to completion. */
    untilMs: aNumber,
    /** Makes it an arrow to another process, a message, which ends at `untilMs ?? timeMs`. */
    to: aWord,
  },
);

/** Swim lanes: processes side by side, time running down; operations are bars, messages are arrows. */
export type TimelineChart = TypeOf<typeof timelineChart>;
const timelineChart = objectOf(
  {
    ...chartBase,
    type: oneOf('timeline'),
    /** Order of the lanes; every event's process must be one of them. */
    processes: names,
    events: listOf(timelineEvent),
  },
  maybeCaption,
);

export type ChartSpec = TypeOf<typeof chartSpec>;
export const chartSpec = taggedBy('type', {
  line: lineChart,
  scatter: scatterChart,
  bar: barChart,
  heatmap: heatMapChart,
  gantt: ganttChart,
  lanes: lanesChart,
  timeline: timelineChart,
});
