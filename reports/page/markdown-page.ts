/**
 * Converts a Markdown report to an HTML fragment of the page. Raw HTML is disabled, so markup in a payload stays text.
 * Verdict boxes and table cells get CSS classes, and links between reports become anchors.
 *
 * The fragment loads no resources. Its only images are the charts of this build, which are inlined.
 */
import MarkdownIt from 'markdown-it';
import { chartWidths } from '../charts/theme.ts';
import { escapeXml } from '../escape.ts';
import type { Language } from '../language/languages.ts';
import { wordsOf } from '../language/words.ts';
import { toneSigns, verdictSigns } from '../markdown-blocks.ts';
import type { LabRunData } from '../run-data.ts';
import { codeBlockHtml } from './code-html.ts';

type Token = ReturnType<InstanceType<typeof MarkdownIt>['parse']>[number];

export type PageDocument = {
  /** The file name without `.md`. It is the document's anchor and the prefix of its heading anchors. */
  readonly id: string;
  /** The anchor of the title. Default: `id`. */
  readonly titleId?: string;
  readonly markdown: string;
  /** The run that a lesson is about. */
  readonly run?: LabRunData;
  /** Default: English. */
  readonly language?: Language;
  /** The addresses of the other files that it links to, by file name. */
  readonly anchors?: ReadonlyMap<string, string>;
  /** Its SVG files by path, if they are not those of the page. */
  readonly charts?: ReadonlyMap<string, string>;
};

type Heading = { readonly id: string; readonly level: number; readonly text: string };
export type Fragment = { readonly html: string; readonly headings: readonly Heading[] };

/** The verdict of a box that starts with this text. */
function verdictOfBox(start: string): string | undefined {
  const sign = /^\*\*(\S) C\d+ · /.exec(start)?.[1];
  return Object.entries(verdictSigns).find(([, each]) => each === sign)?.[0];
}

const signClasses: readonly (readonly [sign: string, className: string])[] = [
  [verdictSigns.confirmed, 'good'],
  [verdictSigns.refuted, 'bad'],
  [verdictSigns.conditional, 'warn'],
  [verdictSigns.outdated, 'warn'],
  [toneSigns.warn, 'warn'],
  [toneSigns.accent, 'accent'],
  ['◇', 'accent'],
  [verdictSigns['not measurable here'], 'mute'],
  [`${verdictSigns.inconclusive} `, 'mute'],
];

function slug(text: string): string {
  const made = text
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]+/gu, '-')
    .replace(/^-+|-+$/g, '');
  return made === '' ? 'part' : made;
}

function plainText(token: Token | undefined): string {
  return (token?.children ?? [])
    .map((child) => (child.type === 'text' || child.type === 'code_inline' ? child.content : ''))
    .join('');
}

/** The anchor for a link between reports, or undefined for an external link. */
function anchorOf({ id, anchors }: PageDocument, href: string): string | undefined {
  const [, file, heading] = /^([\w.-]+\.md)?(?:#(.+))?$/.exec(href) ?? [];
  if (file === undefined && heading === undefined) return undefined;
  const target = anchors?.get(file ?? '') ?? `#${file?.slice(0, -'.md'.length) ?? id}`;
  return heading === undefined ? target : `${target}--${heading}`;
}

const widthOf = (svg: string): number => Number(/ width="([\d.]+)"/.exec(svg)?.[1] ?? 0);

/**
 * Prepares an SVG file for inlining. The page's style sheet provides the dark colors. A chart shrinks to fit a narrow
 * screen, and gets its legible width when it is tapped.
 */
export function inlined(svg: string): string {
  return svg
    .replace(/<style>[\s\S]*?<\/style>/, '')
    .replace('<svg ', `<svg style="--legible-width:${Math.round(widthOf(svg) * 0.8)}px" `)
    .trim();
}

/** Both versions of a chart, of which phones show the narrow one. If that would shorten labels, the wide one shrinks. */
export function responsiveChart(wide: string, narrow: string | undefined): string {
  if (narrow === undefined || narrow.split('…').length > wide.split('…').length) return inlined(wide);
  return Object.entries({ wide, narrow })
    .map(([width, svg]) => inlined(svg).replace('class="chart"', `class="chart ${width}"`))
    .join('\n');
}

/** The key of a chart's version for phones. */
export function narrowPath(path: string): string {
  return `${path}#narrow`;
}

/** Prevents line breaks inside flags such as `--target`. */
function wordsKept(code: string): string {
  return code
    .split(' ')
    .map((word) =>
      /^-./.test(word) && word.length <= 24 ? `<span class="word">${escapeXml(word)}</span>` : escapeXml(word),
    )
    .join(' ');
}

export function renderFragment(document: PageDocument, pageCharts: ReadonlyMap<string, string>): Fragment {
  const { charts = pageCharts } = document;
  const markdown = new MarkdownIt({ html: false, linkify: false, typographer: false, highlight: codeBlockHtml });
  const headings: Heading[] = [];
  const used = new Set<string>();
  markdown.core.ruler.push('report', (state) => {
    state.tokens.forEach((token, index) => {
      const inline = state.tokens[index + 1];
      if (token.type === 'heading_open') {
        const level = Number(token.tag.slice(1));
        const text = plainText(inline);
        let id = level === 1 ? (document.titleId ?? document.id) : `${document.id}--${slug(text)}`;
        for (let copy = 2; used.has(id); copy++) id = `${document.id}--${slug(text)}-${copy}`;
        used.add(id);
        headings.push({ id, level, text });
        token.attrSet('id', id);
        token.tag = `h${Math.min(6, level + 1)}`;
      } else if (token.type === 'heading_close') token.tag = `h${Math.min(6, Number(token.tag.slice(1)) + 1)}`;
      else if (token.type === 'blockquote_open') {
        const first = state.tokens[index + 2];
        const verdict = first?.type === 'inline' ? verdictOfBox(first.content) : undefined;
        token.attrSet('class', verdict === undefined ? 'question' : `verdict verdict-${slug(verdict)}`);
      } else if (token.type === 'td_open') {
        const content = inline?.type === 'inline' ? inline.content : '';
        const found = signClasses.find(([sign]) => content.startsWith(sign));
        if (found !== undefined) token.attrJoin('class', `tone-${found[1]}`);
        if (/^`/.test(content)) token.attrJoin('class', 'code');
        if (content.length > 40) token.attrJoin('class', content.startsWith('`') ? 'command' : 'long');
        else if (content.length <= 24) token.attrJoin('class', 'short');
      }
    });
  });
  markdown.renderer.rules.table_open = () =>
    `<div class="scroll" tabindex="0" role="region" aria-label="${wordsOf(document.language ?? 'en').table}"><table>\n`;
  markdown.renderer.rules.table_close = () => '</table></div>\n';
  markdown.renderer.rules.image = (tokens, index) => {
    const token = tokens[index];
    const path = String(token?.attrGet('src') ?? '');
    const [svg, narrow] = [charts.get(path), charts.get(narrowPath(path))];
    if (svg === undefined) return `<em>${escapeXml(token?.content ?? 'picture')}</em>`;
    const kind = widthOf(svg) <= chartWidths.narrow ? 'picture drawing' : 'picture';
    return `<span class="${kind}" tabindex="0">${responsiveChart(svg, narrow)}</span>`;
  };
  markdown.renderer.rules.code_inline = (tokens, index) => `<code>${wordsKept(tokens[index]?.content ?? '')}</code>`;
  markdown.renderer.rules.link_open = (tokens, index, options, _env, self) => {
    const token = tokens[index];
    const href = String(token?.attrGet('href') ?? '');
    const anchor = anchorOf(document, href);
    if (anchor !== undefined) token?.attrSet('href', anchor);
    else token?.attrSet('rel', 'noopener noreferrer');
    return self.renderToken(tokens, index, options);
  };
  return { html: markdown.render(document.markdown), headings };
}
