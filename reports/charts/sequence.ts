/** A sequence diagram: one lifeline per participant, and one numbered row per step. */
import { cut, element, framed, text, textWidth, titled } from './svg.ts';
import { color } from './theme.ts';

const LANE_WIDTH = 190;
const NUMBER_WIDTH = 34;
const HEAD_HEIGHT = 30;
const ROW_HEIGHT = 38;
const LABEL_SIZE = 12.5;

interface SequenceStep {
  /** A name that is not a lane spans the whole diagram. */
  readonly from: string;
  /** Without it, the step is a note on the lifeline of `from`. */
  readonly to?: string;
  readonly label: string;
  /** The tooltip. */
  readonly text: string;
  readonly isFault: boolean;
}

export function drawSequence(title: string, lanes: readonly string[], steps: readonly SequenceStep[]): string {
  const widest = Math.max(LANE_WIDTH, ...lanes.map((lane) => Math.ceil(textWidth(lane, LABEL_SIZE)) + 30));
  const width = NUMBER_WIDTH + Math.max(3, lanes.length) * Math.min(widest, 2 * LANE_WIDTH);
  const laneWidth = (width - NUMBER_WIDTH) / lanes.length;
  const xOf = (lane: string): number =>
    NUMBER_WIDTH + (lanes.includes(lane) ? lanes.indexOf(lane) + 0.5 : lanes.length / 2) * laneWidth;
  const bodyHeight = HEAD_HEIGHT + (steps.length + 0.5) * ROW_HEIGHT;
  const lifelines = lanes.map(
    (lane) =>
      element('path', { d: `M${xOf(lane)} ${HEAD_HEIGHT}V${bodyHeight}`, stroke: color.grid, 'stroke-width': 2 }) +
      box(xOf(lane), HEAD_HEIGHT / 2, lane, laneWidth - 12, color.paleAccent),
  );
  const rows = steps.map((step, at) => {
    const y = HEAD_HEIGHT + (at + 0.8) * ROW_HEIGHT;
    const widthMax = lanes.includes(step.from) ? laneWidth - 8 : width - 2 * NUMBER_WIDTH;
    const drawn =
      step.to === undefined
        ? box(xOf(step.from), y - 4, step.label, widthMax, step.isFault ? color.paleBad : color.paleNeutral)
        : arrow(xOf(step.from), xOf(step.to), y, step.label);
    return titled(step.text, text(8, y, String(at + 1), { fill: color.muted }) + drawn);
  });
  return framed({ title, source: '', legend: [], width, bodyHeight, body: [...lifelines, ...rows].join('') });
}

function box(x: number, y: number, label: string, widthMax: number, fill: string): string {
  const shown = cut(label, widthMax - 16, LABEL_SIZE);
  const width = textWidth(shown, LABEL_SIZE) + 16;
  return (
    element('rect', { x: x - width / 2, y: y - 12, width, height: 24, rx: 4, fill }) +
    text(x, y + 4.5, shown, { 'font-size': LABEL_SIZE, 'text-anchor': 'middle', fill: color.inkOnPale })
  );
}

function arrow(from: number, to: number, y: number, label: string): string {
  const back = to > from ? -8 : 8;
  const path = `M${from} ${y}H${to}m${back} -4.5L${to} ${y}l${back} 4.5`;
  const shown = cut(label, Math.abs(to - from) - 10, LABEL_SIZE);
  return (
    element('path', { d: path, stroke: color.muted, 'stroke-width': 1.5, fill: 'none' }) +
    text((from + to) / 2, y - 7, shown, { 'font-size': LABEL_SIZE, 'text-anchor': 'middle' })
  );
}
