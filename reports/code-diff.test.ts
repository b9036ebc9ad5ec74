import { expect, test } from 'vitest';
import { diffBlock } from './code-diff.ts';

const linesOf = (bug: string, fix: string): string[] => diffBlock(bug, fix).split('\n').slice(1, -1);

test('a diff has the changed lines with three lines of context', () => {
  const code = (ends: string): string => [ends, ...'abcdefgh', ends].join('\n');
  expect(linesOf(code('bug'), code('fix')).join('|')).toBe('- bug|+ fix|  a|  b|  c|  …|  f|  g|  h|- bug|+ fix');
});

test('a line that the fix only indents is unchanged', () => {
  expect(linesOf('pay();', 'if (isNew) {\n  pay();\n}')).toEqual(['+ if (isNew) {', '    pay();', '+ }']);
});

test('texts that differ only in their line endings have no diff', () => {
  expect(diffBlock('a\r\nb', 'a\nb\n')).toBe('');
});

test('backticks in the code do not end the block', () => {
  expect(diffBlock('```', 'b')).toBe('````diff\n- ```\n+ b\n````');
});
