import { expect, test } from 'vitest';
import { FILES, read } from './markdown.ts';

test('every message that the troubleshooting page quotes is in the source of mqlab check', () => {
  const source = FILES.filter((path) => /^labs\/check\/service\/.*\.ts$/.test(path) && !/\btest\b/.test(path))
    .map(read)
    .join('\n');
  const tables = read('labs/docs/check-results.md')
    .split('\n\n')
    .filter((block) => block.startsWith('| The message says |'));
  const quoted = [...tables.join('\n').matchAll(/^\| `([^`]+)` \|/gm)].map(([, text]) => text!);
  expect(quoted.length).toBeGreaterThan(20);
  expect(quoted.filter((text) => !source.includes(text))).toEqual([]);
});
