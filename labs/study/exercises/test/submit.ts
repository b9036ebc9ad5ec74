// Submits an attempt as a learner would: in a new directory, with `mqlab exercise check` in a child process.
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildOnce, cachePath, type Missing, runTool } from '@mqlab/bench/common/toolchains/build.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { gradeEnv } from '../../../package/test/installed.ts';
import type { Exercise, Language } from '../catalog.ts';
import { PROJECTS } from '../projects.ts';
import { isRedisInstalled } from '../redis/server.ts';
import { SALE_WORDS } from '../sale/words.ts';
import { install, TOOLCHAINS } from '../toolchains.ts';
import { WORDS } from '../words.ts';
import { createWorkspace } from '../workspace.ts';
import type { Attempt } from './attempts.ts';

export interface Outcome {
  /** The kind of failure, or else the verdict. */
  readonly grade: string;
  readonly untested: readonly string[];
  readonly exitCode: number | null | undefined;
  readonly output: string;
  readonly seconds: number;
}

const CLI = join(import.meta.dirname, '../../../../core/cli/mqlab.js');
export const CHECK_MS_MAX = 600_000;

/** Installs the dependencies of an exercise once for all tests, and returns their directory. */
export async function dependenciesOf(exercise: Exercise, language: Language): Promise<string | Missing> {
  const { manifest, manifestText } = PROJECTS[language];
  const text = manifestText(exercise);
  const cache = cachePath('exercise', [text]);
  const missing = await buildOnce(cache, async (directory) => {
    mkdirSync(directory);
    writeFileSync(join(directory, manifest), text);
    return install(language, { directory, words: WORDS.en }).then(
      () => undefined,
      (error) => (error instanceof UsageError ? { missing: error.message } : Promise.reject(error)),
    );
  });
  return missing ?? join(cache, TOOLCHAINS[language].installed);
}

interface Options {
  /** The URL of a RabbitMQ. */
  readonly broker?: string | undefined;
  readonly jobs?: number | undefined;
  /** The `mqlab.js` to run. */
  readonly launcher?: string;
  /** The Node.js that runs it, and a service in JavaScript. */
  readonly node?: string;
}

export async function submit(
  { exercise, language, source }: Attempt,
  { broker, jobs, launcher = CLI, node = process.execPath }: Options = {},
): Promise<Outcome | Missing> {
  if (exercise.hasRedis && !isRedisInstalled()) return { missing: SALE_WORDS.en.noServer };
  const dependencies = await dependenciesOf(exercise, language);
  if (typeof dependencies !== 'string') return dependencies;
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-attempt-'));
  try {
    createWorkspace({ directory, exercise, language, lang: 'en', hints: 0 });
    writeFileSync(join(directory, PROJECTS[language].service), source);
    const installed = join(directory, TOOLCHAINS[language].installed);
    // Java's directory only lists the jars, and receives the classes.
    if (language === 'java') cpSync(dependencies, installed, { recursive: true });
    else symlinkSync(dependencies, installed);
    const beganMs = performance.now();
    const flags = Object.entries({ broker, jobs }).flatMap(([name, value]) => (value ? `--${name}=${value}` : []));
    const args = [launcher, 'exercise', 'check', directory, '--json', ...flags];
    const { code, text } = await runTool(node, args, CHECK_MS_MAX, undefined, gradeEnv());
    const { kind, verdict = 'no grade', untested = [] } = JSON.parse(/^\{"exercise".*/m.exec(text)?.[0] ?? '{}');
    // A service that did not start must not count as one that did nothing.
    const isIdle = verdict === 'error' && /none of them (appeared|reached)/.test(text);
    return {
      grade: isIdle ? 'no effect' : (kind ?? verdict),
      untested,
      exitCode: code,
      output: text,
      seconds: (performance.now() - beganMs) / 1000,
    };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
