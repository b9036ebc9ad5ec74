import { spawnSync } from 'node:child_process';
import { randomFillSync } from 'node:crypto';
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { cacheSegments, evictSegments } from './page-cache.ts';

const KIB = 1024;
/** EXT4_SUPER_MAGIC from statfs. */
const EXT4 = 0xef53;
/** Avoids the temporary directory, which may be a tmpfs. */
const directory = mkdtempSync(join(fileURLToPath(new URL('../../../node_modules/', import.meta.url)), '.page-cache-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Returns the file's bytes in the page cache, or null if no tool reports them. */
function residentBytes(path: string): number | null {
  const { status, stdout } = spawnSync('fincore', ['--bytes', '--noheadings', '--output', 'RES', path], {
    encoding: 'utf8',
  });
  return status === 0 ? Number(stdout) : null;
}

test('evictSegments() drops .log files but not indexes from the page cache, and cacheSegments() loads them again', async (context) => {
  mkdirSync(join(directory, 't-0'));
  const bytes = randomFillSync(Buffer.alloc(1024 * KIB + 1));
  const [segment, index] = ['0.log', '0.index'].map((name) => join(directory, 't-0', name)) as [string, string];
  for (const path of [segment, index])
    for (let at = 0; at < bytes.length; at += 16 * KIB) appendFileSync(path, bytes.subarray(at, at + 16 * KIB));
  await evictSegments(directory);
  const resident = [residentBytes(segment), residentBytes(index)];
  cacheSegments(directory);
  const cached = residentBytes(segment);
  expect(readFileSync(segment).equals(bytes)).toBe(true);
  await expect(evictSegments(null)).resolves.toBeUndefined();
  if (resident[0] === null) context.skip('fincore is not installed. Run: apt-get install util-linux-extra');
  if (statfsSync(directory).type !== EXT4) context.skip('the expected sizes are those of ext4');
  expect(resident[0]).toBeLessThan(200 * KIB);
  expect(cached).toBeGreaterThan(1000 * KIB);
  expect(resident[1]).toBeGreaterThan(1000 * KIB);
});
