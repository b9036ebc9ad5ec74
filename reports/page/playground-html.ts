/**
 * Renders the static part of the playground: its container, the challenges, and one situation per question. The text
 * and the tokens come from `content.json` in the playground's directory.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PLAYGROUND_DIRECTORY } from '../content.ts';
import { escapeXml } from '../escape.ts';
import type { Bilingual, Language } from '../language/languages.ts';
import { wordsOf } from '../language/words.ts';
import type { LabRunData } from '../run-data.ts';
import { lessonPlace, type Sources } from '../study/fill.ts';
import type { Summary } from '../study/load-questions.ts';
import { lessonName } from '../study/recorded.ts';
import { anchor, plain } from './inline-markdown.ts';

/** A prepared session for the question with this id. `say` describes its state and what to try. */
type Situation = { readonly question: string; readonly token: string; readonly say: Bilingual };

/** `token` is the starting point, and `way` is a session that reaches the goal. */
type Challenge = {
  readonly goal: string;
  readonly title: Bilingual;
  readonly hint: Bilingual;
  readonly token: string;
  readonly way: string;
};

/** A lab whose report has controls. `controls` names the parameters that are not collapsed. */
type LabControls = {
  readonly lab: string;
  readonly question: string;
  readonly controls: readonly string[];
  readonly title: Bilingual;
  readonly loadTitle: Bilingual;
};

type PlaygroundContent = {
  readonly experiments: readonly LabControls[];
  readonly strings: Readonly<Record<string, Bilingual>>;
  readonly situations: readonly Situation[];
  readonly challenges: readonly Challenge[];
};

let content: PlaygroundContent | undefined;

export function loadPlayground(): PlaygroundContent {
  content ??= JSON.parse(readFileSync(join(PLAYGROUND_DIRECTORY, 'content.json'), 'utf8')) as PlaygroundContent;
  return content;
}

const stringHtml = (name: string, language: Language): string => escapeXml(loadPlayground().strings[name]![language]);

export function playgroundHtml(summaries: readonly Summary[], language: Language): string {
  const { situations, challenges } = loadPlayground();
  const string = (name: string): string => stringHtml(name, language);
  const situationItems = situations.flatMap(({ question, say }) => {
    const title = summaries.find((summary) => summary.question.id === question)?.title;
    if (title === undefined) return [];
    return `<li><a href="#${anchor('play', language)}=${question}">${escapeXml(plain(title))}</a> <span>${escapeXml(say[language])}</span></li>`;
  });
  const challengeItems = challenges.map(({ goal, title, hint }) => {
    const button = (name: string): string =>
      `<button type="button" data-play="${name}" aria-label="${wordsOf(language).labeled(string(name), escapeXml(title[language]))}">${string(name)}</button>`;
    return `<li data-goal="${goal}"><strong>${escapeXml(title[language])}</strong>
<details><summary>${string('hint')}</summary><p>${escapeXml(hint[language])}</p></details>
<p class="buttons">${button('start')} ${button('demo')}</p></li>`;
  });
  return `<section class="view playground scripted" id="${anchor('play', language)}" lang="${language}">
<p class="crumb"><a href="#${anchor('questions', language)}">${escapeXml(wordsOf(language).allQuestions)}</a></p>
<div class="heading"><h1 tabindex="-1">${string('title')}</h1>${tourLink(language)}</div>
<p class="lead situation">${string('lead')}</p>
<p class="note">${string('engine')}</p>
<div class="result"></div>
<div class="place"><p class="note starting">${string('starting')}</p></div>
<h2>${string('challenges')}</h2>
<p>${string('challengesLead')}</p>
<ol class="challenges">
${challengeItems.join('\n')}
</ol>
<h2>${string('situations')}</h2>
<p>${string('situationsLead')}</p>
<ul class="situations">
${situationItems.join('\n')}
</ul>
</section>`;
}

/** The link from a question to its situation, or an empty string if it has none. */
export function playLink(question: string, language: Language): string {
  if (!loadPlayground().situations.some((situation) => situation.question === question)) return '';
  return `<p class="scripted"><a class="button" href="#${anchor('play', language)}=${question}">${stringHtml('link', language)}</a></p>`;
}

/** A static outline of the system. It is shown without JavaScript, and until the engine has started. */
function sketchHtml(language: Language): string {
  const box = (x: number, y: number, width: number, label: string): string =>
    `<rect x="${x}" y="${y}" width="${width}" height="50" rx="9"/><text x="${x + width / 2}" y="${y + 31}">${label}</text>`;
  const brokers = ['leader', 'follower', 'follower'].map((role, at) =>
    box(200, 5 + at * 75, 200, `${wordsOf(language).broker(at + 1)} · ${role}`),
  );
  return `<svg class="sketch" viewBox="0 0 600 210" role="img" aria-label="${stringHtml('sketch', language)}">
<path d="M125 22h74m-8-5l8 5-8 5M200 42h-24v138h23m-8-5l8 5-8 5M176 105h23m-8-5l8 5-8 5M400 30h74m-8-5l8 5-8 5M535 55v99m-5-8l5 8 5-8"/>
${box(5, 5, 120, stringHtml('producer', language))}${brokers.join('')}
${box(475, 5, 120, stringHtml('consumer', language))}${box(475, 155, 120, stringHtml('database', language))}
</svg>`;
}

const tourLink = (language: Language): string =>
  `<a class="button primary" href="#${anchor('play', language)}=tour">${stringHtml('tour', language)}</a>`;

/** The running system on the front page. `script/playground.js` starts it. */
export function frontDemoHtml(language: Language): string {
  return `<h2>${stringHtml('title', language)}</h2>
<figure class="demo">
<figcaption class="scripted">${tourLink(language)} <a class="button" href="#${anchor('play', language)}">${stringHtml('open', language)}</a>
<span class="note">${stringHtml('simulated', language)}</span></figcaption>
<div class="place">${sketchHtml(language)}</div>
</figure>`;
}

/** The container of the capacity planner's form, which `script/planner.js` renders. */
export function plannerHtml(language: Language): string {
  return `<section class="view planner scripted" id="${anchor('planner', language)}" lang="${language}">
<p class="crumb"><a href="#${anchor('questions', language)}">${escapeXml(wordsOf(language).allQuestions)}</a></p>
<h1 tabindex="-1">${stringHtml('plannerTitle', language)}</h1>
<p class="lead">${stringHtml('plannerLead', language)}</p>
<div class="place"></div>
</section>`;
}

/** The link to the planner, or an empty string for a question that is not about sizing. */
export function plannerLink(question: string, language: Language): string {
  if (question !== 'how-many-machines') return '';
  return `<p class="scripted"><a class="button" href="#${anchor('planner', language)}">${stringHtml('plannerTitle', language)}</a></p>`;
}

const experimentAnchor = (lab: string, language: Language): string => anchor(`experiment.${lab}`, language);

/** The container of a lab's controls, which start at the run's values. Empty if the lab has none. */
export function experimentHtml(run: LabRunData, language: Language): string {
  const { lab, parameters: given = {} } = run;
  const found = loadPlayground().experiments.find((each) => each.lab === lab);
  if (found === undefined) return '';
  const setup = JSON.stringify({ lab, given, controls: found.controls, loadTitle: found.loadTitle[language] });
  return `<section class="experiment scripted" id="${experimentAnchor(lessonName(run), language)}" lang="${language}" data-setup="${escapeXml(setup)}">
<h3>${escapeXml(found.title[language])}</h3>
<p class="note">${stringHtml('experimentLead', language)}</p>
<div class="place"></div>
</section>`;
}

/** The link from a question to the controls of its lab, or an empty string if there are none. */
export function experimentLink({ question, language, runs }: Sources): string {
  const found = loadPlayground().experiments.find((each) => each.question === question.id);
  const run = found && runs.get(found.lab);
  if (found === undefined || run === undefined) return '';
  return `<p class="scripted"><a class="button" href="#${experimentAnchor(...lessonPlace(run, language))}">${escapeXml(found.title[language])}</a></p>`;
}
