import type { Missing } from '@mqlab/bench/common/toolchains/build.ts';
import { afterAll, beforeAll, expect, inject, type TestContext } from 'vitest';
import { INSTALL_MS_MAX } from '../../test/installed.ts';
import type { Running, System } from './systems.ts';

/** Opens a system for a suite. The result skips a test if the system is missing. */
export function useSystem(
  open: (runDirectory: string) => Promise<System | Missing>,
): (context: Pick<TestContext, 'skip'>) => System {
  let opened: System | Missing | undefined;
  beforeAll(async () => void (opened = await open(inject('runDirectory'))), INSTALL_MS_MAX);
  afterAll(() => {
    if (opened !== undefined && !('missing' in opened)) opened.close();
  });
  return ({ skip }) => ('missing' in opened! ? skip(opened.missing) : opened!);
}

export async function outputOf({ exitCode, output }: Running, expected = 0): Promise<string> {
  expect(await exitCode, output()).toBe(expected);
  return output();
}

/** The address in a broker's `ready` line. */
export async function addressOf({ child, output }: Running): Promise<string> {
  const ready = /^ready (\S+)/m;
  await expect.poll(() => child.exitCode !== null || ready.test(output()), { timeout: 150_000 }).toBe(true);
  expect(output()).toMatch(ready);
  return ready.exec(output())![1]!;
}
