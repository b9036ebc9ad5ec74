/**
 * Renders the static part of the lab editor: two sections per lab, one for a shared link, and the links to them.
 * `script/editor.js` loads the editor, which is in `labs/study/editor/`.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { escapeRegExp } from '@mqlab/core/support/regexp.ts';
import { CATALOG_DIRECTORY } from '../content.ts';
import { escapeXml } from '../escape.ts';
import { keyOf } from '../language/label.ts';
import type { Language } from '../language/languages.ts';
import { defineWords } from '../language/vocabulary.ts';
import { wordsOf } from '../language/words.ts';
import { mainLabsFirst } from '../main-labs.ts';
import { questionsOf } from '../render-summary.ts';
import type { LabRunData } from '../run-data.ts';
import { lessonPlace } from '../study/fill.ts';
import { lessonOf, textsOf, translationsOf } from '../study/lesson-file.ts';
import { labsOf, type Question } from '../study/load-questions.ts';
import { anchor, blocksHtml, reportAnchor, viewLink } from './inline-markdown.ts';

/** Beside the page. */
export const EDITOR_FILE = 'mqlab-editor.js';

const editorWords = defineWords({
  en: {
    run: 'Run it yourself',
    practice: 'Practice',
    repair: 'Practice: repair the bug',
    lesson: 'Lesson',
    shared: 'A shared lab',
    lead: "Change the code, and run it. mqlab's broker runs in this page, with simulated time, network and disks.",
    list: 'Repair a bug in the page',
    listLead: 'Each task is a short program with a bug. Edit it until no fault breaks it. Start with the first three.',
    loading: 'Loading the editor…',
    missing: `The editor did not load. It needs the file ${EDITOR_FILE} beside this page, as "mqlab report serve" builds it.`,
  },
  zh: {
    run: '动手运行',
    practice: '修 bug',
    repair: '修好这个 bug',
    lesson: '实验讲解',
    shared: '别人分享的实验',
    lead: '修改代码，然后运行。mqlab 的 broker 就在这个页面里，时间、网络和磁盘都是模拟的。',
    list: '在页面里修 bug',
    listLead: '每道题是一段带 bug 的小程序。修改它，让它在各种故障下都不出错。建议先做前三道。',
    loading: '正在加载编辑器…',
    missing: `编辑器没有加载成功。这个页面的同一目录下需要有 ${EDITOR_FILE}，可以用 mqlab report serve 生成。`,
  },
});

let sources: ReadonlyMap<string, string> | undefined;

/** The file of each lab that has a bug and a fix. */
export function editableLabs(): ReadonlyMap<string, string> {
  sources ??= new Map(
    readdirSync(CATALOG_DIRECTORY)
      .sort()
      .sort(mainLabsFirst)
      .map((lab) => [lab, join(CATALOG_DIRECTORY, lab, 'lab.ts')] as const)
      .flatMap(([lab, path]) => (existsSync(path) ? [[lab, readFileSync(path, 'utf8')] as const] : []))
      .filter(([lab, source]) => source.includes('defineLab(') && lessonOf(lab) !== undefined),
  );
  return sources;
}

/** For each literal of a lab file that is a sentence, such as the message of a check: the keys of labels that fit it. */
export function sentencesIn(source: string): RegExp[] {
  return [...source.matchAll(/(['`])((?:(?!\1).)+\.)\1/g)].map(([, , text]) => {
    const parts = text!.split(/\$\{.*?\}/).map((part) => escapeRegExp(keyOf(part)));
    return new RegExp(`^${parts.join('\\S+')}$`);
  });
}

const titleOf = (lab: string, language: Language): string => lessonOf(lab)![language].title;

/** Empty if the lab has no bug and fix. */
export function editorLinks(lab: string, language: Language, label = ''): string {
  if (!editableLabs().has(lab)) return '';
  const { run, repair } = editorWords(language);
  const link = (mode: string, text: string): string =>
    `<a class="button" href="#${anchor(`${mode}.${lab}`, language)}">${text}</a>`;
  return `<p class="scripted to-editor">${link('run', run)} ${link('practice', repair)} <small>${escapeXml(label)}</small></p>`;
}

const firstQuestions = new WeakMap<readonly Question[], ReadonlyMap<Question | undefined, readonly string[]>>();

/** The links to the question's own lab, and to those whose lessons lead to it. */
export function editorLinksOf(question: Question, all: readonly Question[], language: Language): string {
  if (!firstQuestions.has(all))
    firstQuestions.set(
      all,
      Map.groupBy(editableLabs().keys(), (lab) => questionsOf(lab, all)[0]),
    );
  const labs = new Set([...labsOf(question).slice(0, 1), ...(firstQuestions.get(all)!.get(question) ?? [])]);
  return [...labs].map((lab) => editorLinks(lab, language, lessonOf(lab)?.[language].title)).join('');
}

/** The practice tasks on the front page. */
export function practiceListHtml(language: Language): string {
  const words = editorWords(language);
  const items = [...editableLabs().keys()].map(
    (lab) => `<li>${viewLink(`practice.${lab}`, titleOf(lab, language), language)}</li>`,
  );
  return `<section class="exercises tasks scripted" id="${anchor('tasks', language)}"><h2>${words.list}</h2>
<p>${words.listLead}</p>
<ul>${items.join('')}</ul>
</section>`;
}

/** @param isEdited The page has the editor. The study paths lead to the tasks even without it. */
export function editorSectionsHtml(
  language: Language,
  runs: ReadonlyMap<string, LabRunData>,
  isEdited: boolean,
): string {
  const words = editorWords(language);
  const section = (id: string, data: string, links: readonly string[], title: string, body: string): string =>
    `<section class="view lab-editor scripted" id="${anchor(id, language)}" lang="${language}"${data}>
<p class="crumb">${[viewLink('questions', wordsOf(language).allQuestions, language), ...links].join(' · ')}</p>
<h1 tabindex="-1">${escapeXml(title)}</h1>${body}<div class="place"></div></section>`;
  const ofLabs = [...editableLabs()].flatMap(([lab, source]) => {
    const [task = '', ...hint] = textsOf(lessonOf(lab)![language], 'practice').map((text) =>
      blocksHtml(text, language),
    );
    const sentences = sentencesIn(source);
    const labels = translationsOf(lab, language).filter(
      ([text, own]) => text !== own && sentences.some((sentence) => sentence.test(keyOf(text))),
    );
    const data = ` data-lab="${lab}" data-labels="${escapeXml(JSON.stringify(Object.fromEntries(labels)))}"`;
    const run = runs.get(lab);
    const lesson = run ? [`<a href="#${reportAnchor(...lessonPlace(run, language))}">${words.lesson}</a>`] : [];
    const title = (kind: string): string => words.labeled(kind, titleOf(lab, language));
    return [
      section(
        `run.${lab}`,
        ` data-mode="run"${data}`,
        [...lesson, viewLink(`practice.${lab}`, words.repair, language)],
        title(words.run),
        `<p class="lead">${words.lead}</p>`,
      ),
      section(
        `practice.${lab}`,
        ` data-mode="practice"${data}`,
        isEdited ? [viewLink('tasks', words.list, language), ...lesson] : lesson,
        title(words.practice),
        `<div class="lead">${task}</div><template>${hint.join('')}</template>`,
      ),
    ];
  });
  const notes = `<template id="${anchor('editor-notes', language)}"><p class="note">${words.loading}</p><p role="alert">${words.missing}</p></template>`;
  return [...ofLabs, section('shared', '', [], words.shared, ''), notes].join('\n');
}
