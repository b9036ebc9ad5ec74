/**
 * Renders the study guide as Markdown in one language: a file per question, the index, the exercises, the course,
 * the glossary, the whole guide as one file, and the charts that they show.
 *
 * The files of the primary language are `NAME.md`, and those of the other are `NAME.LANGUAGE.md`. Texts always link to
 * `NAME.md`, and the links are adjusted last.
 */
import { markdownText } from './escape.ts';
import { ownReportsPlace } from './generated-files.ts';
import { type Language, languages } from './language/languages.ts';
import { wordsOf } from './language/words.ts';
import { markdownTable } from './markdown-blocks.ts';
import { anchor, openingOf } from './page/inline-markdown.ts';
import { loadPlayground } from './page/playground-html.ts';
import type { LabRunData } from './run-data.ts';
import { COURSE } from './study/course.ts';
import { courseMarkdown, courseMarkdownLink } from './study/course-markdown.ts';
import { type ExerciseBrief, exercisesOf } from './study/exercise.ts';
import {
  EXERCISES_PAGE,
  exerciseListMarkdown,
  exerciseMarkdown,
  exerciseMarkdownLink,
} from './study/exercise-markdown.ts';
import { labLink } from './study/fill.ts';
import { type Question, questionGroups, type Summary } from './study/load-questions.ts';
import { localRuns } from './study/local-runs.ts';
import { pathId, pathSize, taskStop } from './study/paths.ts';
import { imagesOf, questionMarkdown } from './study/question-markdown.ts';
import { isRecorded } from './study/recorded.ts';
import type { Reference } from './study/reference.ts';

type Guide = {
  readonly summaries: readonly Summary[];
  readonly reference: Reference;
  readonly runs: ReadonlyMap<string, LabRunData>;
  readonly language: Language;
  readonly primary: Language;
  /** Whether `index.html` is next to the files. Default: true. */
  readonly hasPage?: boolean;
};

const WHOLE = 'study-guide';
/** Links to the files that exist in every language. */
const GUIDE_LINK = new RegExp(
  `\\]\\((\\d+-[\\w-]+|index|terms|${EXERCISES_PAGE}|${COURSE}|${WHOLE})\\.md(?=[#)])`,
  'g',
);

const joined = (blocks: readonly string[]): string => `${blocks.filter((block) => block !== '').join('\n\n')}\n`;
const linkTo = ({ question, title }: Summary): string => `[${title}](${question.name}.md)`;

/** The file of a page in a language. */
export function guideFile(name: string, language: Language, primary: Language): string {
  return language === primary ? `${name}.md` : `${name}.${language}.md`;
}

/** Returns the files by path. */
export function guideFiles(guide: Guide): Map<string, string> {
  const { summaries, runs, language, primary, hasPage = true } = guide;
  const words = wordsOf(language);
  const questions = summaries.map(({ question }) => question);
  const exercises = exercisesOf(questions, language);
  const other = languages.find((each) => each !== language)!;
  const fileOf = (name: string, of: Language): string => guideFile(name, of, primary);
  const files = new Map<string, string>();
  /** Adds a page, with a line of navigation under its title. */
  const add = (name: string, markdown: string, navigation: readonly string[]): void => {
    const localized = (text: string) => text.replace(GUIDE_LINK, (_, target) => `](${fileOf(target, language)}`);
    const links = [`[${words.otherLanguage}](${fileOf(name, other)})`, ...navigation.map(localized)];
    files.set(
      fileOf(name, language),
      localized(markdown).replace(/^# .*\n/, (title) => `${title}\n${links.join(' · ')}\n`),
    );
  };
  const home = `[${words.allQuestions}](index.md)`;

  const pages = questions.map((question, at) => {
    const sources = { language, question, runs, questions };
    for (const [path, svg] of imagesOf(sources)) files.set(path, svg);
    const page = questionMarkdown(question, sources, {
      hasTerms: true,
      playLink: hasPage ? playLink(question, language) : '',
    });
    const turn = ([-1, 1] as const).flatMap((by) => {
      const neighbor = summaries[at + by];
      return neighbor === undefined ? [] : words.labeled(by < 0 ? words.previous : words.next, linkTo(neighbor));
    });
    add(question.name, joined([page.trimEnd(), '---', turn.join('  \n')]), [home]);
    return page;
  });
  const tools = [
    `[${words.wholeGuide}](${WHOLE}.md)`,
    `[${words.terms}](terms.md)`,
    `[${words.anki}](anki.${language}.txt)`,
    hasPage
      ? `[${words.offlinePage}](index.html#${anchor('questions', language)})`
      : words.labeled(words.offlinePage, '`npx mqlab report serve`'),
  ];
  add('index', indexMarkdown(guide, exercises), tools);
  const tickets = exercises.flatMap((exercise) => exerciseMarkdown(exercise, language));
  add(EXERCISES_PAGE, joined([`# ${words.exercises}`, words.exercisesLead, ...tickets]), [home]);
  add(COURSE, joined(courseMarkdown(questions, language, '#')), [home]);
  add('terms', joined([`# ${words.terms}`, termsTable(guide), ...synonymsMarkdown(guide, '##')]), [home]);
  add(WHOLE, wholeMarkdown(guide, exercises, pages, tickets), [home]);
  return files;
}

function playLink({ id }: Question, language: Language): string {
  const { situations, strings } = loadPlayground();
  if (!situations.some(({ question }) => question === id)) return '';
  return `[${strings.link![language]}](index.html#${anchor('play', language)}=${id})`;
}

function groupsMarkdown({ summaries, language }: Guide, item: (summary: Summary) => string): string[] {
  return questionGroups.flatMap((group) => {
    const items = summaries.flatMap((summary, at) => {
      const number = `${at + 1}. `;
      if (summary.question.group !== group) return [];
      return number + item(summary).replaceAll('\n', `  \n${' '.repeat(number.length)}`);
    });
    return items.length === 0 ? [] : [`## ${wordsOf(language).groups[group]}`, items.join('\n')];
  });
}

/** Links to the steps of each path, which follow the questions. */
function pathChoicesMarkdown({ reference, language }: Guide): string[] {
  const words = wordsOf(language);
  const choices = reference.paths.map(
    (path) =>
      `- ${words.labeled(`**[${path.title[language]}](#${pathId(path)})**`, words.list(pathSize(path, language)))}`,
  );
  return [`## ${words.choosePath}`, choices.join('\n')];
}

/** Files without the page are read on a code host, where no report is the reader's own. */
function shortcutsMarkdown(guide: Guide): string[] {
  const { runs, language, hasPage = true } = guide;
  const words = wordsOf(language);
  const links = [`[${words.exercises}](${EXERCISES_PAGE}.md)`, courseMarkdownLink(language)];
  if (!hasPage) return [links.join(' · ')];
  links.push(`[${words.shortcuts.play.name}](index.html#${anchor('play', language)})`);
  const [latest] = localRuns(runs.values());
  const report = latest === undefined ? words.noReports : words.labeled(words.latestReport, labLink(latest.lab, guide));
  return [links.join(' · '), report, ownReportsPlace(language)];
}

function pathsMarkdown(guide: Guide, briefs: readonly ExerciseBrief[]): string[] {
  const { summaries, reference, language, hasPage = true } = guide;
  const words = wordsOf(language);
  const task = (lab: string): string => {
    const { id, title } = taskStop(lab, language);
    return hasPage
      ? `[${title}](index.html#${anchor(id, language)})`
      : words.labeled(words.taskLabel, labLink(lab, guide));
  };
  const practice = (name: string): string[] =>
    briefs
      .filter((each) => each.name === name)
      .map(({ title }) => exerciseMarkdownLink(name, words.labeled(words.exerciseLabel, title)));
  const paths = reference.paths.map((path) => {
    const items = path.steps.map(({ text, questions, tasks = [], exercises = [], hasCourse }) => {
      const links = questions.flatMap((id) => summaries.filter(({ question }) => question.id === id).map(linkTo));
      links.push(...tasks.map(task), ...exercises.flatMap(practice));
      if (hasCourse) links.push(courseMarkdownLink(language));
      return [`- ${text[language]}`, ...links.map((link) => `  - ${link}`)].join('\n');
    });
    return `<a id="${pathId(path)}"></a>\n\n### ${path.title[language]}\n\n${items.join('\n')}`;
  });
  return [`## ${words.paths}`, ...paths];
}

function mapMarkdown({ summaries, reference, language }: Guide): string[] {
  const words = wordsOf(language);
  const { title, lead, dangers } = reference.maps[language];
  const rows = dangers.map(({ place, anomaly, what, fix, question }) => {
    const found = summaries.find((each) => each.question.id === question);
    const word = words.anomalies[anomaly];
    return [place, found === undefined ? word : `[${word}](${found.question.name}.md)`, what, fix];
  });
  const columns = words.mapColumns.map((name) => ({ name }));
  return [`## ${title}`, lead, markdownTable(columns, rows)];
}

function indexMarkdown(guide: Guide, exercises: readonly ExerciseBrief[]): string {
  const words = wordsOf(guide.language);
  const item = (summary: Summary): string =>
    `**${linkTo(summary)}**\n${openingOf(summary.answer)}\n**${words.trap}** ${summary.trap.replace(/\s+/g, ' ')}`;
  const labs = [...guide.runs.values()].filter((run) => !isRecorded(run)).map(({ lab }) => labLink(lab, guide));
  return joined([
    `# ${words.title}`,
    words.lead,
    ...pathChoicesMarkdown(guide),
    ...shortcutsMarkdown(guide),
    ...groupsMarkdown(guide, item),
    ...exerciseListMarkdown(exercises, guide.language),
    ...pathsMarkdown(guide, exercises),
    ...mapMarkdown(guide),
    `## ${words.headings.evidence}`,
    `[${words.claims}](claims.md)`,
    labs.length === 0 ? '' : words.labeled(words.reports, labs.join(', ')),
  ]);
}

function termsTable({ reference, language }: Guide): string {
  const other = language === 'en' ? 'zh' : 'en';
  const rows = reference.terms.map(({ name, meaning }) => [
    markdownText(name[language]),
    markdownText(name[other]),
    meaning[language],
  ]);
  const columns = wordsOf(language).termColumns.map((name) => ({ name }));
  return markdownTable(columns, rows);
}

function synonymsMarkdown({ reference: { synonyms = [] }, language }: Guide, level: string): string[] {
  const items = synonyms.map((words) => `- ${markdownText(words.join(', '))}`);
  return [`${level} ${wordsOf(language).synonyms}`, items.join('\n')];
}

/** All pages in one file. Their headings move down a level, and links between them stay inside the file. */
function wholeMarkdown(
  guide: Guide,
  exercises: readonly ExerciseBrief[],
  pages: readonly string[],
  tickets: readonly string[],
): string {
  const words = wordsOf(guide.language);
  const questions = guide.summaries.map(({ question }) => question);
  const demoted = pages.map((page, at) => {
    const body = page.replace(/^(`{3,}).*\n[\s\S]*?^\1$|^#+ /gm, (match, fence) => (fence ? match : `#${match}`));
    return `<a id="${questions[at]!.id}"></a>\n\n${body.trimEnd()}`;
  });
  return joined([
    `# ${words.title}`,
    words.lead,
    ...pathChoicesMarkdown(guide),
    ...groupsMarkdown(guide, linkTo),
    ...exerciseListMarkdown(exercises, guide.language),
    ...pathsMarkdown(guide, exercises),
    ...demoted,
    ...tickets,
    `<a id="${COURSE}"></a>`,
    ...courseMarkdown(questions, guide.language, '##'),
    ...mapMarkdown(guide),
    `## ${words.terms}`,
    termsTable(guide),
    ...synonymsMarkdown(guide, '###'),
  ])
    .replaceAll(`](${EXERCISES_PAGE}.md#`, '](#')
    .replaceAll(`](${COURSE}.md)`, `](#${COURSE})`)
    .replace(/\]\(\d+-([\w-]+)\.md\)/g, '](#$1)');
}
