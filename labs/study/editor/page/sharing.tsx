/** The buttons that copy a link and download the file or its report. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { EngineParts } from '../../playground/page/engine.ts';
import { type Draft, TEXT_CHARACTERS_MAX } from '../protocol.ts';
import { type Failure, type LabDocument, practiceOf } from './document.ts';
import { encodeDraft } from './link.ts';
import { FailureView } from './result-view.tsx';
import { useWords } from './words.ts';

function download(name: string, text: string): void {
  const href = URL.createObjectURL(new Blob([text], { type: 'application/octet-stream' }));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

export function Sharing({ lab, engine }: { readonly lab: LabDocument; readonly engine: EngineParts }): JSX.Element {
  const words = useWords();
  const [shown, show] = useState<{
    draft: Draft;
    notes?: string[];
    wantsReport?: true;
    link?: string;
    failure?: Failure;
  }>();
  const { draft, last } = lab;
  const share = async (shared: Draft): Promise<void> => {
    const encoded = await encodeDraft(shared);
    if (encoded === undefined) return show({ draft, notes: [words.tooLarge] });
    const link = new URL(`#${words.language === 'en' ? '' : 'zh.'}shared=${encoded}`, location.href).href;
    // A page without TLS has no clipboard.
    const copied = await navigator.clipboard
      ?.writeText(link)
      .then(() => words.copied)
      .catch(() => {});
    const isLocal = location.protocol === 'file:' || /^(localhost|127\.0\.0\.1)$/.test(location.hostname);
    const notes = [
      copied || words.notCopied,
      ...(shared.task ? [words.ofPractice] : []),
      ...(isLocal ? [words.ofFile] : []),
    ];
    show({ draft, link, notes });
  };
  const sharePractice = async (): Promise<void> => {
    const practice = await practiceOf(engine, draft);
    if (!('start' in practice)) return show({ draft, failure: practice });
    // The task has no first comment, because that can give the fix away.
    const statement = prompt(words.statement, /^\/\/ *(.*)/.exec(draft.code)?.[1])?.slice(0, TEXT_CHARACTERS_MAX);
    if (statement !== undefined)
      await share({ name: 'task', code: practice.start, given: {}, task: draft.code, statement });
  };
  const downloadReport = (): void => {
    if (last?.report === undefined) show({ draft, wantsReport: true });
    else download(`${draft.name}${words.language === 'en' ? '' : '.zh'}.md`, last.report.markdown[words.language]);
  };
  const { notes = [], link, failure, wantsReport } = shown?.draft === draft ? shown : {};
  return (
    <div class="sharing">
      <p class="buttons">
        <button type="button" data-action="share" onClick={() => share({ ...draft, token: lab.token })}>
          {words.share}
        </button>
        {draft.task === undefined && (
          <button type="button" data-action="share-practice" onClick={sharePractice}>
            {words.sharePractice}
          </button>
        )}
        <button type="button" data-action="download" onClick={() => download(`${draft.name}.ts`, draft.code)}>
          {words.download}
        </button>
        <button type="button" data-action="report" onClick={downloadReport}>
          {words.downloadReport}
        </button>
      </p>
      <p class="note" role="status">
        {wantsReport && last?.report === undefined ? words.noReport : notes.join(words.space)}
      </p>
      {link && (
        <input readOnly value={link} aria-label={words.link} onFocus={(event) => event.currentTarget.select()} />
      )}
      {failure && <FailureView failure={failure} />}
    </div>
  );
}
