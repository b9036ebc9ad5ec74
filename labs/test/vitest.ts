import { join } from 'node:path';
import { ROOT } from '@mqlab/core/test/architecture/source-files.ts';
import { type CliOptions, startVitest } from 'vitest/node';

/** Runs the test files whose path contains one of `filters`, or all of them. Exits with 1 if a test fails. */
export async function runVitest(filters: readonly string[], options: CliOptions): Promise<void> {
  const config = join(ROOT, '.vitest.config.ts');
  const vitest = await startVitest([...filters], { root: ROOT, config, run: !options.watch, ...options });
  if (!vitest.shouldKeepServer()) await vitest.exit();
}
