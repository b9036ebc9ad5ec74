/**
 * Connects the playground to the study page: the URL, the challenges and the keyboard.
 *
 * The URL always identifies the session (`#play=TOKEN`), so a reload or a shared link shows the same history. The
 * sections of both languages show the same session.
 */
import { replayCommand } from '@mqlab/reports/cluster-view/short.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { render } from 'preact';
import type { PlayRequest, PlayResponse } from '../player.ts';
import type { PlaySnapshot } from '../snapshot.ts';
import content from './content.json' with { type: 'json' };
import { Controller } from './controller.tsx';
import type { Engine } from './engine.ts';
import { wordsOf } from './words.ts';

type PlaygroundHost = {
  /** One section per language. */
  readonly sections: readonly HTMLElement[];
  readonly engine: Engine;
  readonly storage: { get(name: string): string | null; set(name: string, value: string): void };
};

const TOKEN = /^play1[\w.:=-]*$/;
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
  #start = { name: '', token: DEFAULT_TOKEN };
  #token = DEFAULT_TOKEN;
  #urlTimer: ReturnType<typeof setTimeout> | undefined;
  #visible: HTMLElement | null = null;

  constructor(host: PlaygroundHost, post: (request: PlayRequest) => void) {
    this.#host = host;
    this.#solved = new Set((host.storage.get('solved') ?? '').split(' ').filter(Boolean));
    this.controller = new Controller({
      post,
      onSnapshot: (snapshot, script) => this.#onSnapshot(snapshot, script),
      copyLink: (token) => copy(new URL(`#${this.#visible?.id ?? 'play'}=${token}`, location.href).href),
    });
    for (const section of host.sections) section.addEventListener('click', (event) => this.#onClick(event));
    document.addEventListener('keydown', (event) => this.#onKey(event));
    this.#markSolved();
  }

  show(section: HTMLElement): void {
    this.#visible = section;
    this.controller.show(section.querySelector('.place')!, section.lang as Language);
    const name = location.hash.slice(1).split('=').slice(1).join('=');
    if (name === this.#urlName || (name === '' && this.#urlName !== null)) return this.#updateUrl();
    const situation = content.situations.find(({ question }) => question === name);
    this.#open(
      situation?.token ?? (TOKEN.test(name) ? name : DEFAULT_TOKEN),
      name,
      situation?.say ?? content.strings.lead,
    );
  }

  #open(token: string, name: string, lead: Record<Language, string>, from: string | null = null): void {
    this.#urlName = name;
    this.#start = { name, token };
    this.#token = token;
    for (const section of this.#host.sections) {
      section.querySelector('.situation')!.textContent = lead[section.lang as Language];
      render(null, section.querySelector('.result')!);
    }
    if (name !== TOUR_NAME) return this.controller.open(token, from);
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

  #onSnapshot({ token, reached }: PlaySnapshot, script: 'tour' | 'demo' | null): void {
    this.#token = script === 'tour' ? this.#start.token : token;
    if (script !== 'tour' && this.#start.name === TOUR_NAME) this.#start = { name: '', token: DEFAULT_TOKEN };
    this.#updateUrl();
    const challenge = content.challenges.find(({ goal }) => goal === reached.find((each) => !this.#solved.has(each)));
    if (script !== null || challenge === undefined) return;
    for (const goal of reached) this.#solved.add(goal);
    this.#host.storage.set('solved', [...this.#solved].join(' '));
    this.#markSolved();
    for (const section of this.#host.sections) {
      const language = section.lang as Language;
      render(
        <div class="done" role="status">
          <p>{wordsOf(language).solved(challenge.title[language])}</p>
          <code>{replayCommand(token)}</code>
        </div>,
        section.querySelector('.result')!,
      );
    }
  }

  #updateUrl(): void {
    clearTimeout(this.#urlTimer);
    this.#urlTimer = setTimeout(() => {
      if (!this.#visible?.classList.contains('on')) return;
      // Keep the readable name of a situation until the reader has changed something.
      this.#urlName = this.#token === this.#start.token ? this.#start.name : this.#token;
      history.replaceState(null, '', `#${this.#visible.id}${this.#urlName === '' ? '' : `=${this.#urlName}`}`);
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
