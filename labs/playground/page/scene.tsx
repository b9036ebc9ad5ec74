/** The playground's diagram: the producer, the cluster, the consumers and the payments table, each with its controls. */
import { Chips, ClusterView, flag } from '@mqlab/reports/cluster-view/cluster.tsx';
import type { NodeSnapshot, ProcessState } from '@mqlab/reports/cluster-view/snapshot.ts';
import { useRef } from 'preact/hooks';
import { CONSUMERS, type Command, KEY_CHARACTERS_MAX, PRODUCER, SETTING_VALUES } from '../plan.ts';
import type { PlaySettings, PlaySnapshot } from '../snapshot.ts';
import { useWords, type Words } from './words.ts';

const STREAM_MS = 100;
const ROWS_SHOWN = 36;

type Props = { snapshot: PlaySnapshot; onCommand: (command: Command) => void };
type Action = keyof Words['actions'];

/** The actions that apply to a process, the most likely one first. Only a node has a disk and a power supply. */
function actionsFor(state: ProcessState, node: NodeSnapshot | undefined): Action[] {
  if (state === 'down' || state === 'off') return node?.isDiskFull ? ['start', 'free-disk'] : ['start'];
  const actions: Action[] = ['kill', state === 'paused' ? 'resume' : 'pause', state === 'cut' ? 'join' : 'cut'];
  if (node !== undefined) actions.push('power-off', node.isDiskFull ? 'free-disk' : 'fill-disk');
  return [...new Set<Action>([state === 'paused' ? 'resume' : state === 'cut' ? 'join' : 'kill', ...actions])];
}

type MenuProps = Pick<Props, 'onCommand'> & { who: string; name: string; state: ProcessState; node?: NodeSnapshot };

/** A button for the most likely action, and a drop-down for the others. */
function ActionMenu({ who, name, state, node, onCommand }: MenuProps) {
  const words = useWords();
  const menu = useRef<HTMLDetailsElement>(null);
  const close = (): void => menu.current?.removeAttribute('open');
  const run = (action: Action): void => {
    close();
    onCommand({ do: action, who });
  };
  const onKeyDown = ({ key }: KeyboardEvent): void => {
    if (key !== 'Escape' || !menu.current?.open) return;
    close();
    menu.current.querySelector('summary')!.focus();
  };
  const [first, ...others] = actionsFor(state, node).map((action, index) => (
    <button
      key={index}
      type="button"
      class={index === 0 ? 'first' : undefined}
      data-action={action}
      aria-label={words.labeled(words.actions[action], name)}
      onClick={() => run(action)}
    >
      {words.actions[action]}
    </button>
  ));
  return (
    <div class="actions">
      {first}
      <details
        class="more"
        ref={menu}
        hidden={others.length === 0}
        onKeyDown={onKeyDown}
        onFocusOut={({ relatedTarget }) => menu.current!.contains(relatedTarget as Node | null) || close()}
      >
        <summary aria-label={words.labeled(words.more, name)} title={words.more}>
          ⋯
        </summary>
        <div class="rest">{others}</div>
      </details>
    </div>
  );
}

/** Shows the requested value. The control is dimmed until the cluster has applied it. */
function Setting({ name, snapshot: { settings, wanted }, onCommand }: Props & { name: keyof PlaySettings }) {
  const words = useWords();
  const value = wanted[name];
  const set = (value: string): void => onCommand({ do: 'set', name, value });
  const label = <span>{words.settings[name]}</span>;
  const pending = flag(value !== settings[name]);
  if (typeof value === 'boolean') {
    // Kafka's client disables idempotence unless acks=all.
    const isDisabled = name === 'idempotence' && settings.acks !== 'all';
    return (
      <label class="setting" data-pending={pending}>
        <input
          type="checkbox"
          checked={value && !isDisabled}
          disabled={isDisabled}
          onChange={({ currentTarget }) => set(currentTarget.checked ? 'on' : 'off')}
        />
        {label}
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

function ApplicationHead(props: MenuProps) {
  return (
    <div class="head">
      <h3>{props.name}</h3>
      <span class="state">{useWords().processStates[props.state]}</span>
      <ActionMenu {...props} />
    </div>
  );
}

function ProducerCard(props: Props) {
  const { snapshot, onCommand } = props;
  const { state, waiting, isStreaming } = snapshot.producer;
  const words = useWords();
  const key = useRef<HTMLInputElement>(null);
  const send = (count: number): void => onCommand({ do: 'send', key: key.current!.value.trim() || null, count });
  return (
    <section class="card shop" aria-label={words.producer} data-state={state}>
      <ApplicationHead who={PRODUCER} name={words.producer} state={state} onCommand={onCommand} />
      <div class="buttons">
        <button type="button" class="main" onClick={() => send(1)}>
          {words.send}
        </button>
        <button type="button" onClick={() => send(5)}>
          {words.sendFive}
        </button>
        <button type="button" onClick={() => onCommand({ do: 'stream', everyMs: isStreaming ? 0 : STREAM_MS })}>
          {isStreaming ? words.streamEnd : words.stream}
        </button>
        <button type="button" onClick={() => onCommand({ do: 'lose-answer', who: PRODUCER })}>
          {words.dropResponse}
        </button>
      </div>
      <label class="setting">
        <span>{words.customer}</span>
        <input ref={key} type="text" maxLength={KEY_CHARACTERS_MAX} placeholder="amy, ben, eve" autocomplete="off" />
      </label>
      <Setting name="acks" {...props} />
      <Setting name="idempotence" {...props} />
      <h4>{words.unacknowledged}</h4>
      <Chips records={waiting} harmed={snapshot.harmed} />
    </section>
  );
}

function GroupCard(props: Props) {
  const { snapshot, onCommand } = props;
  const { consumers, groups, harmed } = snapshot;
  const words = useWords();
  const next = CONSUMERS.find((name) => !consumers.some((consumer) => consumer.name === name));
  const lag = groups.flatMap(({ offsets }) => offsets).reduce((sum, offset) => sum + (offset.lag ?? 0), 0);
  return (
    <div class="card group">
      <div class="consumers">
        {consumers.map(({ name, state, partitions, inHand }) => (
          <section
            key={name}
            class="consumer"
            aria-label={words.consumer(name.slice(1))}
            data-who={name}
            data-state={state}
          >
            <ApplicationHead who={name} name={words.consumer(name.slice(1))} state={state} onCommand={onCommand} />
            {state !== 'down' && <span class="role">{words.assigned(partitions)}</span>}
            <Chips records={inHand} harmed={harmed} />
          </section>
        ))}
      </div>
      {next !== undefined && (
        <button type="button" onClick={() => onCommand({ do: 'start', who: next })}>
          {words.addConsumer}
        </button>
      )}
      <Setting name="commit" {...props} />
      <Setting name="failing" {...props} />
      <p class="lag" data-some={flag(lag > 0)}>
        {words.lag(lag)}
      </p>
    </div>
  );
}

export function Scene(props: Props) {
  const { snapshot, onCommand } = props;
  const { rows, harmed } = snapshot;
  const words = useWords();
  const nodeActions = (node: NodeSnapshot, name: string) => (
    <ActionMenu who={String(node.id)} name={name} state={node.state} node={node} onCommand={onCommand} />
  );
  return (
    <div class="scene">
      <ProducerCard {...props} />
      <div class="card cluster">
        <ClusterView cluster={snapshot} harmed={harmed} actions={nodeActions} />
        <div class="settings">
          <Setting name="minInSync" {...props} />
          <Setting name="partitions" {...props} />
          <Setting name="unclean" {...props} />
        </div>
      </div>
      <div class="right">
        <GroupCard {...props} />
        <section class="card payments" aria-label={words.payments}>
          <div class="head">
            <h3>{words.payments}</h3>
          </div>
          {rows.length === 0 && <p class="none">{words.noRows}</p>}
          <Chips records={rows.slice(-ROWS_SHOWN)} harmed={harmed} />
          <Setting name="unique" {...props} />
        </section>
      </div>
    </div>
  );
}
