import { expect, test } from 'vitest';
import { wordFor } from './shell-word.ts';

test.each([
  ['orders', 'orders', 'orders'],
  ['C:\\src\\shop', "'C:\\src\\shop'", 'C:\\src\\shop'],
  ['my shop', "'my shop'", '"my shop"'],
  ['hot-key=0,10%', 'hot-key=0,10%', '"hot-key=0,10%"'],
  ['URL={http}', "'URL={http}'", '"URL={http}"'],
  ['@args', '@args', '"@args"'],
  ['-Dlog.level=warn', '-Dlog.level=warn', '"-Dlog.level=warn"'],
  ['a & b', "'a & b'", '"a & b"'],
  ["it's $(rm x)", "'it'\\''s $(rm x)'", "'it''s $(rm x)'"],
  ['“a”; ’b', "'“a”; ’b'", "'“a”; ’’b'"],
  ['my shop\\', "'my shop\\'", "'my shop\\'"],
  ['', "''", '""'],
])('%j is written %s for a POSIX shell, and %s for PowerShell', (text, posix, windows) => {
  expect([wordFor('posix', text), wordFor('windows', text)]).toEqual([posix, windows]);
});
