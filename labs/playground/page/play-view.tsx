/** The playground's view: the latest events, the time controls, the counters, the scene and the event log. */
import { replayCommand, shortValue } from '@mqlab/reports/cluster-view/short.ts';
import { useState } from 'preact/hooks';
import type { Command } from '../plan.ts';
import type { PlayEvent, PlaySnapshot } from '../snapshot.ts';
import { describeEvents } from './describe-event.ts';
import { Scene } from './scene.tsx';
import { useWords, type Words } from './words.ts';

/** `play` advances by one event at a time. `fast` advances in real time. */
export type Mode = 'paused' | 'play' | 'fast';
export type Control = 'back' | 'step' | 'restart' | Mode;

type Props = {
  snapshot: PlaySnapshot;
  /** The events that the latest step added. */
  newEvents: readonly PlayEvent[];
  canGoBack: boolean;
  mode: Mode;
  /** Whether nothing more will happen without a command. */
  isIdle: boolean;
  error: string | undefined;
  onControl: (control: Control) => void;
  onCommand: (command: Command) => void;
  copyLink: () => Promise<void>;
};

const EVENTS_SHOWN = 30;
const SENTENCES_MAX = 3;
const COPIED_MS = 1500;

const seconds = (ms: number): string => (ms / 1000).toFixed(3);

/** Describes the most recent anomaly that the checkers found. */
function verdictOf({ harmed }: PlaySnapshot, words: Words): string {
  const [value, harms] = Object.entries(harmed).at(-1) ?? [];
  if (value === undefined || harms === undefined) return '';
  const order = words.capitalize(words.orders([shortValue(value)]).trim());
  return `✕ ${words.labeled(order, words.list(harms.map((harm) => words.harms[harm])))}`;
}

export function PlayView({
  snapshot,
  newEvents,
  canGoBack,
  mode,
  isIdle,
  error,
  onControl,
  onCommand,
  copyLink,
}: Props) {
  const words = useWords();
  const [isCopied, setCopied] = useState(false);
  const copy = async (): Promise<void> => {
    await copyLink();
    setCopied(true);
    setTimeout(() => setCopied(false), COPIED_MS);
  };
  const latest = describeEvents(newEvents.length > 0 ? newEvents : snapshot.happenings.slice(-1), words)
    .slice(-SENTENCES_MAX)
    .map(({ sentence }) => sentence)
    .join(' ');
  const { acknowledged, paid, lost, doubled, overtaken } = snapshot.counts;
  const counts = [
    ['acknowledged', words.acknowledged, acknowledged, 'good'],
    ['paid', words.paid, paid, 'good'],
    ['lost', words.anomalies.lost, lost, 'bad'],
    ['duplicated', words.anomalies.duplicated, doubled, 'bad'],
    ['reordered', words.anomalies.reordered, overtaken, 'bad'],
  ] as const;
  const log = describeEvents(snapshot.happenings, words).reverse().slice(0, EVENTS_SHOWN);
  return (
    <div class="play">
      <div class="now">
        <p class="sentence" role="status">
          {error ?? (snapshot.isFull ? words.full : isIdle || latest === '' ? words.idle : latest)}
        </p>
        <p class="verdict" role="status">
          {verdictOf(snapshot, words)}
        </p>
        <div class="time">
          <button type="button" disabled={!canGoBack} onClick={() => onControl('back')}>
            {words.back}
          </button>
          <button type="button" onClick={() => onControl('step')}>
            {words.step}
          </button>
          <button type="button" onClick={() => onControl(mode === 'paused' ? 'play' : 'paused')}>
            {mode === 'paused' ? words.play : words.pause}
          </button>
          <button type="button" aria-pressed={mode === 'fast'} onClick={() => onControl('fast')}>
            {words.realTime}
          </button>
          <span class="clock">{words.clock(seconds(snapshot.timeMs))}</span>
        </div>
      </div>
      <div class="score">
        <dl class="counts">
          {counts.map(([name, label, count, tone]) => (
            <div key={name} data-count={name} class={count > 0 ? tone : 'none'}>
              <dd>{count}</dd>
              <dt>{label}</dt>
            </div>
          ))}
        </dl>
        <button type="button" onClick={() => onControl('restart')}>
          {words.restart}
        </button>
        <button type="button" onClick={copy}>
          {isCopied ? words.copied : words.copyLink}
        </button>
      </div>
      <Scene snapshot={snapshot} onCommand={onCommand} />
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
      <p class="note keys">{words.keys}</p>
    </div>
  );
}
