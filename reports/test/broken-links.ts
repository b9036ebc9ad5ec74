/** Checks the pages of a report directory as a static site. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const BASE = 'http://site.invalid/base/';

/** The links that leave the directory, lead to no file or anchor, or lead to Markdown, which a browser shows raw. */
export function brokenLinks(directory: string): string[] {
  const paths = globSync('**/*', { cwd: directory }).map((path) => path.replaceAll('\\', '/'));
  const pages = paths.filter((path) => path.endsWith('.html'));
  const textOf = (page: string): string =>
    readFileSync(join(directory, page), 'utf8').replace(/<script[\s\S]*?<\/script>/g, '');
  const ids = new Map(pages.map((page) => [page, new Set(textOf(page).match(/(?<= id=")[^"]+/g))]));
  const isBroken = (page: string, link: string): boolean => {
    const url = new URL(link, BASE + page);
    const [path = '', id = ''] = decodeURIComponent(url.href.slice(BASE.length)).split(/[#=]/);
    if (!url.href.startsWith(BASE) || !paths.includes(path) || path.endsWith('.md')) return true;
    return id !== '' && ids.get(path)?.has(id) !== true;
  };
  return pages.flatMap((page) =>
    [...new Set(textOf(page).match(/(?<= (?:href|src)=")(?!https?:|data:)[^"]*/g))]
      .filter((link) => isBroken(page, link))
      .map((link) => `${page}: ${link}`),
  );
}
