/** Reads the text format of exercises and course stages: a `#` title, then `##` sections of paragraphs or list items. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Language } from '../language/languages.ts';

interface Sections {
  readonly title: string;
  has(heading: string): boolean;
  /**
   * The paragraphs or list items of a section, each on one line.
   *
   * @throws Error if the section is missing.
   */
  blocks(heading: string): string[];
}

/** Reads `text.en.md` or `text.zh.md` in a directory. */
export function readSections(directory: string, language: Language): Sections {
  const file = join(directory, `text.${language}.md`);
  const [head, ...sections] = readFileSync(file, 'utf8').replaceAll('\r\n', '\n').split(/^## /m);
  const find = (heading: string): string | undefined => sections.find((each) => each.startsWith(`${heading}\n`));
  return {
    title: head!.replace(/^# /, '').trim(),
    has: (heading) => find(heading) !== undefined,
    blocks: (heading) => {
      const section = find(heading);
      if (section === undefined) throw new Error(`${file} has no section "${heading}"`);
      return section
        .slice(heading.length)
        .split(/\n\n+(?:- )?|\n- /)
        .flatMap((block) => block.trim().replace(/\n */g, language === 'zh' ? '' : ' ') || []);
    },
  };
}
