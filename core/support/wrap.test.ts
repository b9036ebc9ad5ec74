import { expect, test } from 'vitest';
import { padded, wrap, wrapped } from './wrap.ts';

test('English wraps between words, but not within a long word or at a no-break space', () => {
  expect(wrapped('a lag of 12\u00a0MB on orders-dead-letters', 11)).toEqual([
    'a lag of',
    '12\u00a0MB on',
    'orders-dead-letters',
  ]);
  expect(wrapped('', 10)).toEqual(['']);
});

test('Chinese wraps by display width, and no line starts with punctuation', () => {
  expect(wrapped('消费者宕机，消息丢失。', 10)).toEqual(['消费者宕', '机，消息丢', '失。']);
});

test('further lines are indented by the display width of the prefix', () => {
  expect(wrap('one two three', padded('结论', 6), 13)).toBe('结论  one two\n      three');
});
