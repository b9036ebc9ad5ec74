/**
 * Grades a learner's service with `checkService`.
 *
 * Invariant: a grade says what was observed. It leaves out the checker's cause and fix, which give the solution away.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { CheckProgress, ServiceCheck } from '../check/service/options.ts';
import { CheckSetupError, type ServiceResult, type ViolationKind } from '../check/service/result.ts';
import type { Exercise, Unmet } from './catalog.ts';

export type Grade =
  | { readonly verdict: 'pass'; readonly faults: number }
  | {
      readonly verdict: 'fail';
      readonly kind: ViolationKind;
      readonly story: readonly string[];
      readonly log: readonly string[];
    }
  | ({ readonly verdict: 'fail' } & Unmet)
  | { readonly verdict: 'inconclusive'; readonly reason: string }
  /** The service does not work even without faults. */
  | { readonly verdict: 'error'; readonly reason: string };

export interface Submission {
  readonly exercise: Exercise;
  readonly directory: string;
  /** Builds the service and returns its command line. `scratch` is deleted after the check. */
  command(scratch: string): Promise<readonly string[]>;
  onProgress?(progress: CheckProgress): void;
}

const ENV = { NODE_NO_WARNINGS: '1', KAFKAJS_NO_PARTITIONER_WARNING: '1' };
const STUCK_SECONDS = 10;
/** Spring Boot prints these, so that the checker can tell a slow start from a service that hangs. */
const STARTUP = /^INFO Application: (Start|No active profile)/;
/** A sentence about an option of `mqlab check`, which the learner cannot set. */
const ABOUT_OPTION = /(?<=^|\. )(?:(?!\. )[^\n])*(?: --[a-z-]*| --\.)(?:(?!\. )[^\n])*(?:\. |$)/g;

export async function grade(submission: Submission): Promise<Grade> {
  const scratch = mkdtempSync(join(tmpdir(), 'mqlab-exercise-'));
  const remove = (): void => rmSync(scratch, { recursive: true, force: true, maxRetries: 3 });
  process.once('exit', remove);
  try {
    return await runChecks(submission, await submission.command(scratch), scratch);
  } catch (error) {
    if (!(error instanceof CheckSetupError)) throw error;
    const [first, ...output] = error.message.split('\n');
    const reason = plain(first!, submission.exercise).replace(ABOUT_OPTION, '').trim();
    return { verdict: 'error', reason: [reason, ...output].join('\n') };
  } finally {
    process.off('exit', remove);
    remove();
  }
}

async function runChecks(submission: Submission, command: readonly string[], scratch: string): Promise<Grade> {
  const { exercise, directory, onProgress } = submission;
  const { checkService } = await import('../check/service/check-service.ts');
  const results: ServiceResult[] = [];
  for (const [at, check] of exercise.checks.entries()) {
    const file = join(scratch, `shop-${at}.db`);
    const rows = exercise.table === undefined ? undefined : await openTable(file, exercise.table);
    const options: ServiceCheck = {
      ...check,
      command,
      cwd: directory,
      env: { ...ENV, ...check.env, DATABASE_FILE: file },
      effects: rows?.read,
      // Every check starts empty. With a reset, the ids count from order-1.
      reset: () => {},
      strict: true,
      stuckTimeout: STUCK_SECONDS,
      onProgress,
    };
    const result = await checkService(options).finally(() => rows?.close());
    const failure = failureOf(result, exercise);
    if (failure !== null) return failure;
    results.push(result);
  }
  const tried = results.flatMap(({ runs }) => runs).filter(({ outcome }) => outcome === 'pass');
  // A consumer that never commits loses nothing, because it starts from the beginning every time.
  const isConsumer = exercise.checks.every(({ send }) => send === undefined);
  if (isConsumer && !tried.some(({ fault }) => fault.includes('OffsetCommit#')))
    return { verdict: 'fail', kind: 'no-commit' };
  return { verdict: 'pass', faults: tried.length };
}

function failureOf(result: ServiceResult, exercise: Exercise): Grade | null {
  const [violation] = result.violations;
  if (violation !== undefined) {
    const story = violation.story.map(({ text }) => plain(text, exercise));
    // Slowness has no message to follow, only the measurement in the last step.
    if (violation.kind === 'slow') return { verdict: 'fail', kind: 'slow', story: story.slice(-1), log: [] };
    return { verdict: 'fail', kind: violation.kind, story, log: violation.log.filter((line) => !STARTUP.test(line)) };
  }
  if (result.verdict === 'inconclusive') {
    const reason = [result.reason!.replace(ABOUT_OPTION, '').trim(), ...untried(result)].join('\n');
    return { verdict: 'inconclusive', reason };
  }
  const unmet = exercise.unmet?.(result);
  return unmet ? { verdict: 'fail', ...unmet } : null;
}

function untried({ runs }: ServiceResult): string[] {
  return runs.flatMap(({ fault, reason }) => (reason === undefined ? [] : `${fault}: ${reason}`));
}

/** Uses the ticket's names in place of those of the checker's options. */
function plain(text: string, { table, checks }: Exercise): string {
  return text
    .replace(/no effect contains an id: (\S+) shows nothing/, 'none of them reached $1')
    .replace('Each effect must contain', 'Each write must contain')
    .replace(/\bdownstream\b/g, 'the API')
    .replace(/what --effects-http lists/g, 'the calls to the API')
    .replace(/--effects-http/g, 'the API')
    .replace(/--effects-topic/g, `the topic ${checks[0]!.effectsTopic}`)
    .replace(/what --effects lists|--effects\b/g, `the table ${table}`)
    .replace(/The --send command/, 'The request POST /orders')
    .replace(/(^|\. )the API/g, '$1The API')
    .replace(/ in the effects\.$/, table === undefined ? ' in the calls to the API.' : '$&');
}

/** Reads the ids in a table from a copy of the database, so that the service never waits for a lock. */
async function openTable(file: string, table: string): Promise<{ read(): Promise<string[]>; close(): void }> {
  const [{ DatabaseSync }, { SqliteCopy }] = await Promise.all([
    import('node:sqlite'),
    import('../check/service/stores/sqlite-copy.ts'),
  ]);
  const copy = new SqliteCopy(file);
  const read = async (): Promise<string[]> => {
    await copy.refresh();
    if (copy.pages.length === 0) return [];
    const database = new DatabaseSync(copy.path);
    try {
      if (database.prepare('SELECT 1 FROM sqlite_master WHERE name = ?').all(table).length === 0) return [];
      return (database.prepare(`SELECT id FROM ${table}`).all() as { id: unknown }[]).map(({ id }) => String(id));
    } finally {
      database.close();
    }
  };
  return { read, close: () => copy.close() };
}
