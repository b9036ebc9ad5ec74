/** The playground's view: the narration or the tour, the time controls, the diagram, the settings and the event log. */
import { replayCommand } from '@mqlab/reports/cluster-view/short.ts';
import { useRef, useState } from 'preact/hooks';
import type { Command } from '../plan.ts';
import type { PlayEvent, PlaySnapshot } from '../snapshot.ts';
import { TOUR } from '../tour.ts';
import { ControlsContext, Settings } from './controls.tsx';
import { describeEvents } from './describe-event.ts';
import { Diagram, Legend } from './diagram.tsx';
import type { Mode } from './playback.ts';
import { Counts, seconds, sentenceOf, WaitLine } from './status.tsx';
import { useWords } from './words.ts';

/** During the tour, `step` and `back` move between its stops. */
export type Control = 'back' | 'step' | 'skip' | 'restart' | 'leave-tour' | Mode;

type Props = {
  snapshot: PlaySnapshot;
  /** The state before the records that are in flight have landed. */
  drawn: PlaySnapshot;
  latest: readonly PlayEvent[];
  canGoBack: boolean;
  mode: Mode;
  isBusy: boolean;
  error: string | undefined;
  tour: { readonly stop: number; readonly hasArrived: boolean } | null;
  cue: Command | undefined;
  onControl: (control: Control) => void;
  onCommand: (command: Command) => void;
  copyLink: () => Promise<void>;
};

const EVENTS_SHOWN = 30;
const COPIED_MS = 1500;

function TimeControls({ tour, mode, canGoBack, snapshot, onControl }: Props) {
  const words = useWords();
  const button = (control: Control, label: string, attributes = {}) => (
    <button type="button" onClick={() => onControl(control)} {...attributes}>
      {label}
    </button>
  );
  const play = mode === 'paused' ? button('play', words.play) : button('paused', words.pause);
  const next = tour !== null && (TOUR[tour.stop + 1]?.action[words.language] ?? words.tourEnd);
  return (
    <div class="time">
      {tour === null ? (
        <>
          {button('back', words.back, { disabled: !canGoBack })}
          {button('step', words.step)}
          {play}
          {button('fast', words.realTime, { 'aria-pressed': mode === 'fast' })}
        </>
      ) : (
        <>
          {button('back', words.back, { disabled: tour.stop === 0 })}
          {tour.hasArrived ? button('step', `${next} →`, { class: 'primary' }) : play}
          {button('leave-tour', words.tourLeave, { class: 'plain' })}
        </>
      )}
      <span class="clock">{words.clock(seconds(snapshot.timeMs))}</span>
    </div>
  );
}

export function PlayView(props: Props) {
  const { snapshot, drawn, latest, isBusy, error, tour, cue, onControl, onCommand, copyLink } = props;
  const words = useWords();
  const keyInput = useRef<HTMLInputElement>(null);
  const [isCopied, setCopied] = useState(false);
  const copy = async (): Promise<void> => {
    await copyLink();
    setCopied(true);
    setTimeout(() => setCopied(false), COPIED_MS);
  };
  const send = (count: number): void => onCommand({ do: 'send', key: keyInput.current!.value.trim() || null, count });
  const log = describeEvents(snapshot.happenings, words).reverse().slice(0, EVENTS_SHOWN);
  return (
    <ControlsContext value={{ run: onCommand, send, cue }}>
      <div class="play system" data-tour={tour?.stop} data-busy={isBusy || undefined}>
        <div class="now">
          <div class="narration" role="status">
            {tour?.hasArrived ? (
              <p class="tour">
                <b>
                  {tour.stop + 1}/{TOUR.length}
                </b>{' '}
                {TOUR[tour.stop]!.say[words.language]}
              </p>
            ) : (
              <>
                <p class="sentence">{(!snapshot.isFull && error) || sentenceOf(snapshot, latest, words)}</p>
                <WaitLine
                  snapshot={drawn}
                  onSkip={() => onControl('skip')}
                  onRemedy={snapshot.upcoming === 0 && tour === null ? onCommand : undefined}
                />
              </>
            )}
          </div>
          <TimeControls {...props} />
        </div>
        <Diagram snapshot={drawn} />
        <Counts snapshot={drawn} />
        <Legend />
      </div>
      <Settings snapshot={snapshot} keyInput={keyInput} />
      <p class="session">
        <button type="button" onClick={() => onControl('restart')}>
          {words.restart}
        </button>
        <button type="button" onClick={copy}>
          {isCopied ? words.copied : words.copyLink}
        </button>
        <span class="note keys">{words.keys}</span>
      </p>
      <details class="history">
        <summary>{words.eventLog}</summary>
        <ol class="events">
          {log.map(({ at, kind, sentence }) => (
            <li class={kind === 'command' ? 'own' : undefined}>
              <time>{seconds(at)}</time> {sentence}
            </li>
          ))}
        </ol>
        <code>{replayCommand(snapshot.token)}</code>
      </details>
    </ControlsContext>
  );
}
