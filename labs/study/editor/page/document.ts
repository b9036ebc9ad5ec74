/**
 * One lab in the editor: its draft, what is stored of it, and the result of its last run. Both languages show the same
 * one.
 *
 * Invariants:
 * - Each change is stored at once, and only "Start over" discards one.
 * - The code of a link runs only after `run`. Each document has its own worker, so that code cannot affect another.
 */
import { attempt } from '@mqlab/core/support/errors.ts';
import * as v from 'valibot';
import type { LabParameters } from '../../../kit/parameters/parameter.ts';
import type { EngineParts, PageStorage } from '../../playground/page/engine.ts';
import { CODE_CHARACTERS_MAX, DRAFT, type Draft, type Problem, type Response, type Verdict } from '../protocol.ts';
import { type Ended, Sandbox } from './sandbox.ts';

type Of<Kind> = Extract<Response, { kind: Kind }>;
type Edits = Pick<Draft, 'code' | 'given' | 'seed'>;

const STORED = v.object({ ...v.pick(DRAFT, ['given', 'seed']).entries, code: v.string(), sawSolution: v.boolean() });

export type Failure = Omit<Problem, 'kind' | 'cause'> & { readonly cause: Problem['cause'] | Ended['cause'] | 'large' };

export interface Run {
  readonly draft: Draft;
  readonly isReplay: boolean;
  readonly verdicts: Verdict[];
  state: 'running' | 'stopped' | 'ended';
  progress?: Of<'progress'>;
  report?: Of<'report'>;
  failure?: Failure;
}

export interface Origin {
  /** Its name in the page's storage. */
  readonly key: string;
  readonly draft: Draft;
  readonly isForeign: boolean;
}

export class LabDocument {
  readonly origin: Origin;
  draft: Draft;
  described: { readonly parameters: LabParameters; readonly seed: number } | undefined;
  last: Run | undefined;
  sawSolution = false;
  isSaved = true;
  onChange = (): void => {};
  onSolved = (): void => {};
  readonly #sandbox: Sandbox;
  readonly #storage: PageStorage;

  constructor(origin: Origin, sandbox: Sandbox, storage: PageStorage) {
    this.origin = origin;
    this.#sandbox = sandbox;
    this.#storage = storage;
    const { sawSolution = false, ...edits } =
      attempt(() => v.parse(STORED, JSON.parse(storage.get(origin.key)!))) ?? {};
    this.sawSolution = sawSolution;
    this.draft = { ...origin.draft, ...edits };
    // It also warms the worker. The saved edits may not compile.
    if (!origin.isForeign) sandbox.send('describe', origin.draft, (response) => this.#describe(response));
  }

  get isSolved(): boolean {
    const { draft, verdicts = [], report, isReplay } = this.last ?? {};
    return draft?.task !== undefined && !isReplay && report !== undefined && verdicts[0]?.verdict === 'pass';
  }

  /** The token of the last failing run of the present draft. A fix that fails matters more than its bug. */
  get token(): string | undefined {
    if (this.last === undefined || !isSame(this.last.draft, this.draft))
      return isSame(this.origin.draft, this.draft) ? this.origin.draft.token : undefined;
    return this.last.verdicts.findLast(({ verdict }) => verdict === 'fail')?.token;
  }

  edit(edits: Partial<Edits>): void {
    this.draft = { ...this.draft, ...edits };
    const { code, given, seed } = this.draft;
    const isUntouched = isSame(this.draft, this.origin.draft) && !this.sawSolution;
    const stored = isUntouched ? '' : JSON.stringify({ code, given, seed, sawSolution: this.sawSolution });
    this.isSaved = this.#storage.set(this.origin.key, stored);
    this.onChange();
  }

  reset(): void {
    this.stop();
    this.last = undefined;
    this.sawSolution = false;
    this.edit({ seed: undefined, ...this.origin.draft });
  }

  run(kind: 'search' | 'replay'): void {
    const run: Run = { draft: this.draft, isReplay: kind === 'replay', verdicts: [], state: 'running' };
    this.last = run;
    if (run.draft.code.length > CODE_CHARACTERS_MAX) {
      this.stop();
      Object.assign(run, { state: 'ended', failure: { cause: 'large', message: '' } });
    } else this.#sandbox.send(kind, run.draft, (response) => this.#receive(run, response));
    this.onChange();
  }

  stop(): void {
    if (this.last?.state !== 'running') return;
    this.last.state = 'stopped';
    this.#sandbox.stop();
    this.onChange();
  }

  close(): void {
    this.stop();
    this.#sandbox.close();
  }

  #describe(response: Response | Ended): void {
    if (response.kind === 'described') this.described = response;
    this.onChange();
  }

  #receive(run: Run, response: Response | Ended): void {
    if (response.kind === 'progress') run.progress = response;
    if (response.kind === 'verdict' && run.verdicts.length < VERDICTS_MAX) run.verdicts.push(response);
    if (response.kind === 'report') run.report = response;
    if (response.kind === 'problem' || response.kind === 'ended') run.failure = response;
    if (response.kind === 'end' || response.kind === 'ended') run.state = 'ended';
    if (response.kind === 'end' && this.isSolved && !this.sawSolution && !this.origin.isForeign) this.onSolved();
    this.#describe(response);
  }
}

/** A lab file has no more variants. */
const VERDICTS_MAX = 100;

export const isSame = (a: Edits, b: Edits): boolean =>
  a.code === b.code && a.seed === b.seed && JSON.stringify(a.given) === JSON.stringify(b.given);

/** The start and the solution of a lab file. This only parses it, in a worker of its own, so a search continues. */
export function practiceOf(engine: EngineParts, draft: Draft): Promise<Of<'practice'> | Failure> {
  const sandbox = new Sandbox(engine);
  return new Promise((resolve) =>
    sandbox.send('practice', draft, (response) => {
      if (response.kind === 'alive') return;
      sandbox.close();
      resolve(response as Of<'practice'> | Failure);
    }),
  );
}
