// One contract, for `node:module` and for its substitute on a runtime without the newer functions.
import module, * as builtIn from 'node:module';
import { describe, expect, test } from 'vitest';

const { flushCompileCache } = module;
Reflect.deleteProperty(module, 'flushCompileCache');
const substitute = await import('./module.ts');
Object.assign(module, { flushCompileCache });

describe.each([
  ['node:module', builtIn],
  ['the substitute', substitute],
])('%s', (_, { createRequire, isBuiltin, flushCompileCache }) => {
  test('createRequire resolves from the given file', () => {
    expect(createRequire(import.meta.url)('../../package.json').name).toBe('@mqlab/labs');
  });

  test('isBuiltin accepts a name with or without its prefix', () => {
    expect(['fs', 'node:fs', 'kafkajs'].map(isBuiltin)).toEqual([true, true, false]);
  });

  test('flushCompileCache returns nothing, however often it is called', () => {
    expect([flushCompileCache(), flushCompileCache()]).toEqual([undefined, undefined]);
  });
});

test('the substitute was loaded without the built-in flushCompileCache', () => {
  expect(substitute.flushCompileCache).not.toBe(flushCompileCache);
});
