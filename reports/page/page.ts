/**
 * Renders the offline page: the study guide in every language, the reports, and the engine pack. Its content
 * security policy allows no request but that for the editor's script. The policy allows `eval`, because the protocol
 * codecs and the view bundle are compiled at run time.
 *
 * Without JavaScript, the page reads as one long document. The scripts show one section at a time, and add search, the
 * story player and the quiz.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pageDarkRules } from '../charts/theme.ts';
import { PLAYGROUND_DIRECTORY } from '../content.ts';
import { escapeXml } from '../escape.ts';
import { type Language, languages } from '../language/languages.ts';
import { reportWords } from '../language/report-words.ts';
import { type Words, wordsOf } from '../language/words.ts';
import type { LabRunData } from '../run-data.ts';
import { exercisesOf } from '../study/exercise.ts';
import type { Question, Summary } from '../study/load-questions.ts';
import type { Reference } from '../study/reference.ts';
import { courseHtml } from './course-html.ts';
import { editorLinks, editorSectionsHtml } from './editor-html.ts';
import { exerciseHtml } from './exercise-html.ts';
import { frontHtml, sheetHtml, termsHtml } from './front-html.ts';
import { anchor } from './inline-markdown.ts';
import { type Fragment, type PageDocument, renderFragment } from './markdown-page.ts';
import { pathHtml } from './path-html.ts';
import { experimentHtml, plannerHtml, playgroundHtml } from './playground-html.ts';
import { questionHtml } from './question-html.ts';
import { quizHtml } from './quiz-html.ts';

const read = (name: string): string => readFileSync(new URL(name, import.meta.url), 'utf8');
const styleSheets = [
  ...[
    'page.css',
    'front.css',
    'path.css',
    'code.css',
    'exercise.css',
    'story.css',
    'quiz.css',
    'report.css',
    '../cluster-view/cluster-view.css',
  ].map(read),
  ...['playground.css', 'diagram.css', 'experiment.css'].map((name) =>
    readFileSync(join(PLAYGROUND_DIRECTORY, name), 'utf8'),
  ),
].join('\n');
const scripts = [
  'views',
  'tables',
  'search-rank',
  'search',
  'engine',
  'prediction',
  'player',
  'playground',
  'planner',
  'experiment',
  'editor',
  'paths',
  'quiz-cards',
  'quiz-report',
  'quiz',
]
  .map((name) => read(`script/${name}.js`))
  .join('\n');

type Page = {
  readonly title: string;
  readonly language: Language;
  /** The results that the questions quote. */
  readonly runs: ReadonlyMap<string, LabRunData>;
  /** The reader's runs, in which no recorded result stands in. */
  readonly localRuns?: readonly LabRunData[];
  readonly questions: readonly Question[];
  readonly summaries: Readonly<Record<Language, readonly Summary[]>>;
  readonly reference: Reference;
  /** The Anki decks by language. */
  readonly cards: Readonly<Record<Language, string>>;
  /** The index of claims, then the lab and benchmark reports. */
  readonly documents: readonly PageDocument[];
  /** SVG files by the path that the Markdown uses. */
  readonly charts: ReadonlyMap<string, string>;
  /**
   * The engine pack, which `script/engine.js` unpacks. Without it, the page has no playground and stories are static.
   */
  readonly engine?: Uint8Array | undefined;
  /** The URL of the editor's script, relative to the page. Without it, no lab can be edited. */
  readonly editor?: string | undefined;
};

/** A lab's controls come before the commands to try next. */
function withControls({ html, headings }: Fragment, { run, language = 'en' }: PageDocument): string {
  if (run === undefined) return html;
  const next = headings.find(({ level, text }) => level === 2 && text === reportWords[language].next);
  const at = next === undefined ? html.length : html.lastIndexOf('<', html.indexOf(` id="${next.id}"`));
  return html.slice(0, at) + experimentHtml(run, language) + html.slice(at);
}

/** Without JavaScript, a report is collapsed until the reader opens it. */
function reportHtml(
  document: PageDocument,
  { charts, language, questions, engine, editor }: Page,
  home: string,
): string {
  const fragment = renderFragment(document, charts);
  const links = editor && document.run ? editorLinks(document.run.lab, document.language ?? 'en') : '';
  const html = (engine === undefined ? fragment.html : withControls(fragment, document)).replace('</h2>', `$&${links}`);
  // A lab's name leads to its report too, unless a question has that name.
  const isTaken = questions.some(({ id }) => anchor(id, document.language ?? 'en') === document.id);
  const alias = document.titleId === undefined || isTaken ? '' : ` id="${document.id}"`;
  const title = fragment.headings[0]?.text ?? document.id;
  const back = `<p class="crumb"><a href="#${home}" data-home>${escapeXml(wordsOf(document.language ?? language).allQuestions)}</a></p>`;
  return `<section class="view report" lang="${document.language ?? 'en'}" data-anchor="${document.titleId ?? document.id}">${back}<details${alias}><summary>${escapeXml(title)}</summary>\n${html}</details></section>`;
}

function studyHtml(page: Page, language: Language): string {
  const { questions, runs, summaries, reference, engine } = page;
  const isPlayed = engine !== undefined;
  const isEdited = page.editor !== undefined;
  if (questions.length === 0) return '';
  const articles = questions.map((question, at) => {
    const [before, after] = [questions[at - 1], questions[at + 1]];
    return questionHtml(
      question,
      { language, question, runs, questions, hasRecordedReports: true },
      {
        number: at + 1,
        isPlayed,
        isEdited,
        ...(before === undefined ? {} : { before }),
        ...(after === undefined ? {} : { after }),
      },
    );
  });
  return [
    frontHtml(summaries[language], reference, [...runs.values()], language, isPlayed, page.localRuns, isEdited),
    ...reference.paths.map((path) => pathHtml(path, questions, language)),
    ...articles,
    ...exercisesOf(questions, language).map((exercise) => exerciseHtml(exercise, language)),
    courseHtml(questions, language),
    ...(isPlayed ? [playgroundHtml(summaries[language], language), plannerHtml(language)] : []),
    editorSectionsHtml(language, runs, isEdited),
    sheetHtml(summaries[language], reference, language),
    termsHtml(reference, language),
  ].join('\n');
}

function studyTools(language: Language, words: Words): string {
  const other = languages.find((each) => each !== language)!;
  return `<div class="find scripted"><input type="search" autocomplete="off" placeholder="${escapeXml(words.search)}  /" aria-label="${escapeXml(words.search)}" data-nothing="${escapeXml(words.nothingFound)}" data-lesson="${escapeXml(words.foundLesson)}"><ul class="found" hidden></ul></div>
<button type="button" class="scripted" data-go="quiz">${escapeXml(words.quiz)}</button>
<a class="button" href="#${anchor('questions', other)}" hreflang="${other}" lang="${other}" data-language="${other}">${escapeXml(words.otherLanguage)}</a>`;
}

function headerHtml(language: Language, home: string): string {
  const words = wordsOf(language);
  return `<div class="bar" lang="${language}" data-damaged="${escapeXml(words.damagedLink)}">
<a class="skip" href="#main">${escapeXml(words.skip)}</a>
<a class="brand" href="#${home}">mqlab</a>
${home === 'claims' ? '' : studyTools(language, words)}
<button type="button" class="scripted" data-do="theme" data-words="${escapeXml(words.themes.join('|'))}" title="${escapeXml(words.themes[0]!)}" aria-label="${escapeXml(words.themes[0]!)}">◐</button>
</div>`;
}

export function renderPage(page: Page): string {
  const { language, documents, cards, engine } = page;
  const hasQuestions = page.questions.length > 0;
  const homeOf = (each: Language): string => (hasQuestions ? anchor('questions', each) : 'claims');
  const inOrder = [language, ...languages.filter((each) => each !== language)];
  return `<!doctype html>
<html lang="${language}" data-language="${language}">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; script-src 'self' file: 'unsafe-inline' 'unsafe-eval'; worker-src blob:; img-src data:">
<link rel="icon" href="data:,">
${page.editor === undefined ? '' : `<meta name="editor" content="${page.editor}">`}
<title>${escapeXml(page.title)}</title>
<script>
document.documentElement.classList.add('js');
addEventListener('DOMContentLoaded', () => {
${scripts}
});
</script>
<style>
${styleSheets}
${pageDarkRules()}
</style>
</head>
<body>
<header>
${(hasQuestions ? inOrder : [language]).map((each) => headerHtml(each, homeOf(each))).join('\n')}
</header>
<main id="main">
${inOrder.map((each) => studyHtml(page, each)).join('\n')}
${hasQuestions ? inOrder.map((each) => quizHtml(page.questions, page.reference.paths, each)).join('\n') : ''}
${documents.map((document) => reportHtml(document, page, homeOf(document.language ?? language))).join('\n')}
</main>
${hasQuestions ? languages.map((each) => `<template id="anki-${each}">${escapeXml(cards[each])}</template>`).join('\n') : ''}
${engine === undefined ? '' : `<script type="text/plain" id="engine">${Buffer.from(engine).toString('base64')}</script>`}
</body>
</html>
`;
}
