import { expect, test } from 'vitest';
import { written } from '../test/lab-files.ts';
import { Program } from './program.ts';

function load(name: string, source: string): void {
  const path = written({ [name]: source });
  const { sources } = new Program(path);
  sources.compiled(sources.file(path));
}

// The lines of the JavaScript files are those of `node --check`.
test.each<[name: string, source: string, error: string]>([
  ['brace.mjs', '#!/usr/bin/env node\r\nconst x = {;\r\n', "2: SyntaxError: Unexpected token ';'"],
  ['call.cjs', 'f(1,\n2\n', '2: SyntaxError: missing ) after argument list'],
  ['block.mjs', 'function f() {\n', "2: SyntaxError: 'import' and 'export' may only appear at the top level"],
  ['template.mjs', 'const t = `a\nb;\n', '4: SyntaxError: Unterminated template (line 1)'],
  ['comma.ts', 'const o: object = {\na: 1,,\nb: 2 };\n', "2: SyntaxError: Unexpected token ','"],
  ['regexp.ts', 'interface A {\n}\nconst r: RegExp = /(/;\n', '3: SyntaxError: Invalid regular expression'],
  ['data.json', '{\n"a": 1\n"b": 2 }\n', '3: SyntaxError: Unexpected string'],
])('the syntax error in %s is reported at its line', (name, source, error) => {
  expect(() => load(name, `${source}export default {};\n`)).toThrow(`${name}:${error}`);
});

test.each([
  ['assert.mjs', "import data from './data.json' assert { type: 'json' };"],
  ['imports.mjs', "import { a } from 'a';\nimport { a } from 'a';\nconst a = 1;"],
  ['exports.mjs', 'const a = 1;\nexport { a, a, missing };\nexport default 1;\nexport default 2;'],
  ['types.ts', "import { type A, b } from 'a'; type C = A; enum D { E } export { b, type A, C, D };"],
  [
    'overload.ts',
    'export function f(a: 1): void;\nexport function f(a: number): void {}\nexport default interface G {}',
  ],
])('%s compiles, although it is not a standard module', (name, source) => {
  expect(() => load(name, source)).not.toThrow();
});
