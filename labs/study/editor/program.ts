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
import { tokenOfTrial } from '../../kit/engine/trial-token.ts';
import type { LabParameters } from '../../kit/parameters/parameter.ts';
import { parseValues, valueTexts } from '../../kit/parameters/values.ts';
import { definitionOf, type Setup, setupOf } from '../../kit/user-lab/file/definition.ts';
import { Program } from '../../kit/user-lab/file/program.ts';
import { judgeLab, RUNS } from '../../kit/user-lab/judge.ts';
import { reportText } from '../../kit/user-lab/output/report.ts';
import { closingLines, type UserLabResult } from '../../kit/user-lab/output/result.ts';
import { planShape } from '../../kit/user-lab/plan.ts';
import { replaySide } from '../../kit/user-lab/repeat.ts';
import { inThisThread, type TrialRunner, type TrialTask } from '../../kit/user-lab/search/task.ts';
import type { SideResult } from '../../kit/user-lab/search/verdict.ts';
import type { TrialSettings } from '../../kit/user-lab/trial.ts';
import type { ProgramContext, Receive } from '../playground/engine/program.ts';
import { gradingSetup } from '../practice/grading.ts';
import { practiceOf } from '../practice/task.ts';
import { type Draft, LINES_MAX, type Problem, type Request, type Response } from './protocol.ts';
import { clipped, faultsLine, problemOf, verdictMessage } from './responses.ts';

/** It throws if the request has been canceled. */
type Post = (response: Response) => void;

const HEARTBEAT_MS = 1000;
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
      const heartbeat = setInterval(() => post({ kind: 'alive', id }), HEARTBEAT_MS);
      if (request.kind !== 'stop') await answer(request.kind, request.draft, own).catch(() => {});
      clearInterval(heartbeat);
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
    if (!(error instanceof Canceled)) post({ ...problemOf(error, draft), run: session?.brokenRun });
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
  /** Of the latest run. */
  #output: string[] = [];
  /** The run that has ended with an error. */
  brokenRun: Problem['run'];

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
    const outputs = new WeakMap<object, string[]>();
    const watched =
      <Result extends object>(run: (task: TrialTask) => Promise<Result>) =>
      async (task: TrialTask): Promise<Result> => {
        this.#post({ kind: 'progress', ...progress });
        const made = await run(this.#logging(task));
        outputs.set(made, this.#output);
        return made;
      };
    const runner: TrialRunner = { threads: 0, summary: watched(plain.summary), whole: watched(plain.whole) };
    await judgeLab(this.#setup, {
      ...{ seed, runs: RUNS.quick, runner, targets: [] },
      onSearch: (side, done, of) => void (progress = { side, done, of }),
      onResult: (result) => this.#show(result, outputs.get(result.shown)!),
      onSkipped: (each) => skipped.push(each),
      onError: (side, { plan }) => {
        this.brokenRun = { side, faults: plan.faults.map(({ kind }) => kind).join(', '), output: this.#output };
      },
    });
    this.#report({ skipped }, seed === SEED_DEFAULT ? '' : ` --seed ${seed}`);
  }

  async replay(): Promise<void> {
    const { scenario, plan, seed, history = '' } = parseReplayToken(this.#draft.token!);
    if (!this.#setup.sides.includes(scenario) || !v.is(planShape, plan))
      throw new ReplayTokenError('it is not a run of this lab');
    const result = await replaySide(this.#setup, scenario, plan, this.#logging({ target: 'sim', seed } as const));
    this.#show(result, this.#output, !result.shown.historyHash.startsWith(history));
    this.#report({ skipped: [], isReplay: true }, ` --replay ${this.#draft.token}`);
  }

  #show(result: SideResult, output: string[], isOtherRun?: boolean): void {
    const { side, shown } = result;
    const circumstances = { lab: this.#file, target: 'sim', input: '', parameters: this.#values } as const;
    const token = tokenOfTrial(this.#setup.applications[side]!, shown, circumstances);
    this.#results.push({ ...result, replay: this.#command(` --replay ${token}`) });
    this.#post({ ...verdictMessage(this.#setup, result), token, output, isOtherRun });
  }

  #report(rest: Pick<UserLabResult, 'skipped' | 'isReplay'>, flags: string): void {
    const texts = Object.entries(valueTexts({ name: this.#file, parameters: this.#parameters }, this.#values)).map(
      (each) => each.join('='),
    );
    const title = texts.length === 0 ? this.#title : `${this.#title} (${texts.join(', ')})`;
    const result = { title, setup: this.#setup, results: this.#results, needsReal: false, ...rest };
    const set = texts.map((each) => ` --set ${shellWord(each)}`).join('');
    const commands = [rest.isReplay ? flags : `${set} --target sim${flags}`, `${set} --profile full`].map((each) =>
      this.#command(each),
    );
    const remark = this.#draft.task === undefined ? undefined : OF_PRACTICE;
    this.#post({
      kind: 'report',
      closing: perLanguage((language) =>
        [faultsLine(this.#setup, language), ...closingLines(result, language)].slice(0, LINES_MAX).map(clipped),
      ),
      markdown: perLanguage((language) => reportText(result, commands, language) + (remark?.[language] ?? '')),
    });
  }

  #command(flags: string): string {
    return `npx mqlab lab run ${this.#file}${flags}`;
  }

  /** Starts a new output for a run. */
  #logging<Task extends object>(task: Task): Task & Pick<TrialSettings, 'log'> {
    const lines: string[] = [];
    this.#output = lines;
    return { ...task, log: (line) => void (lines.length < LINES_MAX && lines.push(clipped(line))) };
  }
}
