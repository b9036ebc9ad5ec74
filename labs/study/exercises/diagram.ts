/**
 * Draws a story as a sequence diagram for a terminal.
 *
 *          Kafka            Instance 1            API
 *       1.   |<- fetch order-1 --|                 |
 *       2.   |                   |- POST /charges >|
 *       3.   |              [ SIGKILL ]            |
 *
 * Lines and arrows are ASCII, because a Chinese terminal may draw box characters two columns wide.
 */
import { visibleName } from '@mqlab/core/support/visible.ts';
import { widthOf, wrapped } from '@mqlab/core/support/wrap.ts';
import type { StoryLine } from '../../check/service/result.ts';

const NUMBER_WIDTH = 5;
const LANE_WIDTH_MAX = 32;
/** Below this, the headings of lanes could not be told apart. */
const LANE_WIDTH_MIN = 5;
/** Two brackets or arrow stubs, and two spaces. */
const FRAME_WIDTH = 4;
const CUT = '..';

/** Returns no lines if the lanes do not fit in `columns`. */
export function diagramLines(lanes: readonly string[], story: readonly StoryLine[], columns: number): string[] {
  const laneWidth = Math.min(LANE_WIDTH_MAX, Math.floor((columns - NUMBER_WIDTH) / lanes.length));
  if (lanes.length < 2 || laneWidth < LANE_WIDTH_MIN) return [];
  const width = laneWidth * lanes.length;
  const xOf = (lane: string): number => lanes.indexOf(lane) * laneWidth + Math.floor(laneWidth / 2);
  const lifelines = centered('|', laneWidth).repeat(lanes.length);
  /** The background is ASCII, so its positions are columns. */
  const over = (background: string, text: string, middle: number): string => {
    const start = Math.max(0, Math.min(middle - Math.floor(widthOf(text) / 2), width - widthOf(text)));
    return background.slice(0, start) + text + background.slice(start + widthOf(text));
  };

  const rowsOf = ({ from, to, label, times }: StoryLine): string[] => {
    const texts = fitted(times === undefined ? label : `${label} (x${times})`, width - FRAME_WIDTH);
    if (to === undefined || to === from) {
      const middle = from === '' ? Math.floor(width / 2) : xOf(from);
      return texts.map((text) => over(from === '' ? ' '.repeat(width) : lifelines, `[ ${text} ]`, middle));
    }
    const [left, right] = [Math.min(xOf(from), xOf(to)), Math.max(xOf(from), xOf(to))];
    const shaft = '-'.repeat(right - left - 2);
    const line = lifelines.slice(0, left + 1) + (xOf(to) === left ? `<${shaft}` : `${shaft}>`) + lifelines.slice(right);
    const middle = Math.ceil((left + right) / 2);
    const isInside = texts.length === 1 && widthOf(texts[0]!) + FRAME_WIDTH < right - left;
    return isInside
      ? [over(line, ` ${texts[0]} `, middle)]
      : [...texts.map((text) => over(lifelines, ` ${text} `, middle)), line];
  };

  const headings = lanes.map((lane) => fitted(lane, laneWidth - 1));
  const headingRows = Array.from({ length: Math.max(...headings.map(({ length }) => length)) }, (_, row) =>
    headings.map((heading) => centered(heading[row] ?? '', laneWidth)).join(''),
  );
  return [
    ...headingRows.map((row) => ' '.repeat(NUMBER_WIDTH) + row),
    ...story.flatMap((step, at) =>
      rowsOf(step).map((row, index) => (index === 0 ? `${at + 1}. ` : '').padStart(NUMBER_WIDTH) + row),
    ),
  ].map((row) => row.trimEnd());
}

function centered(text: string, width: number): string {
  const before = Math.floor(width / 2) - Math.floor(widthOf(text) / 2);
  return ' '.repeat(before) + text + ' '.repeat(width - before - widthOf(text));
}

/** Wraps text, and cuts a word that is too long. */
function fitted(text: string, width: number): string[] {
  return wrapped(visibleName(text), width).map((line) => {
    if (widthOf(line) <= width) return line;
    const kept = [...line].slice(0, width);
    while (widthOf(kept.join('')) > width - CUT.length) kept.pop();
    return kept.join('') + CUT;
  });
}
