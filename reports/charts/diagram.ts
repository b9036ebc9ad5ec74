/**
 * A drawing that belongs to a question: an SVG file in its directory, with a `viewBox` and a `<title>`. It uses the
 * colors of `theme.ts`, so it follows the theme like a chart. The question's `labels` translate its texts.
 */

import { escapeXml } from '../escape.ts';
import { darkRules, fontFamily } from './theme.ts';

type Labels = ReadonlyMap<string, string>;
export type Diagram = { readonly title: string; readonly size: string; readonly body: string };

const TEXT = /(?<=<text[^>]*>)[^<]+(?=<\/text>)/g;

/** @throws Error if the file has no `viewBox` or no title. */
export function parseDiagram(source: string, origin: string): Diagram {
  const [, size, title, body] =
    /^<svg [^>]*viewBox="0 0 (\d+ \d+)"[^>]*>\s*<title>([^<]+)<\/title>([\s\S]*)<\/svg>\s*$/.exec(source) ?? [];
  if (body === undefined) throw new Error(`${origin}: expected <svg viewBox="0 0 WIDTH HEIGHT"> followed by a <title>`);
  return { title: title!, size: size!, body };
}

/** The texts of a diagram that have no translation. */
export function untranslatedIn({ title, body }: Diagram, labels: Labels): string[] {
  return [...new Set([title, ...(body.match(TEXT) ?? [])])].filter((text) => /\p{L}/u.test(text) && !labels.has(text));
}

export function translatedDiagram({ title, size, body }: Diagram, labels: Labels): Diagram {
  const translated = body.replace(TEXT, (text) => (labels.has(text) ? escapeXml(labels.get(text)!) : text));
  return { title: labels.get(title) ?? title, size, body: translated };
}

/** A standalone SVG document. */
export function drawDiagram({ title, size, body }: Diagram): string {
  const [width, height] = size.split(' ');
  const style = `<style>@media (prefers-color-scheme:dark){${darkRules('.chart')}}</style>`;
  return `<svg xmlns="http://www.w3.org/2000/svg" class="chart" viewBox="0 0 ${size}" width="${width}" height="${height}" role="img" aria-label="${escapeXml(title)}" font-family="${fontFamily}">${style}${body}</svg>\n`;
}
