/** Runs `mqlab course check`. */
import { join } from 'node:path';
import { withCleanup } from '@mqlab/bench/common/cleanup/with-cleanup.ts';
import { fields, paragraph } from '@mqlab/core/cli/kit/layout.ts';
import { note, say, sayJson } from '@mqlab/core/cli/kit/output.ts';
import { Progress } from '@mqlab/core/cli/kit/progress.ts';
import { UsageError, wholeNumber } from '@mqlab/core/support/usage-error.ts';
import { visible } from '@mqlab/core/support/visible.ts';
import { loadStageText, STAGE_COUNT } from '@mqlab/reports/study/course.ts';
import { feedbackOf, summaryOf } from '../study/course/feedback/feedback.ts';
import { costWords } from '../study/course/feedback/finding-words.ts';
import { COURSE_WORDS } from '../study/course/feedback/words.ts';
import { Grader, SEARCH, type StageGrade } from '../study/course/grade/grader.ts';
import type { Failure } from '../study/course/grade/run.ts';
import type { Cost } from '../study/course/grade/violation.ts';
import { noteResult } from '../study/course/hints/progress.ts';
import type { Plan } from '../study/course/plans/plan.ts';
import { searchOf } from '../study/course/plans/stage-plans.ts';
import { planOfToken, tokenOf } from '../study/course/plans/token.ts';
import { type Course, NO_HINTS, openCourse, STAGES, saveCourse, stageFile } from '../study/course/workspace.ts';
import type { Lang } from '../study/exercises/text.ts';
import { WORDS } from '../study/exercises/words.ts';
import { courseCommandLine, launchOf } from './course-program.ts';
import { type CourseFlags, stageOf, taskOf, titleOf } from './course-run.ts';
import { langOf } from './learner-text.ts';

export interface CheckFlags extends CourseFlags {
  readonly seed?: string;
  readonly runs?: string;
  readonly replay?: string;
  readonly trace?: boolean;
  readonly timeout?: string;
  readonly json?: boolean;
}

interface Session {
  readonly course: Course;
  readonly given: readonly string[];
  readonly lang: Lang;
  readonly grader: Grader;
  readonly seed: number;
  /** As given. By default, only the last stage gets all variations and random plans. */
  readonly runs: number | undefined;
  readonly isJson: boolean;
}

/** In a pipe, the result of a shorter stage is progress enough. */
const PIPE_QUIET_MS = 1000;
const RUNS_MAX = 10_000;
/** The first plan of a stage starts with a short story, so little is left to shrink. */
const OPENING_EFFORT = 10;

export async function check(directory: string, given: readonly string[], flags: CheckFlags): Promise<void> {
  const { replay: token, trace = false, json: isJson = false, timeout, seed, runs } = flags;
  const only = stageOf(flags);
  const search = {
    seed: seed === undefined ? SEARCH.seed : wholeNumber('--seed', seed, 0, 2 ** 32 - 1),
    runs: runs === undefined ? undefined : wholeNumber('--runs', runs, 0, RUNS_MAX),
  };
  if (trace && token === undefined)
    throw new UsageError('--trace needs --replay, with the token that a failure prints');
  if (token !== undefined && (only ?? seed ?? runs) !== undefined)
    throw new UsageError(
      '--replay runs the plan in its token, so it cannot be combined with --stage, --seed or --runs',
    );
  const plan = token === undefined ? undefined : planOfToken(token);
  const course = openCourse(directory);
  const lang = langOf(flags, course.lang);
  await withCleanup(async () => {
    const grader = new Grader(await launchOf({ ...course, lang }, given, timeout));
    const session = { course, given, lang, grader, ...search, isJson };
    await (plan === undefined ? grade(session, only) : replay(session, plan, trace)).finally(() => grader.close());
  });
}

async function replay(session: Session, plan: Plan, isTraced: boolean): Promise<void> {
  const trace = (timeMs: number, node: string, stream: string, line: string): void =>
    note(`${String(timeMs).padStart(6)} ms  ${node} ${stream.padEnd(6)}  ${visible(line)}`);
  const outcome = await session.grader.run(plan, isTraced ? trace : undefined);
  noteResult(session.course.directory, plan.stage, outcome.failure);
  conclude(session, [{ ...outcome, stage: plan.stage, plans: 1 }], outcome.failure);
  if (outcome.failure === null && !session.isJson) say(`PASS  ${COURSE_WORDS[session.lang].replayPassed}`);
}

async function grade(session: Session, only: number | undefined): Promise<void> {
  const last = only ?? session.course.stage;
  const grades: StageGrade[] = [];
  for (const stage of only === undefined ? STAGES.slice(0, last) : [only]) {
    const { result, shortest } = await gradeStage(session, stage, session.runs ?? (stage === last ? SEARCH.runs : 0));
    grades.push(result);
    noteResult(session.course.directory, stage, shortest ?? result.failure);
    if (result.failure !== null) return conclude(session, grades, shortest);
    if (!session.isJson) printPass(result, session.lang, stage === last);
  }
  if (session.isJson) conclude(session, grades, null);
  if (only === undefined) await advance(session);
}

function printPass({ stage, plans, crashes, costs }: StageGrade, lang: Lang, isNew: boolean): void {
  const words = COURSE_WORDS[lang];
  say(`PASS  ${titleOf(stage, lang)}${words.tried(plans, crashes)}`);
  if (!isNew) return;
  for (const [cost, actual] of Object.entries(costs)) say(`      ${costWords(cost as Cost, actual)[lang]}`);
  const { question, answer } = loadStageText(stage, lang);
  append(`${words.interview}\n${paragraph(question, '  ')}`, ...answer.map((each) => paragraph(each, '  ')));
}

/** Saves the pass, and opens the next stage that the learner's program fails, with that failure. */
async function advance(before: Session): Promise<void> {
  const { directory, stage: passed } = before.course;
  const stage = Math.min(passed + 1, STAGE_COUNT);
  const session = { ...before, course: { ...before.course, passed, stage, ...NO_HINTS } };
  const { course, given, lang, isJson } = session;
  saveCourse(course);
  if (isJson) return;
  const words = COURSE_WORDS[lang];
  const commandOf = (name: string): string => courseCommandLine(name, directory, [], given);
  const serve = [words.serve, commandOf('serve')] as const;
  if (passed === STAGE_COUNT) return append(words.finished, fields([serve]));
  const { result, shortest } = await gradeStage(session, stage, SEARCH.runs, OPENING_EFFORT);
  if (result.failure === null) {
    say('');
    printPass(result, lang, true);
    return advance(session);
  }
  noteResult(directory, stage, shortest ?? result.failure);
  const { story, requirements } = taskOf(stage, lang);
  append(
    `${words.next}  ${titleOf(stage, lang)}`,
    ...story,
    words.opening,
    ...feedbackOf(shortest ?? result.failure, lang),
    requirements,
    fields([...helpFields(session, stage), [WORDS[lang].check, commandOf('check')], serve]),
  );
}

async function gradeStage(
  { grader, seed, lang }: Session,
  stage: number,
  runs: number,
  shrinkEffort?: number,
): Promise<{ result: StageGrade; shortest: Failure | null }> {
  const [progress, title, words] = [new Progress(), titleOf(stage, lang), COURSE_WORDS[lang]];
  const quietUntilMs = process.stderr.isTTY ? 0 : performance.now() + PIPE_QUIET_MS;
  const show = (about: string): void => {
    if (performance.now() >= quietUntilMs) progress.show(title, 0, 0, about);
  };
  try {
    const result = await grader.grade(stage, searchOf(seed, runs), (count, { random }) =>
      show(random === undefined ? words.grading(count) : words.gradingRandom(random + 1, runs)),
    );
    if (result.failure === null) return { result, shortest: null };
    show(words.shrinking);
    return { result, shortest: await grader.shrink(result.failure, shrinkEffort) };
  } finally {
    progress.clear();
  }
}

/** Sets the exit code, and prints the JSON or the failure. `shortest` is null if no failure could be repeated. */
function conclude(session: Session, grades: readonly StageGrade[], shortest: Failure | null): void {
  const { course, given, lang } = session;
  const words = COURSE_WORDS[lang];
  const { stage, failure: first } = grades.at(-1)!;
  const failure = shortest ?? first;
  process.exitCode = failure === null ? 0 : 1;
  if (session.isJson) {
    const stages = grades.map(({ stage, plans, crashes, costs, failure }) => ({
      stage,
      plans,
      crashes,
      costs,
      verdict: failure === null ? 'pass' : 'fail',
    }));
    return sayJson({ verdict: stages.at(-1)!.verdict, stage, stages, failure: failure && summaryOf(failure, lang) });
  }
  if (failure === null) return;
  say(`FAIL  ${titleOf(stage, lang)}`);
  append(
    ...feedbackOf(failure, lang),
    ...(shortest === null ? [paragraph(words.notRepeatable)] : []),
    fields([
      ...helpFields(session, stage),
      [words.replay, courseCommandLine('check', course.directory, ['--replay', tokenOf(failure.plan)], given)],
    ]),
  );
}

function helpFields({ course, lang }: Session, stage: number): (readonly [string, string])[] {
  return [
    [COURSE_WORDS[lang].text, join(course.directory, stageFile(stage, lang))],
    [WORDS[lang].hint, courseCommandLine('hint', course.directory)],
  ];
}

function append(...blocks: readonly string[]): void {
  for (const block of blocks) say(`\n${block}`);
}
