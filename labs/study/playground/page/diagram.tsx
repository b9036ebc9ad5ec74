/**
 * The diagram of a session: the producer, the cluster, the consumer group, the database, their links and the metrics.
 */
import { Chip, Chips, flag } from '@mqlab/reports/cluster-view/cluster.tsx';
import type { ProcessState } from '@mqlab/reports/cluster-view/snapshot.ts';
import { useContext, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { CONSUMERS, PRODUCER } from '../plan.ts';
import type { PlaySnapshot } from '../snapshot.ts';
import { Brokers } from './brokers.tsx';
import { ControlsContext, FaultButtons } from './controls.tsx';
import { useDiagramWords } from './diagram-words.ts';
import { Links } from './links.tsx';
import { MetricList } from './metric-list.tsx';
import { useWords } from './words.ts';

const STREAM_MS = 100;
const CHIPS_SHOWN = 4;
const ROWS_SHOWN = 10;
/** The width of one offset in a log, and the limits of their number. */
const SLOT_PX = 31;
const SLOTS = { min: 4, max: 12 } as const;

type Props = { snapshot: PlaySnapshot };

function Title({ who, name, state }: { who: string; name: string; state: ProcessState }) {
  const { processStates } = useWords();
  return (
    <div class="title">
      <h3>{name}</h3>
      {state !== 'up' && <span class="fault">{processStates[state]}</span>}
      <FaultButtons who={who} name={name} state={state} />
    </div>
  );
}

function Producer({ snapshot: { producer, settings, harmed } }: Props) {
  const words = useWords();
  const labels = useDiagramWords();
  const controls = useContext(ControlsContext);
  const { state, waiting, acknowledged, isStreaming } = producer;
  return (
    <section class="box producer" aria-label={words.producer} data-box={PRODUCER} data-state={state}>
      <Title who={PRODUCER} name={words.producer} state={state} />
      <code>acks={settings.acks}</code>
      <div class="tray">
        <h4>{labels.inFlight(waiting.length)}</h4>
        <Chips records={waiting.slice(0, CHIPS_SHOWN)} harmed={harmed} />
      </div>
      <div class="tray acknowledged">
        <h4>{labels.acknowledged}</h4>
        <Chips records={acknowledged.slice(-CHIPS_SHOWN)} harmed={harmed} />
      </div>
      {controls !== null && (
        <fieldset class="sends" disabled={state === 'down'}>
          <button
            type="button"
            class="main"
            data-cue={flag(controls.cue?.do === 'send')}
            onClick={() => controls.send(1)}
          >
            {words.send}
          </button>
          <button type="button" onClick={() => controls.send(5)}>
            {words.sendFive}
          </button>
          <button type="button" onClick={() => controls.run({ do: 'stream', everyMs: isStreaming ? 0 : STREAM_MS })}>
            {isStreaming ? words.streamEnd : words.stream}
          </button>
          <button type="button" onClick={() => controls.run({ do: 'lose-answer', who: PRODUCER })}>
            {words.dropResponse}
          </button>
        </fieldset>
      )}
    </section>
  );
}

function Group({ snapshot: { consumers, groups, harmed } }: Props) {
  const words = useWords();
  const labels = useDiagramWords();
  const controls = useContext(ControlsContext);
  const next = CONSUMERS.find((name) => !consumers.some((consumer) => consumer.name === name));
  return (
    <div class="group" data-box="group">
      <h4>{labels.group}</h4>
      {consumers.map(({ name, state, partitions, inHand }) => {
        const title = words.consumer(name.slice(1));
        return (
          <section key={name} class="box consumer" aria-label={title} data-box={name} data-state={state}>
            <Title who={name} name={title} state={state} />
            <div class="tray">
              <h4>{labels.assigned(partitions)}</h4>
              <Chips records={inHand} harmed={harmed} />
            </div>
          </section>
        );
      })}
      {groups[0]!.offsets.map(({ partition, committed, lag }, _, all) => (
        <p key={partition} class="progress">
          <span title={labels.committedOffset}>
            {all.length > 1 ? `P${partition} ${labels.committed}` : labels.committedOffset} <b>{committed ?? '–'}</b>
          </span>
          <span data-alert={flag((lag ?? 0) > 0)}>
            lag <b>{lag ?? '–'}</b>
          </span>
        </p>
      ))}
      {controls !== null && next !== undefined && (
        <button type="button" onClick={() => controls.run({ do: 'start', who: next })}>
          + {words.addConsumer}
        </button>
      )}
    </div>
  );
}

export function Diagram({ snapshot }: Props) {
  const words = useDiagramWords();
  const stage = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const measure = (): void => setWidth(stage.current?.querySelector('.cells')?.clientWidth ?? 0);
    const observer = new ResizeObserver(measure);
    observer.observe(stage.current!);
    measure();
    return () => observer.disconnect();
  }, []);
  const slots = Math.max(SLOTS.min, Math.min(SLOTS.max, Math.floor(width / SLOT_PX)));
  return (
    <div class="diagram" ref={stage}>
      <Producer snapshot={snapshot} />
      <Brokers snapshot={snapshot} slots={slots} />
      <MetricList metrics={snapshot.metrics} />
      <div class="downstream">
        <Group snapshot={snapshot} />
        <section class="box database" aria-label={words.database} data-box="database">
          <div class="title">
            <h3>{words.database}</h3>
            <span>{words.rows(snapshot.rowCount)}</span>
          </div>
          <Chips records={snapshot.rows.slice(-ROWS_SHOWN)} harmed={snapshot.harmed} />
        </section>
      </div>
      <Links snapshot={snapshot} />
    </div>
  );
}

export function Legend() {
  const words = useDiagramWords();
  const chip = (key: string, value: string) => <Chip record={{ key, value }} harmed={{}} />;
  return (
    <ul class="legend" aria-label={words.legend}>
      <li>
        {chip('amy', '1')}
        {chip('ben', '2')}
        {chip('eve', '3')} {words.orderColors}
      </li>
      <li>
        <i class="chip early" /> {words.aboveWatermark}
      </li>
      <li>
        <i class="chip harmed" /> {words.harmedOrder}
      </li>
      <li>
        <b class="watermark" /> HW: {words.highWatermark}
      </li>
      <li>LEO: {words.logEndOffset}</li>
      <li>ISR: {words.isr}</li>
      <li>
        <b class="committed" /> {words.committedOffset}
      </li>
      {(['produce', 'replicate', 'fetch', 'broken'] as const).map((kind) => (
        <li key={kind}>
          <b class="line" data-link={kind} /> {words.links[kind]}
        </li>
      ))}
    </ul>
  );
}
