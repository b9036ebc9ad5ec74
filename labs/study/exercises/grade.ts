/**
 * Grades a learner's service with the engine of `mqlab check`.
 *
 * Invariant: a grade says what was observed. It leaves out the checker's cause and fix, which give the solution away.
 * Invariant: a fault that did not fire never fails a service. The grade is then inconclusive, and names the fault.
 */

import { join } from 'node:path';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { ACK } from '../../check/service/broker-terms.ts';
import type { ViolationKind } from '../../check/service/kinds.ts';
import type { CheckProgress } from '../../check/service/options.ts';
import { CheckSetupError, type ServiceResult, type StoryLine, type TriedFault } from '../../check/service/result.ts';
import { type Exercise, InconclusiveError, isOnRabbitmq, TICKET_FAULTS, type Unmet, UnmetError } from './catalog.ts';
import { errorReasonOf, inconclusiveReasonOf, storyNamesOf } from './observation.ts';
import { OBSERVATION_WORDS } from './observation-words.ts';
import { RABBITMQ_WORDS } from './rabbitmq-words.ts';
import type { Checked } from './run-check.ts';
import type { Lang } from './text.ts';

export type Grade =
  | {
      readonly verdict: 'pass';
      readonly faults: number;
      /** The faults of the ticket that the learner's own server does not allow. */
      readonly untested?: readonly string[];
    }
  | {
      readonly verdict: 'fail';
      readonly kind: ViolationKind;
      readonly story: readonly string[];
      /** The story again, with what a sequence diagram needs. */
      readonly steps: readonly StoryLine[];
      readonly log: readonly string[];
    }
  | ({ readonly verdict: 'fail' } & Unmet)
  | { readonly verdict: 'inconclusive'; readonly reason: string }
  /** The service does not work even without faults. */
  | { readonly verdict: 'error'; readonly reason: string };

interface Submission {
  readonly exercise: Exercise;
  readonly directory: string;
  /** The language of the story and of the reasons. Default: English. */
  readonly lang?: Lang;
  /** The URL of a RabbitMQ to use in place of the installed one. */
  readonly broker?: string | undefined;
  /** The same for Redis. */
  readonly redis?: string | undefined;
  /** How many faults are tried at once. Default: what suits the exercise and the machine. */
  readonly jobs?: number | undefined;
  /** Builds the service and returns its command line. `scratch` is deleted after the check. */
  command(scratch: string): Promise<readonly string[]>;
  onProgress?(progress: CheckProgress): void;
}

/** Spring Boot prints these, so that the checker can tell a slow start from a service that hangs. */
const STARTUP = /^INFO Application: (Start|No active profile)/;
/** A setup error that is about RabbitMQ or its virtual host, and not about the service. */
const ABOUT_SERVER = /^--broker/;
const RESTART = 'broker-restart';

/** @throws UsageError if RabbitMQ or Redis cannot be used. */
export async function grade(submission: Submission): Promise<Grade> {
  const scratch = scratchDirectory('exercise');
  try {
    return await runChecks(submission, await submission.command(scratch), scratch);
  } catch (error) {
    if (error instanceof UnmetError) return { verdict: 'fail', ...error.unmet };
    if (error instanceof InconclusiveError) return { verdict: 'inconclusive', reason: error.message };
    if (!(error instanceof CheckSetupError)) throw error;
    const { exercise, lang = 'en' } = submission;
    if (ABOUT_SERVER.test(error.message)) throw new UsageError(`${RABBITMQ_WORDS[lang].unusable}\n${error.message}`);
    return { verdict: 'error', reason: errorReasonOf(error, exercise, lang) };
  } finally {
    removeScratch(scratch);
  }
}

async function runChecks(submission: Submission, command: readonly string[], scratch: string): Promise<Grade> {
  const { exercise, directory: cwd, lang = 'en', broker, jobs, onProgress } = submission;
  const { runCheck } = await import('./run-check.ts');
  const given = {
    command,
    cwd,
    lang,
    jobs,
    storyNames: storyNamesOf(exercise, lang),
    onProgress,
    ...(broker && { broker }),
  };
  const results: Checked[] = [];
  for (const [at, check] of exercise.checks.entries()) {
    const result = await runCheck(exercise, check, join(scratch, `shop-${at}`), given, submission.redis);
    const failure = failureOf(result, exercise, lang);
    if (failure !== null) return failure;
    results.push(result);
  }
  return gradeOfPasses(results, exercise, lang);
}

/** The grade if no check has failed. */
export function gradeOfPasses(results: readonly Checked[], exercise: Exercise, lang: Lang): Grade {
  const tried = results.flatMap(({ runs }) => runs).filter(({ outcome }) => outcome === 'pass');
  // A consumer that never commits loses nothing, because it starts from the beginning every time.
  const isConsumer = exercise.checks.every(({ send }) => send === undefined);
  const isAtCommit = ({ fault }: TriedFault): boolean =>
    fault.includes(`${isOnRabbitmq(exercise) ? ACK : 'OffsetCommit'}#`);
  if (isConsumer && !tried.some(isAtCommit)) {
    const committed = results.find(({ hasCommitted }) => hasCommitted);
    return committed === undefined ? { verdict: 'fail', kind: 'no-commit' } : notCovered(committed, lang);
  }
  const isRestartLeftOut =
    exercise.checks.some(({ faults }) => faults.includes(RESTART)) && !tried.some(({ kind }) => kind === RESTART);
  return { verdict: 'pass', faults: tried.length, ...(isRestartLeftOut && { untested: [RESTART] }) };
}

export function failureOf(result: ServiceResult, exercise: Exercise, lang: Lang): Grade | null {
  const [violation] = result.violations;
  if (violation !== undefined) {
    // Slowness has no message to follow, only the measurement in the last step.
    const isSlow = violation.kind === 'slow';
    const steps = violation.story.slice(isSlow ? -1 : 0);
    const log = isSlow ? [] : violation.log.filter((line) => !STARTUP.test(line));
    return { verdict: 'fail', kind: violation.kind, story: steps.map(({ text }) => text), steps, log };
  }
  if (result.verdict === 'inconclusive') return { verdict: 'inconclusive', reason: inconclusiveReasonOf(result, lang) };
  const unmet = exercise.unmet?.(result);
  const hadNoChance = result.runs.some(({ kind, outcome }) => kind === exercise.unmetNeeds && outcome === 'untried');
  if (unmet) return hadNoChance ? notCovered(result, lang) : { verdict: 'fail', ...unmet };
  // The checker can pass although a kind of fault was not tried. A grade needs every worst case of the ticket.
  const isMissed = (kind: string): boolean => {
    const own = result.runs.filter((each) => each.kind === kind);
    const untried = own.filter(({ outcome }) => outcome === 'untried').length;
    // Each scenario of a sale is a different worst case.
    return untried > 0 && (untried === own.length || exercise.hasRedis === true);
  };
  if ([...TICKET_FAULTS, RESTART].some(isMissed)) return notCovered(result, lang);
  const hasStalled = result.warnings.some(({ kind }) => kind === 'stall');
  return hasStalled ? { verdict: 'inconclusive', reason: OBSERVATION_WORDS[lang].stalledOnce } : null;
}

function notCovered(result: ServiceResult, lang: Lang): Grade {
  return { verdict: 'inconclusive', reason: inconclusiveReasonOf({ ...result, reasonId: 'coverage' }, lang) };
}
