/**
 * Runs a story in the worker while the reader steps through it. The reader can select another scenario or another time
 * for the fault, and the checkers judge the new run.
 *
 * The list of steps belongs to the static page, and `reports/page/script/player.js` steps through it. This module
 * refills that list and renders the scene and the choices. Responses to superseded requests are ignored.
 */
import { LanguageContext } from '@mqlab/reports/cluster-view/language-context.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { wordsOf as pageWordsOf } from '@mqlab/reports/language/words.ts';
import { lanesHtml, stepHtml } from '@mqlab/reports/story/story-html.ts';
import type { StoryRun } from '@mqlab/reports/story/story-run.ts';
import { render } from 'preact';
import type { LabRequest, LabResponse } from '../engine/lab-program.ts';
import type { PlayedMoment, PlayedStory, StoryRequest } from '../engine/story-run.ts';
import { chipsIn } from './animate.ts';
import type { Engine } from './engine.ts';
import { animateStep, StorySceneView } from './story-scene.tsx';
import { wordsOf } from './words.ts';

/** The static page's player of one story. `reload` rereads the list of steps and goes to a step. */
type Stepper = { readonly story: HTMLElement; reload(step: number): void };

/** One worker that runs all stories of the page. */
export class StoryRunner {
  readonly #worker: Promise<{ post(request: LabRequest): void }>;
  readonly #handlers = new Map<number, (response: LabResponse) => void>();
  #nextId = 1;

  constructor(engine: Engine) {
    const onMessage = (response: LabResponse): void => {
      this.#handlers.get(response.id)?.(response);
      if (response.kind !== 'moment') this.#handlers.delete(response.id);
    };
    const onError = (why: string): void => {
      for (const id of this.#handlers.keys()) onMessage({ id, kind: 'failed', why });
    };
    this.#worker = engine.start('lab', { onMessage, onError });
  }

  async request(
    kind: 'story' | 'moments',
    wish: StoryRequest,
    onResponse: (response: LabResponse) => void,
  ): Promise<void> {
    const id = this.#nextId++;
    this.#handlers.set(id, onResponse);
    (await this.#worker).post({ id, kind, wish });
  }
}

export class StoryPlayer {
  readonly #stepper: Stepper;
  readonly #runner: StoryRunner;
  readonly #run: StoryRun;
  readonly #language: Language;
  readonly #container = Object.assign(document.createElement('div'), { className: 'live' });
  #selected: { readonly scenario: string; readonly moment?: number };
  #played: PlayedStory | null = null;
  #moments: PlayedMoment[] | null = null;
  #hasAllMoments = false;
  /** The reader's answer to which time of the fault breaks the approach. Until then, the results are hidden. */
  #guess: PlayedMoment | 'none' | null = null;
  /** The sentence before the story, which describes only the original run. */
  readonly #lead: Element | null;
  readonly #changedLead = Object.assign(document.createElement('p'), { hidden: true });
  #step = Number.NaN;
  #showsChoices = false;
  #error = '';

  constructor(stepper: Stepper, runner: StoryRunner) {
    const { story } = stepper;
    this.#stepper = stepper;
    this.#runner = runner;
    this.#run = JSON.parse(story.dataset.run!) as StoryRun;
    this.#language = story.closest<HTMLElement>('[lang]')!.lang as Language;
    this.#selected = { scenario: this.#run.scenario };
    this.#lead = story.closest('section')!.querySelector(':scope > p');
    this.#lead?.after(this.#changedLead);
    // The scene goes below the buttons, so that they do not move while the reader clicks them.
    story.append(this.#container);
    story.addEventListener('step', (event) => this.#showStep((event as CustomEvent<number>).detail));
  }

  /** Runs the original plan. `step` returns the reader's position when the run has finished. */
  begin(step: () => number): Promise<void> {
    return this.#play(this.#selected, step);
  }

  /** Shows or hides the choices, and returns whether they are visible. */
  toggle(): boolean {
    this.#showsChoices = !this.#showsChoices;
    if (this.#moments === null) this.#listMoments(this.#selected.scenario);
    this.#render();
    return this.#showsChoices;
  }

  #showStep(step: number): void {
    if (this.#played === null) return;
    const before = step === this.#step + 1 ? chipsIn(this.#container) : null;
    this.#step = step;
    this.#render();
    if (before !== null) animateStep(this.#container.querySelector('.story-scene')!, before);
  }

  #play(selected: { scenario: string; moment?: number }, step = (): number => Number.POSITIVE_INFINITY): Promise<void> {
    const { story } = this.#stepper;
    this.#selected = selected;
    story.setAttribute('aria-busy', 'true');
    return new Promise((resolve) => {
      void this.#runner.request('story', { ...this.#run, ...selected, language: this.#language }, (response) => {
        resolve();
        if (selected !== this.#selected) return;
        story.removeAttribute('aria-busy');
        this.#error = response.kind === 'failed' ? response.why : '';
        if (response.kind === 'story') this.#fill(response.story, step());
        else this.#render();
      });
    });
  }

  #fill(played: PlayedStory, step: number): void {
    const { story } = this.#stepper;
    const { lanes, steps, held, outcome } = played;
    const mark = pageWordsOf(this.#language)[held ? 'differs' : 'decisive'];
    this.#played = played;
    story.classList.toggle('held', held);
    story.querySelector('[data-do=decisive]')!.textContent = pageWordsOf(this.#language).capitalize(mark);
    story.style.setProperty('--lanes', String(lanes.length));
    // These functions also generate the static page, and they escape all text.
    story.querySelector('.lanes')!.innerHTML = lanesHtml(lanes);
    story.querySelector('ol')!.innerHTML = steps.map((each) => stepHtml(each, lanes.length, mark)).join('');
    const caption = story.querySelector('figcaption')!;
    caption.className = held ? 'good' : 'bad';
    caption.textContent = `${held ? '✔' : '✘'} ${outcome}`;
    this.#showLead();
    this.#stepper.reload(step);
  }

  #showLead(): void {
    const { scenario, moment } = this.#selected;
    const original = this.#moments?.find(({ isOriginal }) => isOriginal)?.moment;
    const isChanged = scenario !== this.#run.scenario || (moment !== undefined && moment !== original);
    const approach = this.#run.ways.find(([id]) => id === scenario)?.[1] ?? scenario;
    this.#stepper.story.toggleAttribute('data-changed', isChanged);
    this.#lead?.toggleAttribute('hidden', isChanged);
    this.#changedLead.hidden = !isChanged;
    this.#changedLead.textContent = pageWordsOf(this.#language).changedRun(approach);
  }

  /** Tries the fault at each point of the story. The results appear as they arrive. */
  #listMoments(scenario: string): void {
    const moments: PlayedMoment[] = [];
    this.#moments = moments;
    this.#hasAllMoments = false;
    this.#guess = null;
    void this.#runner.request('moments', { ...this.#run, scenario, language: this.#language }, (response) => {
      if (response.kind === 'moment') moments.push(response.moment);
      else if (moments === this.#moments) this.#hasAllMoments = true;
      this.#render();
    });
  }

  #render(): void {
    const played = this.#played;
    render(
      <LanguageContext value={this.#language}>
        {played !== null && <StorySceneView scene={played.steps[this.#step]?.scene ?? played.end} names={played} />}
        {this.#showsChoices && this.#choices()}
        <p class="bad" role="alert">
          {this.#error}
        </p>
      </LanguageContext>,
      this.#container,
    );
  }

  #choices() {
    const words = wordsOf(this.#language);
    const { ways, token } = this.#run;
    const { scenario, moment: selectedMoment } = this.#selected;
    const moments = this.#moments ?? [];
    const isSelected = ({ moment, isOriginal }: PlayedMoment): boolean =>
      selectedMoment === undefined ? isOriginal : moment === selectedMoment;
    const selectScenario = (id: string): void => {
      void this.#play({ scenario: id });
      this.#listMoments(id);
    };
    const guess = (choice: PlayedMoment | 'none'): void => {
      if (choice === 'none' || !choice.isOriginal) this.#guess ??= choice;
      if (choice === 'none') this.#render();
      else void this.#play({ scenario, moment: choice.moment });
    };
    const isAsking = this.#guess === null;
    const isRight =
      this.#guess === 'none' ? moments.every(({ held, isOriginal }) => held || isOriginal) : !this.#guess?.held;
    const { predictRight, predictWrong } = pageWordsOf(this.#language);
    const labelOf = ({ after, occurrence }: PlayedMoment): string => {
      const text = after === '' ? words.atStart : words.afterStep(after);
      return occurrence === 1 ? text : words.stillLater(text, occurrence - 1);
    };
    const group = `${this.#language} ${token}`;
    return (
      <div class="change">
        <fieldset hidden={ways.length < 2}>
          <legend>{words.scenario}</legend>
          {ways.map(([id, label]) => (
            <label key={id}>
              <input
                type="radio"
                name={`scenario ${group}`}
                checked={id === scenario}
                onChange={() => selectScenario(id)}
              />
              <span>{label}</span>
            </label>
          ))}
        </fieldset>
        <fieldset hidden={moments.length < 2}>
          <legend>{isAsking ? words.whichBreaks : words.faultTime}</legend>
          {moments.map((each) => (
            <label key={each.moment}>
              <input type="radio" name={`moment ${group}`} checked={isSelected(each)} onChange={() => guess(each)} />
              <span>{labelOf(each)}</span>
              {(!isAsking || each.isOriginal) && <b class={each.held ? 'good' : 'bad'}>{each.held ? '✔' : '✘'}</b>}
            </label>
          ))}
          {isAsking && (
            <button type="button" disabled={!this.#hasAllMoments} onClick={() => guess('none')}>
              {words.noneBreaks}
            </button>
          )}
          <p class={isRight ? 'good' : 'bad'} role="status">
            {isAsking ? '' : isRight ? predictRight : predictWrong}
          </p>
        </fieldset>
        <details>
          <summary>{words.replayCommand}</summary>
          <pre class="command">
            <code>{this.#played?.command}</code>
          </pre>
        </details>
      </div>
    );
  }
}
