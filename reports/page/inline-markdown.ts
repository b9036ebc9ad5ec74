/**
 * Converts the filled Markdown of questions to HTML. Raw HTML is disabled. Links to questions and reports become
 * anchors.
 */
import MarkdownIt from 'markdown-it';
import { escapeXml } from '../escape.ts';
import type { Language } from '../language/languages.ts';
import { wordsOf } from '../language/words.ts';
import type { ClaimVerdict } from '../run-data.ts';
import { countWords } from '../study/count-words.ts';
import { codeBlockHtml } from './code-html.ts';

type Tone = 'good' | 'half' | 'bad' | 'open';

export const tones: Readonly<Record<ClaimVerdict, Tone>> = {
  confirmed: 'good',
  refuted: 'bad',
  conditional: 'half',
  outdated: 'half',
  'not measurable here': 'open',
  inconclusive: 'open',
};

/** The anchor of a section in a language. English anchors have no prefix. */
export function anchor(id: string, language: Language): string {
  return language === 'en' ? id : `${language}.${id}`;
}

/** A link to a section in a language. The label loses its Markdown syntax. */
export function viewLink(id: string, label: string, language: Language): string {
  return `<a href="#${anchor(id, language)}">${escapeXml(plain(label))}</a>`;
}

/** The anchor of a lab's report. The lab's name alone is not enough, because a question can have the same name. */
export function reportAnchor(lab: string, language: Language): string {
  return anchor(`report.${lab}`, language);
}

function parserOf(language: Language): InstanceType<typeof MarkdownIt> {
  const markdown = new MarkdownIt({ html: false, linkify: false, typographer: false, highlight: codeBlockHtml });
  markdown.renderer.rules.link_open = (tokens, index, options, _env, self) => {
    const token = tokens[index];
    const href = String(token?.attrGet('href') ?? '');
    const [, number, name, suffix] = /^(\d+-)?([a-z][\w-]*)(\.zh)?\.md$/.exec(href) ?? [];
    if (name === undefined) token?.attrSet('rel', 'noopener noreferrer');
    else if (number === undefined) token?.attrSet('href', `#${reportAnchor(name, suffix === undefined ? 'en' : 'zh')}`);
    else token?.attrSet('href', `#${anchor(name, language)}`);
    return self.renderToken(tokens, index, options);
  };
  return markdown;
}

const parsers: Partial<Record<Language, InstanceType<typeof MarkdownIt>>> = {};

export function blocksHtml(markdown: string, language: Language): string {
  parsers[language] ??= parserOf(language);
  return parsers[language].render(markdown).trim();
}

export function lineHtml(markdown: string, language: Language): string {
  parsers[language] ??= parserOf(language);
  return parsers[language].renderInline(markdown.replace(/\s*\n\s*/g, ' '));
}

/** A question's trap with its label. */
export function trapHtml(trap: string, language: Language): string {
  return `<p class="trap"><b>${escapeXml(wordsOf(language).trap)}</b> ${lineHtml(trap, language)}</p>`;
}

/** Strips the Markdown syntax. */
export function plain(markdown: string): string {
  return markdown
    .replace(/\[([^\]]*)\]\([^)]*\)/g, '$1')
    .replace(/\*\*|`/g, '')
    .replace(/\\(?=[!-/:-@[-`{-~])/g, '')
    .replace(/\s+/g, ' ')
    .trim();
}

const OPENING_WORDS_MIN = 15;

/** The sentences of an answer that its card shows. A short first sentence, such as "They can.", says too little. */
export function openingOf(markdown: string, wordsMin = OPENING_WORDS_MIN): string {
  const line = markdown.replace(/\s+/g, ' ').trim();
  const openings = [...line.matchAll(/[.!?](?=\s)|[。！？]/g)].map(({ index }) => line.slice(0, index + 1));
  return openings.find((opening) => countWords(opening) >= wordsMin) ?? line;
}
