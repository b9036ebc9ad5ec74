import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, type TestContext } from 'vitest';
import { directoryFor } from '../../../check/service/test/checks.ts';
import { missingFields } from './fields.ts';

export const at = (path: string): string => join(import.meta.dirname, path);
export const read = (path: string) => JSON.parse(readFileSync(at(path), 'utf8'));
export const MAIN = at('../../main.ts');

export function mqlab(exitCode: number, ...args: string[]): string {
  const { status, stdout, stderr } = spawnSync(process.execPath, [MAIN, ...args], {
    encoding: 'utf8',
    timeout: 170_000,
  });
  expect(status, stdout + stderr).toBe(exitCode);
  return stdout;
}

export function copyOf(fixture: string, context: TestContext): string {
  const directory = directoryFor(context);
  cpSync(at(fixture), directory, { recursive: true });
  return directory;
}

/** The fixture of a later release has only the files that differ from those of 81e2b7d0. */
export function courseOf(release: string, language: string, context: TestContext): string {
  const directory = copyOf(`course-81e2b7d0/${language}`, context);
  cpSync(at(`course-${release}/${language}`), directory, { recursive: true });
  return directory;
}

/** The program has solved stage 8. It passes a stage with power failures, and its token of stage 9 fails as before. */
export function expectSameGrades(release: string, language: string, context: TestContext): void {
  const check = ['course', 'check', courseOf(release, language, context), '--json', '--timeout', '120'];
  const passed = JSON.parse(mqlab(0, ...check, '--stage', '4', '--runs', '0'));
  const { stages, ...others } = read(`course-${release}/node-pass.json`);
  expect(missingFields({ ...others, stages: [stages[3]] }, passed)).toEqual([]);
  const { failure } = read(`course-${release}/${language}-fail.json`);
  const replayed = JSON.parse(mqlab(1, ...check, '--replay', failure.replay));
  expect(replayed.failure).toMatchObject({ stage: 9, kind: failure.kind });
  expect(missingFields(failure, replayed.failure)).toEqual([]);
}
