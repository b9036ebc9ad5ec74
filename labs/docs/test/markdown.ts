/** The Markdown files of the repository, and their links and code blocks. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import MarkdownIt from 'markdown-it';

export const ROOT = resolve(import.meta.dirname, '../../..');
const SKIPPED = new Set(['node_modules', 'out', 'target']);
const markdown = new MarkdownIt({ html: true });

function filesUnder(directory: string): string[] {
  return readdirSync(join(ROOT, directory), { withFileTypes: true }).flatMap((entry) => {
    if (!entry.isDirectory()) return `${directory}/${entry.name}`;
    return SKIPPED.has(entry.name) ? [] : filesUnder(`${directory}/${entry.name}`);
  });
}

const workspaces: string[] = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')).workspaces;
export const FILES = ['README.md', ...workspaces.flatMap(filesUnder)];
/** Without the templates of reports, whose links are checked after rendering. */
export const PAGES = FILES.filter((path) => path.endsWith('.md') && !/\/text\.[^/]*$/.test(path));
export const MANUALS = PAGES.filter((path) => path === 'README.md' || /^\w+\/docs\//.test(path));

export const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');

/** As GitHub derives it from a heading. */
function anchorOf({ children }: { children: readonly { content: string }[] | null }): string {
  const text = (children ?? []).map(({ content }) => content).join('');
  return text
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
}

export function parse(text: string) {
  const tokens = markdown.parse(text, {});
  const inline = tokens.flatMap(({ children }) => children ?? []);
  const headings = tokens.filter((_, at) => tokens[at - 1]?.type === 'heading_open');
  return {
    links: inline.flatMap((token) => String(token.attrGet('href') ?? token.attrGet('src') ?? '') || []),
    spans: inline.filter(({ type }) => type === 'code_inline').map(({ content }) => content),
    blocks: tokens.filter(({ type }) => type === 'fence').map(({ info, content }) => ({ info, content })),
    anchors: [...headings.map(anchorOf), ...[...text.matchAll(/^<a id="([^"]+)"><\/a>$/gm)].map(([, id]) => id!)],
  };
}
