import { expect, test } from 'vitest';
import { condensed } from './condense.ts';
import type { Step } from './story-line.ts';
import { Voice } from './voice.ts';

/** Each letter is a request, and `!` is a fault. */
function storyOf(letters: string, lang: 'en' | 'zh' = 'en') {
  const steps = [...letters].map((label, atMs) => ({
    event:
      label === '!'
        ? { type: 'fault', process: 'Instance 1', atMs, label, text: '"!"' }
        : { type: 'request', process: 'Instance 1', atMs, label, to: 'DB', ids: [], outcome: 'OK' },
    ...{ ids: [], hasEnded: false, hasGroups: false, broker: 'Kafka' },
  }));
  return condensed(steps as Step[], new Voice({ lang })).map(({ label }) => label);
}

test('a cycle of steps is told once, with the number of its further rounds', () => {
  expect(storyOf('xabcabcabcab')).toEqual([...'xabc', 'The last 3 steps were repeated 2 more times.', ...'ab']);
  expect(storyOf('abcdabcd')).toEqual([...'abcd', 'The last 4 steps were repeated once more.']);
  expect(storyOf('abcabc', 'zh').at(-1)).toBe('以上 3 步又重复了 1 次。');
});

test('rounds that differ, or that contain a fault, are told in full', () => {
  expect(storyOf('ab!ab!ab!')).toEqual([...'ab!ab!ab!']);
  expect(storyOf('abccabc')).toEqual([...'abcabc']);
});

test('a long story keeps the steps that a cycle refers to, and counts every omitted step', () => {
  expect(storyOf('ABCDEFGHIJKLMNxyzxyzxyzOPabcabcQRST')).toEqual([
    ...'ABCDEFGHIJKLMN',
    '11 more steps followed.',
    ...'abc',
    'The last 3 steps were repeated once more.',
    ...'QRST',
  ]);
});
