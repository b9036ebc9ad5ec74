/**
 * Creates the temporary data directory of test brokers. Its name contains the pid of the test process.
 *
 * A broker deletes it when that process exits. If the broker was killed first, the next call here deletes it.
 */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const PREFIX = 'mqlab-test-';

export function createTestDirectory(): string {
  for (const name of readdirSync(tmpdir())) {
    const owner = new RegExp(`^${PREFIX}(\\d+)-[A-Za-z0-9]{6}$`).exec(name)?.[1];
    if (owner === undefined || isAlive(Number(owner))) continue;
    try {
      const path = join(tmpdir(), name);
      // The name alone does not prove that a test broker created it.
      if (readdirSync(path).every((entry) => /^node-\d+$/.test(entry))) rmSync(path, { recursive: true, force: true });
    } catch {
      // The directory belongs to another user.
    }
  }
  return mkdtempSync(join(tmpdir(), `${PREFIX}${process.pid}-`));
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ESRCH';
  }
}

/** @deprecated Use createTestDirectory. */
export const makeTestFolder = createTestDirectory;
