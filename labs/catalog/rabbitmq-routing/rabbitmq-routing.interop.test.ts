/** Repeats the recorded experiments on the installed RabbitMQ. */
import { expect, test } from 'vitest';
import { recorder } from './record.ts';
import recording from './recorded.json' with { type: 'json' };

test('RabbitMQ routes, orders and dead-letters messages as recorded', { timeout: 300_000 }, async ({ skip }) => {
  const attempt = await recorder.measure('rabbitmq', () => {});
  if ('unavailable' in attempt) return skip(attempt.unavailable);
  expect(attempt.result).toEqual(recording.systems.rabbitmq.result);
});
