/** Connects the playground's view to its playback, and leads through the guided tour. */
import { LanguageContext } from '@mqlab/reports/cluster-view/language-context.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { render } from 'preact';
import type { Command } from '../plan.ts';
import type { PlayRequest } from '../player.ts';
import type { PlaySnapshot } from '../snapshot.ts';
import { TOUR } from '../tour.ts';
import { type Control, PlayView } from './play-view.tsx';
import { Playback } from './playback.ts';

type Host = {
  readonly post: (request: PlayRequest) => void;
  readonly onSnapshot: (snapshot: PlaySnapshot, session: { readonly isOwn: boolean; readonly isTour: boolean }) => void;
  readonly copyLink: (token: string) => Promise<void>;
};

export class Controller {
  readonly playback: Playback;
  readonly #host: Host;
  #container: { readonly element: Element; readonly language: Language } | null = null;
  #opened: Parameters<Controller['open']> = ['play1'];
  /** The stop that the tour is at or on its way to. */
  #tour: { readonly stop: number; readonly hasArrived: boolean } | null = null;
  /** Whether the reader paused explicitly. If so, a command does not resume playback. */
  #isHeld = false;
  #reported: PlaySnapshot | null = null;

  constructor(host: Host) {
    this.#host = host;
    this.playback = new Playback({
      post: host.post,
      render: () => this.#render(),
      diagram: () => this.#container?.element.querySelector('.diagram'),
      onEnd: () => {
        this.#tour &&= { ...this.#tour, hasArrived: true };
        this.#render();
      },
    });
  }

  /** Opens a session. If `from` is a prefix of `token`, the session starts there and plays the rest as a demo. */
  open(token: string, from: string | null = null, isOwn = false): void {
    this.#opened = [token, from, isOwn];
    this.#isHeld = false;
    this.#tour = null;
    this.playback.open(token, from, { isOwn });
  }

  /** Goes to a stop of the tour, either by playing the way there or immediately. */
  tourTo(stop: number, isPlayed = false): void {
    const { token, from } = TOUR[stop]!;
    this.#opened = ['play1'];
    this.#isHeld = false;
    this.#tour = { stop, hasArrived: !isPlayed };
    this.playback.open(token, isPlayed ? from : null, { stopsAtEnd: isPlayed });
  }

  /** Moves the view to another element and language. The session continues. */
  show(element: Element, language: Language): void {
    this.#container = { element, language };
    this.#render();
  }

  /** Stops time while the playground is not visible. */
  suspend(): void {
    this.playback.setMode('paused');
  }

  /** Handles a keyboard shortcut. Returns false if the key is not one. */
  pressKey(key: string): boolean {
    const click = (selector: string) => this.#container?.element.querySelector<HTMLElement>(selector)?.click();
    if (key === 'ArrowRight') this.#control('step');
    else if (key === 'ArrowLeft') this.#control('back');
    else if (key === 'p') this.#control(this.playback.mode === 'paused' ? 'play' : 'paused');
    else if (key === 's') click('.producer .main');
    else if (key === 'n') click('.wait button');
    else if (/^[123]$/.test(key)) click(`[data-box="${key}"] .faults > button`);
    else return false;
    return true;
  }

  #control(control: Control): void {
    const { playback } = this;
    const tour = this.#tour;
    if (control === 'restart') return this.open(...this.#opened);
    if (control === 'skip') return playback.skip();
    if (control === 'leave-tour') return this.open('play1');
    if (tour === null && (control === 'step' || control === 'back')) return playback.step(control);
    if (control === 'back') return this.tourTo(Math.max(0, tour!.stop - 1));
    if (control === 'step') {
      if (!tour!.hasArrived) return this.tourTo(tour!.stop);
      return tour!.stop + 1 < TOUR.length ? this.tourTo(tour!.stop + 1, true) : this.open('play1');
    }
    if (tour?.hasArrived) return;
    this.#isHeld = control === 'paused';
    playback.setMode(control === playback.mode ? 'paused' : control);
  }

  get #cue(): Command | undefined {
    return this.#tour?.hasArrived ? TOUR[this.#tour.stop + 1]?.cue : undefined;
  }

  /** The command that the tour asks for continues it. Any other command ends it and keeps the session. */
  #command(command: Command): void {
    if (JSON.stringify(command) === JSON.stringify(this.#cue)) return this.#control('step');
    this.#tour = null;
    // Playback resumes, so that the reader sees the effect.
    if (!this.#isHeld && this.playback.mode === 'paused') this.playback.mode = 'play';
    this.playback.do(command);
  }

  #render(): void {
    const { response, snapshot, drawn, latest, mode, isBusy } = this.playback;
    const { canGoBack, error, isOwn = false } = response;
    if (drawn !== null && this.playback.isCurrent && drawn !== this.#reported) {
      this.#reported = drawn;
      this.#host.onSnapshot(drawn, { isOwn, isTour: this.#tour !== null });
    }
    if (this.#container === null || snapshot === null || drawn === null) return;
    const { element, language } = this.#container;
    element.querySelector('.starting')?.remove();
    render(
      <LanguageContext value={language}>
        <PlayView
          {...{ snapshot, drawn, latest, mode, isBusy, canGoBack, error }}
          tour={this.#tour}
          cue={this.#cue}
          onControl={(control) => this.#control(control)}
          onCommand={(command) => this.#command(command)}
          copyLink={() => this.#host.copyLink(snapshot.token)}
        />
      </LanguageContext>,
      element,
    );
  }
}
