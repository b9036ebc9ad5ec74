import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { brokenLinks } from '@mqlab/reports/test/broken-links.ts';
import { expect, test } from 'vitest';
import { directory } from './test/lab.ts';

const LAUNCHER = fileURLToPath(import.meta.resolve('@mqlab/core/cli/mqlab.js'));

test('report build needs no lab run, and writes a site whose links work under any path', async () => {
  const out = join(directory, 'new/site');
  const printed = await promisify(execFile)(process.execPath, [LAUNCHER, 'report', 'build', '--out', out]);
  expect(printed).toEqual({ stdout: expect.stringContaining(join(out, 'index.html')), stderr: '' });
  expect(existsSync(join(out, 'data'))).toBe(false);
  expect(brokenLinks(out)).toEqual([]);
});
