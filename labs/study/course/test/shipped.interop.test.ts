// Grades the starters and solutions from the installed package, on MQLAB_PACKAGE_NODE.
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, inject, type TestContext, test } from 'vitest';
import { gradeEnv, INSTALL_MS_MAX, installedPackage, packageNode } from '../../../package/test/installed.ts';
import { LANGUAGES, type Language } from '../../exercises/catalog.ts';
import { SEARCH } from '../grade/grader.ts';
import type { Failure } from '../grade/run.ts';
import type { Search } from '../plans/stage-plans.ts';
import { planOfToken, tokenOf } from '../plans/token.ts';
import type { Trial } from '../plans/trial.ts';
import { STAGES } from '../workspace.ts';
import { NEXT_FAILURES } from './attempt.ts';
import { isMissing } from './missing.ts';

interface Graded {
  readonly failure: Pick<Failure, 'kind' | 'plan'> | null;
  readonly crashes: number;
  readonly scripts: readonly Trial['script'][];
}

/** The other languages are ports of the Node.js programs. */
const SEARCH_OF_PORTS: Search = { ...SEARCH, runs: 0, breadth: 0.2 };

beforeAll(async () => void (await installedPackage(inject('runDirectory'))), INSTALL_MS_MAX);

/** The tests share one process, because V8 needs more than a second of CPU time to optimize the grader. */
let grader: { readonly child: ChildProcess; readonly stderr: Promise<string> } | undefined;

function startGrader(): NonNullable<typeof grader> {
  const options = { execPath: packageNode, execArgv: [], env: gradeEnv(), silent: true };
  const child = fork(join(import.meta.dirname, 'grade-shipped.mjs'), options);
  return { child, stderr: text(child.stderr!) };
}

async function stopGrader(): Promise<void> {
  const stopped = grader;
  grader = undefined;
  if (stopped?.child.kill('SIGKILL')) await once(stopped.child, 'close');
}
afterAll(stopGrader);

async function grade(language: Language, program: number, stages: number[], context: TestContext): Promise<Graded[]> {
  const installed = await installedPackage(inject('runDirectory'));
  if ('missing' in installed) return context.skip(installed.missing);
  const top = mkdtempSync(join(tmpdir(), 'mqlab-course-test-'));
  context.onTestFinished(() => rmSync(top, { recursive: true, force: true }));
  const search = language === 'node' ? SEARCH : SEARCH_OF_PORTS;
  const { child, stderr } = (grader ??= startGrader());
  context.onTestFailed(stopGrader);
  child.send({ dist: installed.dist, top, language, program, stages, search });
  const exit = stderr.then((output) => Promise.reject(new Error(`The grader exited: ${output}`)));
  return (await Promise.race([once(child, 'message'), exit]))[0];
}

for (const language of LANGUAGES) {
  describe.skipIf(language !== 'node' && (await isMissing(language)))(language, () => {
    test.for([0, ...STAGES])(
      'the program of stage %i passes it, and fails the next for the reason in its story',
      async (stage, context) => {
        const stages = STAGES.filter((each) => each === stage || each === stage + 1);
        const grades = await grade(language, stage, stages, context);
        if (stage < STAGES.length) expect(grades.at(-1)!.failure?.kind).toBe(NEXT_FAILURES[stage]);
        if (stage === 0) return;
        const { failure, crashes, scripts } = grades[0]!;
        expect(failure && `${failure.kind}: --replay ${tokenOf(failure.plan)}`).toBeNull();
        expect(crashes > 0).toBe(stage > 1);
        const plans = scripts.map((script) => ({ stage, seed: 1, ...script }));
        expect(plans.map((plan) => planOfToken(tokenOf(plan)))).toEqual(plans);
      },
    );
  });
}
