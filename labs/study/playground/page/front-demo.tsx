/**
 * The running system on the front page. It plays one session in a loop, without controls, and only while it is visible.
 * If the reader prefers reduced motion, it shows one moment of that session until they press Play.
 */
import { LanguageContext } from '@mqlab/reports/cluster-view/language-context.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { render } from 'preact';
import type { PlayRequest, PlayResponse } from '../player.ts';
import { FRONT_DEMO } from '../tour.ts';
import { prefersStillness } from './animate.ts';
import { Diagram, Legend } from './diagram.tsx';
import type { Engine } from './engine.ts';
import { Playback } from './playback.ts';
import { seconds, sentenceOf, WaitLine } from './status.tsx';
import { wordsOf } from './words.ts';

export class FrontDemo {
  readonly #playback: Playback;
  #place: HTMLElement | null = null;
  #isHeld = prefersStillness();

  /** @throws If the browser cannot run the engine. */
  static async start(engine: Engine): Promise<FrontDemo> {
    const worker = await engine.start<PlayRequest, PlayResponse>('playground', {
      onMessage: (response) => demo.#playback.receive(response),
      onError: console.error,
    });
    const demo: FrontDemo = new FrontDemo(worker.post);
    return demo;
  }

  private constructor(post: (request: PlayRequest) => void) {
    this.#playback = new Playback({
      post,
      render: () => this.#render(),
      diagram: () => this.#place?.querySelector('.diagram'),
      onEnd: () => this.#restart(FRONT_DEMO.from),
    });
    this.#restart(this.#isHeld ? FRONT_DEMO.still : FRONT_DEMO.from);
  }

  /** Plays in `place`, or stops if it is null. */
  show(place: HTMLElement | null): void {
    this.#place = place;
    this.#resume();
  }

  #restart(from: string): void {
    this.#playback.open(FRONT_DEMO.token, from, { stopsAtEnd: true });
    this.#resume();
  }

  #resume(): void {
    this.#playback.setMode(this.#place === null || this.#isHeld ? 'paused' : 'play');
  }

  #render(): void {
    const { drawn, latest, response } = this.#playback;
    if (this.#place === null || drawn === null) return;
    const language = this.#place.closest<HTMLElement>('[lang]')!.lang as Language;
    const words = wordsOf(language);
    const toggle = (): void => {
      this.#isHeld = !this.#isHeld;
      this.#resume();
    };
    this.#place.querySelector('.sketch')?.remove();
    render(
      <LanguageContext value={language}>
        <div class="play system">
          <div class="now">
            <div class="narration">
              <p class="sentence">
                {sentenceOf(response.snapshot!, latest, { ...words, commands: words.scriptedCommands })}
              </p>
              <WaitLine snapshot={drawn} />
            </div>
            <div class="time">
              <button type="button" onClick={toggle}>
                {this.#isHeld ? words.play : words.pause}
              </button>
              <span class="clock">{words.clock(seconds(drawn.timeMs))}</span>
            </div>
          </div>
          <Diagram snapshot={drawn} />
          <Legend />
        </div>
      </LanguageContext>,
      this.#place,
    );
  }
}
