import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { brokenLinks } from '@mqlab/reports/test/broken-links.ts';
import { expect, test } from 'vitest';
import { directory, lab } from './test/lab.ts';

const LAUNCHER = fileURLToPath(import.meta.resolve('@mqlab/core/cli/mqlab.js'));

const out = join(directory, 'new/site');
const read = (path: string): string => readFileSync(join(out, path), 'utf8');

test('report build needs no lab run, and writes a site whose links work under any path', async () => {
  const printed = await promisify(execFile)(process.execPath, [LAUNCHER, 'report', 'build', '--out', out]);
  expect(printed).toEqual({ stdout: expect.stringContaining(join(out, 'index.html')), stderr: '' });
  expect(existsSync(join(out, 'data'))).toBe(false);
  expect(read('index.html')).toMatch(/Verdicts of the recorded runs<\/h3>\s*<ul>\s*<li><a href="pages\/recorded\//);
  expect(brokenLinks(out)).toEqual([]);
});

test('two sweeps of one parameter are both listed in that site, and each opens as a page with its chart', async () => {
  for (const users of ['1000,2000', '3000,4000']) await lab(`run capacity --sweep users=${users} --out`, out);
  const pages = new Set(read('index.html').match(/(?<=href=")pages\/own[^"]+/g));
  expect([...pages].map((page) => /class="chart".*users=(\d+)/s.exec(read(page))?.[1])).toEqual(['3000', '1000']);
  expect(read('sweeps/capacity.users.csv')).toMatch(/^3000,/m);
  expect(brokenLinks(out)).toEqual([]);
});
