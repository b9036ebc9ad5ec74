// Vitest runs this once. The test files of a run share what they build in MQLAB_TEST_RUN.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export default function setup(): () => void {
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-test-run-'));
  process.env.MQLAB_TEST_RUN = directory;
  return () => rmSync(directory, { recursive: true, force: true });
}
