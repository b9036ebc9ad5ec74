/**
 * Drives a playground session in the worker and renders its snapshots.
 *
 * At most one request is in flight. Anything the reader does in the meantime is queued. In `play` mode, each tick
 * advances to the next event, however far away it is in simulated time. Time stops when the cluster is idle.
 */
import { LanguageContext } from '@mqlab/reports/cluster-view/language-context.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { render } from 'preact';
import type { Command } from '../plan.ts';
import type { PlayRequest, PlayResponse } from '../player.ts';
import type { PlayEvent, PlaySnapshot } from '../snapshot.ts';
import { animateEvents } from './animate.ts';
import { type Control, type Mode, PlayView } from './play-view.tsx';

export type Host = {
  readonly post: (request: PlayRequest) => void;
  /** `isDemo` is true while a challenge's solution is being shown. */
  readonly onSnapshot: (snapshot: PlaySnapshot, isDemo: boolean) => void;
  readonly copyLink: (token: string) => Promise<void>;
};

const TICK_MS = 900;
const FAST_TICK_MS = 50;
/** The cluster is idle after this much simulated time without an event. */
const IDLE_MS = 3000;

export class Controller {
  readonly #host: Host;
  #container: { readonly element: Element; readonly language: Language } | null = null;
  #inFlight: PlayRequest | null = null;
  #queue: PlayRequest[] = [];
  #timer: ReturnType<typeof setTimeout> | undefined;
  #response: PlayResponse = { snapshot: null, canGoBack: false };
  #newEvents: readonly PlayEvent[] = [];
  #opened: { readonly token: string; readonly from: string | null } = { token: '', from: null };
  #isDemo = false;
  #mode: Mode = 'paused';
  /** Whether the reader paused explicitly. If so, a command does not resume playback. */
  #isHeld = false;
  #lastEventMs = 0;
  #isIdle = false;

  constructor(host: Host) {
    this.#host = host;
  }

  /** Opens a session. If `from` is a prefix of `token`, the session starts there and plays the rest as a demo. */
  open(token: string, from: string | null = null): void {
    this.#opened = { token, from };
    this.#isDemo = from !== null;
    this.#isHeld = false;
    this.#mode = from === null ? 'paused' : 'play';
    this.#queue = [];
    this.#enqueue({ kind: 'open', token, from });
  }

  /** Moves the view to another element and language. The session continues. */
  show(element: Element, language: Language): void {
    this.#container = { element, language };
    this.#render();
  }

  /** Stops time while the playground is not visible. */
  suspend(): void {
    clearTimeout(this.#timer);
    this.#mode = 'paused';
    this.#render();
  }

  /** Handles a keyboard shortcut. Returns false if the key is not one. */
  pressKey(key: string): boolean {
    const click = (selector: string) => this.#container?.element.querySelector<HTMLElement>(selector)?.click();
    if (key === 'ArrowRight') this.#control('step');
    else if (key === 'ArrowLeft') this.#control('back');
    else if (key === 'p') this.#control(this.#mode === 'paused' ? 'play' : 'paused');
    else if (key === 's') click('.shop .main');
    else if (/^[123]$/.test(key)) click(`.node[data-node="${key}"] .first`);
    else return false;
    return true;
  }

  receive(response: PlayResponse): void {
    const { snapshot } = response;
    const previous = this.#response.snapshot;
    // An invalid token yields an error without a snapshot.
    this.#response = { ...response, snapshot: snapshot ?? previous };
    this.#newEvents = [];
    if (snapshot !== null) {
      const added = snapshot.happeningCount - (previous ?? snapshot).happeningCount;
      const isForward = added > 0 && snapshot.timeMs >= previous!.timeMs;
      if (isForward && this.#mode !== 'fast') this.#newEvents = snapshot.happenings.slice(-added);
      if (added !== 0 || this.#inFlight?.kind === 'open') this.#lastEventMs = snapshot.timeMs;
      const isBusy = snapshot.upcoming > 0 || snapshot.producer.isStreaming;
      this.#isIdle = !isBusy && snapshot.timeMs - this.#lastEventMs >= IDLE_MS;
      this.#host.onSnapshot(snapshot, this.#isDemo);
    }
    this.#inFlight = null;
    this.#render();
    const scene = this.#container?.element.querySelector('.scene');
    if (scene) animateEvents(scene, this.#newEvents);
    this.#sendNext();
  }

  #control(control: Control): void {
    if (control === 'restart') return this.open(this.#opened.token, this.#opened.from);
    if (control === 'step' || control === 'back') {
      this.#mode = 'paused';
      return this.#enqueue({ kind: control });
    }
    this.#isHeld = control === 'paused';
    this.#isIdle = false;
    this.#mode = control === this.#mode ? 'paused' : control;
    this.#render();
    this.#sendNext();
  }

  /** Playback resumes after a command, so that the reader sees its effect. */
  #command(command: Command): void {
    this.#isDemo = false;
    if (!this.#isHeld && this.#mode === 'paused') this.#mode = 'play';
    this.#enqueue({ kind: 'do', command });
  }

  #enqueue(request: PlayRequest): void {
    this.#isIdle = false;
    this.#queue.push(request);
    this.#sendNext();
  }

  #sendNext(): void {
    clearTimeout(this.#timer);
    if (this.#inFlight !== null) return;
    this.#inFlight = this.#queue.shift() ?? null;
    if (this.#inFlight !== null) return this.#host.post(this.#inFlight);
    if (this.#mode === 'paused' || this.#isIdle || this.#response.snapshot?.isFull) return;
    const isFast = this.#mode === 'fast';
    const tick = (): void => this.#enqueue(isFast ? { kind: 'run', ms: FAST_TICK_MS } : { kind: 'step' });
    this.#timer = setTimeout(tick, isFast ? FAST_TICK_MS : TICK_MS);
  }

  #render(): void {
    const { snapshot, canGoBack, error } = this.#response;
    if (this.#container === null || (snapshot === null && error === undefined)) return;
    const { element, language } = this.#container;
    element.querySelector('.starting')?.remove();
    if (snapshot === null)
      return render(
        <p class="bad" role="alert">
          {error}
        </p>,
        element,
      );
    render(
      <LanguageContext value={language}>
        <PlayView
          {...{ snapshot, canGoBack, error }}
          newEvents={this.#newEvents}
          mode={this.#mode}
          isIdle={this.#isIdle}
          onControl={(control) => this.#control(control)}
          onCommand={(command) => this.#command(command)}
          copyLink={() => this.#host.copyLink(snapshot.token)}
        />
      </LanguageContext>,
      element,
    );
  }
}
