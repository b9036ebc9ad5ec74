/**
 * Runs the framework applications in `core/test/frameworks/` against the mqlab broker, and collects their test results.
 *
 * Invariant: the applications use the framework's standard client, and contain nothing specific to mqlab. One that
 * cannot run (no Java, Maven or checkout) is omitted and does not count as passed.
 */

import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { killOnExit } from '@mqlab/bench/common/programs/kill-on-exit.ts';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';

export const FRAMEWORKS = {
  spring: 'Spring Boot',
  nestjs: 'NestJS',
  streams: 'Kafka Streams',
  connect: 'Kafka Connect',
} as const;
export type Framework = keyof typeof FRAMEWORKS;

export interface Shown {
  readonly framework: Framework;
  readonly what: string;
  readonly held: boolean;
  readonly isRecorded?: boolean;
}

const TOP = fileURLToPath(new URL('../../../', import.meta.url));
const RUNNER = join(TOP, 'node_modules/vitest/vitest.mjs');
const FOLDER = 'core/test/frameworks';

/** The fields that are read from vitest's report. */
interface Report {
  readonly testResults: readonly {
    readonly name: string;
    readonly status?: string;
    readonly message?: string;
    readonly assertionResults: readonly { readonly title: string; readonly status: string }[];
  }[];
}

export async function runApplications(frameworks: readonly Framework[]): Promise<readonly Shown[]> {
  if (!existsSync(RUNNER) || !existsSync(join(TOP, FOLDER))) return [];
  const folder = scratchDirectory('frameworks');
  try {
    const report = join(folder, 'report.json');
    const folders = frameworks.map((name) => `${FOLDER}/${name}`);
    const args = ['run', '--config', '.vitest.config.ts', '--reporter=json', `--outputFile=${report}`, ...folders];
    const runner = killOnExit(spawn(process.execPath, [RUNNER, ...args], { cwd: TOP, stdio: 'ignore' }));
    const code = await new Promise((resolve, reject) => runner.once('exit', resolve).once('error', reject));
    const shown = existsSync(report) ? shownIn(JSON.parse(readFileSync(report, 'utf8')) as Report) : [];
    if (code === 0 || shown.some(({ held }) => !held)) return shown;
    // A crash or an unhandled error fails no single test. A recorded result must not hide it.
    const what = `the test run exits with code 0 (got ${code ?? 'a signal'})`;
    return [...shown, ...frameworks.map((framework) => ({ framework, what, held: false }))];
  } finally {
    removeScratch(folder);
  }
}

export function shownIn({ testResults }: Report): readonly Shown[] {
  return testResults.flatMap(({ name, status, message, assertionResults }) => {
    const framework = (Object.keys(FRAMEWORKS) as Framework[]).find((one) => name.includes(`${FOLDER}/${one}/`));
    if (framework === undefined) return [];
    const shown = assertionResults
      .filter(({ status }) => status === 'passed' || status === 'failed')
      .map(({ title, status }) => ({ framework, what: title, held: status === 'passed' }));
    if (status !== 'failed' || shown.some(({ held }) => !held)) return shown;
    // If the application does not start, its tests are reported as skipped and only the file fails.
    const reason = message ? ` (${message.split('\n')[0]})` : '';
    return [...shown, { framework, what: `the application starts and stops${reason}`, held: false }];
  });
}
