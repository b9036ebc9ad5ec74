/** Renders the front page, the glossary and the cheat sheet in one language. */
import { escapeXml } from '../escape.ts';
import type { Language } from '../language/languages.ts';
import { wordsOf } from '../language/words.ts';
import type { LabRunData } from '../run-data.ts';
import { type ExerciseBrief, exercisesOf } from '../study/exercise.ts';
import { type Question, questionGroups, type Summary } from '../study/load-questions.ts';
import type { Danger, Reference } from '../study/reference.ts';
import { courseLink } from './course-html.ts';
import { exerciseLink, exerciseListHtml } from './exercise-html.ts';
import { anchor, blocksHtml, firstSentence, lineHtml, plain, trapHtml } from './inline-markdown.ts';
import { frontDemoHtml } from './playground-html.ts';

export function frontHtml(
  summaries: readonly Summary[],
  reference: Reference,
  runs: readonly LabRunData[],
  language: Language,
  isPlayed = false,
): string {
  const words = wordsOf(language);
  const cards = (group: Question['group']): string =>
    summaries
      .filter(({ question }) => question.group === group)
      .map((each) => card(each, language))
      .join('\n');
  const later = questionGroups.slice(1).map((group) => {
    const items = cards(group);
    return items === '' ? '' : `<h2>${escapeXml(words.groups[group])}</h2>\n<ol class="cards more">\n${items}\n</ol>`;
  });
  const to = (id: string, label: string): string =>
    `<li><a href="#${anchor(id, language)}">${escapeXml(label)}</a></li>`;
  const exercises = exercisesOf(
    summaries.map(({ question }) => question),
    language,
  );
  const machines = [...new Set(runs.map(({ machine }) => `${machine.cpu}, ${machine.kernel}`))].sort();
  const newest = runs.toSorted((a, b) => (a.startedAt < b.startedAt ? 1 : -1))[0];
  return `<section class="view front" id="${anchor('questions', language)}" lang="${language}">
<h1 tabindex="-1">${escapeXml(words.title)}</h1>
<p class="lead">${escapeXml(words.lead)}</p>
${exerciseListHtml(exercises, language)}
${isPlayed ? frontDemoHtml(language) : ''}
${pathsHtml(reference, summaries, exercises, language)}
<ol class="cards">
${cards('first')}
</ol>
${later.join('\n')}
${mapHtml(reference, summaries, language)}
<ul class="tools">
<li class="scripted"><button type="button" data-go="quiz">${escapeXml(words.quiz)}</button></li>
${to('sheet', words.sheet)}
<li><a download="mqlab-${language}.txt" href="anki.${language}.txt" data-anki="${language}">${escapeXml(words.anki)}</a></li>
${to('terms', words.terms)}
<li><a href="#claims">${escapeXml(words.claims)}</a></li>
</ul>
${newest === undefined ? '' : `<p class="note">${escapeXml(words.source(newest.startedAt.slice(0, 10), machines.join('; ')))}</p>`}
</section>`;
}

function card({ question, title, answer, trap }: Summary, language: Language): string {
  return `<li><a href="#${anchor(question.id, language)}"><strong>${escapeXml(plain(title))}</strong></a>
<p>${lineHtml(firstSentence(answer), language)}</p>
${trapHtml(trap, language)}</li>`;
}

/** The study paths are collapsed, so that the questions stay on the first screen. */
function pathsHtml(
  { paths }: Reference,
  summaries: readonly Summary[],
  briefs: readonly ExerciseBrief[],
  language: Language,
): string {
  const words = wordsOf(language);
  const practice = (name: string): string[] =>
    briefs
      .filter((each) => each.name === name)
      .map(({ title }) => `<li>${exerciseLink(name, words.labeled(words.exerciseLabel, title), language)}</li>`);
  const link = (id: string): string[] =>
    summaries
      .filter(({ question }) => question.id === id)
      .map(({ title }) => `<li><a href="#${anchor(id, language)}">${escapeXml(plain(title))}</a></li>`);
  const items = paths.map(({ title, steps }) => {
    const list = steps.map(({ text, questions, exercises = [], hasCourse }) => {
      const course = hasCourse ? `<li>${courseLink(language)}</li>` : '';
      const links = [...questions.flatMap(link), ...exercises.flatMap(practice), course].join('');
      const quiz = `<a class="scripted" href="#${anchor('quiz', language)}=${questions.join()}">${escapeXml(words.quizThese)}</a>`;
      return `<li>${lineHtml(text[language], language)}${links === '' ? '' : `<ul>${links}</ul>`}${questions.length === 0 ? '' : `<p>${quiz}</p>`}</li>`;
    });
    return `<details name="paths-${language}"><summary>${escapeXml(title[language])}</summary><ul>${list.join('\n')}</ul></details>`;
  });
  return `<section class="paths" id="${anchor('paths', language)}"><h2>${escapeXml(words.paths)}</h2>
${items.join('\n')}
</section>`;
}

const signs = { lost: '✕', duplicated: '2×', reordered: '⇄' } as const;

/** The map has one row per place between the producer and the database. */
function mapHtml({ maps }: Reference, summaries: readonly Summary[], language: Language): string {
  const words = wordsOf(language);
  const { title, lead, dangers } = maps[language];
  const places = [...new Set(dangers.map(({ place }) => place))];
  const dangerHtml = ({ anomaly, what, fix, question }: Danger): string => {
    const isWritten = summaries.some((each) => each.question.id === question);
    const sign = `<span class="anomaly ${anomaly}">${signs[anomaly]} ${escapeXml(words.anomalies[anomaly])}</span>`;
    const event = lineHtml(what, language);
    return `<li>${isWritten ? `<a href="#${anchor(question, language)}">${sign}</a>` : sign} <span>${event} <b>${lineHtml(fix, language)}</b></span></li>`;
  };
  const rows = places.map(
    (place) =>
      `<li><h3>${escapeXml(place)}</h3><ul>${dangers
        .filter((danger) => danger.place === place)
        .map(dangerHtml)
        .join('\n')}</ul></li>`,
  );
  return `<section class="map" id="${anchor('map', language)}"><h2>${escapeXml(title)}</h2><p>${escapeXml(lead)}</p>
<ol>
${rows.join('\n')}
</ol></section>`;
}

export function termsHtml({ terms, synonyms = [] }: Reference, language: Language): string {
  const other = language === 'en' ? 'zh' : 'en';
  const items = terms.map(
    ({ name, meaning }) =>
      `<div class="term"><dt>${escapeXml(name[language])} <span lang="${other}">${escapeXml(name[other])}</span></dt><dd>${lineHtml(meaning[language], language)}</dd></div>`,
  );
  return `<section class="view" id="${anchor('terms', language)}" lang="${language}">
<h1 tabindex="-1">${escapeXml(wordsOf(language).terms)}</h1>
<dl class="terms">${items.join('\n')}</dl>
<h2>${escapeXml(wordsOf(language).synonyms)}</h2>
<ul class="synonyms">${synonyms.map((words) => `<li>${escapeXml(words.join(', '))}</li>`).join('\n')}</ul>
</section>`;
}

/** The cheat sheet: all answers and traps, for printing. */
export function sheetHtml(summaries: readonly Summary[], reference: Reference, language: Language): string {
  const words = wordsOf(language);
  const answers = summaries.map(
    ({ title, answer, trap }) =>
      `<section><h2>${escapeXml(plain(title))}</h2>${blocksHtml(answer, language)}${trapHtml(trap, language)}</section>`,
  );
  const dangers = reference.maps[language].dangers.map(
    ({ place, anomaly, fix }) =>
      `<li>${escapeXml(place)}, ${escapeXml(words.anomalies[anomaly])}: ${lineHtml(fix, language)}</li>`,
  );
  return `<section class="view sheet" id="${anchor('sheet', language)}" lang="${language}">
<p class="crumb"><a href="#${anchor('questions', language)}">${escapeXml(words.allQuestions)}</a> <button type="button" class="scripted" data-do="print">${escapeXml(words.print)}</button></p>
<h1 tabindex="-1">${escapeXml(words.title)}</h1>
<div class="paper">
${answers.join('\n')}
<section><h2>${escapeXml(reference.maps[language].title)}</h2><ul>${dangers.join('')}</ul></section>
</div>
</section>`;
}
