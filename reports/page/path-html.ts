/**
 * Renders the study paths in one language: the choices on the front page, and a view for each. `script/paths.js` fills
 * in the progress.
 */
import { escapeXml } from '../escape.ts';
import type { Language } from '../language/languages.ts';
import { wordsOf } from '../language/words.ts';
import { COURSE } from '../study/course.ts';
import { exerciseId, exercisesOf } from '../study/exercise.ts';
import type { Question } from '../study/load-questions.ts';
import { pathId, pathSize, type StudyPath, taskStop } from '../study/paths.ts';
import { anchor, lineHtml, plain, viewLink } from './inline-markdown.ts';

/** Something to check off. `id` is its anchor, and `title` is Markdown. */
type Stop = { readonly id: string; readonly title: string };

export function pathChoicesHtml(paths: readonly StudyPath[], language: Language): string {
  const choices = paths.map((path) => {
    const size = pathSize(path, language).map((count) => `<span>${escapeXml(count)}</span>`);
    return `<li><a href="#${anchor(pathId(path), language)}"><strong>${escapeXml(path.title[language])}</strong> <small><b></b>${size.join(' ')}</small></a></li>`;
  });
  return `<section class="paths" id="${anchor('paths', language)}"><h2>${escapeXml(wordsOf(language).choosePath)}</h2>
<ul>${choices.join('\n')}</ul>
</section>`;
}

/** The script shows this under a question, an exercise or the course while the path is chosen. */
function navigationHtml(path: StudyPath, language: Language): string {
  const words = wordsOf(language);
  const link = (rel: string, label: string): string =>
    `<a rel="${rel}"><small>${escapeXml(label)}</small> <span></span></a>`;
  return `<template><nav class="path-turn" aria-label="${escapeXml(words.path)}">
<p class="path-status"><label><input type="checkbox" data-stop>${escapeXml(words.pathDone)}</label> ${viewLink(pathId(path), words.labeled(words.path, path.title[language]), language)} <output></output> <button type="button" data-do="leave-path">${escapeXml(words.pathLeave)}</button></p>
<div class="turn">${link('prev', words.previous)}${link('next', words.next)}</div></nav></template>`;
}

export function pathHtml(path: StudyPath, written: readonly Question[], language: Language): string {
  const words = wordsOf(language);
  const briefs = exercisesOf(written, language);
  const toQuestion = (id: string): Stop[] =>
    written.filter((each) => each.id === id).map(({ texts }) => ({ id, title: texts[language].title }));
  const toExercise = (name: string): Stop[] =>
    briefs
      .filter((each) => each.name === name)
      .map(({ title }) => ({ id: exerciseId(name), title: words.labeled(words.exerciseLabel, title) }));
  const stopsByStep = path.steps.map(({ questions, tasks = [], exercises = [], hasCourse }) => [
    ...questions.flatMap(toQuestion),
    ...tasks.map((lab) => taskStop(lab, language)),
    ...exercises.flatMap(toExercise),
    ...(hasCourse ? [{ id: COURSE, title: words.course }] : []),
  ]);
  const box = ({ id, title }: Stop): string =>
    `<input type="checkbox" class="scripted" data-stop="${id}" aria-label="${escapeXml(plain(title))}">`;
  const steps = path.steps.map(({ text, questions }, at) => {
    const sentence = `<span>${lineHtml(text[language], language)}</span>`;
    const items = stopsByStep[at]!.map((stop) => `<li>${box(stop)}${viewLink(stop.id, stop.title, language)}</li>`);
    const id = `${pathId(path)}-${at + 1}`;
    if (items.length === 0)
      return `<li id="${anchor(id, language)}"><p>${box({ id, title: text[language] })}${sentence}</p></li>`;
    const quiz = `<a class="button scripted" href="#${anchor('quiz', language)}=${questions.join()}">${escapeXml(words.quizThese)}</a>`;
    return `<li><p>${sentence}</p><ul>${items.join('')}</ul>${questions.length === 0 ? '' : quiz}</li>`;
  });
  const count = stopsByStep.reduce((sum, stops) => sum + Math.max(1, stops.length), 0);
  return `<section class="view study-path" id="${anchor(pathId(path), language)}" lang="${language}">
<p class="crumb">${viewLink('questions', words.allQuestions, language)}</p>
<h1 tabindex="-1">${escapeXml(words.labeled(words.path, path.title[language]))}</h1>
<p class="lead">${escapeXml(words.list(pathSize(path, language)))}</p>
<p class="path-status scripted"><output data-text="${escapeXml(words.pathProgress('#', count))}"></output> <a class="button continue">${escapeXml(words.pathContinue)}</a> <button type="button" data-do="reset" data-confirm="${escapeXml(words.pathResetConfirm)}">${escapeXml(words.pathReset)}</button></p>
<ol>${steps.join('\n')}</ol>
${navigationHtml(path, language)}
</section>`;
}
