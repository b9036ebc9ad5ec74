import { expect, test } from 'vitest';
import { SendWindow } from './send-window.ts';

test('the send window sends each item once and in order, and never exceeds its in-flight limit', () => {
  const started: number[] = [];
  const window = new SendWindow<number>(2, (item) => void started.push(item));
  for (let i = 0; i < 5; i++) window.push(i);
  expect(started).toEqual([0, 1]);
  window.done();
  expect(started).toEqual([0, 1, 2]);
  window.done();
  window.done();
  expect(started).toEqual([0, 1, 2, 3, 4]);
  window.push(5);
  expect(started).toEqual([0, 1, 2, 3, 4]);
  window.done();
  window.done();
  window.push(6);
  expect(started).toEqual([0, 1, 2, 3, 4, 5, 6]);
});

test('SendWindow sends 100,000 queued items in order, without a stack overflow, when each completes synchronously', () => {
  const started: number[] = [];
  const window: SendWindow<number> = new SendWindow<number>(1, (item) => {
    started.push(item);
    if (item > 0) window.done();
  });
  const count = 100_000;
  for (let i = 0; i < count; i++) window.push(i);
  window.done();
  expect(started.length).toBe(count);
  expect(started.every((item, i) => item === i)).toBe(true);
});
