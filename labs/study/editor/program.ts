/**
 * The worker program of the editor. It judges a draft as `mqlab lab run FILE --target sim` judges a file.
 *
 * Invariant: requests run one at a time. A new one ends the one before it at its next simulated run, so the worker stays
 * warm.
 */
import { resolve } from 'node:path';
import { shellWord } from '@mqlab/core/support/shell-word.ts';
import { perLanguage } from '@mqlab/reports/language/languages.ts';
import * as v from 'valibot';
import { parseReplayToken, ReplayTokenError } from '../../kit/engine/replay-token.ts';
import { SEED_DEFAULT } from '../../kit/engine/search.ts';
import type { LabParameters } from '../../kit/parameters/parameter.ts';
import { parseValues, valueTexts } from '../../kit/parameters/values.ts';
import { definitionOf, type Setup, setupOf } from '../../kit/user-lab/file/definition.ts';
import { Program } from '../../kit/user-lab/file/program.ts';
import type { Side } from '../../kit/user-lab/file/variants.ts';
import { judgeLab, RUNS } from '../../kit/user-lab/judge.ts';
import { reportText } from '../../kit/user-lab/output/report.ts';
import { closingLines, type UserLabResult } from '../../kit/user-lab/output/result.ts';
import { tokenOfTrial } from '../../kit/user-lab/output/token.ts';
import { planShape, type SeededPlan } from '../../kit/user-lab/plan.ts';
import { replaySide } from '../../kit/user-lab/repeat.ts';
import { inThisThread, type TrialRunner } from '../../kit/user-lab/search/task.ts';
import type { SideResult } from '../../kit/user-lab/search/verdict.ts';
import { runTrial } from '../../kit/user-lab/trial.ts';
import type { ProgramContext, Receive } from '../playground/engine/program.ts';
import { gradingSetup } from '../practice/grading.ts';
import { practiceOf } from '../practice/task.ts';
import { type Draft, LINES_MAX, type Request, type Response } from './protocol.ts';
import { clipped, problemOf, verdictMessage } from './responses.ts';

/** It throws if the request has been canceled. */
type Post = (response: Response) => void;

const OF_PRACTICE = {
  en: '\nThe page used the faults and checks of a practice task. These commands use only those in the file, so their result can differ.\n',
  zh: '\n页面判题用的是练习题的故障和检查项。这些命令只用文件里写的那些，所以结果可能不同。\n',
};

class Canceled extends Error {}

export function start({ post }: Pick<ProgramContext<Response & { readonly id: number }>, 'post'>): Receive<Request> {
  let latest: number;
  let last = Promise.resolve();
  return (request) => {
    const { id } = request;
    latest = id;
    const own: Post = (response) => {
      if (id !== latest) throw new Canceled();
      post({ ...response, id });
    };
    last = last.then(async () => {
      if (request.kind !== 'stop') await answer(request.kind, request.draft, own).catch(() => {});
      post({ kind: 'end', id });
    });
    return last;
  };
}

async function answer(kind: Request['kind'], draft: Draft, post: Post): Promise<void> {
  let session: Session | undefined;
  try {
    if (kind === 'practice') return post({ kind, ...practiceOf(draft.task ?? draft.code) });
    session = new Session(draft, post);
    if (kind === 'search') await session.search();
    if (kind === 'replay') await session.replay();
  } catch (error) {
    if (!(error instanceof Canceled)) post({ ...problemOf(error, draft), run: await session?.brokenRun() });
  }
}

class Session {
  readonly #draft: Draft;
  readonly #post: Post;
  readonly #file: string;
  readonly #title: string;
  readonly #parameters: LabParameters;
  readonly #values: ReturnType<typeof parseValues>;
  readonly #setup: Setup;
  readonly #results: UserLabResult['results'][number][] = [];
  #broken: readonly [Side, SeededPlan] | undefined;

  constructor(draft: Draft, post: Post) {
    this.#draft = draft;
    this.#post = post;
    this.#file = `${draft.name}.ts`;
    const program = new Program(resolve(this.#file), draft.code);
    const { title = this.#file, parameters } = definitionOf(program);
    this.#title = title;
    this.#parameters = parameters;
    post({ kind: 'described', parameters, seed: SEED_DEFAULT });
    // An edit may have removed a parameter.
    const given = Object.entries(draft.given).filter(([name]) => Object.hasOwn(parameters, name));
    this.#values = parseValues({ name: this.#file, parameters }, Object.fromEntries(given));
    this.#setup =
      draft.task === undefined
        ? setupOf(program, this.#values)
        : gradingSetup(new Program(resolve('task', this.#file), draft.task), program);
  }

  async search(): Promise<void> {
    const { seed = SEED_DEFAULT } = this.#draft;
    const plain = inThisThread(this.#setup);
    const skipped: UserLabResult['skipped'][number][] = [];
    let progress = { side: '', done: 0, of: 0 };
    const announced =
      <Task, Result>(run: (task: Task) => Promise<Result>) =>
      async (task: Task): Promise<Result> => {
        this.#post({ kind: 'progress', ...progress });
        return run(task);
      };
    const runner: TrialRunner = { threads: 0, summary: announced(plain.summary), whole: announced(plain.whole) };
    await judgeLab(this.#setup, {
      ...{ seed, runs: RUNS.quick, runner, targets: [] },
      onSearch: (side, done, of) => void (progress = { side, done, of }),
      onResult: (result) => this.#show(result),
      onSkipped: (each) => skipped.push(each),
      onError: (side, run) => void (this.#broken = [side, run]),
    });
    this.#report({ skipped }, seed === SEED_DEFAULT ? '' : ` --seed ${seed}`);
  }

  async replay(): Promise<void> {
    const { scenario, plan, seed, history = '' } = parseReplayToken(this.#draft.token!);
    if (!this.#setup.sides.includes(scenario) || !v.is(planShape, plan))
      throw new ReplayTokenError('it is not a run of this lab');
    const result = await replaySide(this.#setup, scenario, plan, { target: 'sim', seed });
    await this.#show(result, !result.shown.historyHash.startsWith(history));
    this.#report({ skipped: [], isReplay: true }, ` --replay ${this.#draft.token}`);
  }

  async brokenRun(): Promise<{ side: Side; faults: string; output: string[] } | undefined> {
    if (this.#broken === undefined) return undefined;
    const [side, run] = this.#broken;
    return {
      side,
      faults: run.plan.faults.map(({ kind }) => kind).join(', '),
      output: await this.#outputOf(side, run),
    };
  }

  async #show(result: SideResult, isOtherRun?: boolean): Promise<void> {
    const { side, shown } = result;
    const circumstances = { lab: this.#file, target: 'sim', input: '', parameters: this.#values } as const;
    const token = tokenOfTrial(this.#setup.applications[side]!, shown, circumstances);
    this.#results.push({ ...result, replay: this.#command(` --replay ${token}`) });
    const output = await this.#outputOf(side, shown);
    this.#post({ ...verdictMessage(this.#setup, result), token, output, isOtherRun });
  }

  #report(rest: Pick<UserLabResult, 'skipped' | 'isReplay'>, flags: string): void {
    const result = { title: this.#title, setup: this.#setup, results: this.#results, needsReal: false, ...rest };
    const texts = valueTexts({ name: this.#file, parameters: this.#parameters }, this.#values);
    const set = Object.entries(texts).map((each) => ` --set ${shellWord(each.join('='))}`);
    const commands = [
      `${rest.isReplay ? '' : `${set.join('')} --target sim`}${flags}`,
      ...['', ' --profile full'].map((flag) => set.join('') + flag),
    ].map((each) => this.#command(each));
    const remark = this.#draft.task === undefined ? undefined : OF_PRACTICE;
    this.#post({
      kind: 'report',
      closing: perLanguage((language) => closingLines(result, language).slice(0, LINES_MAX).map(clipped)),
      markdown: perLanguage((language) => reportText(result, commands, language) + (remark?.[language] ?? '')),
    });
  }

  #command(flags: string): string {
    return `npx mqlab lab run ${this.#file}${flags}`;
  }

  /** A search discards what its runs print, so this repeats one. */
  async #outputOf(side: Side, { plan, seed }: SeededPlan): Promise<string[]> {
    const lines: string[] = [];
    const log = (line: string): unknown => lines.length < LINES_MAX && lines.push(clipped(line));
    if (/\bconsole\b/.test(this.#draft.code))
      await runTrial(this.#setup, side, plan, { target: 'sim', seed, isHasty: true, log }).catch(() => {});
    return lines;
  }
}
