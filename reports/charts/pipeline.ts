/** Draws the path of a record from top to bottom, as boxes and arrows. The narrow width suits every screen. */
import type { Language } from '../language/languages.ts';
import type { Pipeline, PipelineStage } from '../run-data.ts';
import { element, framed, text, wrap } from './svg.ts';
import { chartWidths, color, toneColor } from './theme.ts';

const WIDTH = chartWidths.narrow;
const CENTER = WIDTH / 2;
const ARROW = 20;
const LINE = 17;
const LANE_HEIGHT = 50;
const LANES_MAX = 10;

/** A part of the diagram, with its origin at the top left. */
type Block = { readonly height: number; readonly svg: string };

const centered = { 'text-anchor': 'middle' } as const;
const line = (d: string): string => element('path', { d, fill: 'none', stroke: color.muted, 'stroke-width': 1.3 });
const arrow = (x: number, y: number): string => line(`M${x} ${y}v${ARROW - 1}m-4-6l4 6 4-6`);
const space = (height: number): Block => ({ height, svg: '' });

function stacked(blocks: readonly Block[]): Block {
  return blocks.reduce(
    (above, { height, svg }) => ({
      height: above.height + height,
      svg: above.svg + (svg && element('g', { transform: `translate(0 ${above.height})` }, svg)),
    }),
    space(0),
  );
}

function boxed(blocks: readonly Block[], width: number, fill: string): Block {
  const { height, svg } = stacked([space(6), ...blocks, space(6)]);
  return {
    height,
    svg: element('rect', { x: CENTER - width / 2, width, height, rx: 8, fill, stroke: color.axis }) + svg,
  };
}

function label({ name, detail }: PipelineStage, language: Language): Block {
  return stacked(
    [
      text(CENTER, 13, name[language], { ...centered, 'font-size': 14, 'font-weight': 600 }),
      ...wrap(detail[language], WIDTH - 70, 3).map((each) => text(CENTER, 13, each, centered)),
    ].map((svg) => ({ height: LINE, svg })),
  );
}

/** The lanes to draw, with null for a gap. The fullest one is always among them. */
function shownLanes(count: number, fullest: number): (number | null)[] {
  const isShown = (lane: number): boolean =>
    count <= LANES_MAX || lane < LANES_MAX - 4 || lane === fullest || lane === count - 1;
  return [...Array(count).keys()].flatMap((lane) => (isShown(lane) ? [lane] : isShown(lane - 1) ? [null] : []));
}

/** Each lane is filled by its share of the records, and leads to its numbered worker. */
function lanes(load: readonly number[]): Block {
  const [most, total] = [Math.max(...load), load.reduce((sum, records) => sum + records, 0)];
  const shown = shownLanes(load.length, load.indexOf(most));
  const pitch = 2 * Math.floor(Math.min(70, (WIDTH - 20) / shown.length) / 2);
  const xOf = (slot: number): number => CENTER + (slot - (shown.length - 1) / 2) * pitch;
  const [top, bottom] = [10 + ARROW, 10 + ARROW + LANE_HEIGHT];
  const small = { ...centered, 'font-size': 12 };
  const drawn = shown.map((lane, slot) => {
    const x = xOf(slot);
    if (lane === null) return text(x, top + 30, '⋯', centered);
    const percent = (100 * load[lane]!) / (total || 1);
    const height = ((LANE_HEIGHT - LINE) * load[lane]!) / (most || 1);
    const column = { x: x - pitch / 2 + 2, width: pitch - 4 };
    return [
      arrow(x, 10),
      element('rect', { ...column, y: bottom - height, height, fill: toneColor('accent') }),
      element('rect', { ...column, y: top, height: LANE_HEIGHT, fill: 'none', stroke: color.axis }),
      text(x, top + 13, percent > 0 && percent < 1 ? '<1%' : `${Math.round(percent)}%`, small),
      arrow(x, bottom),
      element('circle', { cx: x, cy: bottom + ARROW + 16, r: 16, fill: color.paleAccent, stroke: color.axis }),
      text(x, bottom + ARROW + 20, String(lane), small),
    ].join('');
  });
  const fork = line(`M${CENTER} 2v8M${xOf(0)} 10H${xOf(shown.length - 1)}`);
  return { height: bottom + ARROW + 38, svg: fork + drawn.join('') };
}

export function drawPipeline(pipeline: Pipeline, language: Language): string {
  const box = (stage: PipelineStage): Block => boxed([label(stage, language)], WIDTH - 60, color.paleAccent);
  const parallel = [label(pipeline.lanes, language), lanes(pipeline.load), label(pipeline.workers, language)];
  const boxes = [...pipeline.before.map(box), boxed(parallel, WIDTH - 8, 'none'), ...pipeline.after.map(box)];
  const link = { height: ARROW, svg: arrow(CENTER, 0) };
  const { height, svg } = stacked(boxes.flatMap((each) => [link, each]).slice(1));
  return framed({
    title: pipeline.title[language],
    source: '',
    legend: [],
    width: WIDTH,
    bodyHeight: height,
    body: svg,
  });
}
