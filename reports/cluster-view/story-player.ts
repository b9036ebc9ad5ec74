/**
 * A story that is run while it is read: the brokers in the page make the run, the reader changes one thing, and the checkers say what became of it.
 *
 * Invariant: what was asked last is what is shown. The list of steps is the page's own (`page/script/player.js` walks through it); this fills it and draws its scenes.
 */

import type { Language } from '../language/languages.ts';
import { type Words, wordsOf } from '../language/words.ts';
import { stepHtml } from '../story/story-html.ts';
import type { StoryRun } from '../story/story-run.ts';
import type { ToldStep, ToldStory } from '../story/tell.ts';
import { element } from './dom.ts';
import type { StoryScene } from './scene.ts';
import { StorySceneView } from './story-scene.ts';

type Wish = Omit<StoryRun, 'ways'> & { readonly language: Language; readonly moment?: number };
type Played = Omit<ToldStory, 'steps'> & {
  readonly steps: readonly (ToldStep & { readonly scene: StoryScene })[];
  readonly end: StoryScene;
  /** Replays just this run. */
  readonly command: string;
};
type Moment = { readonly moment: number; readonly after: string; readonly held: boolean };
/** As `labs/playground/engine/lab-program.ts` answers. */
export type Answer = { readonly id: number } & (
  | { readonly kind: 'story'; readonly story: Played }
  | { readonly kind: 'moment'; readonly moment: Moment }
  | { readonly kind: 'done' }
  | { readonly kind: 'failed'; readonly why: string }
);
type Hear = (answer: Answer) => void;

export type Engine = {
  start(
    program: string,
    on: { readonly hear: Hear; readonly fail: (words: string) => void },
  ): Promise<{ post(question: unknown): void }>;
};

/** The page's player of one story. */
export type Walker = {
  readonly story: HTMLElement;
  /** The list was filled anew. */
  reload(at: number): void;
};

/** The brokers of all stories of the page: one worker. */
export class StoryRunner {
  readonly #post: Promise<(question: unknown) => void>;
  readonly #waiting = new Map<number, Hear>();
  #next = 1;

  constructor(engine: Engine) {
    const hear = (answer: Answer): void => this.#waiting.get(answer.id)?.(answer);
    const fail = (why: string): void => {
      for (const [id, each] of this.#waiting) each({ id, kind: 'failed', why });
    };
    this.#post = engine.start('lab', { hear, fail }).then((program) => (question) => program.post(question));
  }

  /** Answers come until nobody wants them any more: `forget`. */
  async ask(kind: 'story' | 'moments', wish: Wish, hear: Hear): Promise<() => void> {
    const id = this.#next++;
    this.#waiting.set(id, hear);
    (await this.#post)({ id, kind, wish });
    return () => this.#waiting.delete(id);
  }
}

export class StoryPlayer {
  readonly #walker: Walker;
  readonly #runner: StoryRunner;
  readonly #run: StoryRun;
  readonly #language: Language;
  readonly #words: Words;
  readonly #scene: StorySceneView;
  readonly #change = element('div', { class: 'change', hidden: true });
  readonly #moments = element('fieldset', { hidden: true });
  readonly #command = element('code');
  readonly #failure = element('p', { class: 'bad', role: 'alert' });
  #played: Played | null = null;
  /** The step that is drawn. */
  #at = Number.NaN;
  /** Counted: an answer to an older question comes too late. */
  #wish = 0;
  #listing = 0;

  constructor(walker: Walker, runner: StoryRunner) {
    const { story } = walker;
    this.#walker = walker;
    this.#runner = runner;
    this.#run = JSON.parse(story.dataset.run!) as StoryRun;
    this.#language = story.closest<HTMLElement>('[lang]')!.lang as Language;
    this.#words = wordsOf(this.#language);
    this.#scene = new StorySceneView(this.#language);
    // Below the buttons: nothing moves under the reader's finger.
    story.append(this.#scene.element, this.#change);
    const command = element('pre', { class: 'command' }, this.#command);
    const same = element('details', {}, element('summary', {}, this.#words.sameCommand), command);
    this.#change.append(this.#ways(), this.#moments, same);
    story.append(this.#failure);
    story.addEventListener('walked', (event) => this.show((event as CustomEvent<number>).detail));
  }

  /** Runs the plan as it is told in the page. `at`: the step at which the reader is by then. */
  begin(at: () => number): Promise<void> {
    return this.#play(this.#run.scenario, undefined, at);
  }

  /** The scene at a step; past the last one it is the end. */
  show(at: number): void {
    if (this.#played === null) return;
    const scene = this.#played.steps[at]?.scene ?? this.#played.end;
    if (at === this.#at + 1) this.#scene.advance(scene, this.#played);
    else this.#scene.update(scene, this.#played);
    this.#at = at;
  }

  /** What can be changed. */
  toggle(): boolean {
    this.#change.hidden = !this.#change.hidden;
    if (!this.#change.hidden && this.#moments.childElementCount === 0) void this.#askMoments(this.#run.scenario);
    return !this.#change.hidden;
  }

  async #play(scenario: string, moment?: number, at = (): number => Number.POSITIVE_INFINITY): Promise<void> {
    const wish = ++this.#wish;
    const { story } = this.#walker;
    story.setAttribute('aria-busy', 'true');
    await new Promise<void>((resolve) => {
      const hear = (answer: Answer): void => {
        if (answer.kind === 'story' && wish === this.#wish) this.#fill(answer.story, at());
        if (answer.kind === 'failed' && wish === this.#wish) this.#failure.textContent = answer.why;
        resolve();
      };
      void this.#runner.ask('story', this.#wishFor(scenario, moment), hear);
    });
    if (wish === this.#wish) story.removeAttribute('aria-busy');
  }

  #wishFor(scenario: string, moment?: number): Wish {
    const { ways: _, ...run } = this.#run;
    return { ...run, scenario, language: this.#language, ...(moment === undefined ? {} : { moment }) };
  }

  #fill(played: Played, at: number): void {
    const { story } = this.#walker;
    const { lanes, steps, held, outcome, command } = played;
    this.#played = played;
    this.#failure.textContent = '';
    this.#command.textContent = command;
    story.style.setProperty('--lanes', String(lanes.length));
    story.querySelector('.lanes')!.replaceChildren(...lanes.map((lane) => element('span', {}, lane)));
    // Its texts are escaped, here as in the page.
    story.querySelector('ol')!.innerHTML = steps
      .map((step) => stepHtml(step, lanes.length, this.#words.decisive))
      .join('');
    const caption = story.querySelector('figcaption')!;
    caption.className = held ? 'good' : 'bad';
    caption.textContent = `${held ? '✔' : '✘'} ${outcome}`;
    this.#walker.reload(at);
  }

  /** What was told last before the fault struck in the run that is shown. */
  get #struckAfter(): string | undefined {
    const steps = this.#played?.steps ?? [];
    const struck = steps.findLastIndex(({ isFault }) => isFault);
    return struck < 0 ? undefined : (steps[struck - 1]?.text ?? '');
  }

  #ways(): HTMLElement {
    const { ways, scenario } = this.#run;
    const fieldset = element('fieldset', { hidden: ways.length < 2 }, element('legend', {}, this.#words.way));
    for (const [id, words] of ways) {
      const choose = (): void => {
        void this.#play(id);
        void this.#askMoments(id);
      };
      fieldset.append(this.#choice('way', id, id === scenario, words, choose));
    }
    return fieldset;
  }

  /** Each place in the story at which the fault could strike, and what comes of it: run while the reader looks. */
  async #askMoments(scenario: string): Promise<void> {
    this.#moments.replaceChildren(element('legend', {}, this.#words.moment));
    this.#moments.hidden = true;
    const listing = ++this.#listing;
    const hear = (answer: Answer): void => {
      if (answer.kind !== 'moment' || listing !== this.#listing) return;
      const { moment, after, held } = answer.moment;
      const words = after === '' ? this.#words.atOnce : this.#words.afterStep(after);
      const choose = (): void => void this.#play(scenario, moment);
      const choice = this.#choice('moment', String(moment), after === this.#struckAfter, words, choose);
      choice.append(element('b', { class: held ? 'good' : 'bad' }, held ? '✔' : '✘'));
      this.#moments.append(choice);
      this.#moments.hidden = this.#moments.childElementCount < 3;
    };
    await this.#runner.ask('moments', this.#wishFor(scenario), hear);
  }

  #choice(name: string, value: string, checked: boolean, words: string, choose: () => void): HTMLElement {
    const group = `${name} ${this.#run.token}`;
    const input = element('input', { type: 'radio', name: group, value, checked, onchange: choose });
    return element('label', {}, input, element('span', {}, words));
  }
}
