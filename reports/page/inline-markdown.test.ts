import { expect, test } from 'vitest';
import { openingOf } from './inline-markdown.ts';

test.each([
  ['They can.\nA retry writes  a duplicate.', 'They can.'],
  ['Set min.insync.replicas to 2. Then use acks=all.', 'Set min.insync.replicas to 2.'],
  ['会。重试会写入重复消息。', '会。'],
  [' No full\nstop ', 'No full stop'],
])('the first sentence of %j is %j', (markdown, sentence) => {
  expect(openingOf(markdown, 0)).toBe(sentence);
});
