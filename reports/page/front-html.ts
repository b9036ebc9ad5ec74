/** Renders the front page, the glossary and the cheat sheet in one language. */

import { escapeXml } from '../escape.ts';
import { ownReportsPlace } from '../generated-files.ts';
import type { Language } from '../language/languages.ts';
import { wordsOf } from '../language/words.ts';
import { mainLabsFirst } from '../main-labs.ts';
import type { LabRunData } from '../run-data.ts';
import { exercisesOf } from '../study/exercise.ts';
import { reportLanguage } from '../study/fill.ts';
import { translatedRun } from '../study/labels.ts';
import { type Question, questionGroups, type Summary } from '../study/load-questions.ts';
import { localRuns } from '../study/local-runs.ts';
import type { Danger, Reference } from '../study/reference.ts';
import { practiceListHtml } from './editor-html.ts';
import { exerciseListHtml } from './exercise-html.ts';
import { findingsHtml } from './findings-html.ts';
import { anchor, blocksHtml, lineHtml, openingOf, plain, reportAnchor, trapHtml } from './inline-markdown.ts';
import { pathChoicesHtml } from './path-html.ts';
import { frontDemoHtml } from './playground-html.ts';

export function frontHtml(
  summaries: readonly Summary[],
  reference: Reference,
  runs: readonly LabRunData[],
  language: Language,
  isPlayed = false,
  local: readonly LabRunData[] = localRuns(runs),
  isEdited = false,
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
${findingsHtml(local, language)}
<div class="opening">
<p class="lead">${escapeXml(words.lead)}</p>
${pathChoicesHtml(reference.paths, language)}
${shortcutsHtml(local[0], language, isPlayed, isEdited)}
${ownReportsPlace(language)}
<h2>${escapeXml(words.groups.first)}</h2>
<ol class="cards">
${cards('first')}
</ol>
</div>
${isPlayed ? frontDemoHtml(language) : ''}
${later.join('\n')}
${isEdited ? practiceListHtml(language) : ''}
${exerciseListHtml(exercises, language)}
${reportsHtml(local, language)}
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
<p>${lineHtml(openingOf(answer), language)}</p>
${trapHtml(trap, language)}</li>`;
}

const reportOf = (run: LabRunData, language: Language): string => reportAnchor(run.lab, reportLanguage(run, language));

/** The links to everything that is not a question. Without a report, the last one leads to how to get one. */
function shortcutsHtml(
  latest: LabRunData | undefined,
  language: Language,
  isPlayed: boolean,
  isEdited: boolean,
): string {
  const { shortcuts, latestReport, latestRun, labeled } = wordsOf(language);
  const link = (target: string, name: string, about: string, className: string): string =>
    `<a class="${className}" href="#${target}"><strong>${escapeXml(name)}</strong> <small>${escapeXml(about)}</small></a>`;
  const to = (id: keyof typeof shortcuts, className = ''): string =>
    link(anchor(id, language), shortcuts[id].name, shortcuts[id].about, className);
  const report =
    latest === undefined
      ? to('reports')
      : link(reportOf(latest, language), latestReport, labeled(latestRun, latest.lab), 'latest');
  return `<nav class="shortcuts">${isEdited ? to('tasks', 'scripted') : ''}${to('exercises')}${to('course')}${isPlayed ? to('play', 'scripted') : ''}${report}</nav>`;
}

function reportsHtml(local: readonly LabRunData[], language: Language): string {
  const words = wordsOf(language);
  const items = [...local]
    .sort((a, b) => mainLabsFirst(a.lab, b.lab))
    .map(
      (run) =>
        `<li><a href="#${reportOf(run, language)}">${escapeXml(translatedRun(run, language).title)}</a> <span class="note">${run.lab}, ${run.startedAt.slice(0, 10)}</span></li>`,
    );
  return `<section id="${anchor('reports', language)}"><h2>${escapeXml(words.yourReports)}</h2>
${local.length === 0 ? blocksHtml(words.noReports, language) : `<ul>${items.join('\n')}</ul>`}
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
