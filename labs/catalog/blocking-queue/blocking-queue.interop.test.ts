/** Repeats the recorded schedules on the installed JDK. */
import { expect, test } from 'vitest';
import { recorder } from './record.ts';
import recording from './recorded.json' with { type: 'json' };

test('AckQueue passes its tests, and both wrong versions lose a wakeup', { timeout: 300_000 }, async ({ skip }) => {
  const attempt = await recorder.measure('java', () => {});
  if ('unavailable' in attempt) return skip(attempt.unavailable);
  expect(attempt.result).toEqual(recording.systems.java.result);
});
