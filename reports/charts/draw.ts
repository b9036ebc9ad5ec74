/** Draws a chart as an SVG file. `id` names its clip paths and must be unique within a page. */

import { BoundedMap } from '@mqlab/core/support/bounded-map.ts';
import type { ChartSpec } from '../chart-spec.ts';
import type { Witness } from '../run-data.ts';
import { drawBar } from './bar-chart.ts';
import { drawHeatMap } from './heat-map.ts';
import { drawLine, drawScatter } from './point-charts.ts';
import { drawGantt, drawLanes } from './row-charts.ts';
import { chartWidth } from './theme.ts';
import { drawTimeline } from './timeline.ts';

const DRAWN_MAX = 500;
/** Drawing takes most of the time of a build, and every build draws the study guide's charts. */
const drawn = new BoundedMap<string, string>(DRAWN_MAX);

export function drawChart(id: string, chart: ChartSpec): string {
  return drawn.cached(JSON.stringify([id, chartWidth(), chart]), () => draw(id, chart));
}

function draw(id: string, chart: ChartSpec): string {
  switch (chart.type) {
    case 'line':
      return drawLine(id, chart);
    case 'scatter':
      return drawScatter(id, chart);
    case 'bar':
      return drawBar(id, chart);
    case 'heatmap':
      return drawHeatMap(id, chart);
    case 'gantt':
      return drawGantt(chart);
    case 'lanes':
      return drawLanes(chart);
    case 'timeline':
      return drawTimeline(chart);
    default:
      return chart satisfies never;
  }
}

/** The timeline of a counterexample. */
export function drawWitness(id: string, witness: Witness): string {
  return drawChart(id, {
    type: 'timeline',
    title: `${witness.claim}: ${witness.title}`,
    source: `${witness.target} target, ${witness.client}, seed ${witness.seed}`,
    processes: witness.processes,
    events: witness.events,
  });
}
