/**
 * Extracts quoted code from its source file by marker comments, so that a report always shows the code that ran:
 *
 *     // #excerpt commit-after-effect
 *     …
 *     // #end
 */
import type { CodeExcerpt } from './run-data.ts';

/** The file as a reader gets it. */
export const withoutMarks = (source: string): string => source.replace(/^ *\/\/ #(excerpt .*|end)\r?\n/gm, '');

/** @throws Error if the excerpt does not exist or is not terminated. */
export function extractCode(source: string, path: string, anchor: string, language = 'ts'): CodeExcerpt {
  const lines = source.split(/\r?\n/);
  const anchors = lines.flatMap((line) => /#excerpt\s+([\w-]+)/.exec(line)?.[1] ?? []);
  const start = lines.findIndex((line) => /#excerpt\s+([\w-]+)/.exec(line)?.[1] === anchor);
  if (start < 0) throw new Error(`${path}: no excerpt "${anchor}"; excerpts: ${anchors.join(', ') || 'none'}`);
  const length = lines.slice(start + 1).findIndex((line) => /#end\b/.test(line));
  if (length < 0) throw new Error(`${path}: excerpt "${anchor}" has no #end`);
  const body = lines.slice(start + 1, start + 1 + length).filter((line) => !/#excerpt\s/.test(line));
  const indent = Math.min(...body.filter((line) => line.trim() !== '').map((line) => line.search(/\S/)));
  const text = body.map((line) => line.slice(Number.isFinite(indent) ? indent : 0)).join('\n');
  return { path, language, text };
}
