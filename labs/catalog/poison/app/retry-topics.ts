/** Sends a failing message through retry topics with increasing delays, and finally to the DLQ. */
import { nextOffset } from '../../../kit/application/next-offsets.ts';
import { type Application, POLL_MS } from './application.ts';

export const ORDERS = 'orders';
export const RETRIES = [
  { topic: 'orders-retry-1', delayMs: 500 },
  { topic: 'orders-retry-2', delayMs: 1_500 },
] as const;
export const DEAD = 'orders-dead';

/** One consumer per topic, so a long delay does not block a short one. */
export async function orElseLater({ consumer, work, send, wait, ageMs }: Application, step: number): Promise<never> {
  const delayMs = RETRIES[step - 1]?.delayMs ?? 0;
  const next = RETRIES[step]?.topic ?? DEAD;
  for (;;) {
    // #excerpt retry
    for (const message of await consumer.poll(POLL_MS)) {
      await wait(Math.max(0, delayMs - ageMs(message)));
      try {
        await work(message);
      } catch {
        await send(next, message);
      }
      await consumer.commit([nextOffset(message)]);
    }
    // #end
  }
}
