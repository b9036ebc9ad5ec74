/** The controls of the playground: the fault buttons on each process, and the settings below the diagram. */
import { flag } from '@mqlab/reports/cluster-view/cluster.tsx';
import type { NodeSnapshot, ProcessState } from '@mqlab/reports/cluster-view/snapshot.ts';
import { createContext, type Ref } from 'preact';
import { useContext, useRef } from 'preact/hooks';
import { type Command, KEY_CHARACTERS_MAX, SETTING_VALUES } from '../plan.ts';
import type { PlaySettings, PlaySnapshot } from '../snapshot.ts';
import { useWords, type Words } from './words.ts';

type Controls = {
  readonly run: (command: Command) => void;
  /** Sends orders with the key that the reader has entered. */
  readonly send: (count: number) => void;
  /** The command that the tour asks for next. Its button is highlighted. */
  readonly cue: Command | undefined;
};

/** Without a value, the diagram is read-only. */
export const ControlsContext = createContext<Controls | null>(null);

type Action = keyof Words['actions'];

const ICONS: Partial<Record<Action, string>> = {
  kill: 'M8 2v6M4.5 4.2a5.2 5.2 0 1 0 7 0',
  start: 'M5 3l8 5-8 5z',
  resume: 'M5 3l8 5-8 5z',
  cut: 'M1 8h4M11 8h4M9.5 3l-3 10',
  join: 'M1 8h4M11 8h4M5 5h6v6H5z',
};

/** The actions that get a button, and those in the menu. Only a node has a disk and a power supply. */
function actionsFor(state: ProcessState, node: NodeSnapshot | undefined): [shown: Action[], more: Action[]] {
  const disk: Action = node?.isDiskFull ? 'free-disk' : 'fill-disk';
  if (state === 'down' || state === 'off') return [['start'], node?.isDiskFull ? [disk] : []];
  const ofNode: Action[] = node === undefined ? [] : ['power-off', disk];
  if (state === 'paused') return [['resume'], ['kill', 'cut', ...ofNode]];
  const link = state === 'cut' ? 'join' : 'cut';
  if (node?.isBroker)
    return [
      ['kill', link],
      ['pause', ...ofNode],
    ];
  return link === 'join' ? [[link], ['kill', 'pause', ...ofNode]] : [['kill'], [link, 'pause', ...ofNode]];
}

type FaultProps = { who: string; name: string; state: ProcessState; node?: NodeSnapshot | undefined };

export function FaultButtons({ who, name, state, node }: FaultProps) {
  const words = useWords();
  const controls = useContext(ControlsContext);
  const menu = useRef<HTMLDetailsElement>(null);
  if (controls === null) return null;
  const { run, cue } = controls;
  const close = (): void => menu.current?.removeAttribute('open');
  const onKeyDown = ({ key }: KeyboardEvent): void => {
    if (key !== 'Escape' || !menu.current?.open) return;
    close();
    menu.current.querySelector('summary')!.focus();
  };
  // The key is the position, so that the focus stays on a button when Kill becomes Start.
  const button = (action: Action, index: number) => (
    <button
      key={index}
      type="button"
      data-action={action}
      data-cue={flag(cue?.do === action && 'who' in cue && cue.who === who)}
      title={words.labeled(words.actions[action], name)}
      aria-label={words.labeled(words.actions[action], name)}
      onClick={() => {
        close();
        run({ do: action, who });
      }}
    >
      <svg viewBox="0 0 16 16" aria-hidden="true">
        <path d={ICONS[action]} />
      </svg>
      <span>{words.actions[action]}</span>
    </button>
  );
  const [shown, more] = actionsFor(state, node);
  return (
    <div class="faults">
      {shown.map(button)}
      <details
        ref={menu}
        hidden={more.length === 0}
        onKeyDown={onKeyDown}
        onFocusOut={({ relatedTarget }) => menu.current!.contains(relatedTarget as Node | null) || close()}
      >
        <summary aria-label={words.labeled(words.more, name)} title={words.more}>
          ⋯
        </summary>
        <div class="menu">{more.map(button)}</div>
      </details>
    </div>
  );
}

/** Shows the requested value. The control is dimmed until the cluster has applied it. */
function Setting({ name, snapshot: { settings, wanted } }: { name: keyof PlaySettings; snapshot: PlaySnapshot }) {
  const words = useWords();
  const { run } = useContext(ControlsContext)!;
  const value = wanted[name];
  const set = (value: string): void => run({ do: 'set', name, value });
  const label = <span>{words.settings[name]}</span>;
  const pending = flag(value !== settings[name]);
  if (typeof value === 'boolean') {
    // Kafka's client disables idempotence unless acks=all.
    const isDisabled = name === 'idempotence' && settings.acks !== 'all';
    return (
      <label class="setting" data-pending={pending}>
        {label}
        <input
          type="checkbox"
          checked={value && !isDisabled}
          disabled={isDisabled}
          onChange={({ currentTarget }) => set(currentTarget.checked ? 'on' : 'off')}
        />
      </label>
    );
  }
  // The number of partitions cannot be reduced.
  const isDisabled = (option: string): boolean => name === 'partitions' && Number(option) < Number(value);
  return (
    <label class="setting" data-pending={pending}>
      {label}
      <select value={String(value)} onChange={({ currentTarget }) => set(currentTarget.value)}>
        {SETTING_VALUES[name].map((option) => (
          <option key={option} value={option} disabled={isDisabled(option)}>
            {words.values[option] ?? option}
          </option>
        ))}
      </select>
    </label>
  );
}

export function Settings({ snapshot, keyInput }: { snapshot: PlaySnapshot; keyInput: Ref<HTMLInputElement> }) {
  const words = useWords();
  const settings = (...names: (keyof PlaySettings)[]) =>
    names.map((name) => <Setting key={name} name={name} snapshot={snapshot} />);
  return (
    <div class="settings">
      <fieldset>
        <legend>{words.settingsOf.producer}</legend>
        {settings('acks', 'idempotence')}
        <label class="setting">
          <span>{words.customer}</span>
          <input
            ref={keyInput}
            type="text"
            maxLength={KEY_CHARACTERS_MAX}
            placeholder="amy, ben, eve"
            autocomplete="off"
          />
        </label>
      </fieldset>
      <fieldset>
        <legend>{words.settingsOf.topic}</legend>
        {settings('partitions', 'minInSync', 'unclean')}
      </fieldset>
      <fieldset>
        <legend>{words.settingsOf.consumer}</legend>
        {settings('commit', 'failing', 'unique')}
      </fieldset>
    </div>
  );
}
