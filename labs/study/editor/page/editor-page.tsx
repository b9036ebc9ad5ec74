/** The entry point of the editor's script. It opens the lab of a section, or the one that the URL carries. */
import { LanguageContext } from '@mqlab/reports/cluster-view/language-context.ts';
import { withoutMarks } from '@mqlab/reports/code-excerpt.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { type JSX, render } from 'preact';
import type { EngineParts, PageStorage } from '../../playground/page/engine.ts';
import { type Failure, LabDocument, type Origin, practiceOf } from './document.ts';
import { LabView } from './lab-view.tsx';
import { decodeDraft } from './link.ts';
import { FailureView } from './result-view.tsx';
import { Sandbox } from './sandbox.ts';
import { useWords } from './words.ts';

type Refusal = Failure | 'damaged' | 'oversized';

/** It stays while other sections are shown, so a look at the lesson loses no result. */
let current: { readonly address: string; readonly lab: Promise<LabDocument | Refusal> } | undefined;
let place: Element | undefined;

async function originOf({ dataset }: HTMLElement, payload: string, engine: EngineParts): Promise<Origin | Refusal> {
  const { lab: name, mode } = dataset;
  if (name === undefined) {
    const draft = await decodeDraft(payload);
    // A link ends with its checksum.
    return typeof draft === 'string' ? draft : { key: `edit.shared.${payload.slice(-16)}`, draft, isForeign: true };
  }
  const { files } = await engine.parts();
  const draft = {
    name,
    code: withoutMarks(new TextDecoder().decode(files[`/labs/catalog/${name}/lab.ts`])),
    given: {},
  };
  const origin = { key: `edit.${mode}.${name}`, draft, isForeign: false };
  if (mode === 'run') return origin;
  const practice = await practiceOf(engine, draft);
  return 'start' in practice ? { ...origin, draft: { ...draft, code: practice.start, task: draft.code } } : practice;
}

function Refused({ refusal }: { readonly refusal: Refusal }): JSX.Element {
  const words = useWords();
  if (typeof refusal !== 'string') return <FailureView failure={refusal} />;
  return (
    <p class="run-problem" role="alert">
      {words.refusals[refusal]}
    </p>
  );
}

/**
 * @public
 * @param section The editor's section that is shown. Without one, a search stops.
 */
export async function showEditor(
  section: HTMLElement | null,
  engine: EngineParts,
  storage: PageStorage,
): Promise<void> {
  const ifOpen = (lab: unknown): LabDocument | undefined => (lab instanceof LabDocument ? lab : undefined);
  if (section === null) return ifOpen(await current?.lab)?.stop();
  const { lab: name, mode, labels = '{}' } = section.dataset;
  const payload = name === undefined ? location.hash.replace(/^[^=]*=?/, '') : '';
  const address = `${mode}.${name}=${payload}`;
  if (address !== current?.address) {
    void current?.lab.then((lab) => ifOpen(lab)?.close());
    if (place !== undefined) render(null, place);
    const opened = originOf(section, payload, engine);
    const open = (origin: Origin | Refusal) =>
      typeof origin === 'object' && 'draft' in origin ? new LabDocument(origin, new Sandbox(engine), storage) : origin;
    current = { address, lab: opened.then(open) };
  }
  // The other language opens the same link.
  if (payload !== '')
    for (const link of document.querySelectorAll<HTMLAnchorElement>('[data-language].button'))
      link.hash = `${link.hash.split('=')[0]}=${payload}`;
  const mine = current;
  const lab = await mine.lab;
  if (mine !== current || !section.classList.contains('on')) return;
  if (place !== undefined) render(null, place);
  place = section.querySelector('.place')!;
  place.replaceChildren();
  if (lab instanceof LabDocument) lab.onSolved = () => section.dispatchEvent(new Event('solved', { bubbles: true }));
  render(
    <LanguageContext.Provider value={section.lang as Language}>
      {lab instanceof LabDocument ? (
        <LabView
          {...{ lab, engine }}
          id={section.id}
          labels={JSON.parse(labels)}
          hint={section.querySelector('template')}
        />
      ) : (
        <Refused refusal={lab} />
      )}
    </LanguageContext.Provider>,
    place,
  );
}
