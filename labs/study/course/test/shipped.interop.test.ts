// Grades the starters and solutions from the installed package, on MQLAB_PACKAGE_NODE.
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, inject, type TestContext, test } from 'vitest';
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

async function grade(language: Language, program: number, stages: number[], context: TestContext): Promise<Graded[]> {
  const installed = await installedPackage(inject('runDirectory'));
  if ('missing' in installed) return context.skip(installed.missing);
  const top = mkdtempSync(join(tmpdir(), 'mqlab-course-test-'));
  context.onTestFinished(() => rmSync(top, { recursive: true, force: true }));
  const search = language === 'node' ? SEARCH : SEARCH_OF_PORTS;
  const job = JSON.stringify({ dist: installed.dist, top, language, program, stages, search });
  const args = [join(import.meta.dirname, 'grade-shipped.mjs'), job];
  const options = { env: gradeEnv(), maxBuffer: 1 << 26, signal: context.signal };
  return JSON.parse((await promisify(execFile)(packageNode, args, options)).stdout);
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
