/** Lays out a result for the terminal. */
import { visibleName } from '../../support/visible.ts';
import { padded, wrap } from '../../support/wrap.ts';

const WIDTH = 100;

/** Wraps the text beside its label. */
export function hanging(label: string, text: string, indent: number): string {
  return wrap(visibleName(text).replace(/\s+/g, ' '), padded(label, indent), WIDTH);
}

/** Joins the blocks of a terminal's output, and leaves out the empty ones. */
export const blocksText = (blocks: readonly (readonly string[])[]): string =>
  blocks.flatMap((lines) => (lines.length === 0 ? [] : [lines.join('\n')])).join('\n\n');
