/**
 * Connects the playground to the study page: the URL, the challenges and the keyboard.
 *
 * The URL always identifies the session (`#play=TOKEN`), so a reload or a shared link shows the same history. The
 * sections of both languages show the same session. The reader's own token is also in `history.state`, which survives a
 * reload and is not part of a link. Only such a session, or one that starts without a fault, solves a challenge.
 */
import { replayCommand } from '@mqlab/reports/cluster-view/short.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { type ComponentChild, render } from 'preact';
import type { PlayRequest, PlayResponse } from '../player.ts';
import type { PlaySnapshot } from '../snapshot.ts';
import { parsePlan } from '../token.ts';
import content from './content.json' with { type: 'json' };
import { Controller } from './controller.tsx';
import type { Engine, PageStorage } from './engine.ts';
import { wordsOf } from './words.ts';

type PlaygroundHost = {
  /** One section per language. */
  readonly sections: readonly HTMLElement[];
  readonly engine: Engine;
  readonly storage: PageStorage;
};

const DEFAULT_TOKEN = 'play1';
const TOUR_NAME = 'tour';
const TOUR_HEIGHT_PX = 720;
/** Browsers throttle `history.replaceState`, so the URL is updated only this long after the last change. */
const URL_DELAY_MS = 300;

class PlaygroundPage {
  readonly controller: Controller;
  readonly #host: PlaygroundHost;
  readonly #solved: Set<string>;
  /** The part of the URL after `=`, as it was last read or written. */
  #urlName: string | null = null;
  /** The URL's fragment when the playground last read or wrote it. */
  #hash = '';
  #start = { name: '', token: DEFAULT_TOKEN };
  #token = DEFAULT_TOKEN;
  /** The latest token that is the reader's own work. */
  #ownToken: string | null = null;
  #urlTimer: ReturnType<typeof setTimeout> | undefined;
  #visible: HTMLElement | null = null;

  constructor(host: PlaygroundHost, post: (request: PlayRequest) => void) {
    this.#host = host;
    this.#solved = new Set((host.storage.get('solved') ?? '').split(' ').filter(Boolean));
    this.controller = new Controller({
      post,
      onSnapshot: (snapshot, { isOwn, isTour }) => this.#onSnapshot(snapshot, isOwn, isTour),
      copyLink: (token) => copy(new URL(`#${this.#visible?.id ?? 'play'}=${token}`, location.href).href),
    });
    for (const section of host.sections) section.addEventListener('click', (event) => this.#onClick(event));
    document.addEventListener('keydown', (event) => this.#onKey(event));
    this.#markSolved();
  }

  /** `name` is the part of the URL after `=`: a token, the id of a question, or the tour. */
  show(section: HTMLElement, name: string): void {
    this.#visible = section;
    this.#hash = location.hash;
    this.controller.show(section.querySelector('.place')!, section.lang as Language);
    const situation = content.situations.find(({ question }) => question === name);
    const token = situation?.token ?? (name === '' || name === TOUR_NAME ? DEFAULT_TOKEN : name);
    const isValid = isToken(token);
    if (!isValid) section.dispatchEvent(new Event('damaged'));
    if (name === this.#urlName || (name === '' && this.#urlName !== null)) return this.#updateUrl();
    this.#open(isValid ? token : DEFAULT_TOKEN, name, situation?.say ?? content.strings.lead);
  }

  #open(token: string, name: string, lead: Record<Language, string>, from: string | null = null): void {
    this.#urlName = name;
    this.#start = { name, token };
    this.#token = token;
    for (const section of this.#host.sections)
      section.querySelector('.situation')!.textContent = lead[section.lang as Language];
    this.#showResult(() => null);
    if (name !== TOUR_NAME)
      return this.controller.open(token, from, from === null && history.state?.ownToken === token);
    this.controller.tourTo(0);
    // On a small screen, the heading would push the diagram out of view.
    if (innerHeight < TOUR_HEIGHT_PX || innerWidth < innerHeight)
      this.#visible?.querySelector('.place')?.scrollIntoView();
  }

  #onClick({ target }: Event): void {
    const button = (target as Element).closest<HTMLElement>('[data-play]');
    const goal = button?.closest<HTMLElement>('[data-goal]')?.dataset.goal;
    const challenge = content.challenges.find((each) => each.goal === goal);
    if (challenge === undefined) return;
    const { token, way, title } = challenge;
    if (button!.dataset.play === 'demo') this.#open(way, way, title, token);
    else this.#open(token, token, title);
    this.#visible?.scrollIntoView({ behavior: 'smooth' });
  }

  #onKey(event: KeyboardEvent): void {
    const { target, key, ctrlKey, metaKey, altKey } = event;
    const isTyping = target instanceof Element && target.closest('input, select, textarea') !== null;
    if (isTyping || ctrlKey || metaKey || altKey || !this.#visible?.classList.contains('on')) return;
    if (this.controller.pressKey(key)) event.preventDefault();
  }

  #onSnapshot({ token, reached }: PlaySnapshot, isOwn: boolean, isTour: boolean): void {
    this.#token = isTour ? this.#start.token : token;
    if (isOwn) this.#ownToken = token;
    if (!isTour && this.#start.name === TOUR_NAME) this.#start = { name: '', token: DEFAULT_TOKEN };
    this.#updateUrl();
    const challenge = content.challenges.find(({ goal }) => goal === reached.find((each) => !this.#solved.has(each)));
    if (isTour || challenge === undefined) return;
    if (!isOwn)
      return this.#showResult((language) => (
        <p class="note" role="status">
          {wordsOf(language).notOwn(challenge.title[language])}
        </p>
      ));
    for (const goal of reached) this.#solved.add(goal);
    this.#host.storage.set('solved', [...this.#solved].join(' '));
    this.#markSolved();
    this.#showResult((language) => (
      <div class="done" role="status">
        <p>{wordsOf(language).solved(challenge.title[language])}</p>
        <code>{replayCommand(token)}</code>
      </div>
    ));
  }

  #showResult(result: (language: Language) => ComponentChild): void {
    for (const section of this.#host.sections)
      render(result(section.lang as Language), section.querySelector('.result')!);
  }

  #updateUrl(): void {
    clearTimeout(this.#urlTimer);
    this.#urlTimer = setTimeout(() => {
      // The reader may have moved to another history entry, whose `hashchange` is still to come.
      if (!this.#visible?.classList.contains('on') || location.hash !== this.#hash) return;
      // Keep the readable name of a situation until the reader has changed something.
      this.#urlName = this.#token === this.#start.token ? this.#start.name : this.#token;
      const next = `#${this.#visible.id}${this.#urlName === '' ? '' : `=${this.#urlName}`}`;
      if (next !== this.#hash) history.replaceState({ ...history.state, ownToken: this.#ownToken }, '', next);
      this.#hash = location.hash;
    }, URL_DELAY_MS);
  }

  #markSolved(): void {
    for (const item of document.querySelectorAll<HTMLElement>('.challenges [data-goal]'))
      item.classList.toggle('solved', this.#solved.has(item.dataset.goal!));
  }
}

/** Starts the worker and returns the page. If the worker fails, the error replaces the view. */
export function openPlayground(host: PlaygroundHost): PlaygroundPage {
  const onError = (message: string): void => {
    for (const section of host.sections) {
      section.querySelector('.starting')?.remove();
      render(
        <p class="bad" role="alert">
          {message}
        </p>,
        section.querySelector('.place')!,
      );
    }
  };
  const onMessage = (response: PlayResponse): void => page.controller.playback.receive(response);
  const worker = host.engine.start<PlayRequest, PlayResponse>('playground', { onMessage, onError }).catch(() => null);
  // The reader can start a challenge before the worker is running.
  const page = new PlaygroundPage(host, (request) => void worker.then((running) => running?.post(request)));
  return page;
}

function isToken(text: string): boolean {
  try {
    parsePlan(text);
    return true;
  } catch {
    return false;
  }
}

/** A page that was opened from a file may not have the Clipboard API. */
async function copy(text: string): Promise<void> {
  try {
    await navigator.clipboard.writeText(text);
  } catch {
    const area = Object.assign(document.createElement('textarea'), { readOnly: true, value: text });
    document.body.append(area);
    area.select();
    document.execCommand('copy');
    area.remove();
  }
}
