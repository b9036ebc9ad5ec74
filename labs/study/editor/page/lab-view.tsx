/** The editor of one lab, with its controls, its result, and the help for a practice task. */
import type { JSX } from 'preact';
import { useEffect, useLayoutEffect, useReducer, useState } from 'preact/hooks';
import { type Parameter, textIn } from '../../../kit/parameters/parameter.ts';
import type { EngineParts } from '../../playground/page/engine.ts';
import { ParameterControl } from '../../playground/page/parameter-control.tsx';
import { CALLS } from '../calls.ts';
import { CodeEditor, type Mark } from './code-editor.tsx';
import { type Failure, isSame, type LabDocument, practiceOf } from './document.ts';
import { FailureView, ResultView, Status } from './result-view.tsx';
import { Sharing } from './sharing.tsx';
import { useWords } from './words.ts';

interface Props {
  readonly id: string;
  readonly lab: LabDocument;
  readonly engine: EngineParts;
  /** The translations of the catalog's descriptions of parameters and messages of checks. */
  readonly labels: Readonly<Record<string, string>>;
  /** The page's element with the hint of a task. */
  readonly hint: HTMLTemplateElement | null;
}

export function LabView(props: Props): JSX.Element {
  const words = useWords();
  const { lab, engine } = props;
  const [, update] = useReducer((count: number) => count + 1, 0);
  const [mark, setMark] = useState<Mark>();
  const { draft, origin, last } = lab;
  const [isRunning, failure] = [last?.state === 'running', last?.failure];
  useLayoutEffect(() => {
    lab.onChange = () => update(undefined);
  }, [lab]);
  useEffect(() => setMark(failure?.line === undefined ? undefined : { line: failure.line }), [last, failure]);
  const run = (): void => lab.run('search');
  return (
    <>
      {origin.isForeign && draft.task !== undefined && <p class="lead">{draft.statement || words.foreignTask}</p>}
      {origin.isForeign && <p class="note">{words.foreign}</p>}
      <Sharing lab={lab} engine={engine} />
      <div class="run-bar">
        <button type="button" class="primary" data-action="run" onClick={run}>
          {words.run}
        </button>
        <button type="button" data-action="stop" aria-disabled={!isRunning} onClick={() => lab.stop()}>
          {words.stop}
        </button>
        {origin.draft.token !== undefined && isSame(origin.draft, draft) && (
          <button type="button" data-action="replay" onClick={() => lab.run('replay')}>
            {words.replay}
          </button>
        )}
        <button type="button" data-action="reset" onClick={() => confirm(words.resetConfirm) && lab.reset()}>
          {words.reset}
        </button>
        <Status lab={lab} />
      </div>
      <div class="workbench">
        <div class="source">
          <CodeEditor
            code={draft.code}
            label={words.code}
            mark={mark}
            onChange={(code) => lab.edit({ code })}
            onRun={run}
          />
          {lab.isSaved ? (
            <p class="note">{words.keys}</p>
          ) : (
            <p role="alert" class="bad">
              {words.unsaved}
            </p>
          )}
        </div>
        <div class="outcome">
          {draft.task === undefined ? <Parameters {...props} /> : !origin.isForeign && <Help {...props} />}
          <Calls />
          {failure && <FailureView failure={failure} onMark={setMark} />}
          <ResultView key={last} lab={lab} labels={props.labels} onMark={setMark} />
        </div>
      </div>
    </>
  );
}

function Parameters({ id, lab, labels }: Props): JSX.Element | null {
  const words = useWords();
  const { described, draft } = lab;
  const set = [...Object.entries(draft.given), ...(draft.seed === undefined ? [] : [['seed', draft.seed]])];
  const title = [words.parameters, ...set.map((each) => each.join('='))].join(' · ');
  // Only a run tells which parameters a link's code has.
  if (described === undefined) return set.length === 0 ? null : <p>{title}</p>;
  const control = ([name, declared]: [string, Parameter]): JSX.Element => {
    const about = textIn(words.language, declared.about);
    const parameter = { ...declared, about: Object.hasOwn(labels, about) ? labels[about]! : about };
    const onChange = (text?: string): void => {
      const { [name]: _, ...others } = lab.draft.given;
      lab.edit({ given: text === undefined ? others : { ...others, [name]: text } });
    };
    const text = Object.hasOwn(draft.given, name) ? draft.given[name] : undefined;
    return (
      <ParameterControl key={name} id={`${id}.set.${name}`} {...{ name, parameter, text, onChange }} keepsInvalid />
    );
  };
  const setSeed = (text: string): void => lab.edit({ seed: /^\d{1,9}$/.test(text) ? Number(text) : undefined });
  return (
    // The first run folds them, so that its story is in view.
    <details open={lab.last === undefined} class="parameters">
      <summary>{title}</summary>
      {Object.entries(described.parameters).map(control)}
      <div class="parameter">
        <label for={`${id}.seed`}>seed</label>
        <input
          id={`${id}.seed`}
          type="text"
          class="wide"
          inputMode="numeric"
          maxLength={9}
          value={draft.seed ?? ''}
          placeholder={String(described.seed)}
          onInput={({ currentTarget }) => setSeed(currentTarget.value.replace(/\D/g, ''))}
        />
        <small>{words.seed}</small>
      </div>
    </details>
  );
}

function Calls(): JSX.Element {
  const words = useWords();
  return (
    <details class="calls">
      <summary>{words.calls}</summary>
      <p>{words.callsLead}</p>
      {CALLS.map((each) => (
        <p key={each}>
          {each.calls.map((call) => [<code key={call}>{call}</code>, ' '])}
          <br />
          {each[words.language]}
        </p>
      ))}
    </details>
  );
}

/** A link's task has none. The hint comes first. One button shows both, so the keyboard focus stays. */
function Help({ lab, engine, hint }: Props): JSX.Element {
  const words = useWords();
  const [hasHint, setHasHint] = useState(false);
  const [solution, setSolution] = useState<{ readonly solution: string } | Failure>();
  const next = async (): Promise<void> => {
    if (!hasHint) return setHasHint(true);
    setSolution(await practiceOf(engine, lab.origin.draft));
    // A learner who has passed may compare.
    lab.sawSolution ||= !lab.isSolved;
    lab.edit({});
  };
  return (
    <div class="help">
      {/* The hint is the page's own markup. */}
      <div role="status" dangerouslySetInnerHTML={{ __html: (hasHint && hint?.innerHTML) || '' }} />
      <button type="button" data-action="help" onClick={next}>
        {hasHint ? words.solution : words.hint}
      </button>
      {solution && 'cause' in solution && <FailureView failure={solution} />}
      {solution && 'solution' in solution && <CodeEditor code={solution.solution} label={words.solutionTitle} />}
    </div>
  );
}
