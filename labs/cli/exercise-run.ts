/** Runs the subcommands of `mqlab exercise`. */

import { existsSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { withCleanup } from '@mqlab/bench/common/cleanup/with-cleanup.ts';
import { findRabbitmq } from '@mqlab/bench/internal/peers/rabbitmq/server.ts';
import { called } from '@mqlab/core/cli/kit/called.ts';
import { fields, paragraph } from '@mqlab/core/cli/kit/layout.ts';
import { note, sayJson } from '@mqlab/core/cli/kit/output.ts';
import { Progress } from '@mqlab/core/cli/kit/progress.ts';
import { shellWord } from '@mqlab/core/support/shell-word.ts';
import { UsageError, wholeNumber } from '@mqlab/core/support/usage-error.ts';
import { EXERCISES, isOnRabbitmq, LANGUAGES } from '../study/exercises/catalog.ts';
import { feedbackOf } from '../study/exercises/feedback.ts';
import { grade } from '../study/exercises/grade.ts';
import { progressText } from '../study/exercises/observation.ts';
import { OBSERVATION_WORDS } from '../study/exercises/observation-words.ts';
import { lastGrades } from '../study/exercises/progress.ts';
import { PROJECTS } from '../study/exercises/projects.ts';
import { RABBITMQ_WORDS } from '../study/exercises/rabbitmq-words.ts';
import { isRedisInstalled } from '../study/exercises/redis/server.ts';
import { SALE_WORDS } from '../study/exercises/sale/words.ts';
import { type Lang, textOf } from '../study/exercises/text.ts';
import { install, TOOLCHAINS } from '../study/exercises/toolchains.ts';
import { WORDS } from '../study/exercises/words.ts';
import {
  createWorkspace,
  openWorkspace,
  README,
  updateWorkspace,
  type Workspace,
  writeSolution,
} from '../study/exercises/workspace.ts';
import { langOf, languageOf, print, printHints } from './learner-text.ts';

export interface ExerciseFlags {
  readonly language?: string;
  readonly lang?: string;
  readonly broker?: string;
  readonly redis?: string;
  readonly jobs?: string;
  readonly json?: boolean;
}

const EXIT_CODES = { pass: 0, fail: 1, error: 2, inconclusive: 3 } as const;
const JOBS_MAX = 16;
const PIPE_INTERVAL_MS = 15_000;

export function list(flags: ExerciseFlags, parent = '.'): void {
  const lang = langOf(flags, 'en');
  const words = WORDS[lang];
  if (!existsSync(parent) || !statSync(parent).isDirectory()) throw new UsageError(words.noDirectory(parent));
  const grades = lastGrades(parent);
  const rows = EXERCISES.map((each) => {
    const { name, question } = each;
    const lastGrade = grades.get(name) ?? null;
    const passed = lastGrade?.verdict === 'pass';
    return { name, title: textOf(each, lang).title, question, languages: LANGUAGES, passed, lastGrade };
  });
  if (flags.json) return sayJson(rows);
  const table = rows.map(({ name, title, lastGrade }): [string, string] => [
    name,
    lastGrade === null ? title : `[${words.grades[lastGrade.verdict]}] ${title}`,
  ]);
  const next = rows.find(({ passed }) => !passed);
  const start = `exercise start ${next?.name} --language ${LANGUAGES.join('|')}${lang === 'en' ? '' : ` --lang ${lang}`}`;
  const command = next?.lastGrade
    ? ([words.check, commandFor('check', next.lastGrade)] as const)
    : ([words.start, called(start)] as const);
  print(
    fields(table),
    fields([
      [words.progress, words.passedIn(rows.filter(({ passed }) => passed).length, rows.length, resolve(parent))],
      ...(next ? [command] : []),
    ]),
  );
}

export function start(name: string, directory: string, flags: ExerciseFlags): void {
  const exercise = EXERCISES.find((each) => each.name === name);
  if (exercise === undefined)
    throw new UsageError(
      `Unknown exercise "${name}". Expected one of ${EXERCISES.map((each) => each.name).join(', ')}`,
    );
  const lang = langOf(flags, 'en');
  const workspace = { directory, exercise, language: languageOf(flags.language, LANGUAGES), lang, hints: 0 };
  createWorkspace(workspace);
  const { title, ticket, requirements } = textOf(exercise, lang);
  const words = WORDS[lang];
  print(
    title,
    paragraph(ticket),
    [words.requirements, ...requirements.map((each) => paragraph(each, '- '))].join('\n'),
    fields([
      [words.ticket, join(directory, README[lang])],
      [words.edit, serviceOf(workspace)],
      [words.check, commandFor('check', workspace)],
      [words.hint, commandFor('hint', workspace)],
    ]),
    ...(isOnRabbitmq(exercise) ? [whyNoServer(workspace, lang) ?? paragraph(RABBITMQ_WORDS[lang].hasServer)] : []),
    ...(exercise.hasRedis && !isRedisInstalled() ? [SALE_WORDS[lang].noServer] : []),
  );
}

export async function check(directory: string, given: readonly string[], flags: ExerciseFlags): Promise<void> {
  const workspace = openWorkspace(directory);
  const { exercise, language } = workspace;
  const lang = langOf(flags, workspace.lang);
  const words = WORDS[lang];
  const broker = brokerOf(workspace, flags, lang);
  const redis = redisOf(workspace, flags, lang);
  const jobs = flags.jobs === undefined ? undefined : wholeNumber('--jobs', flags.jobs, 1, JOBS_MAX);
  const site = { directory: resolve(directory), words };
  const command = async (scratch: string): Promise<readonly string[]> => {
    if (given.length > 0) return given;
    const missing = [serviceOf(workspace), join(directory, PROJECTS[language].manifest)].find(
      (path) => !existsSync(path),
    );
    if (missing !== undefined) throw new UsageError(words.noFile(missing));
    await install(language, site, () => note(words.installing));
    return TOOLCHAINS[language].command(site, scratch);
  };
  const progress = new Progress(process.stderr, OBSERVATION_WORDS[lang].counter);
  let nextLineAtMs = 0;
  const result = await withCleanup(() =>
    grade({
      exercise,
      directory: site.directory,
      lang,
      broker,
      redis,
      jobs,
      command,
      onProgress(step) {
        if (!process.stderr.isTTY && performance.now() < nextLineAtMs) return;
        nextLineAtMs = performance.now() + PIPE_INTERVAL_MS;
        progress.show(exercise.name, step.tried, step.total, progressText(step, lang));
      },
    }).finally(() => progress.clear()),
  );
  process.exitCode = EXIT_CODES[result.verdict];
  try {
    updateWorkspace(workspace, { grade: { verdict: result.verdict, at: new Date().toISOString() } });
  } catch (error) {
    note(words.notSaved((error as Error).message));
  }
  if (flags.json) return sayJson({ exercise: exercise.name, ...result });
  const next =
    result.verdict === 'pass' ? studyField(workspace, lang) : ([words.hint, commandFor('hint', workspace)] as const);
  print(...feedbackOf(result, exercise, lang), fields([next]));
}

export function hint(directory: string, flags: ExerciseFlags): void {
  const workspace = openWorkspace(directory);
  const lang = langOf(flags, workspace.lang);
  const { hints } = textOf(workspace.exercise, lang);
  updateWorkspace(workspace, { hints: printHints(hints, workspace.hints, commandFor('solution', workspace), lang) });
}

export function solution(directory: string, flags: ExerciseFlags): void {
  const workspace = openWorkspace(directory);
  const lang = langOf(flags, workspace.lang);
  const words = WORDS[lang];
  const kept = writeSolution(workspace);
  print(
    [words.wrote(serviceOf(workspace)), ...kept.map(words.kept)].join('\n'),
    ...textOf(workspace.exercise, lang).solution.map((each) => paragraph(each)),
    fields([[words.check, commandFor('check', workspace)], studyField(workspace, lang)]),
  );
}

/** The URL of the learner's RabbitMQ, or undefined if the check starts the broker. */
function brokerOf(workspace: Workspace, { broker }: ExerciseFlags, lang: Lang): string | undefined {
  const { exercise } = workspace;
  const words = RABBITMQ_WORDS[lang];
  if (!isOnRabbitmq(exercise)) {
    if (broker !== undefined) throw new UsageError(words.onlyRabbitmq(exercise.name));
    return undefined;
  }
  if (broker !== undefined && broker !== 'rabbitmq') {
    if (!/^amqps?:/i.test(broker)) throw new UsageError(words.notUrl);
    return broker;
  }
  const problem = whyNoServer(workspace, lang);
  if (problem !== undefined) throw new UsageError(problem);
  return undefined;
}

/** The URL of the learner's Redis, or undefined if the check starts one or needs none. */
function redisOf({ exercise }: Workspace, { redis }: ExerciseFlags, lang: Lang): string | undefined {
  const words = SALE_WORDS[lang];
  if (redis === undefined) {
    if (exercise.hasRedis && !isRedisInstalled()) throw new UsageError(words.noServer);
  } else if (!exercise.hasRedis) throw new UsageError(words.noRedis(exercise.name));
  else if (!/^redis:\/\/[^/?#]+(\/\d*)?$/.test(redis) || !URL.canParse(redis)) throw new UsageError(words.notUrl);
  return redis;
}

function whyNoServer(workspace: Workspace, lang: Lang): string | undefined {
  return findRabbitmq().isThere ? undefined : RABBITMQ_WORDS[lang].noServer(commandFor('check', workspace));
}

function serviceOf({ directory, language }: Workspace): string {
  return join(directory, PROJECTS[language].service);
}

function commandFor(name: string, { directory }: Pick<Workspace, 'directory'>): string {
  return called(`exercise ${name} ${shellWord(directory)}`);
}

function studyField({ exercise }: Workspace, lang: Lang): readonly [string, string] {
  const url = `http://127.0.0.1:8080/#${lang === 'en' ? '' : `${lang}.`}${exercise.question}`;
  return [WORDS[lang].study, WORDS[lang].studyAt(called('report serve'), url)];
}
