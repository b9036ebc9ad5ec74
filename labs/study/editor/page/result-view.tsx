/** The progress and the result of a run. Everything in it comes from the sandbox, and is shown as text. */
import { translated } from '@mqlab/reports/language/label.ts';
import type { JSX } from 'preact';
import type { Verdict } from '../protocol.ts';
import type { Mark } from './code-editor.tsx';
import { type Failure, isSame, type LabDocument, type Run } from './document.ts';
import { FailingRun } from './failing-run.tsx';
import { useWords } from './words.ts';

interface Marking {
  readonly onMark: (mark: Mark | undefined) => void;
}

const TONES = { pass: 'good', fail: 'bad', inconclusive: 'half' } as const;

/** Scrolls to the error, or else to the last failure, or else to the first verdict. */
function showResult(): void {
  const all = (selector: string): Element[] => [...document.querySelectorAll(`.on .outcome > ${selector}`)];
  (all('.run-problem')[0] ?? all('[data-verdict=fail]').at(-1) ?? all('.run-verdict')[0])?.scrollIntoView();
}

/** One line beside the buttons. It has the outcome too, because the result may be below the screen. */
export function Status({ lab }: { readonly lab: LabDocument }): JSX.Element {
  const words = useWords();
  const { last: run, draft } = lab;
  const nameOf = (side: string): string => (draft.task === undefined ? side : words.yourCode);
  const { side = '', done = 0, of = 0 } = run?.progress ?? {};
  const outcome = [
    ...(run?.verdicts ?? []).map((each) => words.labeled(nameOf(each.side), words.verdicts[each.verdict])),
    ...(run?.state === 'stopped' ? [words.stopped] : []),
    ...(run?.failure === undefined ? [] : [words.failed]),
  ];
  const isOld = outcome.length > 0 && !isSame(run!.draft, draft);
  return (
    <p class="run-status" data-state={run?.state}>
      <span role="status">{isOld ? words.labeled(words.old, outcome.join(' · ')) : outcome.join(' · ')}</span>
      {outcome.length > 0 && (
        <button type="button" aria-label={words.toResult} title={words.toResult} onClick={showResult}>
          ↓
        </button>
      )}
      {run?.state === 'running' && (
        <>
          <progress aria-label={words.run} {...(of > 0 && { value: done, max: of })} />
          <small>{of === 0 ? words.starting : words.searching(nameOf(side), done, of)}</small>
        </>
      )}
    </p>
  );
}

export function FailureView({ failure, onMark }: Partial<Marking> & { readonly failure: Failure }): JSX.Element {
  const words = useWords();
  const { cause, message, line, run } = failure;
  const text = words.problems[cause](message);
  return (
    <div class="run-problem" role="alert">
      <p>✘ {line === undefined ? text : words.labeled(words.capitalize(words.line(line)), text)}</p>
      {run !== undefined && <p class="note">{words.inRun(run.side, run.faults)}</p>}
      {line !== undefined && onMark !== undefined && (
        <button type="button" onClick={() => onMark({ line, takesFocus: true })}>
          {words.goTo(line)}
        </button>
      )}
      <Output lines={run?.output ?? []} />
    </div>
  );
}

export function ResultView({
  lab,
  labels,
  onMark,
}: Marking & { readonly lab: LabDocument; readonly labels: Readonly<Record<string, string>> }): JSX.Element {
  const words = useWords();
  const { last: run } = lab;
  if (run === undefined)
    return (
      <p class="note">
        {words.idle}
        {words.space}
        {lab.draft.task !== undefined && words.graded}
      </p>
    );
  const solved = lab.origin.isForeign ? words.passed : lab.sawSolution ? words.solvedWithHelp : words.solved;
  const translate = (text: string): string => translated(text, new Map(Object.entries(labels))) ?? text;
  // The message of a second check that fails follows a Chinese colon.
  const closing = (run.report?.closing[words.language] ?? []).map((line) => line.replace(/(?<=：).+/, translate));
  return (
    <>
      {!isSame(run.draft, lab.draft) && <p class="note half">{words.outdated}</p>}
      {lab.isSolved && <p class="run-solved">{solved}</p>}
      {run.verdicts.map((verdict, at) => (
        // After an edit, the lines of the story are no longer those of the editor.
        <VerdictView
          key={at}
          {...{ run, verdict, translate }}
          onMark={run.draft.code === lab.draft.code ? onMark : () => {}}
        />
      ))}
      {closing.length > 0 && (
        <details>
          <summary>{words.coverage}</summary>
          {[...closing, words.flags].map((line, at) => (
            <p key={at}>{line}</p>
          ))}
        </details>
      )}
    </>
  );
}

function VerdictView({
  run,
  verdict: result,
  translate,
  onMark,
}: Marking & { run: Run; verdict: Verdict; translate: (text: string) => string }): JSX.Element {
  const words = useWords();
  const { side, verdict, detail, steps, output, token, historyHash, isOtherRun } = result;
  const { name, code, task } = run.draft;
  return (
    <section class="run-verdict" data-side={side} data-verdict={verdict} data-history={historyHash}>
      <h2>
        {task === undefined && <code>{side}</code>} <span class={TONES[verdict]}>{words.verdicts[verdict]}</span>{' '}
        {translate(detail[words.language])}
      </h2>
      {isOtherRun && <p class="half">{words.otherRun}</p>}
      {steps.length > 0 && <FailingRun {...{ steps, code, onMark }} />}
      <Output lines={output} />
      {verdict === 'fail' && task === undefined && (
        <details>
          <summary>{words.command}</summary>
          <p>{words.replayLead}</p>
          <pre class="command">{`npx mqlab lab run ${name}.ts --replay ${token}`}</pre>
        </details>
      )}
    </section>
  );
}

function Output({ lines }: { readonly lines: readonly string[] }): JSX.Element | null {
  const words = useWords();
  if (lines.length === 0) return null;
  return (
    <details open>
      <summary>{words.output}</summary>
      <pre class="command output">{lines.join('\n')}</pre>
    </details>
  );
}
