/** The naive strategies: retry in place forever, or skip. */
import { nextOffset } from '../../../kit/application/next-offsets.ts';
import { type Application, POLL_MS } from './application.ts';

const AGAIN_MS = 1_000;

// #excerpt block
export async function block({ consumer, work, wait }: Application): Promise<never> {
  for (;;) {
    for (const message of await consumer.poll(POLL_MS)) {
      for (let isDone = false; !isDone;) {
        try {
          await work(message);
          isDone = true;
        } catch {
          await wait(AGAIN_MS);
        }
      }
      await consumer.commit([nextOffset(message)]);
    }
  }
}
// #end

// #excerpt skip
export async function skip({ consumer, work, log }: Application): Promise<never> {
  for (;;) {
    for (const message of await consumer.poll(POLL_MS)) {
      try {
        await work(message);
      } catch {
        log('skipped', message);
      }
      await consumer.commit([nextOffset(message)]);
    }
  }
}
// #end
