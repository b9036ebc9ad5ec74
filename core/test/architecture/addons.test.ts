import { expect, test } from 'vitest';
import { isTest, sourceFiles } from './source-files.ts';

/** An import or a require of an addon. `typeof import(…)` loads nothing. */
const LOADS_ADDON =
  /(?:\bfrom\s*|(?<!typeof )\bimport\(|\brequire\()['"`](?:@node-rs\/|@napi-rs\/|@koromix\/|(?:koffi|lz4-napi|snappy)['"`])/;

test('product code loads native addons only through core/addons/addons.ts', () => {
  const loaders = sourceFiles().filter(({ path, text }) => !isTest(path) && LOADS_ADDON.test(text));
  // The launcher of a checkout runs before TypeScript can be loaded, and has its own fallback.
  expect(loaders.map(({ path }) => path)).toEqual(['core/cli/mqlab.js']);
});

test('the check for addons flags an import and a require, and ignores a type', () => {
  expect("import { crc32c } from '@node-rs/crc32';").toMatch(LOADS_ADDON);
  expect("require('snappy')").toMatch(LOADS_ADDON);
  expect("type Koffi = typeof import('koffi');").not.toMatch(LOADS_ADDON);
});
