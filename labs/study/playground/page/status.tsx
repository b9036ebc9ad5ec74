/** The lines around the diagram: what has just happened, what is being waited for, and the checkers' counts. */
import { shortValue } from '@mqlab/reports/cluster-view/short.ts';
import type { PlayEvent, PlaySnapshot, Remedy, Wait } from '../snapshot.ts';
import { describeEvents, nameOf, settingText } from './describe-event.ts';
import { isIdle } from './playback.ts';
import { useWaitWords } from './wait-words.ts';
import { useWords, type Words } from './words.ts';

const SENTENCES_MAX = 2;
/** These waits are part of every order's path. They are shown only when they take unusually long. */
const ROUTINE: readonly Wait['kind'][] = ['acknowledgement', 'fetch', 'payment'];
const ROUTINE_MS = 150;

export const seconds = (ms: number): string => (ms / 1000).toFixed(3);

export function sentenceOf(snapshot: PlaySnapshot, latest: readonly PlayEvent[], words: Words): string {
  if (snapshot.isFull) return words.full;
  if (isIdle(snapshot) || snapshot.happeningCount + snapshot.upcoming === 0) return words.idle;
  const described = describeEvents(latest, words);
  return (described.length > 0 ? described : describeEvents(snapshot.happenings, words).slice(-1))
    .slice(-SENTENCES_MAX)
    .map(({ sentence }) => sentence)
    .join(' ');
}

function remedyLabel(remedy: Remedy, words: Words): string {
  if (remedy.do === 'set') return words.capitalize(settingText(`${remedy.name}=${remedy.value}`, words));
  return words.actOn(words.actions[remedy.do], words.inSentence(nameOf(remedy.who, words)));
}

type WaitProps = { snapshot: PlaySnapshot; onSkip?: () => void; onRemedy?: ((remedy: Remedy) => void) | undefined };

/** Offers the wait's remedy if it has one, or else to skip ahead. */
export function WaitLine({ snapshot: { wait, quietMs }, onSkip, onRemedy }: WaitProps) {
  const words = useWords();
  const { waits, skip } = useWaitWords();
  if (wait === null || (ROUTINE.includes(wait.kind) && quietMs < ROUTINE_MS)) return <div class="wait" />;
  const { kind, who, node, partition = 0, values = [], remedy } = wait;
  const name = (id: number | string | undefined): string =>
    id === undefined ? '' : words.inSentence(nameOf(String(id), words));
  const sentence = waits[kind]({
    who: name(who),
    node: name(node),
    partition: words.partition(partition),
    orders: words.orders(values.map(shortValue)),
  });
  return (
    <div class="wait" data-wait={kind}>
      <p>{words.capitalize(sentence)}</p>
      {remedy !== undefined && onRemedy !== undefined ? (
        <button type="button" onClick={() => onRemedy(remedy)}>
          {remedyLabel(remedy, words)}
        </button>
      ) : (
        onSkip !== undefined && (
          <button type="button" onClick={onSkip}>
            {skip}
          </button>
        )
      )}
    </div>
  );
}

export function Counts({ snapshot: { counts, harmed } }: { snapshot: PlaySnapshot }) {
  const words = useWords();
  const rows = [
    ['acknowledged', words.acknowledged, counts.acknowledged, 'good'],
    ['rejected', words.rejected, counts.refused, 'half'],
    ['paid', words.paid, counts.paid, 'good'],
    ['lost', words.anomalies.lost, counts.lost, 'bad'],
    ['duplicated', words.anomalies.duplicated, counts.doubled, 'bad'],
    ['reordered', words.anomalies.reordered, counts.overtaken, 'bad'],
  ] as const;
  // The most recent anomaly that the checkers found.
  const [value, harms = []] = Object.entries(harmed).at(-1) ?? [];
  const order = words.capitalize(words.orders([shortValue(value ?? '')]).trim());
  return (
    <div class="score">
      <dl class="counts">
        {rows.map(([name, label, count, tone]) => (
          <div key={name} data-count={name} class={count > 0 ? tone : 'none'}>
            <dt>{label}</dt>
            <dd>{count}</dd>
          </div>
        ))}
      </dl>
      <p class="verdict" role="status">
        {value !== undefined && `✕ ${words.labeled(order, words.list(harms.map((harm) => words.harms[harm])))}`}
      </p>
    </div>
  );
}
