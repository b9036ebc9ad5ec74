/** A failing run as a story and as a sequence diagram. Selecting a step in either marks it in both, and in the code. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { ShownStep } from '../protocol.ts';
import type { Mark } from './code-editor.tsx';
import { useWords } from './words.ts';

interface Props {
  readonly steps: readonly ShownStep[];
  /** The code that ran. */
  readonly code: string;
  readonly onMark: (mark: Mark | undefined) => void;
}

type Selecting = (at: number) => JSX.IntrinsicElements['button'];

export function FailingRun({ steps, code, onMark }: Props): JSX.Element {
  const words = useWords();
  const [selected, setSelected] = useState<number>();
  const selecting: Selecting = (at) => ({
    class: steps[at]!.tone,
    'aria-pressed': at === selected,
    onClick() {
      const { line } = steps[at]!;
      setSelected(at);
      onMark(line === undefined ? undefined : { line });
    },
  });
  return (
    <>
      <p class="note">{words.story}</p>
      <ol class="run-steps">
        {steps.map(({ time, process, text, line, precedesGap }, at) => (
          <li key={at} class={precedesGap ? 'gap' : undefined}>
            <button type="button" {...selecting(at)}>
              <time>{(time / 1000).toFixed(3)} s</time> <b>{process}</b> <span>{text[words.language]}</span>{' '}
              <small>{line !== undefined && words.line(line)}</small>
            </button>
            {at === selected && line !== undefined && <code>{code.split('\n')[line - 1]?.trim()}</code>}
          </li>
        ))}
      </ol>
      <p class="note">{words.legend}</p>
      <details open>
        <summary>{words.diagram}</summary>
        <Diagram steps={steps} selecting={selecting} />
      </details>
    </>
  );
}

function Diagram({ steps, selecting }: Pick<Props, 'steps'> & { readonly selecting: Selecting }): JSX.Element {
  const words = useWords();
  const processes = [...new Set(steps.flatMap(({ process, link }) => (link === 'in-kafka' ? [] : process)))];
  const lanes = ['Kafka', ...processes, ...(steps.some(({ link }) => link === 'to-store') ? [words.store] : [])];
  const percent = (lane: number): string => `${(100 * lane) / lanes.length}%`;
  return (
    <div class="run-diagram" style={{ '--lanes': lanes.length }}>
      <div class="lanes">
        {lanes.map((lane) => (
          <b key={lane}>{lane}</b>
        ))}
      </div>
      {steps.map(({ process, link, text }, at) => {
        const own = link === 'in-kafka' ? 0 : processes.indexOf(process) + 1;
        const other = link === 'to-store' ? lanes.length - 1 : link === undefined ? own : 0;
        const [left, width] = [Math.min(own, other), Math.abs(own - other)];
        const label = `${at + 1}. ${link === 'in-kafka' ? `${process} ` : ''}${text[words.language]}`;
        const place = { marginLeft: percent(left + 0.5), width: percent(width) };
        return (
          // The story has the same steps for the keyboard.
          <button key={at} type="button" tabIndex={-1} title={label} {...selecting(at)}>
            <span style={{ marginLeft: percent(Math.min(left + (width === 0 ? 0 : 0.5), lanes.length / 2)) }}>
              {label}
            </span>
            <i class={width === 0 ? 'dot' : link === 'to-kafka' ? 'left' : 'right'} style={place} />
          </button>
        );
      })}
    </div>
  );
}
