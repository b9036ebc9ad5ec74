/** Renders a report as one HTML page, which has no script and loads nothing. */

import { darkRules } from '@mqlab/reports/charts/theme.ts';
import { escapeXml } from '@mqlab/reports/escape.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { blocksHtml } from '@mqlab/reports/page/inline-markdown.ts';
import { inlined } from '@mqlab/reports/page/markdown-page.ts';
import type { Block, Row, Text } from './blocks.ts';

/** On a phone, each row of a table becomes a card, so that its result is visible without scrolling. */
const STYLE = `
:root{--paper:#fff;--ink:#1f2933;--muted:#55606c;--line:#d9dee4;--shade:#f3f5f7}
.good{--tone:#14672f;--tint:#e8f6ec}.bad{--tone:#b01c22;--tint:#fdeeee}.warn{--tone:#7a5000;--tint:#fdf4dc}
body{font:16px/1.5 system-ui,sans-serif;max-width:60rem;margin:1.5rem auto 3rem;padding:0 1rem;
background:var(--paper);color:var(--ink);overflow-wrap:anywhere}
h1,dl[class]{background:var(--tint);border-left:5px solid var(--tone);border-radius:4px;padding:.8rem 1rem}
h1{font-size:1.15rem;font-weight:500;margin:0 0 1rem}
h1 strong{display:block;font-size:1.8rem;font-weight:750;color:var(--tone)}
h2{font-size:1.2rem;margin:2rem 0 .6rem}
table{border-collapse:collapse;width:100%;margin:.8rem 0}
th,td{text-align:left;vertical-align:top;padding:.4rem .7rem;border-bottom:1px solid var(--line)}
th{font-size:.875rem;color:var(--muted);white-space:nowrap}
td{min-width:5.5rem}td:first-child{min-width:12rem}
tr.bad,tr.warn{background:var(--tint)}
tr[class] td:last-child,li.bad{color:var(--tone);font-weight:600}
dl{display:grid;grid-template-columns:7.5rem minmax(0,1fr);gap:.4rem 1rem}dt{font-weight:600}dd{margin:0}
ol,ul{padding-left:2rem}li{margin:.25rem 0}
code{font:.875rem/1.5 ui-monospace,monospace}
pre{background:var(--shade);padding:.7rem;border-radius:4px;white-space:pre-wrap}
blockquote{margin:0;padding-left:1rem;border-left:3px solid var(--line)}
details{border:1px solid var(--line);border-radius:4px;margin:.5rem 0;padding:0 .7rem}
summary{cursor:pointer;padding:.6rem 0}
figure{margin:1rem 0;overflow-x:auto}figure svg{min-width:var(--legible-width);max-width:100%;height:auto}
@media (max-width:44rem){
thead{display:none}table,tbody,tr,dl{display:block}dd+dt{margin-top:.5rem}
tr{padding:.5rem .7rem;border-bottom:1px solid var(--line)}
td{display:block;border:0;padding:0}td:first-child{font-weight:600}
td+td{display:grid;grid-template-columns:7rem minmax(0,1fr);align-items:baseline}
td+td::before{content:attr(data-label);font-size:.875rem;font-weight:400;color:var(--muted)}}
@media (prefers-color-scheme:dark){
:root{--paper:#14181d;--ink:#e4e8ec;--muted:#a5afba;--line:#353d47;--shade:#20262e}
.good{--tone:#6fd68f;--tint:#14291c}.bad{--tone:#ff9792;--tint:#351a1c}.warn{--tone:#ecc264;--tint:#2e2612}
${darkRules('.chart')}}`;

export function pageOf(title: string, blocks: readonly Block[], lang: Language = 'en'): string {
  return `<!doctype html>
<html lang="${lang}">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; img-src data:">
<link rel="icon" href="data:,">
<title>${escapeXml(title)}</title>
<style>${STYLE}</style>
</head>
<body>
${element('main', blocks.map(blockOf))}
</body>
</html>
`;
}

function blockOf(block: Block): string {
  switch (block.type) {
    case 'verdict':
      return element('h1', `<strong>${inline(block.word)}</strong> ${inline(block.text)}`, block.tone);
    case 'heading':
      return element('h2', inline(block.text));
    case 'paragraph':
      return element('p', inline(block.text));
    case 'fields':
      return element(
        'dl',
        block.items.map(([label, text]) => element('dt', inline(label)) + element('dd', inline(text))),
        block.tone,
      );
    case 'list':
      return element(
        'ul',
        block.items.map((text) => element('li', inline(text))),
      );
    case 'steps':
      return element(
        'ol',
        block.items.map(({ text, isFault }) => element('li', inline(text), isFault ? 'bad' : undefined)),
      );
    case 'table':
      return tableOf(block.columns, block.items);
    case 'code':
      return element('pre', inline({ code: block.text }));
    case 'diagram':
      return `<figure tabindex="0">${inlined(block.svg)}</figure>`;
    case 'prose':
      return blocksHtml(block.markdown, block.lang);
    case 'folded':
      return element('details', [element('summary', inline(block.title)), ...block.items.map(blockOf)]);
  }
}

function tableOf(columns: readonly string[], rows: readonly Row[]): string {
  const head = columns.map((name) => element('th', inline(name)));
  const cellOf = (cell: Text, at: number): string => `<td data-label="${escapeXml(columns[at]!)}">${inline(cell)}</td>`;
  const body = rows.map(({ cells, tone }) => element('tr', cells.map(cellOf), tone));
  return element('table', [element('thead', element('tr', head)), element('tbody', body)]);
}

function element(tag: string, html: string | readonly string[], className?: string): string {
  return `<${tag}${className === undefined ? '' : ` class="${className}"`}>${[html].flat().join('\n')}</${tag}>`;
}

function inline(text: Text): string {
  return typeof text === 'string' ? escapeXml(text) : element('code', escapeXml(text.code));
}
