import { chmodSync, chownSync, mkdirSync, mkdtempSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { codeDirectory } from './code-directory.ts';

let top = '';
let own = '';
/** Root can write to any directory that exists. */
const withoutAccess = () => codeDirectory(join(top, 'missing'), top);
beforeEach(() => {
  top = mkdtempSync(join(tmpdir(), 'mqlab-code-'));
  own = join(top, `mqlab-compile-cache-${process.getuid!()}`);
});
afterEach(() => rmSync(top, { recursive: true }));

test('the code cache is kept beside the image, or in a private directory if the package is read-only', () => {
  expect(codeDirectory(top, top)).toBe(top);
  expect([withoutAccess(), withoutAccess()]).toEqual([own, own]);
  expect(statSync(own).mode & 0o777).toBe(0o700);
});

test.for(
  Object.entries({
    'a link': () => symlinkSync(top, own),
    'a file': () => writeFileSync(own, ''),
    'a directory that others can write to': () => {
      mkdirSync(own);
      if (process.getuid!() === 0) chownSync(own, 1, 1);
      else chmodSync(own, 0o777);
    },
  }),
)('no code cache is used if its private directory is %s', ([, create]) => {
  create();
  expect(withoutAccess()).toBeNull();
});
