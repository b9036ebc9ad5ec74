/**
 * Renders a story as a list of steps, each with one row of a sequence diagram. The list is complete without JavaScript.
 * `page/script/player.js` steps through it, and the live player can refill it from a new run.
 */
import { escapeXml, jsonAttribute } from '../escape.ts';
import type { Language } from '../language/languages.ts';
import { outcomes, wordsOf } from '../language/words.ts';
import type { NarratedStep, Narration } from './narrate.ts';
import type { StoryRun } from './story-run.ts';

/** @param run Enables running the story in the browser. */
export function storyHtml(story: Narration, language: Language, run?: StoryRun): string {
  const words = wordsOf(language);
  const mark = story.held ? words.differs : words.decisive;
  const steps = story.steps.map((step) => stepHtml(step, story.lanes.length, mark)).join('\n');
  const button = (name: string, label: string, sign = ''): string =>
    `<button type="button" data-do="${name}"${sign === '' ? '' : ` aria-label="${escapeXml(label)}" title="${escapeXml(label)}"`}>${escapeXml(sign || label)}</button>`;
  const data = run === undefined ? '' : ` data-run=${jsonAttribute(run)}`;
  return `<figure class="story${story.held ? ' held' : ''}" style="--lanes:${story.lanes.length}" data-replay="${escapeXml(story.replay)}"${data}>
<div class="lanes" aria-hidden="true">${lanesHtml(story.lanes)}</div>
<ol>
${steps}
</ol>
${run === undefined ? '' : predictionHtml(story, language)}<figcaption class="${story.held ? 'good' : 'bad'}">${story.held ? '✔' : '✘'} ${escapeXml(story.outcome)}</figcaption>
<div class="player" hidden>${button('back', words.back, '←')}${button('step', words.step, '→')}${button('play', words.play)}<button type="button" data-do="decisive"${story.steps.some(({ isDecisive }) => isDecisive) ? '' : ' hidden'}>${escapeXml(words.capitalize(mark))}</button>${button('all', words.showAll)}<button type="button" data-do="change" aria-expanded="false" hidden>${escapeXml(words.change)}</button></div>
<p class="system">${escapeXml(words.storySystem)}</p>
<p class="current" aria-live="polite"></p>
</figure>`;
}

/** Hidden until `page/script/prediction.js` asks the reader. */
function predictionHtml({ predictAfter }: Narration, language: Language): string {
  if (predictAfter === undefined) return '';
  const question = escapeXml(wordsOf(language).predict);
  return `<div class="predict" data-after="${predictAfter}" hidden><p><b>${question}</b></p>${outcomeChoicesHtml(language)}</div>\n`;
}

/** One button per choice, and the place of the grade. */
export function choicesHtml(kind: string, choices: readonly (readonly [string, string])[], language: Language): string {
  const { predictRunning, predictRight, predictWrong, predictFound, predictFailed } = wordsOf(language);
  const strings = { running: predictRunning, right: predictRight, wrong: predictWrong, failed: predictFailed };
  const data = Object.entries({ ...strings, ...(kind === 'outcome' ? { found: predictFound } : {}) });
  const buttons = choices.map(
    ([id, label]) => `<button type="button" data-choice="${id}">${escapeXml(label)}</button>`,
  );
  return `<div class="choices" data-kind="${kind}" ${data.map(([name, text]) => `data-${name}="${escapeXml(text)}"`).join(' ')}><div role="group">${buttons.join('')}</div><p class="grade" role="status"></p></div>`;
}

export function outcomeChoicesHtml(language: Language): string {
  const choices = outcomes.map((outcome) => [outcome, wordsOf(language).outcomes[outcome]] as const);
  return choicesHtml('outcome', choices, language);
}

export function lanesHtml(lanes: readonly string[]): string {
  return lanes.map((lane) => `<span>${escapeXml(lane)}</span>`).join('');
}

export function stepHtml(step: NarratedStep, lanes: number, decisive: string): string {
  const { from, to, text, isFault, isDecisive } = step;
  const track = Array.from({ length: lanes }, (_, lane) => (lane === from ? '<i class="at"></i>' : '<i></i>')).join('');
  const reach =
    from === undefined || to === undefined || from === to
      ? ''
      : `<b class="${to < from ? 'back' : ''}" style="--a:${Math.min(from, to)};--b:${Math.max(from, to)}"></b>`;
  const classes = [isFault ? 'fault' : '', isDecisive ? 'decisive' : ''].filter((name) => name !== '').join(' ');
  const mark = isDecisive ? ` <em>${escapeXml(decisive)}</em>` : '';
  return `<li${classes === '' ? '' : ` class="${classes}"`}><span class="track" aria-hidden="true">${track}${reach}</span><span class="said">${escapeXml(text).replace(/`([^`]+)`/g, '<code>$1</code>')}${mark}</span></li>`;
}
